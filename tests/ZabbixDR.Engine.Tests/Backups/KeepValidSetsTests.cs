using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Backups.Keeping;
using ZabbixDR.Engine.Tests.Recovery.Copy.Drill;

namespace ZabbixDR.Engine.Tests.Backups;

public sealed class KeepValidSetsTests
{
    private static readonly DateTimeOffset s_start = new(2026, 3, 14, 0, 0, 0, TimeSpan.Zero);

    // S a sound set, D one with page errors, oldest first; small letters go.
    [Theory]
    [InlineData("sSS", false, null)]
    [InlineData("dSS", false, null)]
    [InlineData("sDD", false, "no intact set would be left in repository 1")]
    [InlineData("sSD", false, "the newest set in repository 1, 2, has page errors")]
    [InlineData("dDD", false, "the newest set in repository 1, 2, has page errors")]
    [InlineData("sDS", false, "the oldest set that would be left in repository 1, 1, has page errors")]
    [InlineData("sDS", true, null)]
    [InlineData("SdD", true, null)]
    [InlineData("sD", true, "no intact set would be left in repository 1")]
    [InlineData("DdD", true, null)]
    public void Sets_without_page_errors_stay_while_the_newest_has_some(string sets, bool isNamed, string? why)
    {
        var all = sets.Select(
            (letter, index) => DrillSamples.Set($"{index}", s_start.AddDays(index)) with
            {
                HasPageErrors = char.ToUpperInvariant(letter) == 'D',
            }).ToList();

        Assert.Equal(
            why,
            KeepValidSets.Why(
                all, [.. all.Where((_, index) => char.IsLower(sets[index])).Select(set => (1, set.Label))], isNamed));
    }

    [Fact]
    public void An_old_kept_set_does_not_replace_the_last_valid_one()
    {
        var kept = DrillSamples.Set("kept", s_start) with { IsPastRetention = true };
        var valid = DrillSamples.Set("valid", s_start.AddDays(300));
        var damaged = DrillSamples.Set("damaged", s_start.AddDays(307)) with { HasPageErrors = true };

        Assert.NotNull(KeepValidSets.Why([kept, valid, damaged], [Removal("valid")]));
        Assert.Null(KeepValidSets.Why([kept, valid, damaged], [Removal("kept")]));

        static Expiry Removal(string label) => new(new(label, 1, TimeSpan.Zero), new([(1, label)], []), null);
    }

    [Fact]
    public void The_sets_of_an_older_PostgreSQL_go_and_each_repository_counts_for_itself()
    {
        var old = DrillSamples.Set("old", s_start);
        var upgraded = DrillSamples.Set("new", s_start.AddDays(1)) with { DatabaseId = 2 };
        var elsewhere = old with { Repository = 2 };

        Assert.Null(KeepValidSets.Why([old, upgraded], [(1, "old")], isNamed: false));
        Assert.NotNull(KeepValidSets.Why([old, elsewhere], [(1, "old")], isNamed: true));
    }
}
