using ZabbixDR.Engine.Tests.Evidence;
using ZabbixDR.Engine.Tests.Topology;

namespace ZabbixDR.Engine.Tests.Manual;

public sealed class ManualTests
{
    private static readonly IReadOnlyDictionary<string, string> s_pages =
        ByHandPage.All(ExampleDeployment.Facts(), ExampleDeployment.SingleServer());

    [Fact]
    public async Task The_complete_topology_file_is_valid_and_has_only_the_warning_that_its_page_explains()
    {
        var warning = Assert.Single(ExampleDeployment.Read().Diagnostics);

        Assert.Contains("Site A has 2 of 3 etcd members", $"{warning}", StringComparison.Ordinal);
        Assert.Empty(await SchemaTests.ErrorsOf(ExampleDeployment.Text));
    }

    // Outside CI, this test also writes the pages, as staging writes those of the cmdlets.
    [Fact]
    public void The_committed_pages_by_hand_are_those_that_the_templates_give()
    {
        var folder = ExampleDeployment.InDocs("recovery/by-hand");
        var committed = Directory.GetFiles(folder).ToDictionary(file => Path.GetFileName(file), File.ReadAllText);
        var stale = s_pages.Where(page => committed.GetValueOrDefault(page.Key) != page.Value).ToList();
        if (Environment.GetEnvironmentVariable("CI") != "true")
        {
            stale.ForEach(page => File.WriteAllText(Path.Combine(folder, page.Key), page.Value));
        }

        Assert.True(
            stale.Count == 0,
            $"Stale in docs/recovery/by-hand: {string.Join(", ", stale.Select(page => page.Key))}. "
                + "Outside CI, this test has written them: commit them.");
        Assert.Empty(committed.Keys.Except(s_pages.Keys));
    }

    [Fact]
    public void No_recovery_page_has_a_mark_of_a_template_or_a_block_without_a_command() => Assert.All(
        Directory.GetFiles(ExampleDeployment.InDocs("recovery"), "*.md", SearchOption.AllDirectories),
        file =>
        {
            var text = File.ReadAllText(file);
            Assert.DoesNotMatch("[{]{2}|(?m:^→ )|No commands for", text);
            Assert.All(PrintedBlock.In(text), block => Assert.NotEmpty(block.Commands));
        });

    [Theory]
    [InlineData("site-lost.md", "Start its etcd hosts one at a time\n\n*Only if etcd loses its quorum.*\n")]
    [InlineData("site-lost.md", "Stop etcd\n\n*Only if etcd loses its quorum and a member of etcd survives.*\n")]
    [InlineData("site-lost.md", "Wait for the primary\n\nPatroni promotes")]
    [InlineData("site-lost.md", "It assumes: etcd has a configuration file; ")]
    [InlineData("backups-fail.md", "It assumes: the repository has no host.")]
    [InlineData("host-lost.md", "# On etcd-1, etcd-2, etcd-3 (only the new host), shown for etcd-1:\n")]
    [InlineData("data-deleted.md", "# On pg-siteA, pg-siteB (only the replicas):\n")]
    public void A_page_by_hand_says_when_and_where_a_step_applies(string page, string text) =>
        Assert.Contains(text, s_pages[page], StringComparison.Ordinal);
}
