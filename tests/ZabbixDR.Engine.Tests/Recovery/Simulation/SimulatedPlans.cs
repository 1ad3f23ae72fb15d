using System.Collections.Concurrent;
using System.Formats.Tar;
using System.Security.Cryptography;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.Configuration;
using ZabbixDR.Engine.Recovery.EtcdQuorum;
using ZabbixDR.Engine.Recovery.EtcdRestore;
using ZabbixDR.Engine.Recovery.EtcdRestore.Steps;
using ZabbixDR.Engine.Recovery.Failover;
using ZabbixDR.Engine.Recovery.PointInTime;
using ZabbixDR.Engine.Recovery.PointInTime.Steps;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;
using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Recovery.Steps.Ids;
using ZabbixDR.Engine.Recovery.Steps.Passwords;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Systemd;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Tests.Configuration;
using ZabbixDR.Engine.Tests.Recovery.Copy.Drill;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>Plans for the simulated deployment, of the engine's own steps.</summary>
internal static class SimulatedPlans
{
    private const string Cluster = "etcd-1=https://etcd-1:2380,etcd-2=https://etcd-2:2380,etcd-3=https://etcd-3:2380";

    /// <summary>The node whose configuration files are restored.</summary>
    public const string ArchivedNode = "etcd-1";

    private static readonly Lazy<SnapshotToRestore> s_snapshot = new(MakeSnapshot);
    private static readonly ConcurrentDictionary<string, Lazy<ArchiveToRestore>> s_archives = new();

    /// <summary>The backup set that is restored.</summary>
    public static PgBackRestBackup Set { get; } = DrillSamples.Set("20261130-020000F", DateTimeOffset.UnixEpoch);

    public static PointInTimeRequest PointInTime { get; } =
        new(RecoveryTarget.To(DateTimeOffset.UnixEpoch, exclusive: false), Set.Label, null, null, null);

    /// <summary>The restore of etcd.</summary>
    public static DrPlan Restore(SimulatedDeployment world, string run)
    {
        var session = world.Session;
        var (members, patronis) = (Members(session, run), Patronis(session));
        var content = new EtcdSnapshotCheck
        {
            Path = s_snapshot.Value.Path,
            Status = EtcdSnapshotStatus.Valid,
            Size = s_snapshot.Value.Size,
            AuthEnabled = true,
            Users = ["root"],
            Elapsed = TimeSpan.Zero,
        };
        var steps = EtcdRestorePlan.Steps(session, run, s_snapshot.Value, content, members, patronis, patronis[0])
            .ToList();
        return Plan(
            session,
            run,
            new EtcdRestoreRequest(s_snapshot.Value.Path, Force: false),
            "Restore etcd",
            world.Broken switch
            {
                Breakage.StartedBeforeAllStopped => StartEarly(steps),
                Breakage.PatroniNotFrozen => [.. steps.Where(step => step is not FreezePatroni)],
                _ => steps,
            });
    }

    /// <summary>A fresh etcd, with the users of the snapshot.</summary>
    public static DrPlan Fresh(SimulatedDeployment world, string run)
    {
        var session = world.Session;
        var (members, patronis) = (Members(session, run), Patronis(session));
        var configuration = new ConfigurationToKeep("etcd", SimulatedPatroni.Configuration);
        var seed = new FreshSeed(
            s_snapshot.Value,
            "/service/zabbix-cluster",
            "7",
            configuration,
            "root",
            null,
            "/etc/patroni/config.yml",
            ["root"],
            ["user root: root"]);
        return Plan(
            session,
            run,
            new EtcdFreshRequest(null, Force: false),
            "Make etcd fresh",
            EtcdFreshPlan.Steps(session, run, seed, members, patronis, patronis[0], "etcd", "etcdctl"));
    }

    /// <summary>
    /// The repair of etcd's quorum: the last member survives, and the others come back into its cluster.
    /// </summary>
    public static DrPlan Repair(SimulatedDeployment world, string run)
    {
        var session = world.Session;
        List<EtcdHost> members =
        [
            .. session.Nodes.With(NodeRole.Etcd).Select(node => new EtcdHost(
                node,
                Answers: true,
                SimulatedEtcd.Unit,
                Member(node, run),
                null)),
        ];
        var repair = new QuorumToRepair(members[^1].Member!, 1, 100, members[..^1], []);
        var steps = EtcdRepairPlan.Steps(session, run, repair, repair.Returning);
        return Plan(
            session,
            run,
            new EtcdRepairRequest(null, [], SurvivorOnly: false),
            "Make etcd-3 etcd's only member",
            world.Broken switch
            {
                Breakage.OthersNotFenced =>
                    [.. steps.Where(step => step is not FenceUnit || step.Node == members[^1].Name)],
                Breakage.CopyLeftOut => [.. steps.Where(step => step is not CopyMember)],
                _ => steps,
            });
    }

