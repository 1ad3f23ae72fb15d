using System.Text.Json;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Patroni.Documents;
using ZabbixDR.Engine.Runs.Waits;
using ZabbixDR.Engine.Tests.Observation;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>
/// What Get-DrScenario reads on the simulated deployment. etcd, the servers' roles and all that runs leave behind come
/// through the engine's own readers. Logs, settings and backups are those of the healthy sample.
/// </summary>
internal sealed class SimulatedState(SimulatedDeployment world)
{
    private const string NotAChild = "FATAL:  requested timeline 3 is not a child of this server's history";
    private static readonly Readings s_sample = new SampleDeployment().Readings;

    public static bool IsNew(SimulatedNode node) => node.Definition.Roles[0] switch
    {
        NodeRole.Etcd => node.Files.Find(SimulatedEtcd.Member)?.Data is null or { State.IsOfPackage: true },
        NodeRole.Postgres => SimulatedPostgres.In(node) is null or { IsOfPackage: true },
        _ => node.Units[SimulatedZabbix.Unit] is { IsEnabled: false, IsActive: false },
    };

    public async Task<DeploymentState> ReadAsync()
    {
        var parts = StateParts.Etcd | StateParts.ServerProcesses;
        var read = (await ReadDeployment.ForChangeAsync(world.Session, parts, default)).Readings;
        var state = new DeploymentState(s_sample with
        {
            Topology = read.Topology,
            Nodes = [.. world.Nodes.Select(Host)],
            Etcd = read.Etcd,
            Servers = [.. read.Servers.Select(Server)],
            Zabbix = [.. world.Zabbix.Servers.Select(Zabbix)],
        });
        var found = await RunDiagnosis.ReadAsync(world.Session, state, TimeSpan.FromMinutes(1), default);
        return RunDiagnosis.With(state, found);
    }

    private static bool IsStuck(SimulatedNode node) =>
        SimulatedPatroni.Works(node) && !node.Deployment.Patroni.Serves(node, SimulatedPostgres.Directory);

    private static NodeReading Host(SimulatedNode node)
    {
        var (role, unit) = (node.Definition.Roles[0], node.Units.Values.First());
        var service = new ServiceReading(role, unit.Name, unit.ActiveState, TimeSpan.FromHours(1))
        {
            HasData = !IsNew(node),
            IsConfigured = !IsNew(node) || unit.IsFenced || (role == NodeRole.Postgres && unit.IsActive),
            Error = role == NodeRole.Postgres && IsStuck(node) ? new(ServiceError.In([NotAChild])) : default,
            Suspended = unit.IsFrozen ? "patroni" : null,
        };
        return node.IsOff
            ? new(node.Definition, NodeState.Unreachable, "It does not answer.")
            : new(node.Definition, NodeState.Reachable, null)
            {
                IsOn = true,
                Uptime = TimeSpan.FromHours(1),
                Services = [service],
                Disks = node.IsDiskFull ? new([SampleDiagnosis.WalDisk(0) with { Path = "/data" }]) : default,
            };
    }

    private static ZabbixReading Zabbix(SimulatedNode node) => new(
        node.Definition,
        node.IsOff ? new(null, node.Silence) : new(new(node.Name, "zabbix", [new("db.invalid", 6432)])));

    private ServerReading Server(ServerReading read)
    {
        if (read.Postgres.Failure is { } failure)
        {
            var view = Patroni(read.Node, s_sample.Servers[1].Patroni);
            return read with { Patroni = view, Facts = new(null, failure), HaNodes = new(null, failure) };
        }

        var like = s_sample.Servers[read.Postgres.IsWritable ? 0 : 1];
        var facts = like.Facts.Value! with
        {
            Status = read.Postgres.Status!,
            IsStreaming = !read.Postgres.IsWritable && world.Patroni.Primaries.Count > 0,
            SynchronousStandbyNames = "",
            Senders = [],
        };
        return like with
        {
            Node = read.Node,
            Patroni = Patroni(read.Node, like.Patroni),
            Facts = new(facts),
            HaNodes = new(world.Zabbix.ReadHaNodes(read.Name)),
        };
    }

    private PatroniView Patroni(DrTopologyNode node, PatroniView like)
    {
        if (!SimulatedPatroni.Works(world.Node(node.Name)))
        {
            return PatroniView.Failed(node, SampleAnswers.Silence);
        }

        var status = JsonSerializer.SerializeToNode(like.Status)!;
        status["patroni"]!["name"] = node.Name;
        if (IsStuck(world.Node(node.Name)))
        {
            (status["state"], status["replication_state"]) = ("starting", null);
        }

        var running = world.With(NodeRole.Postgres).Where(SimulatedPatroni.Works);
        var members = running.Select(one => new PatroniMemberDocument
        {
            Name = one.Name,
            Host = one.Definition.Address,
            State = "running",
            Role = world.Patroni.Primaries.Contains(one.Name) ? "leader" : "replica",
        });
        var own = status.Deserialize<PatroniStatusDocument>();
        return world.Etcd.Serving is null
            ? new(node, own, null, null, null, SampleAnswers.Silence)
            : new(node, own, new([.. members], "zabbix-cluster", false), like.Config, null, null);
    }
}
