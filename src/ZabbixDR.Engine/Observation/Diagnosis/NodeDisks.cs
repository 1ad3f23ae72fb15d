using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Observation.Diagnosis;

/// <summary>The local file systems on which the services of a node write, and when one of them is full.</summary>
internal static class NodeDisks
{
    // PostgreSQL needs a new WAL segment and etcd a new WAL file before either can remove an old one.
    private const long LeastForData = 32 << 20;
    private const long LeastInodes = 10;

    /// <summary>Reads the disk space of each path, with the data directories first.</summary>
    /// <exception cref="DrException">Those of <see cref="NodePlatform"/>.</exception>
    public static async Task<IReadOnlyList<DiskSpace>> ReadAsync(
        DrTopology topology, INode node, IEnumerable<string> others, CancellationToken cancellation)
    {
        var paths = await new SettingsReader(topology, node, cancellation).PathsAsync().ConfigureAwait(false);
        var roles = node.Definition.Roles;
        var postgres = roles.Contains(NodeRole.Postgres) ? topology.Postgres : null;
        var data = paths.PostgresDataDirectory!;
        string[] all =
        [
            .. postgres is null ? [] : new[] { $"{data}/pg_wal", data },
            .. roles.Contains(NodeRole.Etcd) ? [paths.EtcdDataDirectory] : Array.Empty<string>(),
            "/", "/tmp", "/var/log", "/run",
            .. postgres is null ? [] : new[] { "/var/log/postgresql", "/var/spool/pgbackrest", "/tmp/pgbackrest" },
            .. others,
        ];

        // Only its owner can follow pg_wal if it is a link. A new host may lack that user, and a login the privilege.
        Task<IReadOnlyList<DiskSpace>> AsAsync(string? user) =>
            DiskSpace.ReadAsync(node, [.. all.Distinct()], cancellation, user);
        var (read, _) = postgres is { MonitorUser: null }
            ? await DrException.TryAsync(() => AsAsync(postgres.User)).ConfigureAwait(false)
            : default;
        return read ?? await AsAsync(null).ConfigureAwait(false);
    }

    /// <summary>Adds the directories that recoveries have kept on a node whose data disk is full.</summary>
    public static async Task<NodeReading> WithKeptDataAsync(DeploymentState state, INode node, Deadline deadline)
    {
        var reading = state.Node(node.Name);
        if (FindFull(state, node.Name) is not { } disk || !node.Definition.Roles.Contains(NodeRole.Postgres)
            || state.Topology.Postgres is not { MonitorUser: null } postgres
            || !HoldsKeptData(reading.Disks.Value!, disk))
        {
            return reading;
        }

        var (kept, _) = await deadline.AskAsync(node.Name, "Looking for kept data", ListAsync).ConfigureAwait(false);
        return reading with { KeptData = [.. kept?.Select(one => one.Path) ?? []] };

        async Task<IReadOnlyList<(string Path, string Run)>> ListAsync(CancellationToken stop)
        {
            var paths = await new SettingsReader(state.Topology, node, stop).PathsAsync().ConfigureAwait(false);
            var follow = new ObservingCommand("realpath", "-m", "--", paths.PostgresDataDirectory!)
            {
                User = postgres.User,
            };
            var data = (await node.RunAsync(follow, stop).ConfigureAwait(false)).Lines[0];
            return await KeptDirectories.ListAsync(node, data, stop).ConfigureAwait(false);
        }
    }

    public static bool HoldsWal(DiskSpace disk) => disk.Path.EndsWith("/pg_wal", StringComparison.Ordinal);

    /// <summary>Whether a file system of a server holds its WAL or its data, which are the first two paths.</summary>
    public static bool HoldsData(DeploymentState state, string server, DiskSpace disk) =>
        state.Node(server).Disks.Value!.Take(2).Any(one => one.MountPoint == disk.MountPoint);

    /// <summary>Kept data is beside the data, and so is its WAL. Deleting it frees nothing on a WAL volume.</summary>
    public static bool HoldsKeptData(IReadOnlyList<DiskSpace> all, DiskSpace disk) =>
        all is [_, var data, ..] && data.MountPoint == disk.MountPoint;

    /// <summary>The repository whose absence fills the file system of pg_wal; null if there is none.</summary>
    public static RepositorySettings? FindUnmounted(DeploymentState state, string node, DiskSpace disk) =>
        state.Readings.Unmounted.FirstOrDefault(one => one.Node == node && HoldsWal(disk)).Repository;

    /// <summary>The slot that has a share in filling the file system of pg_wal; null if there is none.</summary>
    public static ReplicationSlot? FindRetainingSlot(ServerFacts? server, DiskSpace disk) =>
        HoldsWal(disk) && server?.Slots is [var slot, ..] && slot.RetainedBytes > disk.Size / 10 ? slot : null;

    /// <summary>The first file system on which a service cannot go on writing; null if there is none.</summary>
    public static DiskSpace? FindFull(DeploymentState state, string node)
    {
        var segment = state.Servers.Max(server => server.Facts.Value?.SegmentSize) ?? 0;
        return state.Node(node).Disks.Value?.FirstOrDefault(disk => disk.FreeInodes < LeastInodes
            || disk.Free < (HoldsWal(disk) ? Math.Max(LeastForData, 2 * segment) : LeastOf(disk)));

        // A small file system, such as /run, is not full merely because it is small.
        static long LeastOf(DiskSpace disk) => Math.Min(LeastForData, (disk.Size ?? 0) / 100);
    }

    public static bool LacksInodes(DiskSpace disk) => disk.FreeInodes < LeastInodes;

    /// <summary>What is left on a file system.</summary>
    public static string Describe(DiskSpace disk) => LacksInodes(disk)
        ? $"{disk.MountPoint} has {disk.FreeInodes} free inodes"
        : $"{disk.MountPoint} has {ByteSize.ToText(disk.Free ?? 0)} of {ByteSize.ToText(disk.Size ?? 0)} free";
}
