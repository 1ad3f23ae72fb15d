using ZabbixDR.Engine.Recovery.Copy.Drill;

namespace ZabbixDR.Engine.Checks.Readiness.Recovery;

/// <summary>Only the programs of its own major version can recover a backup set.</summary>
internal sealed class OlderProgramsPresent : Check<IReadOnlyList<NodeAnswer<InstalledVersions>>>
{
    private const string Expected = "the programs of each kept backup's version on a node";

    public override string Id => "recovery.older-programs";

    public override string Title => "A node has the PostgreSQL version of each kept backup";

    public override string Tries =>
        "For kept backups of another major version, runs that version's postgres --version on each node that can run "
        + "a drill.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override StateParts Parts => StateParts.Backups;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, IReadOnlyList<NodeAnswer<InstalledVersions>> facts, CheckThresholds limits) =>
        SetsOf(state).Select(sets => Evaluate(sets.Key, [.. sets], facts))
            .Concat(Unexamined.KeepingRepositories(state, Expected))
            .DefaultIfEmpty(Verdict.Skipped(null, "no kept backup is of another major version"));

    internal static DrCheck Evaluate(int version, string[] sets, IReadOnlyList<NodeAnswer<InstalledVersions>> nodes)
    {
        if (nodes.FirstOrDefault(node => node.Value?.Versions.Contains(version) == true) is { } having)
        {
            return Verdict.Pass(having.Node, Expected, $"PostgreSQL {version}");
        }

        return nodes.FirstOrDefault(node => node.Value is null)?.Unknown(Expected) ?? Verdict.Warn(
            null,
            Expected,
            $"no PostgreSQL {version}",
            $"no node has PostgreSQL {version}, so {NameList.Of(sets.Distinct(), 3)} cannot be restored",
            $"On {nodes[0].Node}, {PostgresPrograms.Advice(nodes[0].Value!.Layout, version)}.");
    }

    protected override async Task<IReadOnlyList<NodeAnswer<InstalledVersions>>> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var sets = SetsOf(state);
        var nodes = DrillRecords.NodesOf(context.Deployment).Where(_ => sets.Count > 0);
        return await context.ReadEachAsync(nodes, AskAsync, cancellation).ConfigureAwait(false);

        async Task<InstalledVersions> AskAsync(INode node, CancellationToken stop)
        {
            var layout = (await context.Deployment.SettingsOf(node, stop).PathsAsync().ConfigureAwait(false)).Layout;
            var found = await Task.WhenAll(sets.Select(
                same => PostgresPrograms.FindAsync(state.Topology.Postgres!, node, layout, same.Key, stop)))
                .ConfigureAwait(false);
            return new(layout, [.. sets.Select(same => same.Key).Where((_, index) => found[index] is not null)]);
        }
    }

    private static ILookup<int, string> SetsOf(DeploymentState state) => (state.Backups.Value?.Backups ?? [])
        .Where(set => set.IsKept && PostgresPrograms.VersionOf(set) != state.Topology.Postgres!.Version)
        .ToLookup(PostgresPrograms.VersionOf, set => set.Label);
}

/// <summary>The platform of a node, and which of the wanted major versions it has.</summary>
internal sealed record InstalledVersions(PlatformLayout Layout, IReadOnlyList<int> Versions);
