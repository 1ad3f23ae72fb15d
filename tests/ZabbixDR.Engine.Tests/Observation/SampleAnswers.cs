using System.Text.Json;
using System.Text.Json.Nodes;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Patroni.Documents;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Tests.Recovery.Copy.Drill;
using ZabbixDR.Engine.Topology;
using ZabbixDR.Engine.Zabbix;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;

namespace ZabbixDR.Engine.Tests.Observation;

/// <summary>What the nodes of a sample deployment answer.</summary>
internal sealed class SampleAnswers(SampleDeployment sample)
{
    public static DrException Silence { get; } =
        DrException.Of(DrErrorKind.Timeout, null, "Asking", "there was no answer", "Ask again.");

    public Readings All => new(sample.Topology, Now)
    {
        Nodes = [.. sample.Nodes.Select(Host)],
        Etcd = [.. sample.With(NodeRole.Etcd).Select(Member)],
        Servers = [.. sample.With(NodeRole.Postgres).Select(Server)],
        Zabbix = [.. sample.With(NodeRole.ZabbixServer).Select(Zabbix)],
        Backups = new(new StanzaContent([DrillSamples.Set("set", Now) with { SystemIdentifier = Database }], [])
        {
            Repositories = [1],
        }),
    };

    private JsonObject Config =>
        Merged("""  "ttl": 20, "loop_wait": 5, "synchronous_mode": true """, sample.Config);

    private bool IsSynchronous => Config["synchronous_mode"]!.ToString() != "false";

    private bool IsServing => sample.Writes(sample.Leader);

    // Patroni's keys of a lost primary expire, and so do the members that /sync names beside one that runs.
    private bool IsStandbyNamed =>
        IsSynchronous && sample.IsStandbySynchronous && !sample.IsSplit && (!IsServing || sample.Runs(sample.Standby));

    private static JsonObject Merged(string members, string more)
    {
        var all = JsonNode.Parse($"{{{members}}}")!.AsObject();
        foreach (var (name, value) in JsonNode.Parse($"{{{more}}}")!.AsObject()) all[name] = value?.DeepClone();
        return all;
    }

    private NodeReading Host(DrTopologyNode node)
    {
        if (sample.Off.Contains(node.Name)) return new(node, NodeState.Unreachable, "It does not answer.");
        var (role, isBare) = (node.Roles[0], sample.Bare.Contains(node.Name));
        var unit = new NodePaths(sample.Topology, PlatformLayout.Debian).UnitOf(role)!;
        var service = new ServiceReading(role, unit, sample.Runs(node.Name) ? "active" : "inactive", sample.Uptime)
        {
            HasData = !isBare,
            IsConfigured = !isBare,
        };
        return new(node, NodeState.Reachable, null) { IsOn = true, Uptime = sample.Uptime, Services = [service] };
    }

    private EtcdReading Member(DrTopologyNode node)
    {
        var isLeftOut = (sample.RepairedOn ?? node.Name) != node.Name;
        var old = sample.With(NodeRole.Etcd).Count(one => one.Name != sample.RepairedOn && sample.Runs(one.Name));
        var hasQuorum = isLeftOut ? old > 1 : sample.HasQuorum;
        var endpoint = new EtcdEndpoint
        {
            Name = node.Name,
            Site = node.Site,
            Endpoint = new Uri($"https://{node.Address}:2379"),
            State = EtcdEndpointState.Unreachable,
            Elapsed = default,
        };
        if (!sample.Runs(node.Name)) return new(endpoint, new(null, Silence), new(null, Silence));

        List<EtcdMember> members =
        [
            .. sample.With(NodeRole.Etcd).Where(one => sample.RepairedOn != node.Name || one.Name == node.Name)
                .Select(one => Listed(one.Name, one.Name)),
            .. sample.HasUnstartedVoter ? new[] { Listed("4e", null) } : [],
        ];
        var leader = isLeftOut ? sample.Standby : sample.Leader;
        var keys = new DcsKeys
        {
            Leader = sample.Runs(leader) ? leader : null,
            Sync = IsSynchronous ? new(sample.Leader, IsStandbyNamed ? [sample.Standby] : [], 0) : null,
            Members =
            [
                .. sample.With(NodeRole.Postgres).Where(one => sample.Runs(one.Name))
                    .Select(one => new DcsMember(one.Name, one.Address) { Site = one.Site }),
            ],
            Configuration = Config.ToJsonString(),
            Failsafe = [A, B],
            LeaderPosition = Position,
            Timeline = 2,
            SystemIdentifier = Database,
        };
        endpoint = endpoint with
        {
            State = hasQuorum ? EtcdEndpointState.Healthy : EtcdEndpointState.Unhealthy,
            HasLeader = hasQuorum,
            MemberId = node.Name,
            ClusterId = "c1",
            Version = "3.6.9",
            DbSize = 1 << 20,
            Quota = 2L << 30,
        };
        return new(endpoint, new(members), hasQuorum || sample.HasKeysWithoutQuorum ? new(keys) : new(null, Silence));

        EtcdMember Listed(string id, string? name) => new()
        {
            Id = id,
            Name = name,
            Node = name,
            IsLearner = false,
            IsStarted = name is not null,
            PeerUrls = [new Uri($"https://{id}.example:2380")],
            ClientUrls = [],
            AnsweredBy = node.Name,
        };
    }

