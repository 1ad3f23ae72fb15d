using FsCheck;
using FsCheck.Xunit;
using ZabbixDR.Engine.Observation.History;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Tests.PgBackRest.Wal;

public sealed class RecoverySpansTests
{
    private const long Size = WalSegment.DefaultSize;
    private static readonly DateTimeOffset s_start = new(2026, 3, 14, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public void A_break_ends_a_span_although_no_segment_is_missing()
    {
        var archive = Archive([.. Segments(1, 2, 9)], TimelinePath.Alone(1)) with { Breaks = ResetAt(6) };

        var spans = new RecoverySpans(archive, [Set("a", 1, 2), Set("b", 1, 8)]).Find();

        Assert.Equal(
            [("a", 5L, (long?)6), ("b", 9L, null)],
            spans.Select(span => (span.Backups[0].Label, span.Last.Number, span.Hole?.Number)));
    }

    [Fact]
    public void Of_a_large_archive_only_the_links_after_a_start_or_a_pause_and_the_newest_one_are_read()
    {
        var archive = Archive([.. Segments(1, 2, 20_000)], TimelinePath.Alone(1));
        var paused = archive.Segments.ToDictionary(
            one => one.Key,
            one => one.Value with { Time = one.Value.Time.AddSeconds(one.Key.Number < 15_000 ? 0 : 20) });

        var links = WalLinks.Choose(
            archive with { Segments = paused },
            [Set("a", 1, 2), Set("b", 1, 9_000)],
            [s_start.AddMinutes(11_999.5)],
            link => link.Segment.Number == 700);

        Assert.Superset(
            new HashSet<long> { 700, 12_000, 15_000, 20_000 }, links.Select(link => link.Segment.Number).ToHashSet());
        Assert.InRange(links.Count, 4, 11);
    }

    [Theory]
    [InlineData(0, 0, false, null)]
    [InlineData(3, 3, false, null)]
    [InlineData(6, 0, true, null)]
    [InlineData(6, 0, false, "lacks the segment 000000010000000000000006")]
    [InlineData(0, 10, false, "was reset")]
    public void The_scenario_reports_only_a_gap_after_the_newest_backup_that_the_primary_will_not_fill(
        int missing, int reset, bool isWaiting, string? cause)
    {
        var path = TimelinePath.Alone(1);
        var archive = Archive(Segments(1, 2, 9).Where(one => one.Number != missing), path);
        archive = archive with { Breaks = ResetAt(reset) };
        var content = new RepositoryContent(
            1, "db", [Set("a", 1, 4)], [archive], new Dictionary<string, RepositoryFile>());
        HashSet<string> waiting = isWaiting ? [new WalSegment(1, missing).Name(Size)] : [];

        var gap = RecentWal.GapIn(content, path, waiting, open: 10);

        Assert.Equal(cause is null, gap is null);
        Assert.Contains(cause ?? "", gap?.Cause ?? "");
    }

    [Fact]
    public void A_WAL_gap_ends_a_span_and_the_next_set_begins_another()
    {
        var archive = Archive([.. Segments(1, 2, 5), .. Segments(1, 7, 9)], TimelinePath.Alone(1));

        var spans = new RecoverySpans(archive, [Set("a", 1, 2), Set("b", 1, 8)]).Find();

        Assert.Equal(
            [("a", 5L, (long?)6), ("b", 9L, null)],
            spans.Select(span => (span.Backups[0].Label, span.Last.Number, span.Hole?.Number)));
    }

    [Fact]
    public void A_set_of_the_old_timeline_reaches_the_new_one_only_if_it_stopped_before_the_fork()
    {
        // Timeline 2 left 1 within segment 5; 1 went on for two more.
        var fork = new PgLsn((5 * Size) + 0xA0);
        var archive = Archive(
            [.. Segments(1, 2, 7), .. Segments(2, 5, 9)],
            TimelinePath.Alone(1),
            TimelinePath.Parse($"1 {fork} why", 2)!);

        var spans = new RecoverySpans(archive, [Set("before", 1, 3), Set("behind", 1, 6)]).Find();

        Assert.Equal([1, 2], spans.Select(span => span.Way.Timeline));
        Assert.Equal(["before", "behind"], spans[0].Backups.Select(set => set.Label));
        Assert.Equal(["before"], spans[1].Backups.Select(set => set.Label));
        Assert.Equal(new WalSegment(2, 9), spans[1].Last);
    }

    [Fact]
    public void A_timeline_that_a_switchover_left_is_no_span_of_its_own()
    {
        var archive = Archive(
            [.. Segments(1, 2, 4), .. Segments(2, 5, 9)],
            TimelinePath.Alone(1),
            TimelinePath.Parse($"1 {new PgLsn((5 * Size) + 0xA0)} why", 2)!);

        Assert.Equal([1, 2], Assert.Single(new RecoverySpans(archive, [Set("a", 1, 3)]).Find()).Way.Timelines);
    }

    [Fact]
    public void A_set_whose_own_WAL_is_incomplete_opens_nothing()
    {
        var spans = new RecoverySpans(Archive([.. Segments(1, 3, 9)], TimelinePath.Alone(1)), [Set("a", 1, 2)]);

        Assert.Empty(spans.Find());
        Assert.Equal([new WalSegment(1, 2)], spans.MissingFor(spans.Backups[0]));
    }

    // The spans hold exactly the segments that can be reached from some set by going on one by one.
    [Property]
    public void The_spans_of_one_timeline_are_what_a_walk_segment_by_segment_reaches(
        NonEmptySet<byte> present, NonEmptySet<byte> sets)
    {
        var numbers = present.Get.Select(number => (long)number).ToHashSet();
        var stops = sets.Get.Select(number => (long)number).Order().ToList();
        var spans = new RecoverySpans(
            Archive([.. numbers.Select(number => new WalSegment(1, number))], TimelinePath.Alone(1)),
            [.. stops.Select(stop => Set($"{stop}", 1, stop))]).Find();

        var reached = spans.SelectMany(span => Range(
            long.Parse(span.Backups[0].Label, System.Globalization.CultureInfo.InvariantCulture), span.Last.Number))
            .Order().ToList();
        var expected = new SortedSet<long>();
        foreach (var stop in stops.Where(numbers.Contains))
        {
            for (var number = stop; numbers.Contains(number); number++)
            {
                expected.Add(number);
            }
        }

        Assert.Equal(expected, reached);
        Assert.Equal(
            stops.Where(numbers.Contains).Select(stop => $"{stop}"),
            spans.SelectMany(span => span.Backups).Select(set => set.Label));
        Assert.All(
            spans, span => Assert.Equal(numbers.Any(number => number > span.Last.Number), span.Hole is not null));
    }

    private static IEnumerable<long> Range(long first, long last)
    {
        for (var number = first; number <= last; number++)
        {
            yield return number;
        }
    }

    private static IEnumerable<WalSegment> Segments(int timeline, long first, long last) =>
        Range(first, last).Select(number => new WalSegment(timeline, number));

    private static Dictionary<WalSegment, WalBreak> ResetAt(long number) =>
        new() { [new(1, number)] = new(new WalSegment(1, number).Name(Size), IsReset: true) };

    private static WalArchive Archive(IEnumerable<WalSegment> segments, params TimelinePath[] ways) => new()
    {
        Id = "17-1",
        DatabaseId = 1,
        SegmentSize = Size,
        Segments = segments.ToDictionary(
            segment => segment,
            segment => new RepositoryFile(segment.Name(Size), 1, s_start.AddMinutes(segment.Number))),
        Uploading = new HashSet<WalSegment>(),
        Histories = new HashSet<int>(),
        Ways = ways.ToDictionary(way => way.Timeline),
    };

    private static PgBackRestBackup Set(string label, int timeline, long segment) => new()
    {
        Stanza = "s",
        Label = label,
        Type = PgBackRestBackupType.Full,
        Repository = 1,
        StartedAt = s_start.AddMinutes(segment),
        StoppedAt = s_start.AddMinutes(segment),
        DatabaseSize = 1,
        DatabaseBackupSize = 1,
        RepositoryBackupSize = 1,
        WalStart = new WalSegment(timeline, segment).Name(Size),
        WalStop = new WalSegment(timeline, segment).Name(Size),
        Timeline = timeline,
        LsnStart = $"{new PgLsn((segment * Size) + 0x28)}",
        LsnStop = $"{new PgLsn((segment * Size) + 0x100)}",
        References = [],
        Annotations = new Dictionary<string, string>(),
        PgBackRestVersion = "2.55.1",
        DatabaseId = 1,
        DatabaseVersion = "17",
        SystemIdentifier = "1",
        Source = "pg-siteA",
    };
}
