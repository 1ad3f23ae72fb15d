using ZabbixDR.Engine.Configuration.Addresses;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Steps.Addresses;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Site;

/// <summary>
/// What the new addresses of the rebuilt hosts mean for the part of the deployment that still serves.
/// </summary>
/// <param name="Survivors">The other hosts.</param>
/// <param name="Dynamic">The changes in Patroni's dynamic configuration.</param>
internal sealed record SiteMove(IReadOnlyList<SurvivingHost> Survivors, HostMove Dynamic)
{
    public static SiteMove None { get; } = new([], HostMove.None);

    private IReadOnlyList<string> Voters { get; init; } = [];

    /// <exception cref="DrException">
    /// <c>NewAddressUnusable</c>, <c>OldHostAnswers</c>, and those of the nodes.
    /// </exception>
    public static async Task<SiteMove> ReadAsync(
        DeploymentSession deployment,
        DeploymentState state,
        ArchivesToRestore archives,
        IReadOnlyList<HostToRebuild> lost,
        CancellationToken cancellation)
    {
        var others = deployment.Nodes.All.Except(lost.Select(host => host.Node)).ToList();
        List<AddressMove> moves =
        [
            .. lost.SelectMany(host => host.Move.Change.Moves.Where(move => move.Owner == host.Node.Name
                || deployment.Nodes.All.All(node => node.Name != move.Owner))).DistinctBy(move => move.Old),
        ];
        var change = new AddressChange(moves, lost.Any(host => host.Move.Change.Admits));
        var earlier = EarlierMoves.Read(deployment, archives);
        if (moves.Count == 0 && others.TrueForAll(node => ChangeOn(node.Name).Moves.Count == 0))
        {
            return None;
        }

        RequireDistinct(moves, others, archives);
        await AddressRules.RequireOldHostsOffAsync(deployment, moves, cancellation).ConfigureAwait(false);
        var survivors = await Task.WhenAll(others.Select(ReadHostAsync)).ConfigureAwait(false);
        var voters = state.EtcdVoters().Select(voter => voter.Name).ToList();
        var json = voters.Count > 0 && deployment.Topology is { Patroni: not null, Postgres: not null }
            ? await ConfigurationToKeep.ReadAsync(deployment, voters[0], cancellation).ConfigureAwait(false)
            : null;
        var dynamic = new HostMove(ChangeOn(null))
            .With([("Patroni's dynamic configuration", AddressesInJson.LinesOf(json ?? "{}"))]);
        return new SiteMove(survivors, dynamic) { Voters = voters };

        AddressChange ChangeOn(string? node) =>
            earlier.For(node, change, owner => lost.Any(host => host.Node.Name == owner));

        async Task<SurvivingHost> ReadHostAsync(INode node)
        {
            var archived = archives.Manifests.Where(one => one.Value.Find(node.Name) is not null)
                .Select(one => new ArchivedNode(one.Key, one.Value.Find(node.Name)!)).FirstOrDefault();
            try
            {
                var host = await SurvivingHost.ReadAsync(deployment, node, archived, ChangeOn(node.Name), cancellation)
                    .ConfigureAwait(false);
                var isServer = node.Definition.Roles.Contains(NodeRole.Postgres);
                return host with
                {
                    Units = [.. host.Units.Union(earlier.Pending(node.Name))],
                    HasPostgres = isServer && state.Server(node.Name).Postgres.Failure is null,
                };
            }
            catch (DrException failure) when (failure.MayBeOff)
            {
                return new(node, new HostMove(change) { Others = ["all settings (the host does not answer)"] });
            }
        }
    }

    /// <summary>The findings, by the node that each is named for.</summary>
    public IEnumerable<(string Node, HostMove Move)> Findings(INode? primary) =>
        Survivors.Select(host => (host.Node.Name, host.Move)).Append((primary?.Name ?? "", Dynamic));

    /// <summary>The steps after which the survivors admit and find the new hosts.</summary>
    public IEnumerable<DrPlanStep?> Edit(DrTopology topology, INode? primary, string run) =>
    [
        Dynamic.Edits is [var (_, lines)]
            ? ReplaceDynamicAddresses.Plan(primary!, Voters, Dynamic.Change, lines, run)
            : null,
        .. PlanSteps.InParallel(Survivors.SelectMany(host => new DrPlanStep?[]
        {
            ReplaceAddresses.Plan(host.Node, host.Move, run),
            ReloadServices.Plan(host.Node, [.. host.Units.Except(OfZabbix(topology, host))], host.HasPostgres, run)
                is { } reload ? reload with { ReadAtNextStart = host.ReadAtNextStart } : null,
        })),
    ];

    /// <summary>The restarts of Zabbix, one host after the other.</summary>
    public IEnumerable<ReloadServices> Restarts(DrTopology topology, string run) => Survivors
        .Select(host => ReloadServices.Restart(
            host.Node, OfZabbix(topology, host), host.Units.Contains(ServerUnit(topology)), run))
        .OfType<ReloadServices>();

    private static List<string> OfZabbix(DrTopology topology, SurvivingHost host) =>
        [.. host.Units.Where(
            unit => unit == ServerUnit(topology) || unit.StartsWith("zabbix-", StringComparison.Ordinal))];

    private static string ServerUnit(DrTopology topology) =>
        new NodePaths(topology, PlatformLayout.Debian).ZabbixServerUnit;

    // In a survivor's file, an address that two nodes have had could stand for either of them.
    private static void RequireDistinct(List<AddressMove> moves, List<INode> others, ArchivesToRestore archives)
    {
        foreach (var move in moves)
        {
            var owners = archives.Manifests.Values.Select(manifest => MovedAddresses.OwnerOf(move.New, manifest));
            if (others.Find(node => owners.Contains(node.Name) || move.IsOld(node.Definition.Address)) is { } other)
            {
                throw AddressRules.NewAddressUnusable(
                    move,
                    $"{other.Name} has or had one of these addresses too, so the settings could mean either node",
                    "Rebuild both nodes with one command, or give the new hosts addresses that no node has had.");
            }
        }
    }
}
