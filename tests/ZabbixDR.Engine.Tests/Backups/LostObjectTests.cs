using ZabbixDR.Engine.Backups.Buckets;

namespace ZabbixDR.Engine.Tests.Backups;

public sealed class LostObjectTests
{
    // The versions of one key, oldest first: a letter is content, - a delete marker, | the time that is asked for.
    [Theory]
    [InlineData("a|-", "a", true)]
    [InlineData("ab|--", "b", true)]
    [InlineData("a|b", "a", false)]
    [InlineData("a|b-", "a", false)]
    [InlineData("a|", null, false)]
    [InlineData("a|-a", null, false)]
    [InlineData("a-|", null, false)]
    [InlineData("|a-", null, false)]
    public void What_existed_then_and_differs_now_is_lost(string history, string? wanted, bool isOnlyDeleted)
    {
        var start = DateTimeOffset.UnixEpoch;
        var listing = history
            .Select((sign, at) => new ObjectVersion("key", $"{at}", start.AddHours(at), sign == '-' ? null : $"{sign}"))
            .Where(version => version.Tag != "|").Reverse();

        var lost = LostObject.Since(start.AddHours(history.IndexOf('|')), listing).SingleOrDefault();

        Assert.Equal((wanted, isOnlyDeleted), (lost?.Then.Tag, lost?.IsOnlyDeleted ?? false));
    }
}
