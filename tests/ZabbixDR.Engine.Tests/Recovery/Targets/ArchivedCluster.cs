using System.Globalization;
using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Tests.Recovery.Targets;

/// <summary>
/// A cluster and its archive, told in minutes: what is committed in a minute stands in a segment of its own, and is
/// archived a second later. History files are written as PostgreSQL writes them.
/// </summary>
internal sealed class ArchivedCluster
{
    public const long Size = WalSegment.DefaultSize;
    private const long CommitAt = 0x1000;
    private const uint FirstTransaction = 1000;
    private static readonly DateTimeOffset s_start = new(2026, 3, 14, 12, 0, 0, TimeSpan.Zero);
    private readonly SortedDictionary<WalSegment, List<WalCommit>> _wal = [];
    private readonly Dictionary<int, string> _histories = new() { [1] = "" };
    private readonly Dictionary<int, PgLsn> _begun = [];
    private readonly List<PgBackRestBackup> _sets = [];
    private readonly HashSet<WalSegment> _lost = [];
    private readonly HashSet<int> _historiesLost = [];
    private uint _transaction = FirstTransaction;

    public ClusterTimeline Cluster { get; set; } = new();

    /// <summary>The size of each segment after compression.</summary>
    public long ArchivedSize { get; init; } = 1;

