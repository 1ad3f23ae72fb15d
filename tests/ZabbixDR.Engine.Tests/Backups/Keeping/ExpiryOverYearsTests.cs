using System.Globalization;
using ZabbixDR.Engine.Checks.Readiness.Backups;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Keeping;
using ZabbixDR.Engine.PgBackRest.Wal;
using static ZabbixDR.Engine.Tests.Backups.Keeping.ModelRepository;

namespace ZabbixDR.Engine.Tests.Backups.Keeping;

/// <summary>
/// Years of backups, failures, marks, interrupted expiries, recoveries, old hosts that return, and sessions and jobs
/// with older settings. The model knows every backup that was ever taken, so it also finds a set that is removed now
/// and missed later.
/// </summary>
public sealed class ExpiryOverYearsTests : IDisposable
{
    private readonly ExpirySteps _steps = new();
    private readonly List<ModelSet> _taken = [];
    private readonly Dictionary<ModelSet, DateTimeOffset> _marks = [];
    private TimelinePath _history = TimelinePath.Alone(1);
    private int _refusals;

    public void Dispose() => _steps.Dispose();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void Exactly_the_kept_sets_outlive_the_retention(int seed)
    {
        var random = new Random(seed);
        var repository = new ModelRepository(WithKeep(seed % 2 == 0 ? null : random.Next(1, 4)) with
        {
            RetentionDays = seed % 2 == 0 ? random.Next(5, 40) : null,
            RetentionDiff = seed > 2 ? random.Next(1, 4) : null,
            RetentionWeekly = random.Next(5),
            RetentionMonthly = random.Next(1, 13),
            RetentionYearly = random.Next(1, 4),
        });
        var mostKept = 0;
        for (var now = TimeOf("2027-11-20"); now.Year < 2032; now = now.AddSeconds(Pause(random)))
        {
            if (_taken.Count > 0 && random.Next(12) == 0)
            {
                RecoverOrLetOldHostReturn(repository, random, now);
            }

            repository.Now = now;
            _taken.Add(repository.Take("FFDDI"[random.Next(5)]));
            _taken[^1].Timeline = _history.Timeline;
            _taken[^1].Annotations[HistoryRecord.Key] = HistoryRecord.Of(_history).Text;
            _taken[^1].HasPageErrors = random.Next(15) == 0 && _taken.Count > 1;
            ChangeMarks(repository, random);
            var kept = Kept(repository.Settings, now);
            var (due, before) = (repository.Due, repository.Sets.ToList());
            if (_taken.Count > 1 && random.Next(3) == 0)
            {
                ExpireWithOlderSettings(repository, random, kept);
                Assert.Empty(kept.Union(before.Except(due)).Except(repository.Sets));
                continue;
            }

            var steps = _steps.Of(repository);
            var isInterrupted = (_taken.Count > 1 && random.Next(6) == 0) || IsHeldBackByDamage(repository);

            Apply(repository, isInterrupted ? steps[..random.Next(steps.Length)] : steps);

            Assert.Empty(kept.Except(repository.Sets));
            Assert.Empty(before.Except(due).Except(repository.Sets));
            if (!isInterrupted)
            {
                AssertComplete(repository, due, kept, steps[^1]);
            }

            mostKept = Math.Max(mostKept, due.Intersect(kept).Count());
        }

        Assert.Contains(_taken, set => set.IsOutside);
        Assert.InRange(mostKept, 5, _taken.Count / 3);
        Assert.InRange(_refusals, 10, _taken.Count / 2);
    }

    // Both take up to three full backups within an hour, and neither expires anything.
    private void RecoverOrLetOldHostReturn(ModelRepository repository, Random random, DateTimeOffset before)
    {
        var isRecovery = _history.Timeline == 1 || random.Next(2) == 0;
        if (isRecovery)
        {
            var forks = _history.Forks.Select(fork => $"{fork.Parent} {fork.At}\n");
            var fork = new PgLsn(before.AddMinutes(-30).ToUnixTimeSeconds());
            _history = TimelinePath.Parse($"{string.Concat(forks)}{_history.Timeline} {fork}", _history.Timeline + 1)!;
            repository.Sets[^1].Annotations[HistoryRecord.Key] = HistoryRecord.Of(_history).Text;
        }

        for (var minutes = random.Next(1, 4); minutes > 0; minutes--)
        {
            repository.Now = before.AddMinutes(-minutes);
            _taken.Add(repository.Take('F'));
            (_taken[^1].Timeline, _taken[^1].IsOutside) = (_history.Timeline - (isRecovery ? 0 : 1), !isRecovery);
            if (isRecovery)
            {
                _taken[^1].Annotations["zabbixdr-run"] = "run";
            }
        }
    }

