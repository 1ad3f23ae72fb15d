using ZabbixDR.Engine.Configuration.Compare;

namespace ZabbixDR.Engine.Tests.Configuration.Compare;

/// <summary>Comparisons of real files of this machine.</summary>
[Trait("Category", "Slow")]
public sealed class ConfigurationComparisonTests
{
    [RootFact]
    public async Task What_was_not_changed_is_no_difference_whatever_its_name_and_type()
    {
        await using var here = new LocalConfiguration();
        here.Write("a/with 'quote' and blank", "x\n");
        here.Write("several\nlines", "x");
        var file = here.Write("zähler", "");
        File.CreateSymbolicLink(file + ".link", "/nowhere");
        foreach (var name in new[] { file, file + ".link" })
        {
            using var ln = System.Diagnostics.Process.Start("ln", [name, name + ".hard"]);
            await ln.WaitForExitAsync();
        }

        var archive = await here.BackUpAsync();
        File.SetLastWriteTimeUtc(file, DateTime.UnixEpoch);

        Assert.Empty(await CompareAsync(here, archive));
    }

    [RootFact]
    public async Task What_the_topology_excludes_is_no_difference()
    {
        await using var here = new LocalConfiguration();
        here.Write("file", "x");
        var archive = await here.BackUpAsync();

        here.Write("excluded-cache/deep/file", "x");

        Assert.DoesNotContain(await CompareAsync(here, archive), one => one.Path != here.Folder);
    }

    [RootFact]
    public async Task The_drop_in_of_a_run_is_no_difference()
    {
        await using var here = new LocalConfiguration();
        here.Write("file", "x");
        var archive = await here.BackUpAsync();

        here.Write("a.service.d/zabbixdr-enable.conf", "x");
        here.Write("b.service.d/zabbixdr-enable.conf", "x");
        var users = here.Write("b.service.d/limits.conf", "x");

        var paths = (await CompareAsync(here, archive)).Select(one => one.Path).Except([here.Folder]);
        Assert.Equal([Path.GetDirectoryName(users)!, users], paths);
    }

    [RootFact]
    public async Task Each_change_is_one_difference_with_what_changed()
    {
        await using var here = new LocalConfiguration();
        here.Write("changed", "1\n2\n3\n4\n5\n6\n7\n8\n");
        var removed = here.Write("removed", "x");
        var opened = here.Write("opened", "x");
        var link = Path.Combine(here.Folder, "link");
        File.CreateSymbolicLink(link, "old");
        var archive = await here.BackUpAsync();

        here.Write("changed", "1\n2\n3\n4\nfive\n6\n7\n8\n");
        File.Delete(removed);
        File.SetUnixFileMode(opened, UnixFileMode.UserRead);
        File.Delete(link);
        File.CreateSymbolicLink(link, "new");
        here.Write("added", "x");

        var found = await CompareAsync(here, archive);

        Assert.Equal(
            [
                "added Added file",
                "changed Changed content",
                "link Changed target old -> new",
                "opened Changed mode 0644 -> 0400",
                "removed Removed file",
            ],
            found.Where(one => one.Node == "pg-a" && one.Path != here.Folder)
                .Select(one => $"{Path.GetFileName(one.Path)} {one.Change} {string.Join(", ", one.What)}"));
        Assert.All(found, one => Assert.Equal(archive, one.ArchivePath));
        Assert.Equal(
            "@@ -2,7 +2,7 @@\n 2\n 3\n 4\n-5\n+five\n 6\n 7\n 8",
            found.First(one => one.Path.EndsWith("/changed", StringComparison.Ordinal)).Difference);
    }

    [RootFact]
    public async Task Two_archives_are_compared_without_the_nodes()
    {
        await using var here = new LocalConfiguration();
        here.Write("file", "old\n");
        var old = await here.BackUpAsync();
        here.Write("file", "new\n");
        var now = await here.BackUpAsync();
        here.Write("file", "newest\n");

        var outcome = await OfAllLines(here).WithArchiveAsync(old, now, here.Nodes.All, 2, CancellationToken.None);

        Assert.Equal(["pg-a", "pg-b"], outcome.Differences.Select(one => one.Node));
        Assert.All(outcome.Differences, one => Assert.Equal("@@ -1,1 +1,1 @@\n-old\n+new", one.Difference));
    }

    [RootFact]
    public async Task Before_a_restore_the_difference_is_seen_from_the_node()
    {
        await using var here = new LocalConfiguration();
        var kept = here.Write("kept", "old\n");
        var archive = await here.BackUpAsync();
        File.Delete(kept);
        here.Write("own", "x");

        var outcome = await here.Comparison.BeforeRestoreAsync(archive, [here.Nodes.Get("pg-a")], default);

        Assert.Equal(
            ["kept Added", "own Removed"],
            outcome.Differences.Where(one => one.Path != here.Folder)
                .Select(one => $"{Path.GetFileName(one.Path)} {one.Change}"));
    }

    [RootFact]
    public async Task A_twin_is_the_node_at_the_other_site_and_each_pair_is_compared_once()
    {
        await using var here = new LocalConfiguration();
        here.Write("file", "the same\n");

        var outcome = await here.Comparison.WithTwinsAsync(here.Nodes.All, 2, CancellationToken.None);

        Assert.Empty(outcome.Differences);
        Assert.Empty(outcome.Failures);
    }

    [RootFact]
    public async Task What_only_the_node_has_is_added_whether_it_is_compared_with_an_archive_or_its_twin()
    {
        await using var here = new LocalConfiguration();
        var archive = await here.BackUpAsync();
        here.Write("only-pg-a", "x");

        Assert.Contains(await CompareAsync(here, archive), IsAddedOnA);
        Assert.Contains(await WithTwinAsync("pg-a"), one => IsAddedOnA(one) && one.Twin == "pg-b");
        Assert.Contains(
            await WithTwinAsync("pg-b"), one => one is { Change: DrConfigurationChange.Removed, Twin: "pg-a" });

        async Task<IReadOnlyList<DrConfigurationDifference>> WithTwinAsync(string node) =>
            (await here.Comparison.WithTwinsAsync([here.Nodes.Get(node)], 2, CancellationToken.None)).Differences;

        static bool IsAddedOnA(DrConfigurationDifference one) =>
            one is { Node: "pg-a", Change: DrConfigurationChange.Added }
            && one.Path.EndsWith("/only-pg-a", StringComparison.Ordinal);
    }

    private static async Task<IReadOnlyList<DrConfigurationDifference>> CompareAsync(
        LocalConfiguration here, string archive)
    {
        var outcome = await OfAllLines(here).WithArchiveAsync(archive, null, here.Nodes.All, 2, CancellationToken.None);
        Assert.Empty(outcome.Failures);
        return outcome.Differences;
    }

    // These files are of no known service, so their lines are shown only on request.
    private static ConfigurationComparison OfAllLines(LocalConfiguration here) =>
        new(here.Archives) { ShowsAllLines = true };
}
