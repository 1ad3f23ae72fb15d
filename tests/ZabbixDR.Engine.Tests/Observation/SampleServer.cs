using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.SingleServer;
using ZabbixDR.Engine.Observation.Storage;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Runs.Waits;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Tests.Observation;

/// <summary>One host with Zabbix and a plain PostgreSQL, whose repository is on NFS.</summary>
internal static class SampleServer
{
    public const string Host = "db";
    public const string Unit = "postgresql@17-main.service";
    public const string Repository = "/mnt/backup";

    // Lines in the form of storage-devices.sh.
    public const string DataDisk = "ext4 /dev/sda2 device:8:2 disk:sda";
    public const string OtherPartition = "xfs /dev/mapper/vg-backup device:253:0 disk:dm-0 disk:sda";
    public const string OtherDisk = "ext4 /dev/sdb1 device:8:17 disk:sdb";
    public const string Nfs = "nfs4 filer.example:/backup device:0:52";

    private static readonly DrTopologyNode s_node =
        new(Host, ServerLayouts.OnlySite, "db.example", null, [NodeRole.Postgres, NodeRole.ZabbixServer]);

    public static DrTopology Topology { get; } = new SampleDeployment().Topology with
    {
        Sites = [new(ServerLayouts.OnlySite, null)],
        Nodes = [s_node],
        Postgres = new() { Version = 17, Unit = Unit },
        Patroni = null,
        Etcd = null,
        Objectives = [new(FailureScenario.FullRebuild, TimeSpan.FromHours(1), null)],
        Configuration = new("/var/lib/archives", null) { Key = new(SecretSource.File, "/root/key") },
    };

    public static DeploymentState Running
    {
        get
        {
            var cluster = new SampleDeployment().Readings;
            var primary = cluster.Servers[0];
            var facts = primary.Facts.Value! with { Senders = [], SynchronousStandbyNames = "" };
            var age = TimeSpan.FromDays(1);
            var host = cluster.Nodes[0] with
            {
                Node = s_node,
                Services =
                [
                    new(NodeRole.Postgres, Unit, "active", age) { HasData = true, IsConfigured = true },
                    new(NodeRole.ZabbixServer, "zabbix-server.service", "active", age),
                ],
            };
            var server = primary with
            {
                Node = s_node,
                Patroni = new(s_node, null, null, null, null, null),
                Facts = new(facts with { Archiver = facts.Archiver with { ArchiveTimeout = TimeSpan.FromMinutes(1) } }),
                HaNodes = new([primary.HaNodes.Value![0] with { Name = "" }]),
                Instance = new(new ServerInstance(null, null)),
            };
            var zabbix = new ZabbixReading(s_node, new(new ZabbixServerSettings("", "zabbix", [])));
            return new DeploymentState(
                cluster with { Topology = Topology, Nodes = [host], Etcd = [], Servers = [server], Zabbix = [zabbix] })
                .StoringOn(Nfs);
        }
    }

    public static DeploymentState Off => new(Running.Failing(SampleAnswers.Silence).Readings with
    {
        Nodes = [new(s_node, NodeState.Unreachable, "It does not answer.")],
        Backups = new(null, SampleAnswers.Silence),
        Storage = default,
    });

    public static DeploymentState Stopped(string unitState = "inactive", params string[] log) => Running
        .Failing(DrException.Of(DrErrorKind.Unreachable, Host, "Asking", "no", "", id: PostgresErrors.NotRunningId))
        .WithUnit(unit => unit with { ActiveState = unitState, Error = new(ServiceError.In(log)) });

    public static DeploymentState WithUnit(this DeploymentState state, Func<ServiceReading, ServiceReading> change) =>
        state.WithService(Host, service => service.Role == NodeRole.Postgres ? change(service) : service);

    public static DeploymentState WithFacts(this DeploymentState state, Func<ServerFacts, ServerFacts> change) =>
        state.WithServer(Host, server => server with { Facts = new(change(server.Facts.Value!)) });

    /// <summary>Puts the repository on a device. The other paths are on the disk of the data.</summary>
    public static DeploymentState StoringOn(this DeploymentState state, string device)
    {
        var data = StorageDevice.Parse(DataDisk);
        var paths = new Dictionary<string, StorageDevice>
        {
            [Repository] = StorageDevice.Parse(device),
            ["/var/lib/archives"] = data,
            ["/root/key"] = data,
        };
        return new(state.Readings with { Storage = new(new(state.Topology, state.Node(Host), [data, data], paths)) });
    }

    private static DeploymentState Failing(this DeploymentState state, DrException failure) =>
        state.WithServer(Host, server => server with { Facts = new(null, failure), HaNodes = new(null, failure) });
}
