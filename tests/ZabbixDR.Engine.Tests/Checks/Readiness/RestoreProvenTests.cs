using System.Text.Json;
using ZabbixDR.Engine.Checks.Readiness.Recovery;
using ZabbixDR.Engine.Recovery.Copy.Drill;
using ZabbixDR.Engine.Tests.Observation;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class RestoreProvenTests
{
    private static readonly DateTimeOffset s_now = new(2026, 3, 14, 12, 0, 0, TimeSpan.Zero);

    // A database that pg_upgrade made three days ago.
    private static readonly string s_database = $"{(s_now.AddDays(-3).ToUnixTimeSeconds() << 32) + 4711}";
    private static readonly TestedRestore s_failed = Drill(1, s_database) with { FailedChecks = ["drill.amcheck"] };

    [Fact]
    public void A_failed_drill_fails_readiness_until_a_later_one_passes_on_any_node()
    {
        var failed = Evaluate(("a", Drill(2, s_database)), ("b", s_failed));

        Assert.Equal((CheckStatus.Fail, "b"), (failed.Status, failed.Node));
        Assert.Contains("failed in drill.amcheck", failed.Finding, StringComparison.Ordinal);
        Assert.Equal(CheckStatus.Pass, Evaluate(("a", Drill(0, s_database)), ("b", s_failed)).Status);
        Assert.Null(new DrillRecords([("b", s_failed)], []).PassedAt(s_database));
    }

    [Fact]
    public void A_drill_that_is_dated_in_the_future_does_not_pass_and_hides_no_failure()
    {
        var future = Drill(-36_500, s_database);

        Assert.Contains("in the future", Evaluate(("a", future)).Finding, StringComparison.Ordinal);
        Assert.Contains("drill.amcheck", Evaluate(("a", future), ("b", s_failed)).Finding, StringComparison.Ordinal);
        Assert.Null(new DrillRecords([("a", future)], []).PassedAt(s_database));
    }

    [Theory]
    [InlineData(SampleDeployment.Database, SampleDeployment.A)]
    [InlineData(SampleDeployment.Database, SampleDeployment.B)]
    [InlineData(null, SampleDeployment.A, SampleDeployment.B)]
    public void The_running_database_is_that_of_a_server_that_answers(string? expected, params string[] lost) =>
        Assert.Equal(expected, DrillRecords.DatabaseOf(new SampleDeployment().Without(lost)));

    [Theory]
    [InlineData(1, "6", false)]
    [InlineData(4, null, false)]
    [InlineData(2, null, true)]
    public void Only_a_drill_of_the_running_database_counts(int days, string? recorded, bool counts)
    {
        var drill = ("a", Drill(days, recorded));

        Assert.Equal(counts ? CheckStatus.Pass : CheckStatus.Warn, Evaluate(drill).Status);
        Assert.Equal(counts, new DrillRecords([drill], []).PassedAt(s_database) is not null);
    }

    [Theory]
    [InlineData("drill.amcheck", "drill.amcheck", false, 17, true)]
    [InlineData("drill.amcheck", "drill.amcheck", false, 13, false)]
    [InlineData("drill.amcheck", "drill.checksums", true, 17, false)]
    [InlineData("drill.checksums", "drill.checksums", true, 17, true)]
    [InlineData("drill.checksums", "drill.checksums", false, 17, false)]
    public void A_drill_that_skips_the_failed_check_clears_it_only_if_no_drill_can_run_it(
        string failed, string skipped, bool isRequested, int version, bool stays)
    {
        var omitted = DrillRecords.Omitted([Check(skipped, CheckStatus.Skipped)], isRequested, version);

        Assert.Equal(stays, After(s_failed with { FailedChecks = [failed] }, Drill(0, s_database), omitted) is null);
    }

    [Fact]
    public void A_damaged_index_outlasts_a_copy_that_fails_and_its_retry()
    {
        var copy = After(s_failed, s_failed with { FailedChecks = ["drill.restore"] }, ["drill.amcheck"])!;

        Assert.Equal("drill.restore drill.amcheck", string.Join(' ', copy.FailedChecks!));
        Assert.Null(After(copy, Drill(0, s_database), ["drill.amcheck"]));
    }

    [Theory]
    [InlineData("drill.amcheck", "REINDEX")]
    [InlineData("drill.restore", "Test-PgBackRestRepository")]
    public void A_damaged_index_is_not_blamed_on_the_repository(string failed, string advice) =>
        Assert.Contains(advice, RunDrill.RemedyFor([Check(failed, CheckStatus.Fail)]), StringComparison.Ordinal);

    [Fact]
    public void A_record_of_version_2_is_read_with_every_value()
    {
        const string Stored =
            """
            {"Set":"20260314-010000F","Target":"latest","StartedAt":"2026-03-14T02:00:00+00:00","Elapsed":"00:00:06",
            "Estimated":"00:00:07","Version":2,"SystemIdentifier":"7","FailedChecks":["drill.amcheck"],"Remedy":"R"}
            """;

        var read = JsonSerializer.Deserialize<TestedRestore>(Stored);

        Assert.Equal(Stored.ReplaceLineEndings(""), JsonSerializer.Serialize(read));
    }

    private static TestedRestore? After(TestedRestore before, TestedRestore drill, IReadOnlyList<string> omitted) =>
        drill.Keeping(new DrillRecords([("a", before)], []).FailedAmong(omitted, s_database));

    private static DrCheck Check(string id, CheckStatus status) => new() { Id = id, Status = status, Finding = "" };

    private static TestedRestore Drill(int daysAgo, string? database) =>
        new("set", "latest", s_now.AddDays(-daysAgo), TimeSpan.FromMinutes(7)) { SystemIdentifier = database };

    private static DrCheck Evaluate(params (string, TestedRestore)[] drills) =>
        RestoreProven.Evaluate(drills, s_now, TimeSpan.FromDays(8), s_database);
}
