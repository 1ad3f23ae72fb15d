using System.Globalization;
using System.Management.Automation;
using System.Management.Automation.Internal;
using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Views;

/// <summary>What each type shows on a console of 80 columns, in a culture whose words PowerShell breaks.</summary>
public sealed class ScreenTests
{
    private const string Advice = "Give its view one TableRowEntry, one ListEntry, or a script that returns lines. "
        + "Do not pad, cut or wrap text there: staging does that (FitViews.xslt).";

    private const string Patroni =
        "PatroniConfiguration]@{ Parameters = $none; RecoveryConf = $none; SynchronousNodeCount = 1";

    [Theory]
    [InlineData("", "zabbix-db-01.frankfurt.example.org", "")]
    [InlineData("it is in ", "zabbix-config-production-frankfurt-am-main-20260314T030000Z.tar.gz.enc", " since then")]
    [InlineData("it is off, so run ", "Set-PatroniConfiguration -FailsafeMode -Parameter @{ ttl = 30 }", ", and wait")]
    public void No_name_or_command_is_cut(string before, string whole, string after)
    {
        using var session = ModuleSession.Open();
        var shown = 0;

        Assert.All(Types(session), type =>
        {
            var lines = Show(session, Sample.Of(type, before + whole + after));
            var (begun, complete) = (Count(string.Concat(lines), whole[..8]), lines.Sum(line => Count(line, whole)));
            shown += complete;
            Assert.True(
                begun == complete && lines.Select(line => line.Length).DefaultIfEmpty().Max() is > 0 and < 80,
                $"{type.Name} is cut. {Advice}\n{string.Join('\n', lines)}");
        });
        Assert.InRange(shown, 100, int.MaxValue);
    }

    [Fact]
    public void A_kept_backup_has_its_reason_below_its_row()
    {
        using var session = ModuleSession.Open();
        const string Set = "[ZabbixDR.PgBackRestBackup]@{ Label = '20260314-024512F'; KeepReason = 'Audit'; "
            + "KeptUntil = [DateTimeOffset]'2030-06-30T23:59:59Z' }";

        var lines = Show(session, Set, null).SkipWhile(line => !line.StartsWith('2')).ToList();

        Assert.Matches("^20260314-024512F +Full ", lines[0]);
        Assert.Equal("        kept until 2030-06-30 23:59: Audit", lines[1]);
    }

    [Fact]
    public void A_text_goes_below_its_row_only_if_it_does_not_fit()
    {
        using var session = ModuleSession.Open();

        var lines = Show(session, """
            [ZabbixDR.DrCheck]@{ Status = 'Pass'; Id = 'backup.age'; Finding = '3 h 19 min' }
            [ZabbixDR.DrCheck]@{
                Status = 'Warn'; Id = 'patroni.failsafe'; Node = 'zabbix-db-01.example.org'
                Finding = 'the primary stops when etcd has lost its quorum, although all of its standbys answer'
                Remediation = 'On a quiet day, and after a backup, run Set-PatroniConfiguration -FailsafeMode.'
            }
            """, null);

        Assert.Equal(
            [
                "Status  Id                         Node              Finding",
                "------  --                         ----              -------",
                "Pass    backup.age                                   3 h 19 min",
                "Warn    patroni.failsafe           zabbix-db-01.example.org",
                "        the primary stops when etcd has lost its quorum, although all of its",
                "        standbys answer",
                "        → On a quiet day, and after a backup, run",
                "        Set-PatroniConfiguration -FailsafeMode.",
            ],
            string.Join('\n', lines).Trim().Split('\n'));
    }