    /// <summary>
    /// The failover after the loss of the quorum: the last member survives alone, and so does the first server. What
    /// asks Zabbix's database is left out: the simulation has none.
    /// </summary>
    public static DrPlan Failover(SimulatedDeployment world, string run)
    {
        var session = world.Session;
        var members = session.Nodes.With(NodeRole.Etcd).Select(node => new EtcdHost(
            node,
            Answers: true,
            SimulatedEtcd.Unit,
            Member(node, run),
            null)).ToList();
        var server = session.Nodes.With(NodeRole.Postgres)[0];
        var left = new SurvivingServer(server, server.Name);
        var request = new FailoverRequest("A", [], Force: false);
        var repair = new QuorumToRepair(members[^1].Member!, 1, 100, members[..^1], []);
        var found = new SiteFailover("A", [left], members[^1].Name, [], [], AreOthersOff: true, repair);
        return Plan(
            session,
            run,
            request,
            "Fail over to site A",
            [.. FailoverPlan.Steps(session, run, found).Where(step => step is not WaitForZabbix)]);
    }

    /// <summary>
    /// A point-in-time recovery. What asks pgBackRest's repositories is left out: nothing of it changes a node's data.
    /// </summary>
    public static DrPlan Recovery(SimulatedDeployment world, string run) => Recovery(world, run, keepsHistory: false);

    /// <inheritdoc cref="Recovery(SimulatedDeployment, string)"/>
    public static DrPlan Recovery(SimulatedDeployment world, string run, bool keepsHistory) =>
        Recovery(world, run, PointInTime with { KeepHistory = keepsHistory });

    /// <summary>A recovery on the hosts that are on. With a named node, there is no primary.</summary>
    public static DrPlan Recovery(SimulatedDeployment world, string run, PointInTimeRequest request)
    {
        var session = world.Session;
        var off = session.Nodes.All.Where(node => world.Node(node.Name).IsOff).ToList();
        var servers = session.Nodes.With(NodeRole.Postgres).Except(off).Select(node => Server(node, run)).ToArray();
        var found = new PointInTimeRecovery(
            request with { SkipHistory = !request.KeepHistory },
            new RecoveryPath(Set, 1, "", NeedsMoreWal: false),
            servers,
            request.Node is null ? servers[0] : null,
            servers.First(server => (request.Node ?? server.Node.Name) == server.Node.Name),
            session.Nodes.With(NodeRole.Etcd).Except(off).FirstOrDefault()?.Name,
            new ConfigurationToKeep("etcd", SimulatedPatroni.Configuration),
            [.. Zabbix(world).Where(server => !off.Contains(server.Node))]);
        var steps = PointInTimePlan.Steps(session, found with { Off = off })
            .Where(step => step is not TakeFullBackup || world.Repository.BackupError is not null)
            .Where(step => step is not (VerifyTargetReachable
                or SavePasswords
                or CarryPasswordsOver
                or ConfirmExchange
                or SaveDataInUse or ExamineRecoveredData or SetServicePasswords or CompareZabbixSchema))
            .ToList();
        return Plan(session, run, request, "Recover PostgreSQL", world.Broken switch
        {
            Breakage.RecoverLeftOut =>
            [
                .. steps.Where(
                    step => step is not (RecoverToTarget
                        or CheckRecoveredData
                        or EndRecovery
                        or PrepareRecoveredData
                        or AdvanceIds
                        or VerifyPreparation
                        or VerifyServersStopped
                        or StopStandaloneServer)),
            ],
            _ => steps,
        });
    }

    /// <summary>
    /// The restore of configuration files on a member of etcd, which is restarted: one file is replaced, and a folder
    /// was lost.
    /// </summary>
    public static DrPlan Configuration(SimulatedDeployment world, string run)
    {
        var node = world.Session.Nodes.Get(ArchivedNode);
        var service = new ServiceToRestart(SimulatedEtcd.Unit, ServiceKind.Etcd);
        var restored = Files(node) with { Services = [service], Restarts = [service] };
        return Plan(
            world.Session,
            run,
            new ConfigurationRestoreRequest(new Dictionary<string, string>(), [], RestartService: true),
            "Restore configuration files",
            ConfigurationRestorePlan.Steps(world.Session.Topology, run, [restored], applies: true));
    }

