using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;

namespace ZabbixDR.Engine.Backups;

/// <summary>A file of pgbackrest stop. It blocks archiving and backups, but not a restore.</summary>
/// <param name="Path">The file.</param>
/// <param name="Start">The command that removes it.</param>
internal sealed record StopFile(string Path, string Start)
{
    private const string All = "all.stop";

    public static async Task<List<StopFile>> FindAsync(
        DeploymentSession deployment, INode node, string command, CancellationToken cancellation)
    {
        var (stanza, account) = (deployment.PgBackRest.Stanza, deployment.PgBackRest.UserOn(node.Definition));
        var own = await PgBackRestOnNode.ReadAsync(deployment, node, cancellation).ConfigureAwait(false);
        var folder = own.Text.InEffect(stanza, command, "lock-path") ?? "/tmp/pgbackrest";
        var names = await NodeFiles.NamesAsync(node, folder, cancellation, account).ConfigureAwait(false);
        return
        [
            .. from name in names.Intersect([All, $"{stanza}.stop"])
               let option = name == All ? "" : $" --stanza={stanza}"
               select new StopFile($"{folder}/{name}", $"pgbackrest start{option}"),
        ];
    }
}
