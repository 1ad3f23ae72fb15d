using ZabbixDR.Engine.Recovery.PointInTime;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Migrations;

namespace ZabbixDR.Engine.Tests.Runs.Migrations;

/// <summary>What the migrations add. <see cref="ReleasedFilesTests"/> shows that they lose nothing.</summary>
public sealed class UpgradeTests
{
    [Fact]
    public void A_member_of_an_old_plan_joins_with_its_variables()
    {
        var step = Run("0.1.0-918f5b42/journals/SiteRestore").Plan.Steps.OfType<JoinMember>().First();

        Assert.Equal(step.File, step.Settings.File);
        Assert.Equal(["initial-cluster-state=existing", $"initial-cluster={step.Cluster}"], step.Settings.Changes);
    }

    [Fact]
    public void The_survivor_of_an_old_plan_starts_with_its_variable()
    {
        var step = Run("0.1.0-918f5b42/journals/EtcdRepair").Plan.Steps.OfType<ForceNewCluster>().Single();

        Assert.Equal($"/run/{Path.GetFileNameWithoutExtension(step.File)}.env", step.Settings.File);
        Assert.Equal("ETCD_FORCE_NEW_CLUSTER=true", step.Settings.VariablesText());
    }

    // Without a timeline in the request, the one that the recovery follows would count.
    [Fact]
    public void The_old_timeline_is_that_of_the_archived_segment()
    {
        var run = Run("0.2.0-fe3f6fba/finished/PointInTime");
        var request = (PointInTimeRequest)run.Plan.Request! with { Timeline = 1 };

        Assert.Equal(2, new PointInTimeFigures(request, run).OldTimeline);
    }

    [Theory]
    [InlineData("0000000A0000000000000018 is archived, with a commit at 2027-01-01 10:57:43Z", true)]
    [InlineData("0000000A0000000000000018 does not continue the archive", true)]
    [InlineData("the segment that the primary writes is not archived", false)]
    public void A_line_without_facts_gets_the_timeline_of_its_segment(string detail, bool hasSegment) => Assert.Equal(
        hasSegment,
        Upgrade.Line($$"""{"step":"archive-wal","detail":"{{detail}}"}""")
            .Contains("\"archived.timeline\":\"10\"", StringComparison.Ordinal));

    [Fact]
    public void The_check_of_the_last_commit_becomes_the_acceptance_test_on_the_saved_WAL()
    {
        const string Name = "1.2.0/journals/PointInTime-Single";

        var step = Run(Name).Plan.Steps.OfType<CheckRecoveredData>().Single(one => one.Saved is not null);

        Assert.Contains($"\"file\":\"{step.Saved}/last-commit\"", Text(Name), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("0.1.0-918f5b42/journals/ClusterRestore", 1)]
    [InlineData("1.2.0/finished/ClusterRestore-Immediate", 2)]
    [InlineData("1.3.0/journals/PointInTime-WalVolume", 1)]
    public void An_old_restore_gets_the_set_and_the_repository_of_its_command(string name, int repository)
    {
        var step = Run(name).Plan.Steps.OfType<RestoreBackupSet>().Single();

        Assert.Equal(repository, step.Repository);
        Assert.Contains($"--set={step.Set}", step.Command);
    }

    [Theory]
    [MemberData(nameof(ReleasedFilesTests.Files), "journals/*", MemberType = typeof(ReleasedFilesTests))]
    public void An_upgraded_journal_needs_no_further_upgrade(string file) => Assert.All(
        File.ReadLines(Path.Combine(AppContext.BaseDirectory, "Released", file)).Select(Upgrade.Line),
        line => Assert.Equal(line, Upgrade.Line(line)));

    private static string Text(string name) =>
        File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Released", $"{name}.jsonl"));

    private static RunHistory Run(string name) =>
        RunHistory.Merge([(RunHistory.Here, JournalLine.ReadAll(Text(name)))])!;
}
