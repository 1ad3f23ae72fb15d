using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Backups.Keeping;

/// <summary>
/// Whether pgBackRest would delete kept sets. It ignores their marks, so its own retention must be unlimited on every
/// node from which a backup or an expiry can be started.
/// </summary>
internal static class RetentionGuard
{
    // A site that is down must not prevent the protection of a backup.
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(10);

    /// <summary>Reads the configuration of all nodes with pgBackRest.</summary>
    public static Task<IReadOnlyList<NodeOutcome<PgBackRestOnNode>>> ReadAsync(
        DeploymentSession deployment, CancellationToken cancellation) => FirstAnswer.AskAsync(
        RepositoryHost.AllWithPgBackRest(deployment),
        (node, stop) => PgBackRestOnNode.ReadAsync(deployment, node, stop),
        _ => true,
        s_grace,
        cancellation);

    /// <summary>The retention with which a configuration removes a repository's sets; null for none.</summary>
    public static Retention? RemovingIn(ConfigurationText text, string stanza, int repository) => Array.Find(
        [Retention.In(text, stanza, repository), Retention.In(text, stanza, repository, "backup")],
        retention => retention.RemovesSets);

    /// <summary>Requires that a set of a repository can be protected.</summary>
    /// <returns>A warning for each node that could not be read.</returns>
    /// <exception cref="DrException"><c>KeepingNotConfigured</c>, <c>RetentionGuardMissing</c>.</exception>
    public static async Task<IReadOnlyList<string>> RequireAsync(
        DeploymentSession deployment, RepositorySettings repository, CancellationToken cancellation)
    {
        if (!repository.KeepsBackups)
        {
            throw KeepErrors.KeepingNotConfigured(deployment.Topology, repository.Number);
        }

        var warnings = new List<string>();
        foreach (var (node, own, failure) in await ReadAsync(deployment, cancellation).ConfigureAwait(false))
        {
            if (own is null)
            {
                warnings.Add($"It is unknown whether pgBackRest on {node.Name} would delete kept backups: "
                    + $"{failure!.Finding}. When the node is back, run Test-DrReadiness backup.keep-guard.");
            }
            else if (RemovingIn(own.Text, deployment.PgBackRest.Stanza, repository.Number) is { } retention)
            {
                throw KeepErrors.RetentionGuardMissing(new(node.Name, repository, retention));
            }
        }

        return warnings;
    }
}

/// <summary>A repository whose kept sets a node's pgBackRest would delete.</summary>
internal sealed record UnguardedRepository(string Node, RepositorySettings Repository, Retention Retention)
{
    public string Finding =>
        $"pgbackrest.conf limits repository {Repository.Number} to {Retention.SetsText}, so pgBackRest's own backup or "
        + "expire would delete kept backups";

    public string Remedy => Repository switch
    {
        { KeepsBackups: false } => "Add keep: true to its retention in the topology file. Connect again, and run "
            + "Install-PgBackRestConfiguration -Merge and Install-DrSchedule.",
        { Host: { } host } when host != Node =>
            $"Remove the options repo{Repository.Number}-retention-* from pgbackrest.conf on {Node}.",
        _ => "Run Install-PgBackRestConfiguration -Merge.",
    };
}
