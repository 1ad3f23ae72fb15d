using System.Text.Json;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Tests.Runs.Plans;

public sealed class PlanFileTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-plan-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_saved_plan_is_read_back_as_it_was()
    {
        var path = Path.Combine(_folder, "plan.json");

        var saved = PlanFile.Save(PlanSamples.Whole, path, replace: false);

        Assert.Equal(Json(PlanSamples.Whole), Json(saved));
        Assert.Contains("sh -c 'echo", File.ReadAllText(path), StringComparison.Ordinal);
        Assert.Equal(
            "PlanFileExists",
            Assert.Throws<DrException>(() => PlanFile.Save(PlanSamples.Whole, path, replace: false)).Id);
        Assert.Equal(PlanSamples.Whole.Id, PlanFile.Save(PlanSamples.Whole, path, replace: true).Id);
        Assert.Equal([path], Directory.GetFiles(_folder));
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("plan: 1")]
    [InlineData("{\"id\": \"a\"}")]
    public void A_file_that_holds_no_plan_is_refused(string text)
    {
        var path = Path.Combine(_folder, "plan.json");
        File.WriteAllText(path, text);

        var error = Assert.Throws<DrException>(() => PlanFile.Read(path));

        Assert.Equal(("PlanFileInvalid", DrErrorKind.InvalidData), (error.Id, error.Kind));
    }

    [Fact]
    public void A_device_without_an_end_is_refused_at_the_limit()
    {
        Assert.SkipUnless(File.Exists("/dev/zero"), "This system has no such device.");

        var error = Assert.Throws<DrException>(() => PlanFile.Read("/dev/zero"));

        Assert.Contains("/dev/zero is larger than 64 MiB", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_plan_of_an_older_format_is_read_and_known_as_such()
    {
        const string Old =
            """
            {"id":"one","runbook":"PointInTime","title":"t","deployment":"lab","createdAt":"2026-11-23T12:00:00Z","createdBy":"a@b","moduleVersion":"0.1.0",
             "steps":[{"id":"move","kind":"move-data","what":"w","why":"y","proof":"p","undo":"u","timeLimit":"00:01:00","arguments":{"unit":"patroni"}}]}
            """;
        var path = Path.Combine(_folder, "plan.json");
        File.WriteAllText(path, Old);

        var plan = PlanFile.Read(path);

        Assert.Null(plan.Request);
        Assert.IsNotType<RunStep>(Assert.Single(plan.Steps), exactMatch: false);
    }

    private static string Json(DrPlan plan) => JsonSerializer.Serialize(plan, RunJson.Line);
}
