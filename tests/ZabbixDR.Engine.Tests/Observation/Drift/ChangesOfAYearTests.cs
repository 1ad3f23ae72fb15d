using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Recovery.Everything;
using ZabbixDR.Engine.Recovery.ForeignTimeline;
using ZabbixDR.Engine.Recovery.PointInTime;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Tests.Recovery.Configuration;
using ZabbixDR.Engine.Tests.Recovery.Copy.Drill;
using ZabbixDR.Engine.Tests.Recovery.EtcdQuorum;
using ZabbixDR.Engine.Tests.Recovery.EtcdRestore;
using ZabbixDR.Engine.Tests.Recovery.Failover;
using ZabbixDR.Engine.Tests.Recovery.ForeignTimeline;
using ZabbixDR.Engine.Tests.Recovery.PointInTime;
using ZabbixDR.Engine.Tests.Recovery.Site;
using ZabbixDR.Engine.Tests.Recovery.Switchback;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;
using static ZabbixDR.Engine.Tests.Recovery.SamplePlanning;

namespace ZabbixDR.Engine.Tests.Observation.Drift;

/// <summary>
/// Crosses the changes of a year with the plans. After each change, either the topology or the archive is as before.
/// Each plan then meets the disaster that it is made for.
/// </summary>
public sealed class ChangesOfAYearTests
{
    // . goes on    T TopologyDiffers    A ConfigurationArchiveDiffers    N ConfigurationNotArchived
    // S refused because the removed server is silent
    // "latest" is the point-in-time recovery without a primary, on servers that have their files from the archive.
    private const string Table = """
        change            stale     time latest failover back snapshot fresh quorum timeline files site everything
        member-added      topology  T    T      T        .    T        T     .      .        .     .    .
        member-added      archive   .    N      .        .    .        .     .      .        N     N    N
        member-removed    topology  S    S      .        .    S        S     .      .        .     .    S
        member-removed    archive   .    .      .        .    .        .     .      .        .     .    .
        passwords         topology  .    .      .        .    .        .     .      .        .     .    A
        passwords         archive   .    .      .        .    .        .     .      .        .     A    A
        certificates      topology  .    .      .        .    .        .     .      .        .     .    .
        certificates      archive   .    .      .        .    .        .     .      .        .     A    A
        repository-moved  topology  .    T      .        .    .        .     .      .        .     .    A
        repository-moved  archive   .    T      .        .    .        .     .      .        A     A    A
        repository-added  topology  .    .      .        .    .        .     .      .        .     .    .
        repository-added  archive   .    T      .        .    .        .     .      .        A     A    A
        major-upgrade     topology  T    T      .        .    .        .     .      .        .     T    A
        major-upgrade     archive   .    T      .        .    .        .     .      .        A     A    A
        operating-system  topology  .    .      .        .    .        .     .      .        .     .    .
        operating-system  archive   .    .      .        .    .        .     .      .        .     .    .
        """;

    private const string Third = "pg-third";

