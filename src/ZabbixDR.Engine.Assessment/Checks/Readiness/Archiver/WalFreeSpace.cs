using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Checks.Readiness.Archiver;

/// <summary>How long pg_wal has space while archiving fails, at the rate at which segments are closed.</summary>
internal sealed class WalFreeSpace : Check<WalSpace?>
{
    // A night, until somebody looks.
    private static readonly TimeSpan s_least = TimeSpan.FromHours(12);

    // A shorter time may be one load or one backup.
    private static readonly TimeSpan s_sample = TimeSpan.FromHours(1);

    public override string Id => "archiver.room";

    public override string Title => "pg_wal has space for a night without archiving";

    public override string Tries =>
        "Measures the free space of pg_wal on each server, and divides it by the rate at which the primary writes WAL.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override StateParts Parts => StateParts.ServerDetails | StateParts.Backups;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, WalSpace? facts, CheckThresholds limits)
    {
        if (facts is null || state.Primary?.Facts.Value is not { } primary)
        {
            return [Unexamined.Primary(state, null)];
        }

        var starts = Repositories.UsableSets(state).Select(set => (set.StartedAt, set.WalStart)).ToList();
        return facts.Servers.OrderBy(one => one.Node != state.Primary.Name).Select(OfServer)
            .Concat(Unexamined.Servers(state.Servers, null));

        // After a failover, a standby has to hold WAL at the same rate.
        DrCheck OfServer(NodeAnswer<WalDisk> server)
        {
            if (server.Value is not { } disk)
            {
                return server.Unknown(null);
            }

            var archiver = primary.Archiver with { Node = server.Node, PushQueueMax = disk.PushQueueMax };
            var result = Evaluate(archiver, primary.SegmentSize, disk.Free, starts, facts.Written);
            return server.Node == state.Primary.Name
                ? result
                : result with { Finding = $"as the primary: {result.Finding}" };
        }
    }

    protected override async Task<WalSpace?> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        if (state.Primary is not { Facts.Value: not null } primary)
        {
            return null;
        }

        var deployment = context.Deployment;
        var disks = context.ReadEachAsync(
            context.AnsweringServers(state), (node, stop) => ReadDiskAsync(state.Topology, node, stop), cancellation);
        var written = WalSinceStart.ReadAsync(deployment.Postgres, deployment.Nodes.Get(primary.Name), cancellation);
        await Task.WhenAll(disks, written).ConfigureAwait(false);
        return new WalSpace(await disks.ConfigureAwait(false), await written.ConfigureAwait(false));
    }

    private static async Task<WalDisk> ReadDiskAsync(DrTopology topology, INode node, CancellationToken cancellation)
    {
        var paths = await new SettingsReader(topology, node, cancellation).PathsAsync().ConfigureAwait(false);
        var wal = $"{paths.PostgresDataDirectory}/pg_wal";

        // Only its owner can follow pg_wal if it is a link.
        var free = Sections.OnlyObserves(topology) is null
            ? await DiskSpace.FreeAsync(node, topology.Postgres!.User, wal, cancellation).ConfigureAwait(false)
            : (await DiskSpace.ReadAsync(node, [wal], cancellation).ConfigureAwait(false))[0].Free;
        var queue = await ReadArchiver.PushQueueMaxAsync(topology, node, cancellation).ConfigureAwait(false);
        return new WalDisk(free, queue);
    }

    internal static DrCheck Evaluate(
        PgArchiver archiver,
        long segmentSize,
        long? free,
        IEnumerable<(DateTimeOffset Time, string? Wal)> backups,
        WalSinceStart run)
    {
        var (sample, segments) = Sample(archiver, segmentSize, backups, run);
        if (free is null || sample is not { Ticks: > 0 } time)
        {
            return free is null
                ? Verdict.Unknown(archiver.Node, "the free space of pg_wal cannot be read", "Run df -h as root there.")
                : Verdict.Unknown(archiver.Node, "PostgreSQL has only just started", "Run the check again.");
        }

        // If no segment was closed, less than one was written: that is an upper bound of the rate.
        var perHour = Math.Max(segments, 1) * segmentSize / time.TotalHours;
        var queue = archiver.PushQueueMax - archiver.WaitingBytes;
        var (room, end) = queue < free ? (queue.Value, "pgBackRest drops WAL") : (free.Value, "pg_wal is full");
        var left = TimeSpan.FromHours(Math.Clamp(room / perHour, 0, TimeSpan.FromDays(3650).TotalHours));
        var finding = $"{(archiver.IsFailing ? "archiving fails" : "if archiving fails")}, {end} after about "
            + $"{Ages.Text(left)}: {ByteSize.ToText((long)perHour)} an hour, measured over {Ages.Text(time)}";
        var expected = $"at least {Ages.Text(s_least)}";
        const string Remedy = "Enlarge the file system of pg_wal, and raise archive-push-queue-max if it is set.";
        return left < s_least && (time >= s_sample || archiver.IsFailing)
            ? Verdict.Warn(archiver.Node, expected, Ages.Text(left), finding, Remedy)
            : Verdict.Pass(archiver.Node, expected, Ages.Text(left)) with { Finding = finding };
    }

    // No sample begins before the server's start: the whole cluster may have been off, which would promise too much.
    private static (TimeSpan? Time, long Segments) Sample(
        PgArchiver archiver,
        long segmentSize,
        IEnumerable<(DateTimeOffset Time, string? Wal)> backups,
        WalSinceStart run)
    {
        if (archiver is { WaitingCount: > 1, OldestWaiting: { } waiting } && waiting > s_sample
            && archiver.ObservedAt - waiting >= run.StartedAt)
        {
            return (waiting, archiver.WaitingCount);
        }

        if (SinceBackup(archiver, segmentSize, backups.Where(set => set.Time >= run.StartedAt)) is { } since)
        {
            return (since.Time, since.Segments + archiver.WaitingCount);
        }

        return archiver.StatisticsSince >= run.StartedAt
            ? (archiver.ObservedAt - archiver.StatisticsSince, archiver.ArchivedCount + archiver.WaitingCount)
            : (archiver.ObservedAt - run.From, run.Segments);
    }

    // The archiver's own count also covers the time in which its server was a standby, and so promises too much.
    private static (TimeSpan? Time, long Segments)? SinceBackup(
        PgArchiver archiver, long segmentSize, IEnumerable<(DateTimeOffset Time, string? Wal)> backups)
    {
        var (time, wal) = backups.OrderBy(set => set.Time)
            .LastOrDefault(set => archiver.ObservedAt - set.Time >= s_sample);
        var first = WalSegment.Parse(wal, segmentSize);
        var last = WalSegment.Parse(WalName.SegmentOf(archiver.LastArchivedWal), segmentSize);
        return last?.Number - first?.Number is > 0 and { } segments ? (archiver.ObservedAt - time, segments) : null;
    }
}

internal sealed record WalSpace(IReadOnlyList<NodeAnswer<WalDisk>> Servers, WalSinceStart Written);

internal sealed record WalDisk(long? Free, long? PushQueueMax);