    [Fact]
    public void Each_output_of_a_script_has_its_own_header()
    {
        using var session = ModuleSession.Open();

        var lines = Show(session, "1..2 | ForEach-Object { [ZabbixDR.DrCheck]@{ Id = 'x' } | Out-Host }", null);

        Assert.Equal(2, lines.Count(line => line.StartsWith("Status", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("DrNode]@{ Name = 'a'; Roles = [ZabbixDR.NodeRole[]]('Postgres', 'Etcd'); Address = 'Z' }", "Address")]
    [InlineData("DrConfigurationBackup]@{ Status = 'NotEncrypted'; Size = 999999; Path = 'Z' }", "Name")]
    public void A_long_value_does_not_shift_the_next_columns(string result, string label)
    {
        using var session = ModuleSession.Open();

        var lines = Show(session, $"[ZabbixDR.{result}", null).FindAll(line => line.Length > 0);

        Assert.Equal(lines[0].IndexOf(label, StringComparison.Ordinal), lines[2].IndexOf('Z'));
    }

    [Theory]
    [InlineData("DrScenario]@{ Alone = 'nothing' }", "If you wait : nothing\n")]
    [InlineData("DrNode]@{ Roles = [ZabbixDR.NodeRole[]]('Postgres', 'Etcd') }", " Etcd\n")]
    [InlineData("DrConfigurationBackup]@{ Node = 'repo1'; Status = 'Unread' }", " (not tested) ")]
    [InlineData("PgBackRestConfiguration]@{ Node = 'a' }", " Stanza in repo Not yet in ")]
    [InlineData($"{Patroni} }}", "Sync       : off\n")]
    [InlineData($"{Patroni}; SynchronousMode = 'On' }}", "Sync       : on, synchronous_node_count 1\n")]
    [InlineData($"{Patroni} }}", "use_pg_rewind not set,")]
    public void A_view_says_what_a_value_means(string result, string expected)
    {
        using var session = ModuleSession.Open();
        const string None = "$none = [Collections.Generic.Dictionary[string, string]]::new()";

        var lines = Show(session, $"{None}; [ZabbixDR.{result}", null);

        Assert.Contains(expected, string.Join('\n', lines) + "\n", StringComparison.Ordinal);
    }

    [Fact]
    public void A_list_has_no_empty_rows()
    {
        using var session = ModuleSession.Open();

        var lines = Show(session, "[ZabbixDR.PgRestoreDrill]@{ Node = 'pg-a' }", null);

        Assert.Contains(lines, line => line.EndsWith(": pg-a", StringComparison.Ordinal));
        Assert.DoesNotContain(lines, line => line.EndsWith(':'));
    }

    [Fact]
    public void The_summary_has_findings_once_that_differ_only_in_their_node()
    {
        using var session = ModuleSession.Open();

        var lines = Show(session, """
            $findings = 'a', 'b' | ForEach-Object {
                [ZabbixDR.DrCheck]@{ Status = 'Warn'; Id = 'x'; Node = $_; Finding = "reading on $_ failed" }
            }
            [pscustomobject]@{ PSTypeName = 'ZabbixDR.DrReadinessSummary'; Findings = $findings }
            """, null);

        Assert.Equal(
            [" 1. Warn  x on a, b", "    reading on <node> failed"], lines.Where(line => line.StartsWith(' ')));
    }

    [Theory]
    [InlineData("$checks", 1, 13)]
    [InlineData("$checks | ForEach-Object { $copier::Deserialize($copier::Serialize($_)) }", 1, 13)]
    [InlineData("[pscustomobject]@{ PSTypeName = 'ZabbixDR.DrReadinessSummary'; Findings = $checks }", 1, 6)]
    [InlineData("$checks; $checks", 2, 24)]
    public void An_unreachable_node_is_explained_once(string script, int explanations, int lineCount)
    {
        using var session = ModuleSession.Open();

        var lines = Show(session, $$"""
            $copier = [Management.Automation.PSSerializer]
            $cause = 'Connecting to 10.0.0.2 port 22 on b failed: No route to host'
            $checks = @(1..8 | ForEach-Object {
                $finding = "Trial $_`: $cause"
                [ZabbixDR.DrCheck]@{ Status = 'Error'; Id = "x$_"; Node = 'b'; Finding = $finding; Remediation = 'Up'
                    Cause = 'NodeUnreachable'; CauseNode = 'b' }
            })
            $untried = 'the login could not be tried: b does not answer'
            $checks += [ZabbixDR.DrCheck]@{ Status = 'Error'; Id = 'y'; Node = 'a'; Finding = $untried
                Cause = 'NotTried'; CauseNode = 'b' }
            {{script}}
            """, null).Where(line => line.Length > 0).ToList();

        Assert.Equal((explanations, lineCount), (lines.Sum(line => Count(line, "No route")), lines.Count));
    }

    [Theory]
    [InlineData("'NodeUnreachable'", "'ServiceUnreachable'", true)]
    [InlineData("'NodeUnreachable'", "$null", false)]
    [InlineData("'LoginFailed'", "'LoginFailed'", true)]
    [InlineData("'LoginFailed'", "'ServiceUnreachable'", false)]
    [InlineData("'ServiceUnreachable'", "'ServiceUnreachable'", false)]
    public void Only_what_a_failed_SSH_login_explains_refers_to_it(string first, string later, bool refers)
    {
        using var session = ModuleSession.Open();

        var lines = Show(session, $$"""
            foreach ($row in @('x', {{first}}), @('y', {{later}})) {
                [ZabbixDR.DrCheck]@{ Status = 'Error'; Id = $row[0]; Node = 'b'; Finding = "finding $($row[0])"
                    Cause = $row[1]; CauseNode = $row[1] ? 'b' : $null }
            }
            """, null);

        Assert.EndsWith(
            refers ? "see above" : "finding y", lines.Last(line => line.Length > 0), StringComparison.Ordinal);
    }

    [Fact]
    public void Nodes_with_the_same_reason_have_it_once()
    {
        using var session = ModuleSession.Open();

        var lines = Show(session, """
            1..2 | ForEach-Object { [ZabbixDR.DrNode]@{ Name = "n$_"; Address = "10.$_"; Reason = "n$_ at 10.$_" } }
            """, null);

        Assert.Matches(@" n1 at 10\.1\n.* as on n1\n", string.Join('\n', lines));
    }

    [Theory]
    [InlineData("x a full", "x b full", "as on a")]
    [InlineData("x a a_is_full", "x b b_is_full", "as on a")]
    [InlineData("x a full", "y a full", "as x")]
    [InlineData("x a full,x a ok", "x b full", "full")]
    [InlineData("x a full", "x b empty", "empty")]
    [InlineData("x a full,x a slow", "x b slow", "slow")]
    public void A_repeated_finding_refers_to_its_first_row_if_that_is_clear(string earlier, string row, string shown)
    {
        using var session = ModuleSession.Open();

        var lines = Show(session, $$"""
            '{{earlier}},{{row}}' -split ',' | ForEach-Object {
                $id, $node, $finding = $_ -split ' ' -replace '_', ' '
                $status = $finding -eq 'ok' ? 'Pass' : 'Warn'
                [ZabbixDR.DrCheck]@{ Status = $status; Id = $id; Node = $node; Finding = $finding }
            }
            """, null);

        Assert.EndsWith($"  {shown}", lines.Last(line => line.Length > 0), StringComparison.Ordinal);
    }

    // A script's output is one pipeline, in which PowerShell keeps the view of the first object.
    [Theory]
    [InlineData("$given")]
    [InlineData("$given | ForEach-Object { $copier::Deserialize($copier::Serialize($_)) }")]
    public void In_a_script_each_result_is_shown_as_at_the_prompt(string script)
    {
        using var session = ModuleSession.Open();
        var results = Types(session).Select(type => Sample.Of(type)).ToArray();
        var alone = results.SelectMany(result => Show(session, result)).ToList();

        var together = Show(session, $"$copier = [Management.Automation.PSSerializer]; {script}", results);

        Assert.Equal(alone.Where(line => line.Length > 0), together.Where(line => line.Length > 0));
    }

    // The tests have no real cultures. One with its own separators shows which formats depend on the culture.
    [Fact]
    public void Dates_and_times_are_the_same_in_every_culture()
    {
        using var session = ModuleSession.Open();
        var culture = new CultureInfo("") { DateTimeFormat = { TimeSeparator = "§", DateSeparator = "§" } };
        const string Script = "[cultureinfo]::CurrentCulture = $given[1]; $given[0]";

        Assert.All(Types(session), type => Assert.False(
            Show(session, Script, new[] { Sample.Of(type), culture }).Exists(line => line.Contains('§')),
            $"{type.Name} shows a time in the user's culture. Format it with [cultureinfo]::InvariantCulture."));
    }

    private static IEnumerable<Type> Types(ModuleSession session) => ViewTests.TypeNames
        .Select(name => session.Run("param($name) [type]$name", name).Require().As<Type>().Single());

    private static List<string> Show(ModuleSession session, object? one) => Show(session, "$given", one);

    private static List<string> Show(ModuleSession session, string script, object? given)
    {
        var before = session.Shown.Count;
        session.Run($"param($given) & {{ {script} }} | Out-Host", given).Require();
        var lines = session.Shown.Skip(before).Select(line => new StringDecorated(line));
        return [.. lines.Select(line => line.ToString(OutputRendering.PlainText).TrimEnd())];
    }

    private static int Count(string text, string part) => text.Split(part).Length - 1;
}
