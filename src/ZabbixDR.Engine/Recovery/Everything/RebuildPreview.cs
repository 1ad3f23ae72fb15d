using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>What the scenario needs to know before it advises Restore-DrCluster. Nothing is changed.</summary>
internal static class RebuildPreview
{
    public const string MayStop = "The command restores the configuration first. Only then can it read the repository, "
        + "and show the loss. If it stops there, run Get-DrScenario again.";

    // Plans store this name.
    private const string Volumes = "data volumes";

    public static DrObservation Observe(string outlook) => new(Volumes, outlook);

    /// <summary>What the plan of the first run says about data that has survived, and what it cannot know.</summary>
    public static IEnumerable<string> Notes(DrPlan plan) => plan.Request is not HostFilesRequest ? [] :
    [
        .. plan.Observed.Where(fact => fact.Name == Volumes).Select(fact => $"{fact.Value}."),
        MayStop,
    ];

    /// <summary>Plans the command's next run. The repository can be read only after the first.</summary>
    /// <exception cref="DrException">The command's refusals.</exception>
    public static async Task<DrPlan> PlanAsync(
        DeploymentSession deployment, ClusterRestoreRequest request, CancellationToken cancellation)
    {
        var archives = request.ArchivePath is not null ? request.Archives! : ArchiveOfNodes.ByNode(await deployment
            .Configuration.FindNewestAsync(deployment.Nodes.All, cancellation, request.AsOf).ConfigureAwait(false));
        var files = await HostFilesPlan.MakeAsync(deployment, request.Files(archives), cancellation)
            .ConfigureAwait(false);
        return files.Steps.Count > 0
            ? files
            : await ClusterRestorePlan.MakeAsync(deployment, request with { Archives = archives }, cancellation)
                .ConfigureAwait(false);
    }

    /// <summary>Whether a host has replaced that of the newest archive, and lacks the stanza that this had.</summary>
    public static async Task<bool> IsNewHostAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        var paths = await deployment.SettingsOf(node, cancellation).PathsAsync().ConfigureAwait(false);
        string[] places = [.. paths.PgBackRestConfigFiles, PgBackRestSources.Folder];
        var section = $"[{deployment.PgBackRest.Stanza}]";
        var search = new ObservingCommand("grep", ["-RhsF", "--", section, .. places])
        {
            User = "root",
            AcceptedExitCodes = [0, 1, 2],
        };
        if ((await node.RunAsync(search, cancellation).ConfigureAwait(false)).Output.Length > 0)
        {
            return false;
        }

        var newest = await deployment.Configuration.FindNewestAsync([node], cancellation).ConfigureAwait(false);
        var old = (await ArchivesToRestore.CheckAsync(deployment, ArchiveOfNodes.ByNode(newest), cancellation)
            .ConfigureAwait(false)).Nodes[node.Name];
        var files = new RestoredFiles(deployment.Configuration, old, node);
        var texts = await Task.WhenAll(files.Paths
            .Where(path => places.Any(place => UnixPath.IsIn(path, files.Resolve(place))))
            .Select(path => files.ReadAsync(path, cancellation))).ConfigureAwait(false);

        // Hosts from one template may have the same machine ID. But each backup leaves the module's folder behind.
        var machine = await NodeIdentity.ReadAsync(node, cancellation).ConfigureAwait(false);
        return texts.Any(text => text?.Contains(section, StringComparison.Ordinal) is true)
            && (machine != (old.Files.Facts?.MachineId ?? machine)
                || await NodeFiles.StatAsync(node, NodeLock.Folder, cancellation).ConfigureAwait(false) is null);
    }
}
