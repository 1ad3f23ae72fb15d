using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Tests.Observation;

/// <summary>Compares the verdict with the truth of generated histories. A failure names its seed.</summary>
public sealed class NewestDataPropertyTests
{
    private const int Seeds = 5000;

    [Fact]
    public void Nothing_is_lost_only_if_the_server_has_every_commit_that_any_source_has_seen()
    {
        var verdicts = Verdicts(isOrdinary: false);
        var reassured = verdicts.FindAll(one => one.Newest.Loses is null);

        Assert.All(reassured, one => Assert.True(
            one.History.CommitsOf(one.Name).IsSupersetOf(one.History.Witnessed) && !one.History.IsRestored(one.Name),
            $"seed {one.Seed}"));
        Assert.InRange(reassured.Count, verdicts.Count / 10, verdicts.Count * 9 / 10);
    }

    [Fact]
    public void A_commit_that_the_server_lacks_and_a_source_has_seen_is_named_as_a_difference() => Assert.All(
        Verdicts(isOrdinary: false).Where(one => !one.History.CommitsOf(one.Name).IsSupersetOf(one.History.Witnessed)),
        one => Assert.True(one.Newest.Doubt is not null, $"seed {one.Seed}"));

    [Fact]
    public void Stops_crashes_and_failovers_without_a_loss_raise_no_doubt() => Assert.All(
        Verdicts(isOrdinary: true),
        one => Assert.True(
            one.Newest.Loses is null && one.History.CommitsOf(one.Name).Count == one.History.CommitCount,
            $"seed {one.Seed}: {one.Name}, {one.Newest.Loses}"));

    private static List<(int Seed, WalHistory History, NewestData Newest, string Name)> Verdicts(bool isOrdinary) =>
    [
        .. from seed in Enumerable.Range(0, Seeds)
           let history = new WalHistory(seed, isOrdinary)
           let newest = NewestData.Among(history.Sources)
           where newest is not null
           select (seed, history, newest, newest.Server.Name),
    ];
}
