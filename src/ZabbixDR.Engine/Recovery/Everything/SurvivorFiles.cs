using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes.Probes;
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

        var files = await HostToRebuild.FindFilesAsync(deployment, archived, host, cancellation).ConfigureAwait(false);
        var live = await LiveConfiguration.StatAsync(host.Node, files?.Paths ?? [], cancellation).ConfigureAwait(false);
        List<string> own = [.. (files?.Paths ?? []).Where(live.ContainsKey)];
        return archived with { Kept = [.. archived.Kept, .. own], Newer = own };
    }
}
