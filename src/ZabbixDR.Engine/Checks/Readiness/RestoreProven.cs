using ZabbixDR.Engine.Recovery.Copy.Drill;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>A drill has restored a backup lately. Tells when, from which set, and how long it took.</summary>
internal sealed class RestoreProven : ICheck
{
    private const string Remedy = "Run Invoke-PgRestoreDrill, or Install-DrSchedule for one every week.";

    public string Id => "recovery.drill";

    public string Title => "A restore drill has passed lately";

    public string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation)
    {
        var (proven, failures) = await ProvenRestore.ReadAllAsync(context.Deployment, cancellation)
            .ConfigureAwait(false);
        var limit = context.Thresholds.DrillAge;
        return proven.Count == 0 && failures.Count > 0
            ? [Verdict.Unknown(failures[0], Ages.Limit(limit))]
            : [Judge(proven, context.Now, limit)];
    }

    /// <summary>The result.</summary>
    internal static DrCheck Judge(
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