    /// <summary>How much later than its last commit the storage says that it has got a segment.</summary>
    public TimeSpan ArchivedAfter { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The segments in which commits were searched.</summary>
    public HashSet<WalSegment> Searched { get; } = [];

    /// <summary>What waits on the primary to be archived.</summary>
    public IReadOnlyList<PgWaitingWal>? Waiting { get; set; } = [];

    /// <summary>False if no host can read the WAL, as on new hosts.</summary>
    public bool IsReadable { get; set; } = true;

    /// <summary>A second repository lacks these segments too.</summary>
    public IReadOnlyList<WalSegment>? LostInSecond { get; set; }

    /// <summary>The labels of the only sets of the second repository; null for all.</summary>
    public IReadOnlyList<string>? SetsInSecond { get; set; }

    /// <summary>The database of PostgreSQL 16 from which this one was upgraded.</summary>
    public ArchivedCluster? Earlier { get; set; }

    public static DateTimeOffset At(double minute) => s_start.AddMinutes(minute);

    public static PgLsn Lsn(long segment, long offset = 0) => new((segment * Size) + offset);

    /// <summary>Writes a commit a minute, each into the next segment.</summary>
    public ArchivedCluster Write(int timeline, long segment, int minute, int count, double minutesApart = 1)
    {
        for (var next = 0; next < count; next++)
        {
            var at = new WalSegment(timeline, segment + next);
            if (!_wal.TryGetValue(at, out var commits))
            {
                _wal[at] = commits = [];
            }

            var begun = _begun.GetValueOrDefault(timeline).Position;
            commits.Add(new WalCommit(
                new PgLsn(Math.Max(Lsn(segment + next).Position, begun) + (CommitAt * (commits.Count + 1))),
                _transaction++,
                At(minute + (next * minutesApart))));
        }

        return this;
    }

    /// <summary>A server begins a timeline within a segment of another one, behind what stands there.</summary>
    public ArchivedCluster Fork(int parent, long segment, int timeline, string why = "no recovery target specified")
    {
        var at = Lsn(segment, 0x8000);
        _begun[timeline] = at;
        _histories[timeline] = string.Create(
            CultureInfo.InvariantCulture, $"{_histories[parent]}{parent}\t{at}\t{why}\n");
        _wal[new WalSegment(timeline, segment)] = [.. _wal.GetValueOrDefault(new WalSegment(parent, segment), [])];
        return this;
    }

    public ArchivedCluster Set(
        string label, int timeline, long segment, int minute, bool isDamaged = false, string? builtOn = null)
    {
        var name = new WalSegment(timeline, segment).Name(Size);
        _sets.Add(new PgBackRestBackup
        {
            Stanza = "zabbix",
            Label = label,
            Type = builtOn is null ? PgBackRestBackupType.Full : PgBackRestBackupType.Incr,
            Repository = 1,
            StartedAt = At(minute),
            StoppedAt = At(minute),
            DatabaseSize = 1,
            DatabaseBackupSize = 1,
            RepositoryBackupSize = 1,
            WalStart = name,
            WalStop = name,
            Timeline = timeline,
            LsnStart = $"{Lsn(segment, 0x28)}",
            LsnStop = $"{Lsn(segment, 0x100)}",
            Prior = builtOn,
            References = builtOn is null ? [] : [builtOn],
            HasPageErrors = isDamaged,
            Annotations = new Dictionary<string, string>(),
            PgBackRestVersion = "2.55.1",
            DatabaseId = 1,
            DatabaseVersion = "17",
            SystemIdentifier = "7",
            Source = "pg-a",
        });
        return this;
    }

    /// <summary>Records on the newest set that a timeline is in service.</summary>
    public ArchivedCluster InService(int timeline)
    {
        var record = HistoryRecord.Of(TimelinePath.Parse(_histories[timeline], timeline)!);
        _sets[^1] = _sets[^1] with { Annotations = record.Annotations.ToDictionary() };
        return this;
    }

    /// <summary>Keeps sets for good, and removes the WAL before another set as pgBackRest's expire does.</summary>
    public ArchivedCluster TrimBefore(string label, params string[] kept)
    {
        var first = _sets.Single(set => set.Label == label);
        _lost.UnionWith(_wal.Keys.Where(segment => string.CompareOrdinal(segment.Name(Size), first.WalStart) < 0
            && _sets.TrueForAll(set => set.WalStart != segment.Name(Size))));
        _historiesLost.UnionWith(_histories.Keys.Where(timeline => timeline < first.Timeline));
        foreach (var index in kept.Select(one => _sets.FindIndex(set => set.Label == one)))
        {
            _sets[index] = _sets[index] with { KeptAs = PgBackRestKeep.Protected, IsPastRetention = true };
        }

        return this;
    }

    /// <summary>Nothing was committed in a segment.</summary>
    public ArchivedCluster Idle(int timeline, long segment)
    {
        _wal[new WalSegment(timeline, segment)].Clear();
        return this;
    }

    public ArchivedCluster Lose(int timeline, long segment)
    {
        _lost.Add(new WalSegment(timeline, segment));
        return this;
    }

    /// <summary>Expires the WAL before a set as pgBackRest does. The older sets stay as kept ones.</summary>
    public ArchivedCluster ExpireBefore(string label)
    {
        var first = _sets.FindIndex(set => set.Label == label);
        var start = WalSegment.Parse(_sets[first].WalStart, Size)!.Value;
        for (var older = 0; older < first; older++)
        {
            _sets[older] = _sets[older] with { KeptAs = PgBackRestKeep.Protected, IsPastRetention = true };
        }

        _lost.UnionWith(_wal.Keys.Where(segment => segment.Name(Size) is var name
            && string.CompareOrdinal(name, start.Name(Size)) < 0 && _sets.TrueForAll(set => set.WalStop != name)));
        _historiesLost.UnionWith(_histories.Keys.Where(timeline => timeline < start.Timeline));
        return this;
    }

    /// <summary>A timeline's history file is gone from the archive.</summary>
    public ArchivedCluster LoseHistory(int timeline)
    {
        _historiesLost.Add(timeline);
        return this;
    }

    /// <summary>A timeline was begun and recorded as in service, but nothing of it was archived.</summary>
    public TimelinePath Unarchived(int parent, long segment, int timeline)
    {
        Fork(parent, segment, timeline).InService(timeline);
        _wal.Remove(new WalSegment(timeline, segment));
        _histories.Remove(timeline, out var history);
        return TimelinePath.Parse(history!, timeline)!;
    }

    /// <summary>The primary's own word.</summary>
    public ArchivedCluster Leads(int timeline, long segment, (int Parent, long Segment)? lastFork = null)
    {
        Cluster = new ClusterTimeline
        {
            Primary = new PrimaryNode(null!, timeline, Lsn(segment, 0x2000), "7"),
            LastFork = lastFork is var (parent, at) ? (parent, Lsn(at, 0x8000)) : null,
        };
        return this;
    }

    public Task<RecoveryWindows> ReadAsync(string? set = null, UnreadableSegment? damaged = null)
    {
        var repositories = new List<RepositoryContent> { Content(1, _lost) };
        if (LostInSecond is { } lost)
        {
            var second = Content(2, lost);
            repositories.Add(
                second with { Backups = [.. second.Backups.Where(one => SetsInSecond?.Contains(one.Label) ?? true)] });
        }

        var read = new RepositoriesRead(null, repositories, [], Waiting) { Cluster = Cluster };
        return new FindRecoveryWindows(damaged is null ? read : read.Without(1, damaged), _ => new(2, null, null), set)
            .RunAsync((_, archive, span) =>
            {
                var last = (archive.DatabaseId == 0 ? Earlier! : this)._wal[span.Last].MaxBy(commit => commit.Time);
                return Task.FromResult(
                    last is null || archive.DatabaseId == 0 || !IsReadable
                        ? new WindowEdge(archive.Segments[span.Last].Time, null, "no commit")
                        : new WindowEdge(last.Time, last.Lsn, null));
            });
    }

    /// <summary>The verdict as a recovery gets it, but for transactions and restore points.</summary>
    public async Task<RecoveryVerdict> JudgeAsync(
        RecoveryTarget target, int? timeline = null, string? set = null, bool isArchiving = false,
        bool stopsAtGap = false, string? newHost = null)
    {
        var read = await ReadAsync(set);
        var search = new RecoverySearch(target, set, null, timeline) { StopsAtGap = stopsAtGap, NewHost = newHost };
        var path = new ChooseRecoveryPath(read, search, isArchiving ? Cluster.Primary : null);
        return await new VerifyPath(read, path, CommitsAsync).RunAsync(search, path.Choose());
    }

    /// <summary>What a recovery takes away, at a minute and with a number for the next transaction.</summary>
    public async Task<string> LossAsync(RecoveryTarget target, int? timeline, double now)
    {
        var read = await ReadAsync();
        var way = new ChooseRecoveryPath(read, new RecoverySearch(target, null, null, timeline), Cluster.Primary)
            .Choose().Path!;
        return (await new FindRecoveryLoss(read, CommitsAsync, _transaction, At(now)).RunAsync(target, way)).Text;
    }

    public Task<IReadOnlyList<WalCommit>> CommitsAsync(int repository, SegmentToSearch segment)
    {
        var wanted = WalSegment.Parse(segment.Name, Size)!.Value;
        Assert.DoesNotContain(wanted, repository == 2 ? LostInSecond!.AsEnumerable() : _lost);
        Searched.Add(wanted);
        return Task.FromResult<IReadOnlyList<WalCommit>>(_wal[wanted]);
    }

    public RepositoryContent Content() => Content(1, _lost);

    private RepositoryContent Content(int repository, IReadOnlyCollection<WalSegment> lost)
    {
        var segments = _wal.Where(pair => !lost.Contains(pair.Key)).ToDictionary(
            pair => pair.Key,
            pair => new RepositoryFile(
                pair.Key.Name(Size),
                ArchivedSize,
                pair.Value.Select(commit => commit.Time).DefaultIfEmpty(s_start).Max() + ArchivedAfter));
        var archive = new WalArchive
        {
            Id = "17-1",
            DatabaseId = 1,
            SegmentSize = Size,
            Segments = segments,
            Uploading = new HashSet<WalSegment>(),
            Histories = _histories.Keys.Except(_historiesLost).ToHashSet(),
            Ways = _histories.ToDictionary(
                history => history.Key,
                history => TimelinePath.Parse(_historiesLost.Contains(history.Key) ? "" : history.Value, history.Key)!),
        };
        var earlier = Earlier?.Content(repository, Earlier._lost);
        var earlierSets = (earlier?.Backups ?? [])
            .Select(set => set with { DatabaseId = 0, DatabaseVersion = "16", SystemIdentifier = "6" });
        return new RepositoryContent(
            repository,
            "pg-a",
            [.. earlierSets, .. _sets.Select(set => set with { Repository = repository })],
            [.. (earlier?.Archives ?? []).Select(one => one with { Id = "16-0", DatabaseId = 0 }), archive],
            new Dictionary<string, RepositoryFile>());
    }
}
