using static ZabbixDR.Engine.Tests.Recovery.Targets.ArchivedCluster;

namespace ZabbixDR.Engine.Tests.Recovery.Targets;

public sealed class RecoveryLossTests
{
    // A segment is full every three seconds, and takes more than a second to search.
    [Theory]
    [InlineData(1, 2)]
    [InlineData(-20, 9)]
    [InlineData(20, 9)]
    public async Task A_busy_server_has_its_first_lost_commit_found_near_the_target(int seconds, int mostSearched)
    {
        var cluster = new ArchivedCluster { ArchivedAfter = TimeSpan.FromSeconds(seconds) }
            .Write(1, 1, 0, 100, minutesApart: 0.05).Set("F", 1, 1, 0).Leads(1, 101);

        var loss = await cluster.LossAsync(RecoveryTarget.To(At(3.01), exclusive: false), null, now: 6);

        Assert.StartsWith("all that was committed since 2026-03-14 12:03:03", loss);
        Assert.EndsWith("about 39 transactions", loss);
        Assert.InRange(cluster.Searched.Count, 1, mostSearched);
    }

    [Theory]
    [InlineData(1, "all that was committed since 2026-03-14 12:06")]
    [InlineData(3, "what the primary has committed on timeline 3. On timeline 2, ")]
    public async Task A_replaced_primary_loses_its_commits_to_the_timeline_in_service(int timeline, string loss)
    {
        var cluster = new ArchivedCluster().Write(1, 1, 1, 7).Set("F", 1, 2, 2)
            .Fork(1, 5, 2).Write(2, 5, 10, 3).Set("G", 2, 6, 11).InService(2).Leads(timeline, 8);

        Assert.StartsWith(loss, await cluster.LossAsync(RecoveryTarget.Latest, 2, now: 20));
    }
}
