using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Others;
using ZabbixDR.Engine.Recovery.Steps.Configuration;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>The other files of the old hosts, which a rebuild lists at its end.</summary>
internal sealed record OtherFilesLeft(IReadOnlyList<DrOtherFiles> Files, IReadOnlyList<string> Tasks)
{
    public static async Task<OtherFilesLeft> ReadAsync(
        DeploymentSession deployment, IEnumerable<ArchivedNode> nodes, CancellationToken cancellation)
    {
        var found = await Task.WhenAll(nodes.Select(node => FindAsync(deployment, node, cancellation)))
            .ConfigureAwait(false);
        var files = found.Select(one => one.Files).Where(one => one.Paths.Count + one.HostPaths.Count > 0);
        return new([.. files], [.. found.SelectMany(one => one.Tasks)]);
    }

    public DrPlan AddTo(DrPlan plan) =>
        plan with { OtherFiles = Files.Count == 0 ? null : Files, ToDo = [.. plan.ToDo, .. Tasks] };

    internal static async Task<(DrOtherFiles Files, List<string> Tasks)> FindAsync(
        DeploymentSession deployment, ArchivedNode archived, CancellationToken cancellation)
    {
        var (node, entries) = (deployment.Nodes.Get(archived.Files.Name), archived.Files.Others?.Entries ?? []);
        var obstacle = await RestorablePaths
            .ObstacleWithOthersAsync(node, deployment.Topology, archived.Files, cancellation).ConfigureAwait(false);

        // A list must not stop a rebuild. If the host cannot be compared, the list has all files.
        var (different, _) = await DrException
            .TryAsync(() => OtherFiles.FindDifferentAsync(node, entries, cancellation)).ConfigureAwait(false);
        var apart = (different?.Select(one => one.Archived) ?? entries)
            .ToLookup(entry => OtherFiles.IsOfHost(entry) || obstacle(entry.Path) is not null);
        var (owners, _) = await DrException.TryAsync(
            () => NodeToRestore.FindMissingOwnersAsync(node, [.. apart[false]], cancellation)).ConfigureAwait(false);
        var files = new DrOtherFiles
        {
            Node = node.Name,
            ArchivePath = archived.Archive.Path,
            Paths = Names(apart[false]),
            HostPaths = Names(apart[true]),
            Command = $"{OtherFiles.Restore(node.Name, archived.Archive.Path)}",
        };
        var ofHost = Names(apart[true].Where(entry => obstacle(entry.Path) is null));
        var refused = from entry in apart[true]
                      where entry.Type != ManifestEntryType.Directory
                      group entry by obstacle(entry.Path) into same
                      where same.Key is not null
                      select $"{node.Name}: no command restores {NameList.Of(Names(same), 8)}: {same.Key}. If you need "
                          + $"a file, unpack {files.ArchivePath} by hand.";
        var lost = (archived.Files.Others?.LeftOut ?? []).Select(one => SafeText.Of(one.Path)).ToList();
        string?[] tasks =
        [
            .. JobsLeft.Of(archived.Files, deployment.Topology, node == deployment.Nodes.Here),
            archived.Own.Count == 0 ? null : $"{node.Name}: the new host keeps its own names, sudo rules and package "
                + $"sources. These differ from the archive: {SafeText.Of(NameList.Of(archived.Own, 8))}. To replace "
                + "one, use Restore-DrConfiguration with -Path.",
            lost.Count == 0 ? null : $"{node.Name}: the archive has left out these files of the old host. Provide "
                + $"those that you need: {NameList.Of(lost, 30)}.",
            files.Paths.Count == 0 ? null : $"{node.Name}: the rebuild does not restore these files of the old host: "
                + $"{NameList.Of(files.Paths, 8)}. OtherFiles of the result lists all. "
                + (owners is null ? "" : $"{owners.Finding}. Create them first. ")
                + $"To restore the files: {files.Command}",
            ofHost.Count == 0 ? null : $"{node.Name}: the new host keeps its own identity, network, disks and "
                + $"logins. These files differ from the archive: {NameList.Of(ofHost, 8)}. To restore one of "
                + $"them, add -Path and its exact path to: {files.Command}",
        ];
        return (files, [.. tasks.OfType<string>(), .. refused]);
    }

    private static List<string> Names(IEnumerable<ManifestEntry> entries) =>
        [.. entries.Where(entry => entry.Type != ManifestEntryType.Directory).Select(entry => SafeText.Of(entry.Path))];
}
