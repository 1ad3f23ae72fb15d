using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Keeping;
using ZabbixDR.Engine.PgBackRest.Repository;

namespace ZabbixDR.Engine.Backups.Keeping;

/// <summary>What it means for a repository's kept sets that a node gets another pgbackrest.conf.</summary>
/// <param name="deployment">The deployment.</param>
/// <param name="node">The node.</param>
/// <param name="before">The text of all files before the change.</param>
/// <param name="after">The text of all files after it.</param>
internal sealed class GuardChange(
    DeploymentSession deployment, INode node, ConfigurationText before, ConfigurationText after)
{
    private IEnumerable<RepositorySettings> Repositories =>
        RepositoryHost.ReachedBy(deployment.Topology, node.Definition);

    /// <summary>A sentence for each repository whose retention passes between pgBackRest and ZabbixDR.</summary>
    public IEnumerable<string> Handovers =>
        from one in Repositories
        where WasGuarded(one) ? Removing(one.Number) is not null : one.KeepsBackups
        select one.KeepsBackups
            ? $"pgBackRest's own backup and expire no longer remove backups from repository {one.Number}. "
                + "ZabbixDR's jobs and commands apply the retention instead, so run Install-DrSchedule next."
            : $"pgBackRest applies the retention of repository {one.Number} again, even to weekly, monthly and yearly "
                + "backups. Installed jobs still have the old retention, so run Install-DrSchedule or "
                + "Uninstall-DrSchedule next.";

    /// <summary>
    /// A clause about protected sets that the new file would delete; null if there are none. A new host can read its
    /// repositories only with the new file.
    /// </summary>
    public string? LossIn(IEnumerable<RepositoryTrial> trials) => trials
        .Where(trial => trial.Protected.Count > 0 && Removing(trial.Number) is not null)
        .Select(trial => $"with it, pgBackRest keeps only {Removing(trial.Number)!.SetsText} in repository "
            + $"{trial.Number}, and would delete the kept backups {string.Join(", ", trial.Protected)}")
        .FirstOrDefault();

    /// <summary>A clause for each repository whose kept sets pgBackRest will delete, with their labels.</summary>
    public async Task<IReadOnlyList<string>> FindLossesAsync(CancellationToken cancellation)
    {
        var losses = new List<string>();
        foreach (var repository in Repositories.Where(WasGuarded))
        {
            if (Removing(repository.Number) is { } retention)
            {
                var (loss, failure) = await DrException
                    .TryAsync(() => ReadLossAsync(repository.Number, retention, cancellation)).ConfigureAwait(false);
                losses.Add(loss ?? $"{Handover(repository.Number, retention)}. It is unknown which "
                    + $"backups it will delete: {failure!.Finding}");
            }
        }

        return [.. losses.Where(loss => loss.Length > 0)];
    }

    /// <summary>The clause for one repository; empty if it has no kept set.</summary>
    internal static string Describe(ExpiryPlan plan, Retention retention)
    {
        var kept = plan.Sets.Where(set => set.IsKept || set.IsPastRetention).ToLookup(plan.IsDue);
        string Labels(bool isDue) => string.Join(", ", kept[isDue].Select(set => set.Label));
        return kept.Count == 0 ? "" : Handover(plan.Repository, retention)
            + (kept.Contains(true) ? $". The next backup deletes the kept backups {Labels(true)}" : "")
            + (kept.Contains(false) ? $". These are deleted once they are past the retention: {Labels(false)}" : "");
    }

    private static string Handover(int repository, Retention retention) =>
        $"pgBackRest applies the retention of repository {repository} again, and keeps only {retention.SetsText}";

    private Retention? Removing(int number) => RetentionGuard.RemovingIn(after, deployment.PgBackRest.Stanza, number);

    private bool WasGuarded(RepositorySettings repository) =>
        Retention.In(before, deployment.PgBackRest.Stanza, repository.Number).IsGuard;

    private async Task<string> ReadLossAsync(int repository, Retention retention, CancellationToken cancellation)
    {
        var client = deployment.PgBackRest;
        var content = await client.ReadAsync(node, repository, cancellation).ConfigureAwait(false);
        var request = new ExpireRequest(null, repository, PgBackRestClient.DefaultTimeLimit)
        {
            Retention = retention with { Archive = Retention.Unlimited },
        };
        var report = content.Failures is [var failure, ..]
            ? throw failure
            : await client.TryExpireAsync(node, request, cancellation).ConfigureAwait(false);
        return Describe(new ExpiryPlan(repository, content.Backups, report), retention);
    }
}
