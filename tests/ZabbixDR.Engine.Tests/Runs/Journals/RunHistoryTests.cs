using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Tests.Runs.Journals;

public sealed class RunHistoryTests
{
    private static readonly DrPlan s_plan = RunExecutorTests.Plan("one", 2);

    [Fact]
    public void One_nodes_plan_does_not_count_against_that_of_the_others_or_of_this_machine()
    {
        var forged = s_plan with { Title = "another" };

        var ofNodes = RunHistory.Merge(
            [("etcd-1", Journal(forged)), ("pg-siteA", Journal(s_plan)), ("etcd-2", Journal(s_plan))])!;
        var ours = RunHistory.Merge(
            [("etcd-1", Journal(forged)), ("etcd-2", Journal(forged)), (RunHistory.Here, Journal(s_plan))])!;

        Assert.Equal((s_plan.Title, s_plan.Title), (ofNodes.Plan.Title, ours.Plan.Title));
        Assert.Equal(["etcd-1"], ofNodes.DisputedBy);
        Assert.Equal(["etcd-1", "etcd-2"], ours.DisputedBy.Order());
        Assert.Equal([RunHistory.Here], ours.FoundAt);
        ours.RequireKnownTo(["pg-siteA", "etcd-1"]);
    }

    [Fact]
    public void A_node_that_has_not_confirmed_a_plan_is_not_changed_by_it()
    {
        var history = RunHistory.Merge([("etcd-1", Journal(s_plan))])!;

        history.RequireKnownTo(["etcd-1"]);
        var error = Assert.Throws<DrException>(() => history.RequireKnownTo(["etcd-1", "pg-siteA"]));

        Assert.Equal(("PlanUnconfirmed", "pg-siteA"), (error.Id, error.Node));
    }

    [Fact]
    public void The_journal_has_what_is_left_to_do_once_for_all_nodes_and_only_after_the_work()
    {
        var plan = s_plan with { ToDo = ["Bring c back."], Steps = [Restore("a"), Restore("b")] };
        var planned = Assert.Single(JournalLine.ReadAll($"{Journal(plan)[0].ToJson()}\n"));
        var history = RunHistory.Merge([("a", [planned])])!;
        Assert.Empty(history.Describe().ToDo);

        foreach (var step in plan.Steps)
        {
            history.Add(planned with { Event = JournalEvent.Begun, Step = step.Id });
            history.Add(planned with { Event = JournalEvent.Ended, Step = step.Id, Status = DrStepStatus.Done });
        }

        history.Add(planned with { Event = JournalEvent.Closed, Outcome = DrRunStatus.Succeeded });

        Assert.Equal(
            ["Bring c back.", "a, b: restart etcd.service for the files to take effect."], history.Describe().ToDo);
    }

    private static PutFilesInPlace Restore(string node) => new()
    {
        Id = node,
        Node = node,
        What = "",
        Why = "",
        Commands = [],
        Proof = "",
        Undo = "",
        TimeLimit = TimeSpan.Zero,
        Run = "one",
        Folders = [],
        LeftToRestart = ["etcd.service"],
    };

    private static JournalLine[] Journal(DrPlan plan) =>
        [
            new()
            {
                Run = plan.Id,
                Number = 1,
                At = DateTimeOffset.UnixEpoch,
                Event = JournalEvent.Planned,
                Operator = "me",
                Plan = plan,
            },
        ];
}
