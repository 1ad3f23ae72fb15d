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

    /// <summary>Reads the settings of all nodes with pgBackRest.</summary>
    /// <returns>The nodes that have answered, and the failures of the others.</returns>
    public static async Task<(IReadOnlyList<NodeRetention> Nodes, IReadOnlyList<DrException> Failures)> ReadAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        var outcomes = await FirstAnswer
            .AskAsync(RepositoryHost.AllWithPgBackRest(deployment), ReadOneAsync, _ => true, s_grace, cancellation)
            .ConfigureAwait(false);
        return (
            [.. outcomes.Select(one => one.Value).OfType<NodeRetention>()],
            [.. outcomes.Select(one => one.Failure).OfType<DrException>()]);

        async Task<NodeRetention> ReadOneAsync(INode node, CancellationToken stop) => new(
            node.Name,
            deployment.PgBackRest.Stanza,
            (await deployment.SettingsOf(node, stop).PgBackRestAsync().ConfigureAwait(false)).Text,
            await PgBackRestEnvironment.ReadLoginsAsync(node, stop).ConfigureAwait(false));
    }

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

        var (nodes, failures) = await ReadAsync(deployment, cancellation).ConfigureAwait(false);
        if (nodes.Select(node => node.FaultOf(repository)).FirstOrDefault(fault => fault is not null) is { } found)
        {
            throw KeepErrors.RetentionGuardMissing(repository.Number, found);
        }

        return
        [
            .. failures.Select(failure =>
                $"It is unknown whether pgBackRest on {failure.Node} would delete kept backups: {failure.Finding}. "
                + "When the node is back, run Test-DrReadiness backup.keep-guard."),
        ];
    }
}
