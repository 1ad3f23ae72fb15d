using ZabbixDR.Engine.Recovery.Copy.Drill;

namespace ZabbixDR.Engine.Checks.Readiness.Recovery;

/// <summary>A drill has restored a backup lately. Tells when, from which set, and how long it took.</summary>
internal sealed class RestoreProven : Check<DrillRecords>
{
    private const string Remedy = "Run Invoke-PgRestoreDrill, or Install-DrSchedule for a weekly drill.";

    public override string Id => "recovery.drill";

    public override string Title => "A restore drill has passed recently";

    public override string Tries =>
        "Reads the recorded drills on each node that can run one. The newest drill of the running database counts, "
        + "even if it failed. The check itself restores nothing.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override StateParts Parts => StateParts.ServerRoles;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, DrillRecords facts, CheckThresholds limits)
    {
        var unread = facts.Failures.Select(failure => Verdict.Unknown(failure, Ages.Limit(limits.DrillAge)));
        return facts is { Found.Count: 0, Failures.Count: > 0 }
            ? unread
            : unread.Prepend(Evaluate(facts.Found, state.At, limits.DrillAge, DrillRecords.DatabaseOf(state)));
    }

    protected override Task<DrillRecords> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) =>
        DrillRecords.ReadAsync(context.Deployment, cancellation);

    /// <summary>The result.</summary>
    internal static DrCheck Evaluate(
        IReadOnlyList<(string Node, TestedRestore Drill)> drills,
        DateTimeOffset now,
        TimeSpan limit,
        string? database = null)
    {
        var expected = Ages.Limit(limit);
        var (node, last) = new DrillRecords(drills, []).Newest(database, now);
        if (last is null)
        {
            var finding = drills.Count == 0
                ? "no node has a record of a drill of the recent backups; old kept backups do not count, and a "
                    + "rebuilt node loses its records"
                : "all drills restored an earlier database, such as one from before a major upgrade";
            return Verdict.Warn(null, expected, "none", finding, Remedy);
        }

        if (ClockSkew.IsInFuture(last.StartedAt, now))
        {
            var (subject, remedy) = last.FailedChecks is null
                ? ("the last drill", Remedy)
                : ("a failed drill", $"{Remedy} If it passes, delete /var/lib/zabbixdr/failed-drill-* on {node}.");
            var status = last.FailedChecks is null ? CheckStatus.Warn : CheckStatus.Fail;
            return Verdict.InFuture(node, subject, last.StartedAt - now, remedy) with { Status = status };
        }

        var age = now - last.StartedAt;
        var actual = $"{Ages.Text(age)} ago: {last.Set} to {last.Target}, in {Ages.Text(last.Elapsed)}";
        if (last.FailedChecks is { } failed)
        {
            return Verdict.Fail(
                node,
                expected,
                $"failed {actual}",
                $"the newest drill failed in {string.Join(", ", failed)}, {actual}",
                $"{last.Remedy} Then run Invoke-PgRestoreDrill again.");
        }

        return age <= limit
            ? Verdict.Pass(node, expected, actual)
            : Verdict.Warn(node, expected, actual, $"the last verified restore was {actual}", Remedy);
    }
}
