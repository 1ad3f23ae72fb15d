using ZabbixDR.Engine.Recovery.PointInTime;
using ZabbixDR.Engine.Recovery.PointInTime.Steps;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Tests.Recovery.Targets;

public sealed class FindInWalTests
{
    // Segment n was archived in minute 10 n.
    [Theory]
    [InlineData(null, "5 4 3 2 1")]
    [InlineData(25, "3 4 5 2 1")]
    [InlineData(0, "1 2 3 4 5")]
    [InlineData(99, "5 4 3 2 1")]
    public void The_search_begins_at_the_time_of_the_transaction_and_leaves_out_no_segment(int? minute, string order)
    {
        var start = DateTimeOffset.UnixEpoch;
        DateTimeOffset? near = minute is { } known ? start.AddMinutes(known) : null;

        var numbers = FindInWal.InOrder(1, 5, near, number => start.AddMinutes(10 * number));

        Assert.Equal(order, string.Join(' ', numbers));
    }

    [Fact]
    public void Segments_that_were_not_listed_do_not_move_its_beginning()
    {
        var start = DateTimeOffset.UnixEpoch;

        var numbers = FindInWal.InOrder(
            1, 9, start.AddMinutes(35), number => number is 2 or 6 or 7 ? null : start.AddMinutes(10 * number));

        Assert.Equal([4, 5], numbers.Take(2));
    }

    [Fact]
    public async Task A_run_does_not_search_the_WAL_after_a_restore_point_that_its_plan_has_found()
    {
        const string WithPoint = "000000010000000000000003";
        using var programs = new StandInPrograms();
        var log = $"{programs.Folder}/read";
        programs.Add("pgbackrest", $"for word; do case $word in 0000*) echo $word >>{log} ;; esac; done");
        programs.Add("awk", $"cat; tail -n 1 {log} | grep -q {WithPoint} && echo point 3000000 40 0 7000; echo read");
        var windows = await new ArchivedCluster().Write(1, 1, 1, 20).Set("full", 1, 1, 1).Leads(1, 21).ReadAsync();
        windows = windows with { Read = windows.Read with { Node = new StandInNode(programs) } };
        var request = new PointInTimeRequest(RecoveryTarget.ToName("p"), null, null, null, null);

        var step = VerifyTargetReachable.Plan(request, await FindAsync(request.Search));
        File.Delete(log);
        var verified = await FindAsync(step.ToSearch());

        Assert.Equal(ArchivedCluster.Lsn(3, 40), verified.At);
        Assert.Equal([WithPoint], await File.ReadAllLinesAsync(log));

        Task<RecoveryPath> FindAsync(RecoverySearch search) =>
            PathSelection.RequireAsync(SamplePlanning.Session, search, windows, isArchiving: false, default);
    }
}
