using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>The file systems that the services of a node fill have free space.</summary>
internal sealed class NodeFreeRoom : NodeCheck
{
    private const string Remedy = "Free some space, or enlarge the file system. "
        + "On a full file system PostgreSQL stops, and etcd and backups fail.";

    public override string Id => "node.room";

    public override string Title => "The file systems of the node have free space";

    public override string Tries => "Measures the free space of each file system that the services of a node fill.";

    public override async Task<DrCheck> AskAsync(CheckContext context, INode node, CancellationToken cancellation)
    {
        var topology = context.Deployment.Topology;
        var least = context.Thresholds.FreePercent;
        var layout = await NodePlatform.ReadAsync(node, cancellation).ConfigureAwait(false);
        var paths = Paths(topology, node.Definition, new NodePaths(topology, layout));
        var rooms = await NodeRoom.ReadAsync(node, paths, cancellation).ConfigureAwait(false);
        var (expected, actual) = ($"at least {least} % free", string.Join(", ", rooms.Select(Describe)));
        if (rooms.Where(room => room.FreePercent < least).ToList() is { Count: > 0 } full)
        {
            var finding = $"free: {string.Join(", ", full.Select(Describe))}";
            return Verdict.Fail(node.Name, expected, actual, finding, Remedy);
        }

        if (rooms.FirstOrDefault(room => room.FreePercent is null) is { } unknown)
        {
            var finding = $"the login user cannot read {unknown.MountPoint}, or it does not answer";
            return Verdict.Unknown(node.Name, finding, "Run df -h as root on the node.") with
            {
                Expected = expected,
                Actual = actual,
            };
        }

        return Verdict.Pass(node.Name, expected, actual);
    }

    private static IEnumerable<string> Paths(DrTopology topology, DrTopologyNode node, NodePaths paths)
    {
        yield return "/";
        if (node.Roles.Contains(NodeRole.Postgres) && paths.PostgresDataDirectory is { } data)
        {
            yield return data;
        }

        foreach (var repository in RepositoryHost.ReachedBy(topology, node).Where(one => one.Type != RepositoryType.S3))
        {
            yield return repository.Path;
        }

        if (node.Roles.Contains(NodeRole.Etcd))
        {
            yield return paths.EtcdDataDirectory;
        }
    }

    private static string Describe(NodeRoom room) => room.Free is { } free
        ? $"{room.MountPoint} {room.FreePercent} % ({ByteSize.ToText(free)})"
        : $"{room.MountPoint} unknown";
}
