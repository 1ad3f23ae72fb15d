using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Copy.Drill;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Recovery.Copy.Drill;

/// <summary>
/// What comes of the output of a drill on the lab (Recorded/passed.txt, without pgBackRest's DETAIL lines), and of the
/// same with one thing in it that went wrong.
/// </summary>
public sealed class DrillReportTests
{
    private const string Content = "@said data content 7000000|405|18316|1799102335";

    private static readonly string[] s_passed = File.ReadAllLines(
        Path.Combine(AppContext.BaseDirectory, "Recovery", "Copy", "Drill", "Recorded", "passed.txt"));

    [Fact]
    public void A_drill_that_passed_says_where_it_stopped_what_it_found_and_at_what_pace()
    {
        var report = Report(s_passed);

        Assert.All(report.Checks(), check => Assert.Equal(CheckStatus.Pass, check.Status));
        Assert.Equal(
            [
                "20261129-174029F, 91.3 MiB",
                "stopped before commit of transaction 817, time 2027-01-04 22:38:55.941113+00",
                "dbversion 7000000, hosts 405, items 18316, newest value 2027-01-04 22:38:55Z",
                "tables and indexes of all databases are valid",
                "the checksum of every page is correct",
            ],
            report.Checks().Select(check => check.Finding));
        var phases = report.Phases().ToList();
        Assert.Equal(
            [
                PgDrillSubject.Restore,
                PgDrillSubject.Target,
                PgDrillSubject.Zabbix,
                PgDrillSubject.Amcheck,
                PgDrillSubject.Checksums,
            ],
            phases.Select(phase => phase.Subject));

        // By its own marks: 344.889 to 352.250, and 352.250 to 355.860; from the set's start to 0/E0030B8.
        Assert.Equal([7.361, 3.610], phases.Take(2).Select(phase => Math.Round(phase.Elapsed.TotalSeconds, 3)));
        Assert.Equal([95_725_787L, 0xE0030B8 - 0x9000160], phases.Take(2).Select(phase => phase.Bytes!.Value));
    }

    [Fact]
    public void The_pace_of_the_drill_gives_the_time_for_all_data_unless_too_little_was_replayed()
    {
        var estimate = new DrillEstimate(1L << 30, 320 << 20);
        var restore = new PgDrillPhase(PgDrillSubject.Restore, TimeSpan.FromSeconds(10), 100 << 20);

        Assert.Equal(
            TimeSpan.FromSeconds(103 + 20),
            estimate.At([restore, new(PgDrillSubject.Target, TimeSpan.FromSeconds(2), 32 << 20)]));
        Assert.Null(estimate.At([restore, new(PgDrillSubject.Target, TimeSpan.FromSeconds(2), 1 << 20)]));
        Assert.Null(estimate.At([restore]));
    }

    [Fact]
    public void What_did_not_come_to_its_end_fails_and_what_follows_is_skipped()
    {
        Assert.Equal(
            [
                (CheckStatus.Fail, "unable to find backup set"),
                (CheckStatus.Skipped, "the drill ended before this check"),
            ],
            Report([.. Until("@end restore"), "2026-11-30 01:00:21.245 P00  ERROR: [075]: unable to find backup set"])
                .Checks().Take(2).Select(check => (check.Status, check.Finding)));
        Assert.Equal(
            [CheckStatus.Pass, CheckStatus.Fail, CheckStatus.Skipped, CheckStatus.Skipped, CheckStatus.Skipped],
            Report([.. Until("@end recover")]).Checks().Select(check => check.Status));
        Assert.Equal(
            "recovery ended before configured recovery target was reached",
            Report(
                [
                    .. Until("@end recover").Where(
                        line => !line.Contains("recovery stopping", StringComparison.Ordinal)),
                    "2026-11-30 01:00:27.275 UTC [5045] FATAL:  recovery ended before configured recovery "
                        + "target was reached",
                ]).Checks().ElementAt(1).Finding);
        Assert.Equal(
            "the drill was stopped: less than 5 GiB was left free on the file system of /var/lib/postgresql/17",
            Report([.. Until("@end recover"), $"@full {5L << 30}"]).Checks().ElementAt(1).Finding);
        Assert.Equal(
            [
                (CheckStatus.Pass, "tables and indexes of all databases are valid"),
                (CheckStatus.Error, "the drill exceeded its time limit"),
            ],
            Report([.. Until("@end checksums")], UnitState.TimedOut)
                .Checks().Skip(3).Select(check => (check.Status, check.Finding)));
        Assert.Equal(
            [CheckStatus.Pass, CheckStatus.Pass, CheckStatus.Error, CheckStatus.Error, CheckStatus.Error],
            Report([.. Until("@begin data")], UnitState.Stopped).Checks().Select(check => check.Status));
        Assert.Equal(
            "the drill exceeded its time limit",
            Report([.. Until("@end restore")], UnitState.TimedOut).Checks().First().Finding);
    }

