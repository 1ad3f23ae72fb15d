using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Pipeline;

/// <summary>The questions for the plans that the releases have saved on the lab.</summary>
public sealed class QuestionTests
{
    // An empty line above the question, and two lines of choices below it.
    private const int Rows = 24 - 3;
    private static readonly string s_released = Path.Combine(ModuleSession.RepositoryRoot, "tests/Released");

    private static readonly string[] s_essentials = ["Does:", "Loses:", "Keeps:", "Downtime:", "Rollback:"];

    [Fact]
    public void The_prompt_of_every_recovery_has_the_essentials_on_one_screen()
    {
        using var session = TestCmdlets.Open();
        var plans = Directory.GetDirectories(s_released).SelectMany(one => Directory.GetFiles($"{one}/plans", "*.json"))
            .ToList();

        Assert.Contains(plans, plan => Path.GetFileName(plan) == "PointInTime-Single.json");
        Assert.Contains(plans, plan => Path.GetFileName(plan) == "ClusterRestore-Single.json");
        Assert.All(plans, plan =>
        {
            var lines = session.Run("param($p) Format-TestQuestion $p", plan).Require().As<string>();
            Assert.InRange(lines.Count, 1, Rows);
            Assert.All(lines, line => Assert.InRange(line.Length, 1, 79));
            Assert.DoesNotContain(lines, line => line.EndsWith('…'));
            Assert.Empty(s_essentials.Except(lines.Select(line => line.Split(' ')[0])));
        });
    }

    [Fact]
    public void A_long_list_is_cut_between_words_and_says_how_much_is_left_out()
    {
        using var session = TestCmdlets.Open();
        var names = string.Join(", ", Enumerable.Repeat("web-server.example.org", 5));
        string[] changes = [.. Enumerable.Range(1, 40).Select(number => $"user{number} deleted 5 hosts: {names}")];

        var lines = session.Run(
            "param($p, $changes) Format-TestQuestion $p -Reverts $changes",
            Path.Combine(s_released, "0.2.0-fe3f6fba/plans/PointInTime-KeepHistory.json"),
            changes).Require().As<string>();

        Assert.Equal(Rows, lines.Count);
        Assert.Contains("Undoes:   user1 deleted 5 hosts: web-server.example.org, …", lines);
        var text = string.Join(' ', lines.Select(line => line.Trim()));
        Assert.Contains("and one restart of Zabbix at the end", text, StringComparison.Ordinal);
        var shown = lines.Count(line => line.Contains(" deleted ", StringComparison.Ordinal));
        Assert.Contains($"          and {changes.Length - shown} more: see Details", lines);
        Assert.Empty(s_essentials.Except(lines.Select(line => line.Split(' ')[0])));
    }
}
