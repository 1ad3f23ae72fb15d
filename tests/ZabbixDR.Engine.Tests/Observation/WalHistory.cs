using System.Collections.Immutable;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Tests.Observation;

/// <summary>
/// A random history of three servers, their archive and etcd. Each commit has a number of its own, so the truth is a
/// set of numbers, and does not depend on the positions that the rule compares.
/// </summary>
internal sealed class WalHistory
{
    private const long Size = 1 << 20;
    private static readonly string[] s_names = ["a", "b", "c"];

    private readonly Random _random;
    private readonly bool _isOrdinary;
    private readonly Dictionary<string, Disk> _disks;
    private readonly List<Disk> _images = [];
    private readonly List<Disk> _backups = [];
    private string? _primary = "a";
    private Disk? _archived;
    private (DcsKeys Keys, Disk? Seen) _etcd;
    private int _commits;
    private int _timelines = 1;

    /// <param name="seed">Chooses the events.</param>
    /// <param name="isOrdinary">Whether only a standby with every commit is promoted, and nothing is put back.</param>
    public WalHistory(int seed, bool isOrdinary)
    {
        (_random, _isOrdinary) = (new Random(seed), isOrdinary);
        var first = new Disk([new(new(Size + 40), 0, false)], [], 1, SampleWal.Standby);
        _disks = s_names.ToDictionary(name => name, _ => first);
        _disks["a"] = first with { State = "in production" };
        Publish();
        Action[] usual = [Commit, Commit, Commit, Checkpoint, Replicate, Replicate, Switch, Publish, Stop, Promote];
        Action[] events = isOrdinary ? [.. usual, Demote] : [.. usual, Demote, Copy, Copy, PutBack, LoseEtcd];
        for (var count = _random.Next(1, 40); count > 0; count--)
        {
            Pick(events)();
        }

        Answering = [.. s_names.Where(_ => isOrdinary || _random.Next(4) > 0)];
    }

    public IReadOnlyList<string> Answering { get; }

    public int CommitCount => _commits + 1;

    /// <summary>The commits of which a source that answers has a trace.</summary>
    public HashSet<int> Witnessed =>
        [.. Answering.SelectMany(CommitsOf), .. _archived?.Commits ?? [], .. _etcd.Seen?.Commits ?? []];

    public WalSources Sources => new([.. Answering.Select(Read)], new(ReadArchive()), _etcd.Keys);

    public HashSet<int> CommitsOf(string server) => [.. _disks[server].Commits];

    public bool IsRestored(string server) => _disks[server].IsRestored;

    private T Pick<T>(IReadOnlyList<T> all) => all[_random.Next(all.Count)];

    private void Write(int? commit, bool isSwitch = false)
    {
        if (_primary is not null)
        {
            var disk = _disks[_primary];
            _disks[_primary] = disk with { Records = disk.Records.Add(new(disk.End, commit, isSwitch)) };
        }
    }

    private void Commit() => Write(_primary is null ? null : ++_commits);

    private void Checkpoint() => Write(null);

    private void Switch()
    {
        Write(null, isSwitch: true);
        if (_primary is not null && !(_archived?.Timeline > _disks[_primary].Timeline))
        {
            _archived = _disks[_primary];
        }
    }

    private void Publish()
    {
        if (_primary is not null && _disks[_primary] is var disk)
        {
            _etcd = (new() { LeaderPosition = disk.End.Position, Timeline = disk.Timeline, Leader = _primary }, disk);
        }
    }

    // A standby that has diverged is rewound. It then has some of the primary's records.
    private void Replicate()
    {
        if (_primary is not null && Pick(s_names) is var name && name != _primary)
        {
            var leading = _disks[_primary];
            var shared = _disks[name].Records.Zip(leading.Records).TakeWhile(pair => pair.First == pair.Second).Count();
            _disks[name] = leading.Before(_random.Next(shared, leading.Records.Count + 1));
        }
    }

    // A crash, or a clean stop with its segment switch and its checkpoint. A standby may lack these two.
    private void Stop()
    {
        if (_primary is not { } name)
        {
            return;
        }

        if (_isOrdinary)
        {
            _disks[Pick([.. s_names.Except([name])])] = _disks[name].Before(_disks[name].Records.Count);
        }

        if (_random.Next(2) == 0)
        {
            Publish();
            Switch();
            Checkpoint();
            _disks[name] = _disks[name] with { State = "shut down" };
        }

        _primary = null;
    }

