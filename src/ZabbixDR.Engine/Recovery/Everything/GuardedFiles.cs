using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Hosts;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>
/// A file that <see cref="GuardKeptBackups"/> has edited differs from its archive. A repeated command would restore it
/// again, and -WhatIf would never show the second run. So such a file stays.
/// </summary>
internal static class GuardedFiles
{
    public static async Task<ArchivedNode> KeepAsync(
        DeploymentSession deployment, ArchivedNode archived, NewHost host, CancellationToken cancellation)
    {
        var restored = new RestoredFiles(deployment.Configuration, archived, host.Node);
        var retention = await RestoredRetention.ReadAsync(deployment, host.Node, archived, cancellation)
            .ConfigureAwait(false);
        foreach (var (path, text) in retention.Edits)
        {
            // The step that replaces addresses expects the archived file.
            if (archived.Move.Edits.All(edit => edit.Path != restored.Resolve(path))
                && await NodeFiles.ReadTextAsync(host.Node, path, cancellation).ConfigureAwait(false) == text)
            {
                archived = archived with { Kept = [.. archived.Kept, path] };
            }
        }

        return archived;
    }
}
