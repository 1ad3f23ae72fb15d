using ZabbixDR.Engine.Configuration.References;
using ZabbixDR.Engine.Recovery.Everything;

namespace ZabbixDR.Engine.Checks.Readiness.Recovery;

/// <summary>Restore-DrSite and Restore-DrCluster would accept the configuration archives for every node.</summary>
internal sealed class RebuildPossible : Check<Fact<RebuildEvidence>>
{
    private const string BackUp = "Run Backup-DrConfiguration. A rebuild would bring back the earlier layout.";
    private const string KeepFiles = "The services use these files. Remove them from configuration.exclude, or add "
        + "them to configuration.include. Or keep them elsewhere for the new hosts, and accept this finding.";

    public override string Id => "recovery.rebuild";

    public override string Title => "The configuration of every node can be rebuilt on a new host";

    public override string Tries =>
        "Opens the archives on the management host, and checks each node's files as a rebuild does. Compares their "
        + "repositories, keys, versions, paths, passwords and certificates with the topology file and the hosts. "
        + "Collects the paths that the units, settings and processes of the services use, and looks for each of their "
        + "links, folders and files in the archive. Does the same for what Zabbix needs: its scripts and what they "
        + "use, mail settings, the frontend's files, certificate renewal and the crontabs.";

    public override string? NotApplicable(DrTopology topology) =>
        topology.Configuration is null ? Sections.Missing("configuration") : Sections.OnlyObserves(topology);

    public override StateParts Parts => StateParts.None;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, Fact<RebuildEvidence> facts, CheckThresholds limits)
    {
        var expected = $"{LayoutAdvice.Of(state.Topology).Rebuilds} the configuration archives";
        if (facts.Value is not { } evidence)
        {
            return [PlanRefusals.Evaluate(null, expected, new(null, facts.Unknown))];
        }

        var archives = string.Join(", ", evidence.Archives.Select(Path.GetFileName));
        var changes = evidence.Gaps.SelectMany(one => one.FirstChanges);
        var leftOut = evidence.Gaps.SelectMany(one => one.LeftOut).Distinct();
        (string Finding, string Remedy)[] ofServices = (string.Join("; ", changes), NameList.Of(leftOut, 8)) switch
        {
            ("", "") => [],
            ("", var files) => [($"no archive has {files}", KeepFiles)],
            var (found, _) => [($"the layout has changed: {found}", BackUp)],
        };
        var all = ofServices.Concat(evidence.Needed.SelectMany(one => one.Findings(state.Topology))).ToList();
        var finding = string.Join("; ", all.Select(one => one.Finding).Distinct());
        var remedy = string.Join(' ', all.Select(one => one.Remedy).Distinct());
        return all.Count == 0
            ? [Verdict.Pass(null, expected, archives)]
            : [Verdict.Warn(null, expected, archives, finding, remedy)];
    }

    protected override async Task<Fact<RebuildEvidence>> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        // The evidence takes the results and the failures of these searches. They need not wait for the archives.
        foreach (var node in context.Deployment.Nodes.All.Where(_ => SharedReads.Current is not null))
        {
            _ = ArchiveGaps.SearchAsync(node, state.Topology, cancellation);
        }

        return await DrException.TryAsync(() => RebuildEvidence.TryWithNeedsAsync(context.Deployment, cancellation))
            .ConfigureAwait(false);
    }
}
