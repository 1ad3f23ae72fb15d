using ZabbixDR.Engine.PgBackRest.Restore;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>The folder to which a server's pg_wal is linked.</summary>
/// <param name="Link">The text of the link, which may be relative.</param>
/// <param name="Path">The folder's path without links.</param>
/// <param name="Size">The size of the WAL in it, in bytes.</param>
internal sealed record WalVolume(string Link, string Path, long Size)
{
    /// <summary>Whether the link was lost with the data, and only a backup knows it.</summary>
    public bool IsLinkLost { get; init; }

    /// <summary>Why the folder cannot take the WAL; null if it can.</summary>
    public DrException? Obstacle { get; init; }

    public static string Functions { get; } = WalFormat.Function + NodeScript.Read("wal-volume.sh") + "\n";

    /// <summary>A script that uses the functions of wal-volume.sh.</summary>
    public static string Script(string name) => Functions + NodeScript.Read(name);

    /// <summary>Adds <see cref="ServerToRecover.Wal"/> and <see cref="ServerToRecover.HasData"/>.</summary>
    /// <param name="repository">The repository whose newest set knows a lost link; null to look for none.</param>
    public static async Task<ServerToRecover> AddAsync(
        DeploymentSession deployment, ServerToRecover server, int? repository, CancellationToken cancellation)
    {
        var user = deployment.Topology.Postgres!.User;
        var said = await ReadAsync("").ConfigureAwait(false);
        if (said.ContainsKey("lost") && repository is { } number
            && await FindLostLinkAsync(deployment, server.Node, number, cancellation).ConfigureAwait(false) is { } lost)
        {
            said = await ReadAsync(lost).ConfigureAwait(false);
        }

        server = server with { HasData = said.ContainsKey("data") };
        if (!said.TryGetValue("link", out var link))
        {
            return server;
        }

        var size = long.Parse(said["kib"], CultureInfo.InvariantCulture) << 10;
        var wal = new WalVolume(link, said["path"], size) { IsLinkLost = said.ContainsKey("lost") };
        if (said.TryGetValue("unmounted", out var mount))
        {
            return server with { Wal = wal with { Obstacle = WalVolumeNotMounted(server, mount) } };
        }

        return (said.ContainsKey("unwritable"), wal) switch
        {
            (false, _) => server with { Wal = wal },

            // The link may have been removed since the backup, or that backup is of another server.
            (true, { IsLinkLost: true, Size: 0 }) => server with { FormerWal = wal.Path },
            _ => server with { Wal = wal with { Obstacle = WalFolderUnusable(server, wal.Path, user) } },
        };

        async Task<Dictionary<string, string>> ReadAsync(string target)
        {
            string[] arguments = ["-c", Script("read-wal-link.sh"), "zabbixdr", server.DataDirectory, target];
            var read = new ObservingCommand("sh", arguments) { User = user, Title = "a script that examines pg_wal" };
            return (await server.Node.RunAsync(read, cancellation).ConfigureAwait(false)).Lines
                .Select(line => line.Split(' ', 2)).DistinctBy(words => words[0])
                .ToDictionary(words => words[0], words => words[^1], StringComparer.Ordinal);
        }
    }

    // The link may be newer than the set that is restored.
    private static async Task<string?> FindLostLinkAsync(
        DeploymentSession deployment, INode node, int repository, CancellationToken cancellation)
    {
        var content = await deployment.PgBackRest.ReadAsync(node, repository, cancellation).ConfigureAwait(false);
        return content.Backups.MaxBy(set => set.StoppedAt) is { } newest
            ? (await SetLinks.ReadAsync(deployment.PgBackRest.On(node), node, repository, newest.Label, cancellation)
                .ConfigureAwait(false)).Wal
            : null;
    }

    /// <error>The volume to which pg_wal is linked is in /etc/fstab, but not mounted.</error>
    private static DrException WalVolumeNotMounted(ServerToRecover server, string mount) => DrException.Refusal(
        DrErrorKind.Precondition,
        server.Node.Name,
        $"Checking {server.DataDirectory}/pg_wal",
        SafeText.Of($"its volume {mount} is not mounted. It may have commits that are not archived"),
        SafeText.Of($"Mount it: {ShellQuoting.Quote(["mount", mount])}. PostgreSQL may then start without a recovery. ")
            + "If the volume is lost, mount a new one there, or remove its line from /etc/fstab.")
        .CausedBy(new WalVolumeFault(["mount", mount], MayHaveWal: true));

    /// <error>PostgreSQL's user can neither write nor create the folder to which pg_wal is linked.</error>
    private static DrException WalFolderUnusable(ServerToRecover server, string path, string user)
    {
        // Root does not do this itself: that user chooses where the link leads.
        string[] create = ["install", "-d", "-o", user, "-m", "700", path];
        return DrException.Refusal(
            DrErrorKind.Precondition,
            server.Node.Name,
            $"Checking {server.DataDirectory}/pg_wal",
            SafeText.Of($"it is a link to {path}, which is missing, or which {user} cannot write"),
            "If its volume is not mounted or is read-only, correct that: it may have commits that are not archived. "
                + SafeText.Of($"If the volume is new, run as root: {ShellQuoting.Quote(create)}."))
            .CausedBy(new WalVolumeFault(create, MayHaveWal: false));
    }
}

/// <summary>The folder of a linked pg_wal cannot be used.</summary>
/// <param name="Repair">The command that makes it usable, as root.</param>
/// <param name="MayHaveWal">Whether that command may bring the WAL back.</param>
internal sealed record WalVolumeFault(string[] Repair, bool MayHaveWal) : ErrorCause;
