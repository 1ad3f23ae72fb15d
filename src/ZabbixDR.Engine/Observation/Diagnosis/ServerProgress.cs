using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Observation.Diagnosis;

/// <summary>
/// Whether a server that neither leads nor follows gets further. Patroni calls it "starting" while it replays WAL, and
/// also while it waits for WAL that will never come.
/// </summary>
internal sealed record ServerProgress
{
    public const int WatchedSeconds = 3;
    private const string RedoFile = "Latest checkpoint's REDO WAL file:";
    private static readonly string[] s_repairs =
        ["rewind from ", "Removing data directory", "replica has been created"];

    /// <summary>Whether it has copied or replayed data while it was watched.</summary>
    public bool IsMoving { get; init; }

    /// <summary>A segment that its start needs, and that neither pg_wal nor a listed archive has.</summary>
    public string? MissingSegment { get; init; }

    /// <summary>Whether Patroni has given up pg_rewind since its start (postgresql/rewind.py).</summary>
    public bool HasRewindFailed { get; init; }

    public static async Task<ServerProgress> ReadAsync(
        DeploymentState state, INode node, ServiceReading patroni, CancellationToken cancellation)
    {
        var moving = IsMovingAsync(new UnitTraffic(node, patroni.Unit), cancellation);
        var missing = state.Primary is null && state.DoesNotStart(state.Server(node.Name))
            ? FindMissingAsync(state, node, cancellation)
            : Task.FromResult<string?>(null);
        var rewind = patroni.Error.Value is not null ? HasRewindFailedAsync() : Task.FromResult(false);
        await Task.WhenAll(moving, missing, rewind).ConfigureAwait(false);
        return new()
        {
            IsMoving = await moving.ConfigureAwait(false),
            MissingSegment = await missing.ConfigureAwait(false),
            HasRewindFailed = await rewind.ConfigureAwait(false),
        };

        async Task<bool> HasRewindFailedAsync()
        {
            var log = await ServiceLog.FindAsync(state.Topology, node, NodeRole.Postgres, cancellation)
                .ConfigureAwait(false);
            var lines = await log.ReadLinesAsync(node, patroni.Age, cancellation).ConfigureAwait(false);
            return EndsWithFailedRewind(lines);
        }
    }

    /// <summary>A later rewind or a rebuild ends the failure.</summary>
    internal static bool EndsWithFailedRewind(IEnumerable<string> log) =>
        log.LastOrDefault(line => s_repairs.Any(words => line.Contains(words, StringComparison.Ordinal)))
            ?.Contains("Failed to rewind", StringComparison.Ordinal) is true;

    /// <summary>A start replays from the redo point, at least up to the end that the control file knows.</summary>
    /// <param name="controlData">The output of pg_controldata.</param>
    /// <param name="files">The names in pg_wal.</param>
    /// <param name="archived">The segments in the archives.</param>
    internal static string? FindMissing(
        IReadOnlyList<string> controlData, IEnumerable<string> files, IEnumerable<WalSegment> archived)
    {
        var redo = controlData.FirstOrDefault(line => line.StartsWith(RedoFile, StringComparison.Ordinal));
        if (ControlFile.Parse(controlData) is not { SegmentSize: > 0 and var size } control
            || WalSegment.Parse(redo?[RedoFile.Length..].Trim(), size) is not { } needed)
        {
            return null;
        }

        var present = files.Select(name => WalSegment.Parse(name, size)).OfType<WalSegment>().Concat(archived)
            .Where(one => one.Timeline >= needed.Timeline).Select(one => one.Number).ToHashSet();
        while (present.Contains(needed.Number))
        {
            needed = needed with { Number = needed.Number + 1 };
        }

        return needed.Number * size < control.End.Lsn.Position ? needed.Name(size) : null;
    }

    private static async Task<string?> FindMissingAsync(DeploymentState state, INode node, CancellationToken stop)
    {
        var paths = await new SettingsReader(state.Topology, node, stop).PathsAsync().ConfigureAwait(false);
        var (data, user) = (paths.PostgresDataDirectory!, state.Topology.Postgres!.User);

        // Before the control file: a restartpoint in between must not make a removed segment look needed.
        var files = await NodeFiles.NamesAsync(node, $"{data}/pg_wal", stop, user).ConfigureAwait(false);
        var read = new ObservingCommand($"{paths.PostgresBinDirectory}/pg_controldata", "-D", data) { User = user };
        var printed = await node.RunAsync(read, stop).ConfigureAwait(false);
        var archived = (state.Readings.Archives.Value ?? []).Select(one => one.ArchiveOf(state.Keys?.SystemIdentifier))
            .SelectMany(archive => archive?.Segments.Keys ?? []);
        return FindMissing([.. printed.Lines, printed.Error], files, archived);
    }

    private static async Task<bool> IsMovingAsync(UnitTraffic traffic, CancellationToken cancellation)
    {
        await traffic.HasGrownAsync(cancellation).ConfigureAwait(false);
        await Clock.DelayAsync(TimeSpan.FromSeconds(WatchedSeconds), cancellation).ConfigureAwait(false);
        return await traffic.HasGrownAsync(cancellation).ConfigureAwait(false);
    }
}
