using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Tests.Observation;

/// <summary>Adds logs, disks and other results of a diagnosis to a sample state.</summary>
internal static class SampleDiagnosis
{
    public const long MiB = 1 << 20;

    public static DeploymentState Logging(this SampleDeployment sample, string node, params string[] log) =>
        ((DeploymentState)sample).Logging(node, log);

    public static DeploymentState Logging(this DeploymentState state, string node, params string[] log) =>
        state.WithService(node, service => service with { Error = new(ServiceError.In(log)) });

    public static DeploymentState WithService(
        this DeploymentState state, string node, Func<ServiceReading, ServiceReading> change) =>
        state.WithNode(node, one => one with { Services = [.. one.Services.Select(change)] });

    /// <summary>The node's pg_wal is on a file system of 900 MiB.</summary>
    public static DeploymentState WithWalDisk(this DeploymentState state, string node, long free, long inodes = 500) =>
        state.WithNode(node, one => one with { Disks = new([WalDisk(free, inodes)]) });

    public static DiskSpace WalDisk(long free, long inodes = 500) =>
        new("/data/pg_wal", "/data", 900 * MiB, free) { Inodes = 1000, FreeInodes = inodes };

    public static DeploymentState WithNode(
        this DeploymentState state, string node, Func<NodeReading, NodeReading> change) =>
        new(state.Readings with { Nodes = [.. state.Nodes.Select(one => one.Name == node ? change(one) : one)] });

    public static DeploymentState WithServer(
        this DeploymentState state, string node, Func<ServerReading, ServerReading> change) =>
        new(state.Readings with { Servers = [.. state.Servers.Select(one => one.Name == node ? change(one) : one)] });
}
