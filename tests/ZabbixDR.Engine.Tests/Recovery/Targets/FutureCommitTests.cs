namespace ZabbixDR.Engine.Tests.Recovery.Targets;

public sealed class FutureCommitTests
{
    private const int Century = 100 * 365 * 24 * 60;

    private readonly ArchivedCluster _cluster =
        new ArchivedCluster().Write(1, 1, 1, 5).Write(1, 6, Century, 1).Set("20260314-120000F", 1, 1, 0);

    [Fact]
    public async Task A_commit_from_a_wrong_clock_is_a_caution_and_no_proof_that_a_time_is_reached()
    {
        var verdict = await _cluster.JudgeAsync(RecoveryTarget.To(ArchivedCluster.At(3.5), exclusive: false));

        Assert.Contains("clock is or was ahead", verdict.Path!.Why, StringComparison.Ordinal);
        Assert.DoesNotContain("which is later", verdict.Path.Why, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Such_a_commit_does_not_make_the_future_reachable() => Assert.Null(
        (await _cluster.JudgeAsync(RecoveryTarget.To(ArchivedCluster.At(Century - 1), exclusive: false))).Path);
}