    /// <summary>The configuration files of a member of etcd: one is replaced, and a folder was lost.</summary>
    public static NodeToRestore Files(INode node) => new(
        node,
        s_archives.GetOrAdd(node.Name, name => new(() => MakeArchive(name))).Value,
        [
            new("/etc/default", "/etc/default", ["/etc/default/etcd"]),
            new("/etc", "/etc", ["/etc/etcd", "/etc/etcd/ca.crt"]),
        ],
        0,
        []);

    public static MemberToRejoin Member(INode node, string run) => new(node, SimulatedEtcd.Unit, Config(node), run);

    public static ServerToRecover Server(INode node, string run) => new(
        node,
        (node as SimulatedNode)?.Deployment.DatabaseUnit ?? SimulatedPatroni.Unit,
        SimulatedPostgres.Directory,
        SimulatedPostgres.Bin,
        ServerState.Of(new PostgresStatus(node.Name != "pg-a", 1, new PgLsn(1), "7")),
        run);

    public static IReadOnlyList<(INode Node, string Unit)> Zabbix(SimulatedDeployment world) =>
        [.. world.Zabbix.Servers.Select(server => (world.Session.Nodes.Get(server.Name), SimulatedZabbix.Unit))];

    private static ArchiveToRestore MakeArchive(string node)
    {
        var archive = new HandmadeArchive { Node = node }
            .With(TarEntryType.RegularFile, $"{node}/etc/default/etcd", "new")
            .With(TarEntryType.Directory, $"{node}/etc/etcd/")
            .With(TarEntryType.RegularFile, $"{node}/etc/etcd/ca.crt", "new");
        var content = HandmadeArchive.Compress(archive.Tar());
        return new(Keep(content, $"{node}.tar.gz"), Convert.ToHexStringLower(SHA256.HashData(content)));
    }

    // The first member is exchanged and started, and then the others are stopped.
    private static List<DrPlanStep> StartEarly(List<DrPlanStep> steps)
    {
        var node = steps.First(step => step is SwapMember).Node;
        var early = steps.Where(step => step.Node == node && step is StopUnit or SwapMember or StartUnit).ToList();
        early.RemoveAll(step => step.Node != node);
        var rest = steps.Except(early).ToList();
        rest.InsertRange(rest.FindIndex(step => step is StopUnit), early);
        return rest;
    }

    private static MemberToRestore[] Members(DeploymentSession session, string run) =>
        [
            .. session.Nodes.With(NodeRole.Etcd)
                .Select(node => new MemberToRestore(node, SimulatedEtcd.Unit, Config(node), "etcdutl", run)),
        ];

    private static PatroniToReplace[] Patronis(DeploymentSession session) =>
        [
            .. session.Nodes.With(NodeRole.Postgres)
                .Select((node, index) => new PatroniToReplace(node, SimulatedPatroni.Unit, index == 0, 1, 1, "7")),
        ];

    private static EtcdMemberConfig Config(INode node) =>
        new(node.Name, SimulatedEtcd.User, SimulatedEtcd.Directory, Cluster, $"https://{node.Name}:2380");

    public static DrPlan Plan(
        DeploymentSession session,
        string run,
        RecoveryRequest request,
        string title,
        IReadOnlyList<DrPlanStep> steps) =>
        new()
        {
            Id = run,
            Runbook = request.Runbook,
            Request = request,
            Title = title,
            Deployment = session.Topology.Name,
            CreatedAt = DateTimeOffset.UnixEpoch,
            CreatedBy = "someone@somewhere",
            ModuleVersion = "0",
            Steps = steps,
        };

    private static SnapshotToRestore MakeSnapshot()
    {
        byte[] content = [.. Enumerable.Range(0, 200).Select(number => (byte)number)];
        var path = Keep(content, "db");
        return new SnapshotToRestore(
            path, content.Length, Convert.ToHexString(SHA256.HashData(content)).ToLowerInvariant(), HasChecksum: true);
    }

    // A file that lasts as long as this process.
    private static string Keep(byte[] content, string extension)
    {
        var path = Path.Combine(Path.GetTempPath(), $"zabbixdr-simulated-{Environment.ProcessId}.{extension}");
        File.WriteAllBytes(path, content);
        AppDomain.CurrentDomain.ProcessExit += (_, _) => File.Delete(path);
        return path;
    }
}
