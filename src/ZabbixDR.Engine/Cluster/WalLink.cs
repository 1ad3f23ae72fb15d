namespace ZabbixDR.Engine.Cluster;

/// <summary>
/// A pg_wal that is a link to another disk is a part of the data. A rebuild of a standby deletes it, and by default
/// both pgBackRest and pg_basebackup make a folder in its place. The WAL may then fill the disk of the data.
/// </summary>
public static class WalLink
{
    // Patroni removes the folder behind the link before it removes the data. It gives up on both if that folder is a
    // mount point, or if its user may not write the parent (postgresql/__init__.py, remove_data_directory).
    private const string PrintUnremovable =
        """
        [ -L "$1" ] && target=$(readlink -e -- "$1") || exit 0
        if mountpoint -q -- "$target" || [ ! -w "${target%/*}/" ]; then printf '%s\n' "$target"; fi
        """;

    /// <summary>The warning before a standby is rebuilt; null if its pg_wal is not known to be a link.</summary>
    public static async Task<string?> FindWarningAsync(DrTopology topology, INode node, CancellationToken cancellation)
    {
        var wal = await DrException.UnlessAbsentAsync(async () =>
        {
            var paths = await new SettingsReader(topology, node, cancellation).PathsAsync().ConfigureAwait(false);
            var data = paths.PostgresDataDirectory;
            return await NodeFiles.StatAsync(node, $"{data}/pg_wal", cancellation).ConfigureAwait(false);
        }).ConfigureAwait(false);
        return wal?.Kind == NodeFileKind.Link ? Warning(node.Name) : null;
    }

    /// <summary>The warning that Patroni cannot remove the folder behind the link; null if it can.</summary>
    public static async Task<string?> FindRemovalWarningAsync(
        DrTopology topology, INode node, CancellationToken cancellation) =>
        await FindUnremovableAsync(topology, node, cancellation).ConfigureAwait(false) is var (link, target)
            ? $"Patroni cannot remove {SafeText.Of(target)} on {node.Name}, so a rebuild with pg_basebackup fails. If "
                + $"that happens, remove the link {SafeText.Of(link)} there, and repeat this command with -Force."
            : null;

    /// <summary>The link pg_wal and its folder, if Patroni cannot remove that folder.</summary>
    internal static async Task<(string Link, string Target)?> FindUnremovableAsync(
        DrTopology topology, INode node, CancellationToken cancellation)
    {
        var paths = await new SettingsReader(topology, node, cancellation).PathsAsync().ConfigureAwait(false);
        var link = $"{paths.PostgresDataDirectory}/pg_wal";
        var command = new ObservingCommand("sh", "-c", PrintUnremovable, "zabbixdr", link)
        {
            User = topology.Postgres!.User,
            Title = "a script that examines pg_wal",
        };
        var target = (await node.RunAsync(command, cancellation).ConfigureAwait(false)).Output.TrimEnd('\n');
        return target.Length == 0 ? null : (link, target);
    }

    private static string Warning(string node) =>
        $"pg_wal of {node} is a link. It comes back as a folder on the disk of the data, unless pgBackRest has "
        + "link-all=y or Patroni's basebackup has waldir. To move it afterwards, stop Patroni on that host first.";
}
