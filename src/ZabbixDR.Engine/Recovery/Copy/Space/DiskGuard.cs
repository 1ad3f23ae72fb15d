namespace ZabbixDR.Engine.Recovery.Copy.Space;

/// <summary>Keeps a write to the database in use from filling a disk of the primary or of a standby.</summary>
/// <param name="servers">The nodes: the primary, and then the standbys.</param>
/// <param name="read">Reads the disks of a node.</param>
/// <param name="messages">Receives a warning for each server that cannot be checked, and the waits.</param>
internal sealed class DiskGuard(
    IReadOnlyList<string> servers,
    Func<string, CancellationToken, Task<ServerDisks>> read,
    IProgress<OperationMessage>? messages)
{
    private const long LargestAllowance = 128L << 20, SmallestBacklog = 32L << 20, LargestBacklog = 1L << 30;
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(1);

    private readonly List<string> _servers = [.. servers];
    private readonly HashSet<string> _warnings = [];
    private readonly ElapsedTimer _sinceCheck = new();
    private long? _firstBacklog;
    private long _whole, _written, _checkAt;
    private double _share = 1;

    /// <summary>The line of a confirmation prompt. Only the source of the rows tells their size.</summary>
    public static QuestionPart NotCheckedYet(string rows) =>
        new("Space", $"not checked yet. If {rows} would fill a disk, the command stops");

    /// <param name="primary">The node of the primary.</param>
    /// <param name="tables">The quoted names of the tables that get rows.</param>
    /// <param name="tablespaces">The tablespaces of a table that does not exist yet; empty text is the default.</param>
    public static DiskGuard For(
        DeploymentSession deployment, INode primary, IEnumerable<string> tables, IEnumerable<string> tablespaces,
        IProgress<OperationMessage>? messages) => new(
        [.. deployment.Nodes.With(NodeRole.Postgres).Select(node => node.Name).Prepend(primary.Name).Distinct()],
        (node, stop) => ServerDisks.ReadAsync(
            deployment.Nodes.Get(node), deployment.Topology.Postgres!, tables, tablespaces, stop),
        messages);

    /// <summary>What a write would ask of each file system now.</summary>
    public async Task<IReadOnlyList<DiskDemand>> MeasureAsync(DiskNeed need, CancellationToken cancellation) =>
        need.On(await ReadAsync(cancellation).ConfigureAwait(false));

    /// <summary>Sets the write that the checks between slices are for.</summary>
    public void Expect(DiskNeed need)
    {
        _whole = need.Uncompressed;
        _share = need.Data < _whole ? (double)need.Data / _whole : 1;
    }

    /// <summary>Refuses values that do not fit, before the first of them is written.</summary>
    /// <exception cref="DrException"><c>DiskSpaceMissing</c>, and those of the primary's node.</exception>
    public async Task RequireAsync(DiskNeed need, CancellationToken cancellation)
    {
        Expect(need);
        if (need.Data > 0 && Lacking(await MeasureAsync(need, cancellation).ConfigureAwait(false)) is [_, ..] lacking)
        {
            throw DiskSpaceMissing(lacking);
        }
    }

    /// <summary>Counts the bytes of values that were committed.</summary>
    public void Count(long bytes) => _written += bytes;

    /// <summary>Checks before a slice, if enough was written or enough time has passed since the last check.</summary>
    /// <param name="slice">Its size if all of its values are missing.</param>
    public async Task BeforeSliceAsync(long slice, CancellationToken cancellation)
    {
        // Once more was written than estimated, any slice may be missing.
        var next = _written > _whole ? slice : Math.Min(slice, _whole - _written);
        if (next > 0 && (_written + next > _checkAt || _sinceCheck.Elapsed >= s_interval))
        {
            _checkAt = _written + await CheckAsync(next, _whole - _written, cancellation).ConfigureAwait(false);
            _sinceCheck.Restart();
        }
    }

    /// <summary>Waits for the archiver, and stops the write if its next slice would use the reserve.</summary>
    /// <param name="slice">The bytes of the next slice.</param>
    /// <param name="rest">The bytes that are still missing, with that slice.</param>
    /// <returns>The bytes of values that may be written before the next check.</returns>
    /// <exception cref="DrException"><c>DiskSpaceMissing</c>, <c>ArchiverTooSlow</c>, those of the node.</exception>
    public async Task<long> CheckAsync(long slice, long rest, CancellationToken cancellation)
    {
        var disks = await ReadAfterArchiverAsync(cancellation).ConfigureAwait(false);
        var whole = Math.Max((long)(_whole * _share), slice);
        var demands = (DiskNeed.OfValues(slice) with { Whole = whole }).On(disks);
        if (Lacking(demands) is [_, ..])
        {
            var all = DiskNeed.OfValues(Math.Max((long)(rest * _share), slice)) with { Whole = whole };
            throw DiskSpaceMissing(Lacking(all.On(disks)));
        }

        // With their WAL, these values take a quarter of the spare space. Zabbix writes too, and a standby lags.
        return slice + demands.Select(one => one.Spare / 10).Append(LargestAllowance).Min();
    }

    /// <summary>Whether an error is one of the guard's own, which say how to continue.</summary>
    public static bool HasStopped(DrException failure) =>
        failure.Id is nameof(DiskSpaceMissing) or nameof(ArchiverTooSlow);

    public static List<DiskDemand> Lacking(IEnumerable<DiskDemand> demands) => [.. demands.Where(one => one.Spare < 0)];

    // A backlog that was there before must not stop a small write, so only its growth counts.
    private async Task<IReadOnlyList<ServerDisks>> ReadAfterArchiverAsync(CancellationToken cancellation)
    {
        var (lowest, stalled) = (long.MaxValue, ElapsedTimer.StartNew());
        return await Poll.UpTo(TimeSpan.FromSeconds(2))
            .UntilAsync(() => ReadAsync(cancellation), IsCaughtUp, cancellation).ConfigureAwait(false);

        bool IsCaughtUp(IReadOnlyList<ServerDisks> disks)
        {
            var primary = disks[0];
            var limit = Math.Clamp(primary.Wal.Free / 4 ?? LargestBacklog, SmallestBacklog, LargestBacklog);
            if (primary.Backlog - _firstBacklog <= limit)
            {
                return true;
            }

            if (primary.Backlog < lowest)
            {
                lowest = primary.Backlog;
                stalled.Restart();
                var text = $"Waiting for the archiver, which is {ByteSize.ToText(lowest)} behind";
                messages?.Report(OperationMessage.Of(new OperationProgress(text)));
            }
            else if (stalled.Elapsed >= s_patience)
            {
                throw ArchiverTooSlow(primary);
            }

            return false;
        }
    }

    // A standby that does not answer costs a time limit, so it is asked only once.
    private async Task<IReadOnlyList<ServerDisks>> ReadAsync(CancellationToken cancellation)
    {
        string[] names = [.. _servers];
        var answers = await Task.WhenAll(names.Select(name => DrException.TryAsync(() => read(name, cancellation))))
            .ConfigureAwait(false);
        var primary = answers[0].Value ?? throw answers[0].Failure!;
        _firstBacklog = Math.Min(_firstBacklog ?? long.MaxValue, primary.Backlog);
        foreach (var (name, (disks, failure)) in names.Zip(answers))
        {
            if (failure is not null)
            {
                _servers.Remove(name);
                Warn($"The free disk space of {name} is not checked. {failure.Finding}.");
            }
            else if (disks!.All.FirstOrDefault(disk => disk.Free is null) is { } unknown)
            {
                Warn($"The free disk space for {unknown.Path} on {name} is not checked: df does not show it.");
            }
        }

        return [.. answers.Select(answer => answer.Value).OfType<ServerDisks>()];
    }

    private void Warn(string text)
    {
        if (_warnings.Add(text))
        {
            messages?.Report(new OperationMessage(IsWarning: true, text));
        }
    }

    /// <error>The primary or a standby has too little disk space for the missing values and their WAL.</error>
    private static DrException DiskSpaceMissing(List<DiskDemand> lacking) => DrException.Of(
        DrErrorKind.DiskFull,
        null,
        "Checking the disk space for the missing values",
        string.Join("; ", lacking),
        "Free or add disk space there. Rerunning the command adds only the values that are still missing.")
        .For(lacking[0].Node);

    /// <error>Restoring values was stopped, because the archiver cannot keep up with their WAL.</error>
    private static DrException ArchiverTooSlow(ServerDisks primary) => DrException.Of(
        DrErrorKind.Busy,
        primary.Node,
        "Waiting for the archiver",
        $"{ByteSize.ToText(primary.Backlog)} of WAL is not archived, and this backlog has not shrunk for a minute",
        "Test-DrReadiness checks the archiving. Rerunning the command adds only the values that are still missing.");
}
