using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Observation.Diagnosis;

/// <summary>What "pgbackrest stop" leaves in the lock path (src/command/control/common.c).</summary>
/// <param name="Path">The file: STANZA.stop, or all.stop.</param>
/// <param name="User">The account of pgBackRest on its node.</param>
/// <param name="Start">The command that removes it. A start with a stanza leaves all.stop, and the reverse.</param>
internal sealed record StopFile(string Path, string User, IReadOnlyList<string> Start)
{
    private const string OfAll = "all.stop";

    public static async Task<IReadOnlyList<StopFile>> ReadAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        var (client, settings) = (deployment.PgBackRest, deployment.Topology.PgBackRest!);
        var paths = await ServiceFiles.PathsAsync(deployment.Topology, node, cancellation).ConfigureAwait(false);
        var sources = await client.ConfigurationOn(node).ReadSourcesAsync(paths.PgBackRestConfigFiles, cancellation)
            .ConfigureAwait(false);
        var folder = ConfigurationText.Parse(sources.Whole ?? "").InEffect(client.Stanza, "archive-push", "lock-path")
            ?? "/tmp/pgbackrest";
        var user = client.UserOn(node.Definition);
        var names = await NodeFiles.NamesAsync(node, folder, cancellation, user).ConfigureAwait(false);
        string[] program = settings.ConfigFile is { } file ? ["pgbackrest", $"--config={file}"] : ["pgbackrest"];
        return
        [
            .. names.Intersect([OfAll, $"{client.Stanza}.stop"]).Select(name => new StopFile(
                SafeText.Of($"{folder}/{name}"),
                user,
                name == OfAll ? [.. program, "start"] : [.. program, $"--stanza={client.Stanza}", "start"])),
        ];
    }

    public override string ToString() =>
        $"the stop file {Path} blocks archiving and backups until you run pgbackrest start";
}
