using ZabbixDR.Engine.Backups.Keeping;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Keeping;
using ZabbixDR.Engine.Schedules;

namespace ZabbixDR.Engine.Checks.Readiness.Backups;

/// <summary>
/// pgBackRest removes no set from a repository that keeps backups. If ZabbixDR does not either, the storage fills up.
/// And a job with an outdated retention removes sets that the topology wants to keep.
/// </summary>
internal sealed class BackupExpiry : Check<IReadOnlyList<DrCheck>>
{
    private const string Expected = "old backups expire";

    public override string Id => "backup.expiry";

    public override string Title => "Old backups expire in a repository that also has kept backups";

    public override string Tries =>
        "Looks in pgbackrest info for unreadable marks, and for full sets that are still past the retention after two "
        + "more backups. Compares the topology's retention with the repository's record and with the installed jobs.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology)
        ?? (topology.PgBackRest!.Repositories.Any(one => one.KeepsBackups) ? null : "no repository keeps backups");

    public override StateParts Parts => StateParts.Backups;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, IReadOnlyList<DrCheck> facts, CheckThresholds limits) =>
        facts.Concat(Unexamined.Repositories(state, Expected)).DefaultIfEmpty(Verdict.Pass(null, Expected, Expected));

    /// <summary>The fault of a repository's sets; null if they have none.</summary>
    internal static DrCheck? OfSets(RepositorySettings repository, IEnumerable<PgBackRestBackup> all)
    {
        var sets = all.Where(set => set.Repository == repository.Number).OrderBy(set => set.StoppedAt).ToList();
        var (name, retention) = ($"repository {repository.Number}", Retention.Of(repository));
        if (sets.Find(set => set.KeptAs.HasFlag(PgBackRestKeep.UnreadableMark)) is { } marked)
        {
            var cause = $"nothing expires in {name}, because the mark of {marked.Label} cannot be read";
            return Verdict.Fail(null, Expected, marked.KeepReason!, cause, KeepErrors.MarkRemedy(marked));
        }

        if (RetentionRecord.Exceeding(repository, sets) is { } recorded)
        {
            var cause = $"nothing expires with this topology: {KeepErrors.Difference(repository, recorded)}";
            return Verdict.Fail(null, Expected, "nothing expires", cause, KeepErrors.RecordRemedy);
        }

        // A recovery's backup expires nothing, so only what was due before the newest backup counts. An expiry either
        // removes such a set, or notes on it that the retention has passed it.
        if (sets is not [.., var previous, _] || CountedSets.ExpiredFulls(sets[..^1], retention, previous.StoppedAt)
            .Where(set => !set.IsPastRetention).MinBy(set => set.IsKept) is not { } overdue)
        {
            return null;
        }

        var left = overdue.IsKept ? "the WAL after a kept backup" : overdue.Label;
        var finding = $"nothing expires in {name}: {left} is past the retention of {retention.FullText}";
        var fault = Verdict.Fail(
            null,
            Expected,
            "nothing expires",
            finding,
            $"Run Remove-PgBackRestBackup -Repository {repository.Number}. pgBackRest does not remove backups "
            + "there by itself, so take the backups with ZabbixDR's jobs or commands, and do not set expire-auto=n.");
        return !sets.Exists(set => set is { IsDamaged: true, IsPastRetention: false }) ? fault : fault with
        {
            Status = CheckStatus.Warn,
            Finding = $"{finding}, and is retained as long as later backups are damaged",
            Remediation = "Watch the repository's disk space, and see backup.page-errors.",
        };
    }

    /// <summary>A warning if the record would let an outdated topology remove what this one keeps.</summary>
    internal static DrCheck? OfRecord(RepositorySettings repository, IReadOnlyList<PgBackRestBackup> sets) =>
        RetentionRecord.In(sets, repository.Number) is [var only] && only != RetentionRecord.Of(repository)
            ? Verdict.Warn(null, Expected, $"{only}", KeepErrors.Difference(repository, only), KeepErrors.RecordRemedy)
            : null;

    /// <summary>The fault of a node's installed jobs; null if they apply the repository's retention.</summary>
    internal static DrCheck? OfJobs(string node, RepositorySettings repository, IEnumerable<string> rules)
    {
        var wanted = KeepingJobs.RulesOf(repository);
        var installed = rules.FirstOrDefault(one => one.Split(',')[0] == wanted.Split(',')[0]);
        var finding = installed is null
            ? $"the installed backup jobs never expire anything in repository {repository.Number}"
            : $"the installed backup jobs apply a retention to repository {repository.Number} that differs from the "
                + "topology's, and may remove backups that the topology keeps, or none at all";
        return installed == wanted
            ? null
            : Verdict.Fail(node, wanted, installed ?? "none", finding, "Run Install-DrSchedule.");
    }

    protected override async Task<IReadOnlyList<DrCheck>> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var deployment = context.Deployment;
        var ofJobs = await Task.WhenAll(RepositoryHost.AllWithPgBackRest(deployment).Select(ReadJobsAsync))
            .ConfigureAwait(false);
        var sets = state.Backups.Value?.Backups ?? [];
        var ofSets = deployment.Topology.PgBackRest!.Repositories.Where(one => one.KeepsBackups)
            .Select(one => OfSets(one, sets) ?? OfRecord(one, sets));
        return [.. ofJobs.SelectMany(checks => checks).Concat(ofSets).OfType<DrCheck>()];

        async Task<IEnumerable<DrCheck?>> ReadJobsAsync(INode node)
        {
            var own = RepositoryHost.ReachedBy(deployment.Topology, node.Definition).Where(one => one.KeepsBackups);
            try
            {
                var rules = own.Any()
                    ? await KeepingJobs.ReadRulesAsync(deployment, node, cancellation).ConfigureAwait(false)
                    : null;
                return rules is null ? [] : own.Select(one => OfJobs(node.Name, one, rules));
            }
            catch (DrException failure)
            {
                return [Verdict.Unknown(failure, Expected)];
            }
        }
    }
}