    private static readonly string[][] s_rows =
        [.. Table.Split('\n').Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))];

    private static readonly string[] s_etcd = ["etcd-1", "etcd-2", "etcd-3"];

    public static TheoryData<string, string> Rows
    {
        get
        {
            var rows = new TheoryData<string, string>();
            Array.ForEach(s_rows[1..], row => rows.Add(row[0], row[1]));
            return rows;
        }
    }

    [Theory]
    [MemberData(nameof(Rows))]
    public async Task A_plan_is_refused_only_for_a_difference_that_concerns_it(string change, string stale)
    {
        var (plans, expected) = (s_rows[0][2..], s_rows.Single(row => row[0] == change && row[1] == stale)[2..]);

        var found = await Task.WhenAll(plans.Select(new Year(change, stale).OutcomeAsync));

        Assert.Equal(string.Join(' ', plans.Zip(expected)), string.Join(' ', plans.Zip(found)));
    }

    [Theory]
    [MemberData(nameof(Rows))]
    public async Task Each_plan_continues_once_the_topology_or_the_files_are_corrected(string change, string stale)
    {
        var isEdited = stale == "archive" && !change.StartsWith("member", StringComparison.Ordinal);
        var year = new Year(change, isEdited ? stale : "nothing") { HasCorrectedFiles = isEdited };

        var found = await Task.WhenAll(s_rows[0][2..].Select(year.OutcomeAsync));

        Assert.All(found, outcome => Assert.Equal(".", outcome));
    }

    private sealed class Year(string change, string stale)
    {
        private readonly SampleFiles _before =
            change == "certificates" ? new() { Certificates = SampleFiles.Issue(daysLeft: -1) } : new();

        private readonly SampleFiles _after = change switch
        {
            "passwords" => new() { Password = "second-secret" },
            "repository-moved" => new() { Repositories = ["/mnt/new"] },
            "repository-added" => new() { Repositories = ["/mnt/backup", "/mnt/second"] },
            "major-upgrade" => new() { Version = 18 },
            "operating-system" => new() { Release = "13" },
            _ => new(),
        };

        public bool HasCorrectedFiles { get; init; }

        private DrTopology Topology => (stale == "topology" ? _before : _after).Topology;

        private SampleFiles Archive => stale == "archive" ? _before : _after;

        private RecoveryPath Path => new(
            DrillSamples.Set("set", Now) with { SystemIdentifier = Database, DatabaseVersion = $"{_after.Version}" },
            2,
            "",
            NeedsMoreWal: false);

        public async Task<string> OutcomeAsync(string plan)
        {
            var failure = await Record.ExceptionAsync(() => PlanAsync(plan));
            return failure switch
            {
                null => ".",
                DrException { Id: "TopologyDiffers" } => "T",
                DrException { Id: "ConfigurationArchiveDiffers" } => "A",
                DrException { Id: "ConfigurationNotArchived" } => "N",
                DrException { Id: "ServerNotFenced" } or DrException { Kind: DrErrorKind.Timeout } => "S",

                // The sample has no foreign timeline. The plan looks for one after its agreements.
                DrException { Id: "ForeignTimelineMissing" } => ".",
                _ => failure.ToString(),
            };
        }

        private async Task<PlanDraft> PlanAsync(string plan) => plan switch
        {
            "time" => Recover(await StateAsync(Healthy, [A, B]), node: null),
            "latest" => Recover(OnHosts(await StateAsync(Healthy with { Stopped = [A, B] }, [], A, B)), A),
            "failover" => FailoverPlanTests.Draft(await StateAsync(Healthy.Without(A), [])),
            "back" => SwitchbackPlanTests.Draft(await StateAsync(Healthy, []), null),
            "snapshot" => EtcdRestorePlanTests.Restore(await StateAsync(Healthy, [])),
            "fresh" => EtcdRestorePlanTests.Fresh(
                await StateAsync(Healthy, []),
                change: facts => facts with { Content = EtcdRestorePlanTests.Content(), OtherKeys = [] }),
            "quorum" => EtcdRepairPlanTests.Repair(
                (await StateAsync(Healthy with { Stopped = ["etcd-1", "etcd-3"] }, []))
                .WhereEtcd("etcd-2", member => member with { RaftIndex = 9 })),
            "timeline" => ForeignTimelinePlan.Draft(
                Session, await StateAsync(Healthy, []), (ForeignTimelinePlanTests.WithoutForeign, []), new([]), Run),
            "files" => ConfigurationRestartTests.Draft(await StateAsync(Healthy, [A, B], A, B), restart: false),
            "site" => SiteRefusalTests.Draft(await StateAsync(Healthy with { Bare = [B] }, [A, "etcd-1"], B), B),
            _ => RebuildAll(await StateAsync(Healthy with { Bare = [A, B, .. s_etcd] }, [], [A, B, .. s_etcd])),
        };

        private PlanDraft Recover(DeploymentState state, string? node) => PointInTimePlanTests.Draft(
            state,
            new PointInTimeRequest(RecoveryTarget.Latest, null, null, null, node),
            facts => facts with { Path = Path });

        private PlanDraft RebuildAll(DeploymentState state)
        {
            HostFilesPlan.Draft(state, ([], []), Run);
            var facts = new ClusterToRestore(
                Path, "", Server(state.Server(A)), [Server(state.Server(B))], [.. s_etcd.Select(Member)]);
            return ClusterRestorePlan.Draft(Session, OnHosts(state), facts, Run);
        }

        private static DeploymentState OnHosts(DeploymentState state) =>
            state.With(new() { Hosts = [.. state.Descriptions.Archived.Select(node => node with { Archive = null })] });

        private async Task<DeploymentState> StateAsync(
            SampleDeployment sample, string[] hosts, params string[] restored)
        {
            RequireArchived(restored);
            var state = new DeploymentState(WithMembers(sample)).With(new()
            {
                Hosts = await _after.OnHostsAsync(Topology, hosts),
                Archived = await Archive.ArchivedAsync(Topology, restored),
            });
            var corrected = await _after.ArchivedAsync(Topology, HasCorrectedFiles ? restored : []);
            return corrected.Aggregate(state, (all, node) => ArchivedSettings.WithCorrection(all, node) ?? all);
        }

        private void RequireArchived(string[] restored)
        {
            var all = Topology.Nodes.Select(node => node.Name);
            var names = (change, stale) switch
            {
                ("member-added", "archive") => all.Except([B]),
                ("member-removed", "archive") => all.Append(Third),
                _ => all,
            };
            var manifest = new ConfigurationManifest(
                1, "", "", Now, [.. names.Select(name => new ManifestNode(name, "", [], true, [], [], [], []))]);
            Array.ForEach(restored, node => ConfigurationComparison.Find(manifest, "old.tar.gz", Node(node)));
        }

        private Readings WithMembers(SampleDeployment sample)
        {
            var all = sample.Readings with { Topology = Topology };
            if ((change, stale) == ("member-removed", "topology"))
            {
                var (off, node) =
                    (Healthy.Without(B).Readings, new DrTopologyNode(Third, "A", Third, null, [NodeRole.Postgres]));
                var server = off.Servers.Single(one => one.Name == B);
                return all with
                {
                    Topology = Topology with { Nodes = [.. Topology.Nodes, node] },
                    Nodes = [.. all.Nodes, off.Nodes.Single(one => one.Name == B) with { Node = node }],
                    Servers =
                        [.. all.Servers, server with { Node = node, Patroni = server.Patroni with { Node = node } }],
                };
            }

            return (change, stale) != ("member-added", "topology") ? all : MemberDriftTests.WithKeys(
                all, keys => keys with { Members = [.. keys.Members, new DcsMember(Third, "10.0.0.3")], Sync = null });
        }
    }
}
