using System.Text.RegularExpressions;
using ZabbixDR.Engine.Evidence.Report;
using ZabbixDR.Engine.Recovery.Copy.Drill;
using static ZabbixDR.Engine.Tests.Evidence.ReportExample;

namespace ZabbixDR.Engine.Tests.Evidence;

public sealed partial class ReportTests
{
    [Fact]
    public void The_verdict_is_Ready_only_if_all_checks_ran()
    {
        Assert.Contains("✓ Ready The deployment could be recovered now.", Text(Passing), StringComparison.Ordinal);

        var part = Text(Passing with { Checks = [.. Passing.Checks.Where(check => check.Id != "backup.age")] });

        Assert.DoesNotContain("Ready", part, StringComparison.Ordinal);
        Assert.Contains("Not checked: backup.age.", part, StringComparison.Ordinal);
    }

    [Fact]
    public void A_check_whose_other_results_were_filtered_out_proves_nothing()
    {
        var left = Passing.Checks.Select(check => check.Id == "node.room" ? check with { ResultCount = 2 } : check);

        var text = Text(Passing with { Checks = [.. left] });

        Assert.DoesNotContain("Ready", text, StringComparison.Ordinal);
        Assert.Contains("Not checked: node.room (in part).", text, StringComparison.Ordinal);
    }

    [Fact]
    public void Old_results_do_not_say_that_the_deployment_is_ready_now()
    {
        var old = Text(Passing with { CheckedAt = Now.AddDays(-7) });

        Assert.DoesNotContain("Ready", old, StringComparison.Ordinal);
        Assert.Contains("The checks ran at 2026-03-15 09:30:00 , 7 d ago.", old, StringComparison.Ordinal);
        Assert.Contains("✓ Ready", Text(Passing with { CheckedAt = Now.AddMinutes(-5) }), StringComparison.Ordinal);
    }

