using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Cluster;

/// <summary>
/// A pg_wal that is a link to another disk is a part of the data. A rebuild of a standby deletes it, and by default
/// both pgBackRest and pg_basebackup make a folder in its place. The WAL may then fill the disk of the data.
/// </summary>
public static class WalLink
{
    /// <summary>The warning before a standby is rebuilt; null if its pg_wal is not known to be a link.</summary>
    public static async Task<string?> FindWarningAsync(DrTopology topology, INode node, CancellationToken cancellation)
    {
        var wal = await DrException.UnlessAbsentAsync(async () =>
        {
            var layout = await NodePlatform.ReadAsync(node, cancellation).ConfigureAwait(false);
            var data = new NodePaths(topology, layout).PostgresDataDirectory;
            return await NodeFiles.StatAsync(node, $"{data}/pg_wal", cancellation).ConfigureAwait(false);
        }).ConfigureAwait(false);
        return wal?.Kind == NodeFileKind.Link ? Warning(node.Name) : null;
    }

    private static string Warning(string node) =>
        $"pg_wal of {node} is a link. It comes back as a folder on the disk of the data, unless pgBackRest has "
        + "link-all=y or Patroni's basebackup has waldir. To move it afterwards, stop Patroni on that host first.";
}
