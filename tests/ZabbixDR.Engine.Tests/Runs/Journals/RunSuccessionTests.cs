using System.Text.RegularExpressions;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;

namespace ZabbixDR.Engine.Tests.Runs.Journals;

/// <summary>Which run has overtaken which, by the journals that 1.0.0 wrote.</summary>
public sealed class RunSuccessionTests
{
    [Theory]
    [InlineData("first", 0)]
    [InlineData("first-on-lost-node", 0)]
    [InlineData("first", -48)]
    public void A_second_recovery_supersedes_the_first_whatever_the_clock_of_its_host_says(string copy, int hours)
    {
        var first = Read($"overtaken/{copy}");
        var second = Read("overtaken/second", line => line with { At = line.At.AddHours(hours) });

        WholeRuns.Relate([first, second]);

        var (run, options) = (first.Describe(), new RunOptions(first, RunLeftovers.None));
        Assert.Equal((second.Plan.Id, null), (run.OvertakenBy, second.OvertakenBy));
        Assert.Equal((DrRunStatus.Abandoned, false, false), (run.Status, run.CanResume, run.CanUndo));
        Assert.Equal(("RunOvertaken", "RunOvertaken"), (options.NoResume?.Id, options.NoUndo?.Id));
        Assert.DoesNotMatch("(Resume|Undo)-DrRun", options.Advice);
    }

    [Fact]
    public void On_new_hosts_a_lower_fencing_token_does_not_make_a_run_the_earlier_one()
    {
        var first = Read("overtaken/first", line => line with { Fence = 40 }, RunHistory.Here);
        var second = Read("overtaken/second", line => line with { Fence = 1 });

        WholeRuns.Relate([first, second]);

        Assert.Equal((second.Plan.Id, null), (first.OvertakenBy, second.OvertakenBy));
    }

    [Theory]
    [InlineData("ConfigurationRestore", "Switchback", true)]
    [InlineData("EtcdRestore", "ConfigurationRestore", true)]
    [InlineData("EtcdRestore", "PointInTime", false)]
    [InlineData("ConfigurationRestore", "ConfigurationRestore", false)]
    public void A_run_that_has_succeeded_can_be_undone_until_another_changes_the_same(string one, string next, bool can)
    {
        var first = Read($"finished/{one}", line => line with { Fence = 1 });
        var second = Read(
            $"finished/{next}",
            line => line with { Fence = 2, Plan = line.Plan is { } plan ? plan with { Id = "later" } : null });

        WholeRuns.Relate([first, second]);

        Assert.Equal((DrRunStatus.Succeeded, can), (first.Status, first.Describe().CanUndo));
    }

    [Theory]
    [InlineData(DrRunStatus.Succeeded, DrRunStatus.Undone)]
    [InlineData(DrRunStatus.Failed, DrRunStatus.Undone)]
    [InlineData(DrRunStatus.Abandoned, DrRunStatus.Abandoned)]
    public void A_run_whose_undo_was_abandoned_is_not_undone(DrRunStatus outcome, DrRunStatus shown)
    {
        var run = Read("overtaken/first");
        var undo = Read("finished/PointInTime", line => line with
        {
            Plan = line.Plan is { } plan ? plan with { Undoes = run.Plan.Id } : null,
            Outcome = line.Outcome is null ? null : outcome,
        });

        WholeRuns.Relate([run, undo]);

        Assert.Equal(shown, run.Status);
    }

    [Theory]
    [InlineData(1, false, "Resume-DrRun")]
    [InlineData(2, false, "Undo-DrRun")]
    [InlineData(2, true, "Get-DrRun")]
    public void The_scenario_and_the_errors_lead_with_the_same_command(int failures, bool isWorking, string cmdlet)
    {
        var run = Read("overtaken/first");
        var failure = run.Lines[^1] with
        {
            Event = JournalEvent.Ended,
            Step = run.StepsLeft.First().Id,
            Status = DrStepStatus.Failed,
            Facts = new Dictionary<string, string> { [JournalLine.ErrorFact] = "AnyError" },
        };
        Enumerable.Repeat(failure, failures).ToList().ForEach(run.Add);
        var found = new RunLeftovers
        {
            Runs = [run],
            Locks = [new DrLock { Node = SampleDeployment.A, Run = run.Plan.Id, FencingNumber = 1 }],
            Working = isWorking ? [run.Plan.Id] : [],
        };

        var scenario = ScenarioRules.Of(new SampleDeployment().Where(all => all with { Leftovers = found }));

        Assert.Equal($"{cmdlet} {run.Plan.Id}", scenario.Next);
        Assert.Equal(
            isWorking ? "" : cmdlet, Regex.Match(new RunOptions(run, found).Advice, @"\w+-DrRun").Value);
    }

    private static RunHistory Read(string name, Func<JournalLine, JournalLine>? change = null, string place = "node")
    {
        var text = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Released", "1.0.0", $"{name}.jsonl"));
        return RunHistory.Merge([(place, [.. JournalLine.ReadAll(text).Select(change ?? (line => line))])])!;
    }
}
