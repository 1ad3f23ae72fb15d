using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Recovery.Everything.Surviving;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Hosts;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>
/// Zabbix's host or the repository's may outlive the only database host. Its files may be newer than the archive, so it
/// keeps them, and gets only those that it lacks.
/// </summary>
internal static class SurvivorFiles
{
    public static async Task<ArchivedNode> KeepAsync(
        DeploymentSession deployment, ArchivedNode archived, NewHost host, CancellationToken cancellation)
    {
        if (host.Node.Definition.Roles.Contains(NodeRole.Postgres) || archived.Files.Facts?.MachineId is not { } old
            || await NodeIdentity.ReadAsync(host.Node, cancellation).ConfigureAwait(false) != old)
        {
            return archived;
        }

        return await KeepAsync(deployment, archived, host, _ => true, cancellation).ConfigureAwait(false);
    }

    /// <summary>The same for the settings in a data directory that were changed after the archive.</summary>
    public static async Task<ArchivedNode> KeepInDataAsync(
        DeploymentSession deployment,
        ArchivedNode archived,
        (NewHost Host, SurvivingData Data) found,
        DateTimeOffset since,
        CancellationToken cancellation)
    {
        if (!found.Data.IsOfOldHost)
        {
            return archived;
        }

        var list = new ObservingCommand(
            "find", found.Data.Data, "-maxdepth", "2", "-type", "f", "-newermt", $"@{since.ToUnixTimeSeconds()}")
        {
            User = deployment.Topology.Postgres!.User,
            AcceptedExitCodes = [0, 1],
        };

        // The step that replaces addresses expects the archived file.
        var newer = (await found.Host.Node.RunAsync(list, cancellation).ConfigureAwait(false)).Lines
            .Except(archived.Move.Edits.Select(edit => edit.Path)).ToHashSet();
        return await KeepAsync(deployment, archived, found.Host, newer.Contains, cancellation).ConfigureAwait(false);
    }

    private static async Task<ArchivedNode> KeepAsync(
        DeploymentSession deployment,
        ArchivedNode archived,
        NewHost host,
        Func<string, bool> mayStay,
        CancellationToken cancellation)
    {
        var files = await HostToRebuild.FindFilesAsync(deployment, archived, host, cancellation).ConfigureAwait(false);
        var live = await LiveConfiguration.StatAsync(host.Node, files?.Paths ?? [], cancellation).ConfigureAwait(false);
        List<string> own = [.. (files?.Paths ?? []).Where(live.ContainsKey).Where(mayStay)];
        return archived with { Kept = [.. archived.Kept, .. own], Newer = own };
    }
}
