using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Configuration.References;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Recovery.Steps.Configuration;

/// <summary>The paths that a restore may write on a node: those that a backup of that node reads.</summary>
internal static class RestorablePaths
{
    /// <summary>Tells whether a path may be restored on a node: whether a backup covers it.</summary>
    public static Func<string, bool> Covers(DrTopology topology, INode node, NodeReferences? references = null)
    {
        var obstacle = ObstacleOn(node, topology, references);
        return path => obstacle(path) is null;
    }

    /// <summary>Tells why a path may not be restored on a node; null if it may.</summary>
    public static Func<string, string?> ObstacleOn(INode node, DrTopology topology, NodeReferences? references = null)
    {
        const string Disks = "/etc/fstab";
        var source = ConfigurationSource.Of(node, topology, includeHostKeys: true).With(references);
        var covered = new PathPatterns(source.Paths.Select(path => path.Path));
        var excluded = new PathPatterns(source.Excluded);
        var shared = new PathPatterns((references?.Folders ?? [])
            .Where(folder => folder.IsShared() && NodeReferences.Permits(folder.Path)).Select(folder => folder.Path));
        return path => path switch
        {
            // A rebuilt host has other disks, and does not start with the old list of them.
            Disks => "it lists the disks of the old host",
            _ when excluded.Include(path) => "configuration.exclude has it",
            _ when shared.Include(path) => "several accounts may write in its folder, and root changes nothing there",
            _ when covered.Include(path) => null,
            _ => "Backup-DrConfiguration does not read this path: a link pointed there, "
                + "or somebody changed the archive",
        };
    }
}
