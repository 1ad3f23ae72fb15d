using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.PgBackRest.Restore;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>A server of the cluster to recover: its state, and the paths that the run uses there.</summary>
/// <param name="Unit">The unit that runs PostgreSQL.</param>
/// <param name="BinDirectory">The directory of PostgreSQL's programs.</param>
/// <param name="State">The state of PostgreSQL.</param>
internal sealed record ServerToRecover(
    INode Node, string Unit, string DataDirectory, string BinDirectory, ServerState State, string Run)
{
    private const int Foreign = 3;

    // A link stays, and the directory behind it is exchanged. Whoever may write in the folder of the link could point
    // it at a directory of root's.
    private const string FollowScript =
        """
        data=$1 user=$2
        real=$(readlink -m -- "$data") || exit 1
        at=$real
        until [ -e "$at" ]; do at=${at%/*}; at=${at:-/}; done
        [ "$real" = "$data" ] || [ "$(stat -c %U -- "$at")" = "$user" ] || { echo "$at"; exit 3; }
        echo "$real"
        """;

    /// <summary>The folder of postgresql.conf; null for the data directory.</summary>
    public string? ConfigDirectory { get; init; }

    /// <summary>The target of pg_wal; null if that is no link, or was not read.</summary>
    public WalVolume? Wal { get; init; }

    /// <summary>The target of a lost pg_wal that only a backup knows, and that this host does not have.</summary>
    public string? FormerWal { get; init; }

    /// <summary>False if the data directory is known to have no data.</summary>
    public bool HasData { get; init; } = true;

    /// <summary>Where the backup is restored and recovered, beside the data in use.</summary>
    public string CopyPath => $"{DataDirectory}.new-{Run}";

    /// <summary>The new path of the old data.</summary>
    public string AsidePath => $"{DataDirectory}.before-{Run}";

    /// <summary>The file that says that the old data, if there was any, was moved aside.</summary>
    public string AsideMark => $"{RunJournals.NodeFolder}/{Run}.data-aside";

    /// <summary>The file that says that the backup set is restored.</summary>
    public string RestoredMark => $"{RunJournals.NodeFolder}/{Run}.restored";

    /// <summary>PostgreSQL's status; null if it is stopped or does not accept connections yet.</summary>
    public PostgresStatus? Status => State.Status;

    /// <summary>The server's state, as the plan shows it.</summary>
    public string Found => ToReplace().Found;

    /// <summary>The server, for the steps that check which server is the primary.</summary>
    public PatroniToReplace ToReplace() => PatroniToReplace.Of(Node, Unit, State);

    /// <summary>The server that recovers a restored set on this node, without Patroni.</summary>
    /// <param name="data">The directory that it is restored into.</param>
    /// <param name="settings">Further settings, from <see cref="StandaloneSettings"/>.</param>
    public StandaloneServer Standalone(
        DeploymentSession deployment, PgBackRestBackup set, string data, params IEnumerable<string> settings)
    {
        var folder = StandaloneServer.FolderOf(Run);
        var fetch = RestoreCommands.AsRestoreCommand(
            deployment.PgBackRest.RestoreOn(Node).PrefetchWords(set.Repository, folder, data, $"{folder}/lock"));
        var elsewhere = data == DataDirectory ? null : DataDirectory;
        return new StandaloneServer(Run, BinDirectory, data, elsewhere, deployment.Topology.Postgres!)
        {
            ConfigDirectory = ConfigDirectory,
            Options = StandaloneSettings.Arguments(
                [.. StandaloneSettings.ForService, $"restore_command={fetch}", .. settings]),
        };
    }

    /// <summary>Reads the state of one server and its paths, for work that concerns no other.</summary>
    /// <exception cref="DrException">
    /// <c>DataDirectoryForeign</c>; the node or the server did not answer, and the server may take writes.
    /// </exception>
    public static async Task<ServerToRecover> LookAsync(
        DeploymentSession deployment, INode node, string run, CancellationToken cancellation)
    {
        var paths = await deployment.SettingsOf(node, cancellation).PathsAsync().ConfigureAwait(false);
        var data = paths.PostgresDataDirectory!;
        var state = await ServerState.ReadAsync(deployment.Postgres, node, data, cancellation).ConfigureAwait(false);
        return await ReadPathsAsync(deployment, node, state, run, cancellation).ConfigureAwait(false);
    }

    /// <summary>Reads the paths of a server whose state was read already.</summary>
    /// <exception cref="DrException">As <see cref="LookAsync"/>.</exception>
    public static async Task<ServerToRecover> ReadPathsAsync(
        DeploymentSession deployment, INode node, ServerState state, string run, CancellationToken cancellation)
    {
        if (state.Unknown is { } why)
        {
            throw why;
        }

        var paths = await deployment.SettingsOf(node, cancellation).PathsAsync().ConfigureAwait(false);
        var (data, bin) = (paths.PostgresDataDirectory!, paths.PostgresBinDirectory!);
        var user = deployment.Topology.Postgres!.User;
        var real = await FollowAsync(node, data, user, cancellation).ConfigureAwait(false);
        var config = await PostgresConfigDirectory.FindAsync(deployment.Topology, node, cancellation)
            .ConfigureAwait(false);
        return new ServerToRecover(node, paths.DatabaseUnit, real, bin, state, run) { ConfigDirectory = config };
    }

    /// <summary>The path of a data directory without links.</summary>
    /// <exception cref="DrException"><c>DataDirectoryForeign</c>.</exception>
    internal static async Task<string> FollowAsync(
        INode node, string data, string user, CancellationToken cancellation)
    {
        var follow = new ObservingCommand("sh", "-c", FollowScript, "sh", data, user)
        {
            User = "root",
            AcceptedExitCodes = [0, Foreign],
        };

        // A monitoring account may not follow it.
        var said = await DrException.UnlessAbsentAsync(() => node.RunAsync(follow, cancellation)).ConfigureAwait(false);
        var path = said?.Output.Trim() ?? data;
        return said?.ExitCode == Foreign ? throw PointInTimeErrors.DataDirectoryForeign(node, data, path, user) : path;
    }

    /// <summary>Throws if a new host has no room for the data, or old data that cannot be moved aside.</summary>
    /// <param name="needed">The space that the data needs, in bytes.</param>
    /// <returns>Whether the data directory has any content.</returns>
    /// <exception cref="DrException"><c>DataDirectoryUnfit</c>, <c>DataRoomMissing</c>.</exception>
    public async Task<bool> RequireFillableAsync(long needed, CancellationToken cancellation)
    {
        var hasData = await HasDataAsync(hasSettings: false, cancellation).ConfigureAwait(false);

        // An empty directory may have a file system of its own, and is filled in place.
        var room = await DataFreeSpace.ReadAsync(this, hasData ? Parent : DataDirectory, cancellation)
            .ConfigureAwait(false);
        try
        {
            room.Require(this, needed, isMoved: hasData);
            return hasData;
        }
        catch (DrException refusal)
        {
            // The usual remedies name parameters that a rebuild does not have.
            var remedy = refusal.Kind == DrErrorKind.DiskFull
                ? "Free up disk space there."
                : "The rebuild keeps old data by renaming its directory. Move its content elsewhere yourself.";
            throw refusal.WithOnly(remedy).After(ChangeReport.Nothing);
        }
    }

    /// <summary>Whether the data directory has content. Restored configuration files do not count.</summary>
    public async Task<bool> HasDataAsync(bool hasSettings, CancellationToken cancellation)
    {
        // ls exits with 2 if the directory does not exist.
        var list = new ObservingCommand("ls", "-A", "--", DataDirectory) { User = "root", AcceptedExitCodes = [0, 2] };
        var names = await Node.RunAsync(list, cancellation).ConfigureAwait(false);
        return hasSettings
            ? names.Lines.Any(name => name is "base" or "global" or "pg_wal" or "lost+found")
            : names.Output.Length > 0;
    }

    /// <summary>Throws if the data directory cannot be replaced by one that is restored beside it.</summary>
    /// <param name="needed">The space that the restored data needs, in bytes.</param>
    /// <returns>The space that the restore must leave to the data in use.</returns>
    /// <exception cref="DrException"><c>DataDirectoryUnfit</c>, <c>DataRoomMissing</c>.</exception>
    public async Task<FreeSpace> RequireReplaceableAsync(long needed, CancellationToken cancellation)
    {
        var room = await DataFreeSpace.ReadAsync(this, Parent, cancellation).ConfigureAwait(false);
        var leaves = new FreeSpace(Parent, FreeSpace.Of(room.Size));

        // The data may have grown since the backup, and the copy grows likewise while it recovers. The WAL of
        // another volume moves into the old data.
        room = room with { Obstacles = [.. room.Obstacles.Where(one => one != DataFreeSpace.LinkedWal)] };
        var copy = Math.Max(needed, room.Used + RecoverySpace.Prefetched);
        room.Require(this, copy + (Wal?.Size ?? 0) + leaves.Bytes, isMoved: true);
        return leaves;
    }

    private string Parent => DataDirectory[..DataDirectory.LastIndexOf('/')];
}
