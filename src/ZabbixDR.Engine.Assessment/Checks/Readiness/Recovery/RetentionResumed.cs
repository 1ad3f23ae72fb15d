using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Checks.Readiness.Recovery;

/// <summary>Retention that a recovery has suspended lets the database grow until somebody resumes it.</summary>
internal sealed class RetentionResumed : Check<SuspendedRetention?>
{
    private const string Expected = "no suspended retention";

    public override string Id => "recovery.retention";

    public override string Title => "The retention that a recovery has suspended is on again";

    public override string Tries =>
        "Reads from Zabbix's database what recoveries have suspended, and whether each of these runs again.";

    public override StateParts Parts => StateParts.Zabbix;

    public override string? NotApplicable(DrTopology topology) =>
        Sections.MissingPostgres(topology) ?? Sections.OnlyObserves(topology);

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, SuspendedRetention? facts, CheckThresholds limits)
    {
        if (state.Primary?.HaNodes.Value is null)
        {
            return [Verdict.Skipped(null, "there is no primary with Zabbix's database: see zabbix.servers")];
        }

        List<(string Name, string Remedy)> off =
        [
            .. (facts?.Housekeeper ?? [])
                .Select(part => ($"the housekeeper for {part}", SuspendedRetention.ResumeHousekeeper)),
            .. (facts?.Jobs ?? []).Select(job => (job.Name, $"{job.DescribeResume()}.")),
        ];
        var names = SafeText.Of(string.Join(", ", off.Select(one => one.Name)));
        var remedy = SafeText.Of(string.Join(' ', off.Select(one => one.Remedy).Distinct()))
            + " If it is to stay off, run: ALTER DATABASE "
            + $"{SqlText.Identifier(state.Topology.Postgres!.Database)} RESET {SuspendedRetention.Setting}";
        return off is []
            ? [Verdict.Pass(null, Expected, "none")]
            : [Verdict.Warn(null, Expected, names, $"a recovery has suspended {names}", remedy)];
    }

    protected override async Task<SuspendedRetention?> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        if (state.Primary?.HaNodes.Value is null)
        {
            return null;
        }

        var primary = new QueriedServer(context.Deployment.Nodes.Get(state.Primary.Name), state.Topology.Postgres!);
        return await SuspendedRetention.ReadCurrentAsync(primary, cancellation).ConfigureAwait(false);
    }
}
