using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Others;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Configuration.References;

namespace ZabbixDR.Engine.Recovery.Steps.Configuration;

/// <summary>The paths that a restore may write on a node: those that a backup of that node reads.</summary>
internal static class RestorablePaths
{
    /// <summary>Tells whether a path may be restored on a node: whether a backup covers it.</summary>
    public static Func<string, bool> Covers(DrTopology topology, INode node, ManifestNode? archived = null)
    {
        var obstacle = ObstacleOn(node, topology, archived);
        return path => obstacle(path) is null;
    }

    /// <summary>Tells why a path may not be restored on a node; null if it may.</summary>
    /// <param name="archived">The node in its archive.</param>
    /// <param name="created">The folders that the restore creates, so that nobody else can write in them yet.</param>
    /// <param name="withOthers">Whether the host's other files count, which no rebuild restores.</param>
    public static Func<string, string?> ObstacleOn(
        INode node,
        DrTopology topology,
        ManifestNode? archived = null,
        IEnumerable<string>? created = null,
        bool withOthers = false)
    {
        const string Disks = "/etc/fstab";
        var source = ConfigurationSource.Of(node, topology, includeHostKeys: true).With(archived?.References);
        var covered = new PathPatterns([.. source.Paths.Select(path => path.Path), .. OtherRoots(archived)]);
        var excluded = new PathPatterns(source.Excluded);
        var layout = (archived?.LayoutEntries() ?? []).ToDictionary(entry => entry.Path);
        var others = (withOthers ? archived?.Others?.Entries ?? [] : []).ToDictionary(entry => entry.Path);
        var shared = new PathPatterns(
            (archived?.References?.Folders ?? []).Select(folder => folder.ToEntry()).Concat(layout.Values)
                .Concat(others.Values)
                .Where(folder => folder.IsShared() && NodeReferences.Permits(folder.Path))

                // Debian's crontabs are renamed into their folder from above, so root follows no link of the group.
                .Select(folder => folder.Path).Where(path => path != "/var/spool/cron/crontabs"));
        var fresh = new PathPatterns(created ?? []);
        return path => path switch
        {
            // A rebuilt host has other disks, and does not start with the old list of them.
            Disks => "it lists the disks of the old host",
            _ when excluded.Include(path) => "it matches configuration.exclude",
            _ when others.ContainsKey(path) && (path == topology.Path || path == topology.Access.KnownHostsFile) =>
                "the module uses this file to reach the hosts",
            _ when layout.ContainsKey(path) => null,
            _ when shared.Include(path) && !fresh.Include(path) =>
                "several accounts can write to its folder, so root does not change files there",
            _ when covered.Include(path) || others.ContainsKey(path) => null,
            _ => "Backup-DrConfiguration does not read this path: a link pointed there, "
                + "or somebody changed the archive",
        };
    }

    /// <summary>As <see cref="ObstacleOn"/>, with the host's other files.</summary>
    public static async Task<Func<string, string?>> ObstacleWithOthersAsync(
        INode node, DrTopology topology, ManifestNode? archived, CancellationToken cancellation)
    {
        var shared = (archived?.Others?.Entries ?? []).Where(entry => entry.IsShared()).ToList();
        var (missing, _) = shared.Count == 0 ? default : await DrException
            .TryAsync(() => OtherFiles.FindDifferentAsync(node, shared, cancellation)).ConfigureAwait(false);
        return ObstacleOn(node, topology, archived, missing?.Select(one => one.Archived.Path), withOthers: true);
    }

    // What lay behind a link, or was included at the time. Under /usr that may be a package, which must stay whole.
    private static IEnumerable<string> OtherRoots(ManifestNode? archived) =>
        PathProbe.TopMost(archived?.References is null ? [] : [.. archived.ContentEntries().Select(one => one.Path)])
            .Where(NodeReferences.Permits)
            .Where(path => !UnixPath.IsIn(path, "/usr") || UnixPath.IsIn(path, "/usr/local"));
}
