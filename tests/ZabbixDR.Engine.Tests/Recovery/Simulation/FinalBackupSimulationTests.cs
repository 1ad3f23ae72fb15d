using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

[Trait("Category", "Slow")]
public sealed class FinalBackupSimulationTests
{
    private const string Resume = "Resume-DrRun one";
    private const string Skip = $"{Resume} -SkipBackup";

    // pgbackrest backup, after a full backup with libfaketime +5h.
    private static readonly (int, string) s_clockError =
        (106, "new backup label '20270103-085035F' is not later than latest backup label '20270103-134922F'");

    private readonly SimulatedDeployment _world = SimulatedOperator.CreateWorld(0);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_recovery_whose_backup_is_refused_fails_and_the_advice_ends_it_with_the_backup_due(bool rebuilds)
    {
        var user = new SimulatedOperator(_world);
        _world.ReplaceHosts(_world.Nodes.Where(_ => rebuilds).Select(node => node.Name));
        _world.Repository.BackupError = s_clockError;
        var plan = rebuilds
            ? ClusterRebuildSimulationTests.Plan(_world, "one")
            : SimulatedPlans.Recovery(_world, "one", SimulatedPlans.PointInTime with { StopFirst = true });

        var error = await user.StartAsync(plan);

        Assert.Equal("StepFailed", error?.Id);
        Assert.Contains(Skip, error!.Message, StringComparison.Ordinal);
        Assert.Equal(Skip, (await user.AskAsync()).Next);
        await user.FollowAdviceAsync();
        var history = await ReadAsync();
        var run = history.Describe();
        Assert.Equal(DrRunStatus.Succeeded, run.Status);
        Assert.Equal("full-backup", Assert.Single(run.Steps, step => step.Status == DrStepStatus.Incomplete).Step);
        Assert.Contains(run.ToDo, task => task.StartsWith("A full backup is still due", StringComparison.Ordinal));
        Assert.Equal(
            SimulatedPostgres.In(_world.Node(_world.Patroni.Primaries.Single()))!.Timeline,
            history.DueBackup?.Timeline);
    }

    [Fact]
    public async Task Without_the_switch_a_resume_fails_until_the_backup_works()
    {
        var user = new SimulatedOperator(_world);
        _world.Repository.BackupError = (41, "unable to open file for write");
        await user.StartAsync(
            SimulatedPlans.Recovery(_world, "one", SimulatedPlans.PointInTime with { StopFirst = true }));

        var first = await user.AskAsync();
        Assert.Equal(Resume, first.Next);
        Assert.Contains(Skip, first.Note, StringComparison.Ordinal);
        Assert.Equal("StepFailed", (await user.TypeAsync(Resume))?.Id);
        Assert.Equal(Skip, (await user.AskAsync()).Next);

        _world.Repository.BackupError = null;
        Assert.Null(await user.TypeAsync(Resume));
        Assert.Null((await ReadAsync()).DueBackup);
    }

    private async Task<RunHistory> ReadAsync() =>
        (await KnownRuns.ReadAsync(_world.Session, CancellationToken.None)).Histories.Single();
}