    // Not every promotion is Patroni's: a copy that is started by hand leaves no record in etcd.
    private void Promote()
    {
        Stop();
        var fit = s_names.Where(name => !IsRestored(name))
            .Where(name => !_isOrdinary || (CommitsOf(name).Count == CommitCount && HasLastTimeline(name))).ToList();
        if (fit.Count == 0)
        {
            return;
        }

        var disk = _disks[_primary = Pick(fit)];
        _disks[_primary] = new(disk.Records, disk.Forks.Add((disk.Timeline, disk.End)), ++_timelines, "in production");
        Checkpoint();
        if (_isOrdinary || _random.Next(4) > 0)
        {
            Publish();
        }

        bool HasLastTimeline(string name) => _disks[name].Timeline == _timelines
            && _disks[name].Records.Count >= _disks.Values.Where(one => one.Timeline == _timelines)
                .Max(one => one.Records.Count - (one.State == "shut down" ? 2 : 0))
            && !(_archived?.Timeline == _timelines && _archived.Records.Count - 1 > _disks[name].Records.Count);
    }

    private void Demote()
    {
        if (Pick(s_names) is var name && name != _primary && !IsRestored(name))
        {
            _disks[name] = _disks[name] with { State = SampleWal.Standby };
        }
    }

    private void Copy()
    {
        _images.Add(_disks[Pick(s_names)]);
        _backups.AddRange(_primary is null ? [] : [_disks[_primary] with { IsRestored = true }]);
    }

    private void PutBack()
    {
        if (_images.Count > 0)
        {
            var name = Pick(s_names);
            _primary = name == _primary ? null : _primary;
            _disks[name] = Pick([.. _images, .. _backups]);
        }
    }

    private void LoseEtcd() => _etcd = (new(), null);

    // pg_control knows an early record only. A restored backup has a label, its redo point, and no WAL.
    private ServerData Read(string name)
    {
        var disk = _disks[name];
        var known = disk.Forks is [.., var fork] ? fork.At : disk.Records[0].At;
        var control = new ControlFile(disk.State, disk.Timeline, known, 0, default, Size);
        if (disk.IsRestored)
        {
            control = control with { Checkpoint = new(0xDEAD), Redo = disk.End };
            return ReadWalEnd.Add(new(name, null, new(control)), ["label"]);
        }

        string[] lines =
        [
            $"timeline {disk.Timeline}",
            .. disk.Forks.Select(one => $"history {one.Parent}\t{one.At}\tno recovery target specified"),
            .. SampleWal.Records(disk.LastCommit, disk.Records[^1].At, disk.Records[^1].IsSwitch),
        ];
        return ReadWalEnd.Add(new(name, null, new(control)), lines);
    }

    private WalEnd? ReadArchive()
    {
        var start = _archived?.Records[^1].At.Position / Size * Size;
        return _archived is null ? null : WalEnd.At(_archived.Timeline, _archived.End) with
        {
            QuietFrom = new(Math.Max(start!.Value, _archived.LastCommit.Position + 1)),
        };
    }

    private sealed class Record(PgLsn at, int? commit, bool isSwitch)
    {
        public PgLsn At => at;

        public int? Commit => commit;

        public bool IsSwitch => isSwitch;
    }

    private sealed record Disk(
        ImmutableList<Record> Records, ImmutableList<(int Parent, PgLsn At)> Forks, int Timeline, string State)
    {
        public bool IsRestored { get; init; }

        public IEnumerable<int> Commits => Records.Select(record => record.Commit).OfType<int>();

        public PgLsn LastCommit => Records.Last(record => record.Commit is not null).At;

        public PgLsn End => Records[^1] switch
        {
            { IsSwitch: true, At: var at } => new((((at.Position / Size) + 1) * Size) + 40),
            { At: var at } => new(at.Position + 40),
        };

        /// <summary>A standby with the first records.</summary>
        public Disk Before(int count)
        {
            var cut = this with { Records = Records.GetRange(0, count), State = SampleWal.Standby };
            var later = Forks.FindIndex(fork => fork.At >= cut.End);
            return later < 0 ? cut : cut with { Forks = Forks.GetRange(0, later), Timeline = Forks[later].Parent };
        }
    }
}
