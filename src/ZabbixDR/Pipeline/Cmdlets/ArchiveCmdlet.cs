using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Snapshots;

namespace ZabbixDR.Pipeline.Cmdlets;

/// <summary>A cmdlet that reads configuration archives.</summary>
public abstract class ArchiveCmdlet : DeploymentCmdlet
{
    private DirectoryInfo? _temporary;

    /// <summary>
    /// Finds the archives that have the files of some nodes. Warns if it takes others than the newest one, and if one
    /// lacks something. Fetches a copy from a node.
    /// </summary>
    /// <param name="path">The path of the archive, or NODE:PATH of a copy; null for the newest ones here.</param>
    /// <param name="needsAll">False to leave out the nodes that a named archive of a script is not of.</param>
    /// <param name="before">The time after which archives are not chosen; null for none.</param>
    /// <returns>The archives with their nodes.</returns>
    protected async Task<IReadOnlyList<ArchiveOfNodes>> FindArchivesAsync(
        string? path,
        IReadOnlyList<INode> nodes,
        CancellationToken cancellation,
        bool needsAll = true,
        DateTimeOffset? before = null)
    {
        var own = Deployment.Configuration;
        var archives = path is null
            ? await own.FindNewestAsync(nodes, cancellation, before)
            : [await own.ChooseAsync(await FetchAsync(path, cancellation), nodes, needsAll, cancellation)];
        if (before is not null && path is null)
        {
            var names = string.Join(", ", archives.Select(archive => Path.GetFileName(archive.Path)));
            Say($"The configuration is the last one before the target: {names}.");
        }

        foreach (var archive in archives)
        {
            foreach (var notice in await own.DescribeAsync(archive, cancellation))
            {
                WriteWarning(notice);
            }
        }

        return archives;
    }

    /// <summary>Warns of what the old hosts had and the plan of a rebuild does not bring back.</summary>
    protected void WarnOfWhatIsLeft(DrPlan plan)
    {
        foreach (var notice in RebuildNotices.Of(plan))
        {
            WriteWarning(notice);
        }
    }

    /// <inheritdoc/>
    protected override Task CleanAsync()
    {
        _temporary?.Delete(recursive: true);
        return base.CleanAsync();
    }

    private async Task<string> FetchAsync(string path, CancellationToken cancellation)
    {
        if (path.Split(":/", 2) is not [var node, var rest] || !Deployment.Configuration.IsPlace(node))
        {
            return FileSystemPath(path);
        }

        using var progress = Progress($"Fetching {path}");
        var store = new ArchiveStore(Deployment.Configuration, Directory());
        return await store.FetchAsync(node, $"/{rest}", progress, cancellation);
    }

    // -WhatIf leaves nothing behind, but shows what is in the archive. A saved plan needs the file when it is run.
    private string Directory() => Confirmation.IsWhatIf(MyInvocation, GetVariableValue) && !PlansOnly.IsOn
        ? (_temporary ??= System.IO.Directory.CreateTempSubdirectory("zabbixdr-")).FullName
        : Deployment.Configuration.Directory();

    private protected async Task FetchSnapshotAsync(DateTimeOffset? before, CancellationToken cancellation)
    {
        if (Deployment.Topology.Etcd?.SnapshotDirectory is { } directory
            && (PlansOnly.IsOn || !Confirmation.IsWhatIf(MyInvocation, GetVariableValue)))
        {
            using var progress = Progress("Looking for an etcd snapshot in the repositories");
            var store = new SnapshotStore(Deployment, directory, progress);
            foreach (var failure in await store.FetchNewestAsync(before, cancellation))
            {
                WriteWarning(failure.Message);
            }
        }
    }
}