    [Theory]
    [InlineData("@end restore", "@full 1000", UnitState.Killed)]
    [InlineData("@end restore", "P00  ERROR: [064]: unable to write: [28] No space left on device", UnitState.Exited)]
    [InlineData("@end recover", "No space left on device: /a has no room for a WAL segment", UnitState.Exited)]
    [InlineData("@end recover", "", UnitState.TimedOut)]
    [InlineData("@end amcheck", "", UnitState.Stopped)]
    public void A_drill_that_its_node_has_ended_does_not_blame_the_set(string until, string line, UnitState end)
    {
        var checks = Report([.. Until(until), line], end).Checks().ToList();

        Assert.Contains(checks, check => check.Status == CheckStatus.Error);
        Assert.Equal(DrillReport.Unfinished, RunDrill.RemedyFor(checks));
    }

    [Fact]
    public void A_recovery_that_went_past_its_target_fails_though_the_server_runs() =>
        Assert.Equal(
            (CheckStatus.Fail, "recovered to the end of the archived WAL, past the target"),
            Report([.. s_passed.Where(line => !line.Contains("recovery stopping", StringComparison.Ordinal))])
                .Checks().Select(check => (check.Status, check.Finding)).ElementAt(1));

    [Theory]
    [InlineData(Content, "", "drill.zabbix", CheckStatus.Fail, "database zabbix could not be checked: it has none")]
    [InlineData(
        Content,
        "@said data failed content ERROR:  53200: out of memory",
        "drill.zabbix",
        CheckStatus.Fail,
        "database zabbix could not be checked: ERROR:  53200: out of memory")]
    [InlineData(
        "@said data paused f",
        """@said data damage [{"Index": null, "Table": "public.history", "Problem": "has no file"}]""",
        "drill.zabbix",
        CheckStatus.Fail,
        "the table public.history has no file")]
    [InlineData(
        "@said data paused f",
        """@said data unlogged ["public.history"]""",
        "drill.zabbix",
        CheckStatus.Fail,
        "no backup has the rows of these unlogged tables of Zabbix: public.history")]
    [InlineData(
        Content,
        "@said data content 7000000|405|18316|1800000000",
        "drill.zabbix",
        CheckStatus.Warn,
        "The newest value is from 2027-01-15 08:00:00Z")]
    [InlineData(
        "@code amcheck 0",
        "@code amcheck 2\n@said amcheck btree index \"a\" is broken",
        "drill.amcheck",
        CheckStatus.Fail,
        "btree index \"a\" is broken")]
    [InlineData(
        "@code checksums 0",
        "@skip checksums the database has no page checksums",
        "drill.checksums",
        CheckStatus.Skipped,
        "the database has no page checksums")]
    public void Each_finding_is_reported_by_what_its_program_said(
        string line, string instead, string id, CheckStatus status, string finding)
    {
        Assert.Contains(line, s_passed);

        var check = Report([.. s_passed.SelectMany(one => one == line ? instead.Split('\n') : [one])])
            .Checks().Single(check => check.Id == id);

        Assert.Equal(status, check.Status);
        Assert.StartsWith(finding, check.Finding, StringComparison.Ordinal);
    }

    [Fact]
    public void The_prompt_names_the_set_and_the_directory_in_lines_that_fit_a_screen()
    {
        var lines = Script().Question.Parts.SelectMany(part => part.Items).ToList();

        Assert.All(lines, line => Assert.InRange(line.Length, 1, 70));
        Assert.Contains("/var/lib/postgresql/17/zabbixdr-drill-1", lines);
        Assert.Contains(lines, line => line.StartsWith("20261129-174029F", StringComparison.Ordinal));
    }

    private static IEnumerable<string> Until(string mark) =>
        s_passed.TakeWhile(line => !line.StartsWith(mark, StringComparison.Ordinal));

    private static DrillReport Report(IEnumerable<string> lines, UnitState end = UnitState.Exited)
    {
        var output = new CopyOutput(null, null);
        foreach (var line in lines)
        {
            output.Take(line);
        }

        var script = Script();
        return new DrillReport(script, output, new UnitReading(script.Unit.Name, end) { ExitCode = 1 }, "zabbix");
    }

    internal static DrillScript Script()
    {
        var stopped = new DateTimeOffset(2026, 11, 29, 17, 40, 38, TimeSpan.Zero);
        var target = RecoveryTarget.To(new DateTimeOffset(2027, 1, 4, 22, 38, 56, TimeSpan.Zero), exclusive: false);
        var way = new RecoveryPath(DrillSamples.Set("20261129-174029F", stopped), 2, "", NeedsMoreWal: false);
        return new DrillScript(
            "1",
            new CopyPlace(
                new UnseenNode(new DrTopologyNode("pg-siteB", "B", "10.77.2.22", 22, [NodeRole.Postgres])),
                "/bin",
                "/var/lib/postgresql/17/main",
                "/var/lib/postgresql/17",
                new FreeSpace("/var/lib/postgresql/17", 0),
                []),
            way,
            target,
            new DrillRequest());
    }
}
