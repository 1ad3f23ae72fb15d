using ZabbixDR.Engine.Monitoring;
using static ZabbixDR.Engine.Tests.Monitoring.Reports;

namespace ZabbixDR.Engine.Tests.Monitoring;

public sealed class PrometheusFileTests : IDisposable
{
    private const string Label = "deployment=\"the \\\"lab\\\\\"";
    private readonly StandInPrograms _programs = new();

    private string Metrics => Path.Combine(_programs.Folder, "zabbixdr.prom");

    public void Dispose() => _programs.Dispose();

    [Fact]
    public void The_file_has_the_verdict_the_checks_and_the_known_figures_for_everybody_to_read()
    {
        PrometheusFile.Write(Whole(Result("backup.age", CheckStatus.Fail)), Metrics);

        var lines = File.ReadAllLines(Metrics);
        Assert.Contains($"zabbixdr_ready{{{Label}}} 0", lines);
        Assert.Contains($"zabbixdr_check_status{{{Label},check=\"backup.age\"}} 3", lines);
        Assert.Contains($"zabbixdr_recovery_window_seconds{{{Label},repository=\"2\"}} 172800", lines);
        Assert.Contains($"zabbixdr_job_failed{{{Label},name=\"verify\",node=\"a\"}} 1", lines);
        Assert.DoesNotContain(lines, line => line.Contains("repository=\"1\"", StringComparison.Ordinal));
        Assert.True(File.GetUnixFileMode(Metrics).HasFlag(UnixFileMode.OtherRead));
        Assert.Equal([Metrics], Directory.GetFiles(_programs.Folder));
    }

    [Fact]
    public void A_filtered_pipeline_changes_only_the_lines_of_its_checks()
    {
        PrometheusFile.Write(
            Whole(Result("backup.age", CheckStatus.Fail), Result("node.room", CheckStatus.Fail)), Metrics);
        var before = File.ReadAllText(Metrics);

        PrometheusFile.Write(Part(Result("backup.age", CheckStatus.Pass)), Metrics);

        Assert.Equal(
            before.Replace("\"backup.age\"} 3", "\"backup.age\"} 0", StringComparison.Ordinal),
            File.ReadAllText(Metrics));
    }

    [Fact]
    public void Another_file_is_not_replaced()
    {
        File.WriteAllText(Metrics, "version: 1\n");

        Assert.Equal("MetricFileForeign", Assert.Throws<DrException>(() => PrometheusFile.Write(Whole(), Metrics)).Id);
        Assert.Equal("version: 1\n", File.ReadAllText(Metrics));
    }

    [PromtoolFact]
    public void Promtool_accepts_the_file()
    {
        PrometheusFile.Write(Whole(Result("backup.age", CheckStatus.Fail)), Metrics);

        Assert.Equal(
            (0, "", ""),
            _programs.Run(["sh", "-c", "\"$1\" check metrics <\"$2\"", "sh", PromtoolFactAttribute.Program!, Metrics]));
    }

    [AttributeUsage(AttributeTargets.Method)]
    private sealed class PromtoolFactAttribute : FactAttribute
    {
        public PromtoolFactAttribute() => Skip = Program is null ? "There is no promtool on PATH." : null;

        public static string? Program { get; } = (Environment.GetEnvironmentVariable("PATH") ?? "")
            .Split(Path.PathSeparator).Select(folder => Path.Combine(folder, "promtool")).FirstOrDefault(File.Exists);
    }
}
