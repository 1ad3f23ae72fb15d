using ZabbixDR.Engine.Patroni.Promotion;

namespace ZabbixDR.Engine.Tests.Patroni.Promotion;

/// <summary>
/// Written by hand in the form of the key /sync (patroni/dcs/__init__.py, SyncState); none is recorded.
/// </summary>
public sealed class PatroniSyncTests
{
    private const string Synchronous = """{"leader":"pg-a","sync_standby":"pg-b"}""";
    private const string Quorum = """{"leader":"pg-a","sync_standby":"pg-b,pg-c,pg-d","quorum":1}""";

    [Theory]
    [InlineData(Synchronous, "pg-b", true)]
    [InlineData(Synchronous, "PG-A", true)]
    [InlineData(Synchronous, "pg-c", false)]
    [InlineData(Quorum, "pg-b", false)]
    [InlineData(Quorum, "pg-b,pg-c", true)]
    [InlineData(Quorum, "pg-a", true)]
    [InlineData(Quorum, "pg-b,pg-e", false)]
    [InlineData(Quorum, "", false)]
    public void A_server_is_promoted_where_enough_of_those_with_all_commits_answer(
        string sync, string answering, bool isPossible) =>
        Assert.Equal(
            isPossible,
            PatroniSync.Parse(sync)!
                .AgainstPromotion(answering.Split(',', StringSplitOptions.RemoveEmptyEntries)) is null);

    [Theory]
    [InlineData(null)]
    [InlineData("""{"leader":null,"sync_standby":null,"quorum":0}""")]
    [InlineData("{}")]
    public void Without_synchronous_mode_it_names_nobody(string? sync) => Assert.Null(PatroniSync.Parse(sync));
}