    private ServerReading Server(DrTopologyNode node)
    {
        if (!sample.Runs(node.Name) || (!sample.Writes(node.Name) && sample.StandbyState.StartsWith("start")))
        {
            var failure = sample.Off.Contains(node.Name)
                ? Silence
                : DrException.Of(DrErrorKind.Unreachable, null, "Asking", "no", "", id: PostgresErrors.NotRunningId);
            return new(node, Patroni(node), new(null, failure))
            {
                Software = new(null, failure),
                HaNodes = new(null, failure),
            };
        }

        var writes = sample.Writes(node.Name);
        var isFollowed = writes && !sample.IsSplit && sample.Runs(sample.Standby) && sample.StandbyState == "streaming";
        var isStrict = Config["synchronous_mode_strict"] is not null;
        var archiver = new PgArchiver
        {
            Node = node.Name,
            IsInRecovery = !writes,
            ArchiveMode = PgArchiveMode.On,
            ArchiveCommand = "pgbackrest --stanza=sample archive-push %p",
            ArchivedCount = 1,
            FailedCount = 0,
            LastArchivedTime = Now.AddSeconds(-40),
            ObservedAt = Now,
        };
        var sync = IsStandbyNamed ? PgSyncState.Sync : PgSyncState.Async;
        var facts = new ServerFacts(new(!writes, 2, new PgLsn(Position), Database), archiver)
        {
            IsStreaming = !writes && IsServing && sample.StandbyState == "streaming",
            StandbyTimeout = TimeSpan.FromSeconds(60),
            SynchronousStandbyNames = !writes ? "" : IsStandbyNamed ? sample.Standby : isStrict ? "*" : "",
            HasChecksums = true,
            Senders = isFollowed ? [new(sample.Standby, "", sync)] : [],
            Commits = new(new CommitSettings("on", [], ["zabbix"])),
        };
        return new(node, Patroni(node), new(facts))
        {
            Software = new(new DatabaseSoftware([new("timescaledb", "2.19", "2.19")], "timescale")),
            HaNodes = new([.. sample.With(NodeRole.ZabbixServer).Select(one => Report(one, node.Name))]),
            Listeners = new([(5432, true), (6432, true)]),
            PoolerCommits = new([]),
        };
    }

    private PatroniView Patroni(DrTopologyNode node)
    {
        if (!sample.Runs(node.Name)) return PatroniView.Failed(node, Silence);
        var (writes, state) = (sample.Writes(node.Name), sample.StandbyState);
        var status = Merged(
            $$"""
            "state": "{{(writes || state == "streaming" ? "running" : state)}}", "timeline": 2,
            "role": "{{(writes ? "primary" : "replica")}}", "database_system_identifier": "{{Database}}",
            "replication_state": {{(!writes && IsServing && state == "streaming" ? "\"streaming\"" : "null")}},
            "xlog": { "location": {{Position - (writes ? 0 : sample.Lag)}} },
            "patroni": { "name": "{{node.Name}}", "version": "{{sample.PatroniVersion}}" }
            """,
            node.Name == sample.Standby ? sample.StandbyStatus : "");
        var members = sample.With(NodeRole.Postgres).Where(one => sample.Runs(one.Name)).Select(one =>
            new PatroniMemberDocument
            {
                Name = one.Name,
                Host = one.Address,
                State = "running",
                Role = one.Name == sample.Leader ? "leader" : IsStandbyNamed ? "sync_standby" : "replica",
            });
        var cluster = new PatroniClusterDocument([.. members], "sample", Config["pause"] is not null);
        var own = status.Deserialize<PatroniStatusDocument>();
        return sample.HasQuorum
            ? new(node, own, cluster, Config.Deserialize<PatroniConfigDocument>(), null, null)
            : new(node, own, null, null, null, Silence);
    }

    private ZabbixHaNode Report(DrTopologyNode node, string from) => new()
    {
        Name = $"ha-{node.Site}",
        Address = "localhost",
        Port = 10051,
        Status = node.Name == sample.With(NodeRole.ZabbixServer).FirstOrDefault(one => sample.Runs(one.Name))?.Name
            ? ZabbixHaStatus.Active
            : ZabbixHaStatus.Standby,
        LastAccess = Now,
        Age = IsServing && sample.Runs(node.Name) ? TimeSpan.FromSeconds(2) : sample.Since,
        FailoverDelay = TimeSpan.FromSeconds(10),
        ReadFrom = from,
    };

    private ZabbixReading Zabbix(DrTopologyNode node) => new(
        node,
        sample.Off.Contains(node.Name)
            ? new(null, Silence)
            : new(new ZabbixServerSettings($"ha-{node.Site}", "zabbix", [new($"db-{node.Site}.example", 6432)])));
}