    [Fact]
    public void The_same_finding_of_two_nodes_stands_once_and_an_accepted_one_apart()
    {
        var text = Text(With("X"));

        Assert.Contains("Not ready", text, StringComparison.Ordinal);
        Assert.Contains(
            "Fix first ✕ Fail stanza.wal pg-a, pg-b X What to do: X Sites", text, StringComparison.Ordinal);
        Assert.Contains("Accepted findings ✕ Fail node.room", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(CheckStatus.Warn, 3)]
    [InlineData(CheckStatus.Error, 5)]
    [InlineData(CheckStatus.Fail, 5)]
    public void Only_warnings_are_put_behind_the_pictures(CheckStatus status, int atTop)
    {
        var findings = Passing.Checks.Take(5).Select(one => one with { Status = status, Finding = $"broken {one.Id}" });

        var top = Text(Passing with { Checks = [.. findings] }).Split(" Sites ")[0];

        Assert.Equal(atTop, top.Split("broken").Length - 1);
    }

    [Fact]
    public void What_could_not_be_read_is_not_called_missing()
    {
        string[] claims =
            ["There is no backup", "no time to which", "No restore drill has passed", "No recovery has run"];
        var unread = Text(Passing with { RepositoriesUnread = ["hung"], DrillsUnread = ["off"], RunsUnread = ["off"] });

        Assert.All(claims, claim => Assert.Contains(claim, Text(Passing), StringComparison.Ordinal));
        Assert.All(claims, claim => Assert.DoesNotContain(claim, unread, StringComparison.Ordinal));
        Assert.Contains("Backups Not known. hung", unread, StringComparison.Ordinal);
    }

    [Fact]
    public void A_gap_lies_between_windows_and_names_its_segment()
    {
        var facts = With("X");

        Assert.Equal([new PgTimeRange(Now.AddDays(-9), Now.AddDays(-8.3))], WindowsSection.Gaps(facts.Windows, Now));
        Assert.Contains("WAL segment 0000000100000002000000A1 is missing", Text(facts), StringComparison.Ordinal);
    }

    [Fact]
    public void The_time_since_the_last_window_is_a_gap_unless_that_still_grows()
    {
        var stray = Window(-2, 0) with { Branch = PgTimelineBranch.Stray };
        var left = Window(-4, -3) with { Branch = PgTimelineBranch.Left };

        Assert.Equal([new PgTimeRange(Now.AddDays(-1), Now)], WindowsSection.Gaps([Window(-5, -1), left, stray], Now));
        Assert.Empty(WindowsSection.Gaps([Window(-5, -1) with { IsCurrent = true }, left], Now));
    }

    [Fact]
    public void A_kept_set_shows_its_last_restore_and_a_later_failure()
    {
        var passed = new TestedRestore("kept", "its end", Now.AddDays(-9), TimeSpan.Zero) { Repository = 1 };
        var failed = passed with { StartedAt = Now.AddDays(-1), FailedChecks = ["drill.restore"] };
        var facts = Passing with { Backups = [Kept(), Backup(14)] };

        var text = Text(facts with { OfKeptSets = new([("a", passed), ("b", failed)], []) });

        Assert.Contains("Its own end only 2026-03-13 09:30:00 ✕ Last drill failed", text, StringComparison.Ordinal);
        Assert.Contains("Its own end only No record", Text(facts), StringComparison.Ordinal);
    }

    [Fact]
    public void Each_kept_set_is_listed_with_its_end_and_its_reason_as_text()
    {
        var facts = With("X");
        var audit = Kept() with { KeptUntil = Now.AddDays(9), KeepReason = "<b>audit</b>" };
        var weekly = facts.Backups[0] with { KeptAs = PgBackRestKeep.Protected, KeepReason = "upgrade" };

        var text = Text(facts with { Backups = [audit, weekly, .. facts.Backups.Skip(1)] });

        Assert.Contains("2026-03-31 09:30:00 <b>audit</b> Its own end only", text, StringComparison.Ordinal);
        Assert.Contains("Indefinitely upgrade See the recovery windows", text, StringComparison.Ordinal);
        Assert.DoesNotContain("Kept", Text(facts), StringComparison.Ordinal);
    }

    [Fact]
    public void The_time_after_a_set_past_the_retention_is_no_gap()
    {
        PgRecoveryWindow[] windows = [KeptWindow(), Window(-8, 0) with { IsCurrent = true }];

        var text = Text(Passing with { Backups = [Kept(), Backup(14)], Windows = windows });

        Assert.Empty(WindowsSection.Gaps(windows, Now));
        Assert.Contains("Past the retention: kept . The later WAL has expired", text, StringComparison.Ordinal);
        Assert.DoesNotContain("is missing", text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_repository_with_only_sets_past_the_retention_does_not_look_recoverable()
    {
        var text = Text(Passing with { Backups = [Kept()], Windows = [KeptWindow()] });

        Assert.Contains("1 restores only backups past the retention.", text, StringComparison.Ordinal);
        Assert.DoesNotContain("newest backup", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(7)]
    [InlineData(95)]
    [InlineData(86_400)]
    [InlineData(30 * 86_400)]
    [InlineData(3_000 * 86_400)]
    public void A_time_axis_of_any_length_has_a_few_labels(int seconds)
    {
        var axis = new TimeAxis([Now.AddSeconds(-seconds), Now]);

        Assert.InRange(axis.Draw(10).ToString().Split("<text").Length - 1, 1, 4);
        Assert.InRange(axis.At(Now.AddSeconds(-seconds)), 0, axis.At(Now));
        Assert.InRange(axis.At(Now), 90, 100);
    }

    private static PgBackRestBackup Kept() =>
        Backup(-350) with { Label = "kept", KeptAs = PgBackRestKeep.Protected, IsPastRetention = true };

    private static PgRecoveryWindow KeptWindow() =>
        Window(-370.3, -370.3) with { Sets = ["kept"], Hole = "000000010000000000000007", IsPastRetention = true };

    private static string Text(ReportFacts facts) =>
        System.Net.WebUtility.HtmlDecode(Markup().Replace(ReportPage.Of(facts), " "));

    [GeneratedRegex(@"(\s|<[^>]*>)+")]
    private static partial Regex Markup();
}
