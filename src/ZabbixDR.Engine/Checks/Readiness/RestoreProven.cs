using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Copy.Drill;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>A drill has restored a backup lately. Tells when, from which set, and how long it took.</summary>
internal sealed class RestoreProven : Check<DrillRecords>
{
    private const string Remedy = "Run Invoke-PgRestoreDrill, or Install-DrSchedule for one every week.";

    public override string Id => "recovery.drill";

    public override string Title => "A restore drill has passed lately";

    public override string Tries =>
        "Reads the result of the last passed drill on each node that can run one. The drill did the restore.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override StateParts Parts => StateParts.None;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, DrillRecords facts, CheckThresholds limits)
    {
        var unread = facts.Failures.Select(failure => Verdict.Unknown(failure, Ages.Limit(limits.DrillAge)));
        return facts is { Found.Count: 0, Failures.Count: > 0 }
            ? unread
            : unread.Prepend(Evaluate(facts.Found, state.At, limits.DrillAge));
    }

    protected override async Task<DrillRecords> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var (found, failures) = await ProvenRestore.ReadAllAsync(context.Deployment, cancellation)
            .ConfigureAwait(false);
        return new DrillRecords(found, failures);
    }

    /// <summary>The result.</summary>
    internal static DrCheck Evaluate(
        IReadOnlyList<(string Node, ProvenRestore Drill)> proven, DateTimeOffset now, TimeSpan limit)
    {
        var expected = Ages.Limit(limit);
        if (proven.Count == 0)
        {
            return Verdict.Warn(null, expected, "none", "no restore of a backup has been verified yet", Remedy);
        }

        var (node, last) = proven.MaxBy(one => one.Drill.StartedAt);
        var age = now - last.StartedAt;
        var actual = $"{Ages.Text(age)} ago: {last.Set} to {last.Target}, in {Ages.Text(last.Elapsed)}";
        return age <= limit
            ? Verdict.Pass(node, expected, actual)
            : Verdict.Warn(node, expected, actual, $"the last verified restore was {actual}", Remedy);
    }
}

internal sealed record DrillRecords(
    IReadOnlyList<(string Node, ProvenRestore Drill)> Found, IReadOnlyList<DrException> Failures);