    // Each limit may be smaller or larger than the installed one. The session must still see what is kept.
    private void ExpireWithOlderSettings(ModelRepository repository, Random random, HashSet<ModelSet> kept)
    {
        var installed = repository.Settings;
        var isByDays = installed.RetentionDays is not null ^ (random.Next(6) == 0);
        repository.Settings = installed with
        {
            RetentionFull = isByDays ? null : Math.Max(1, Other(installed.RetentionFull)),
            RetentionDays = isByDays ? Math.Max(1, Other(installed.RetentionDays)) : null,
            RetentionDiff = random.Next(4) == 0 ? random.Next(1, 4) : installed.RetentionDiff,
            RetentionWeekly = Other(installed.RetentionWeekly),
            RetentionMonthly = Other(installed.RetentionMonthly),
            RetentionYearly = Other(installed.RetentionYearly),
        };
        var seen = repository.Read().Where(set => set.IsKept).Select(set => set.Label);
        Assert.Empty(kept.Select(set => set.Label).Except(seen));

        var steps = _steps.Of(repository);

        var finding = BackupExpiry.OfSets(repository.Settings, repository.Read())?.Finding ?? "";
        var isOutdated = finding.Contains("has recorded", StringComparison.Ordinal);
        _refusals += isOutdated ? 1 : 0;
        Assert.Equal(isOutdated || IsHeldBackByDamage(repository), steps is [ExpirySteps.Refused]);
        Apply(repository, steps);
        repository.Settings = installed;

        int Other(int? count) => random.Next(4) == 0 ? random.Next((count ?? 1) + 3) : count ?? 0;
    }

    private static void AssertComplete(
        ModelRepository repository, List<ModelSet> due, HashSet<ModelSet> kept, string lastStep)
    {
        Assert.Empty(due.Except(kept).Intersect(repository.Sets));
        var recent = repository.Sets.Where(set => !due.Contains(set.Chain.First())).ToList();

        // No WAL expires while a backup of the old host is among these sets, because its name sorts before theirs.
        var wal = $"expire --repo1-retention-archive={recent.Count(set => set.Prior is null)} ";
        Assert.StartsWith(recent.Exists(set => set.Timeline < recent[0].Timeline) ? "expire" : wal, lastStep);

        var sets = repository.Read();
        Assert.Equal(recent.Select(set => set.Label), sets.Where(set => !set.IsPastRetention).Select(set => set.Label));
        Assert.Null(BackupExpiry.OfSets(repository.Settings, sets));
        Assert.Equal([RetentionRecord.Of(repository.Settings)!], RetentionRecord.In(sets, 1));
    }

    private static bool IsHeldBackByDamage(ModelRepository repository) => repository.Sets[^1].HasPageErrors
        || (repository.Sets.Except(repository.Due).First().HasPageErrors
            && repository.Due.Exists(set => !set.HasPageErrors));

    // Now and then, no backup succeeds for months.
    private static int Pause(Random random) => random.Next(3600, (random.Next(40) == 0 ? 120 : 14) * 86400);

    private void ChangeMarks(ModelRepository repository, Random random)
    {
        var set = repository.Sets[random.Next(repository.Sets.Count)];
        switch (random.Next(12))
        {
            case 0:
                (_marks[set], set.Annotations["zabbixdr-keep"]) = (DateTimeOffset.MaxValue, "forever");
                break;
            case 1 or 2:
                _marks[set] = repository.Now.AddDays(random.Next(400));
                set.Annotations["zabbixdr-keep"] = _marks[set].ToString("s", CultureInfo.InvariantCulture) + "Z";
                break;
            case 3 or 4:
                _marks.Remove(set);
                set.Annotations.Remove("zabbixdr-keep");
                break;
        }
    }

    private HashSet<ModelSet> Kept(RepositorySettings settings, DateTimeOffset now)
    {
        return
        [
            .. _marks.Where(mark => mark.Value >= now).SelectMany(mark => mark.Key.Chain),
            .. First(settings.RetentionWeekly, day => (ISOWeek.GetYear(day), ISOWeek.GetWeekOfYear(day))),
            .. First(settings.RetentionMonthly, day => (day.Year, day.Month)),
            .. First(settings.RetentionYearly, day => (day.Year, 0)),
        ];

        IEnumerable<ModelSet> First(int? count, Func<DateTime, (int, int)> period) =>
            FirstOf(_taken, count, period).Concat(FirstOf(_taken.Where(set => !set.IsOutside), count, period));

        static IEnumerable<ModelSet> FirstOf(
            IEnumerable<ModelSet> sets, int? count, Func<DateTime, (int, int)> period) =>
            sets.Where(set => set is { Prior: null, HasPageErrors: false })
                .DistinctBy(set => period(set.Stop.UtcDateTime)).TakeLast(count!.Value);
    }

    private static void Apply(ModelRepository repository, string[] steps)
    {
        foreach (var words in steps.Select(step => step.Split([' ', '='], 6)).Where(one => one is [_, "--set", ..]))
        {
            var set = repository.Sets.Single(one => one.Label == words[2]);
            if (words[0] == "annotate")
            {
                set.Annotations[words[4]] = words[5];
            }
            else
            {
                repository.Sets.RemoveAll(repository.WithDependents([set]).Contains);
            }
        }
    }
}
