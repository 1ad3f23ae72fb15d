using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Checks;

/// <summary>Export-DrReport on one local node.</summary>
public sealed class ReportCommandTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-report-").FullName;

    private string Report => Path.Combine(_folder, "report.html");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("$true | Export-DrReport $report", "InputObjectNotBound")]
    [InlineData("Get-DrTopology | Export-DrReport $report", "InputObjectNotBound")]
    [InlineData("Export-DrReport (Get-DrTopology).Path -WhatIf", "ReportPathTaken")]
    public void A_wrong_object_or_path_is_refused(string script, string id)
    {
        var run = Run(script);

        Assert.StartsWith($"{id},", run.SingleError.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.False(File.Exists(Report));
    }

    [Fact]
    public void The_report_gives_the_time_of_an_old_summary()
    {
        Run("""
            $summary = Test-DrReadiness node.clock -Summary
            [ZabbixDR.DrReadinessSummary]@{ Checks = $summary.Checks; CheckedAt = '2020-01-02T03:04:05Z' } |
                Export-DrReport $report
            """).Require();

        Assert.Contains("ran at <time>2020-01-02 03:04:05", File.ReadAllText(Report), StringComparison.Ordinal);
    }

    private ScriptRun Run(string script)
    {
        using var topology = new TopologyFile();
        using var session = ModuleSession.Open(topology.Path);
        return session.Run($"param($report)\n{script}", Report);
    }
}
