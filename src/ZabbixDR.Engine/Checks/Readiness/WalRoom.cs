using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>How long pg_wal has space while archiving fails, at the rate at which segments are closed.</summary>
internal sealed class WalRoom : ICheck
{
    // A night, until somebody looks.
    private static readonly TimeSpan s_least = TimeSpan.FromHours(12);

    // A shorter time may be one load or one backup.
    private static readonly TimeSpan s_sample = TimeSpan.FromHours(1);

    public string Id => "archiver.room";

    public string Title => "pg_wal has space for a night without archiving";

    public string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation)
    {
        var (deployment, topology) = (context.Deployment, context.Deployment.Topology);
        var state = await context.StateAsync(cancellation).ConfigureAwait(false);
        if (state.Primary is not { Facts.Value: { } facts } primary)
        {
            var finding = $"none of {string.Join(", ", state.Servers)} answers as the only primary";
            return [Verdict.Unknown(null, finding, "Get-DrScenario tells what has happened.")];
        }

        var node = deployment.Nodes.Get(primary.Name);
        var platform = await NodePlatform.ReadAsync(node, cancellation).ConfigureAwait(false);
        var wal = $"{new NodePaths(topology, platform).PostgresDataDirectory}/pg_wal";

        // Only its owner can follow pg_wal if it is a link.
        var free = Sections.OnlyObserves(topology) is null
            ? await StorageSpace.FreeAsync(node, topology.Postgres!.User, wal, cancellation).ConfigureAwait(false)
            : (await NodeRoom.ReadAsync(node, [wal], cancellation).ConfigureAwait(false))[0].Free;
        var queue = await ReadArchiver.PushQueueMaxAsync(topology, node, cancellation).ConfigureAwait(false);
        var (content, _) = await DrException.TryAsync(() => context.BackupsAsync(cancellation)).ConfigureAwait(false);
        var sets = content is null
            ? []
            : await Repositories.OwnSetsAsync(context, content, cancellation).ConfigureAwait(false);
        var starts = sets.Select(set => (set.StartedAt, set.WalStart));
        var run = await WalSinceStart.ReadAsync(deployment.Postgres, node, cancellation).ConfigureAwait(false);
        return [Judge(facts.Archiver with { PushQueueMax = queue }, facts.SegmentSize, free, starts, run)];
    }

    internal static DrCheck Judge(
        PgArchiver archiver,
        long segmentSize,
        long? free,
        IEnumerable<(DateTimeOffset Time, string? Wal)> backups,
        WalSinceStart run)
    {
        var (sample, segments) = Sample(archiver, segmentSize, backups, run);
        if (free is null || sample is not { Ticks: > 0 } time || segments == 0)
        {
            var why = free is null
                ? "the free space of pg_wal cannot be read"
                : "too few segments have been closed since PostgreSQL started";
            return Verdict.Skipped(archiver.Node, why);
        }

        var perHour = segments * segmentSize / time.TotalHours;
        var queue = archiver.PushQueueMax - archiver.WaitingBytes;
        var (room, end) = queue < free ? (queue.Value, "pgBackRest drops WAL") : (free.Value, "pg_wal is full");
        var left = TimeSpan.FromHours(Math.Clamp(room / perHour, 0, TimeSpan.FromDays(3650).TotalHours));
        var finding = $"{(archiver.IsFailing ? "archiving fails" : "if archiving fails")}, {end} after about "
            + $"{Ages.Text(left)}: {ByteSize.ToText((long)perHour)} an hour, measured over {Ages.Text(time)}";
        var expected = $"at least {Ages.Text(s_least)}";
        const string Remedy = "Enlarge the file system of pg_wal, and archive-push-queue-max if it is set.";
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
