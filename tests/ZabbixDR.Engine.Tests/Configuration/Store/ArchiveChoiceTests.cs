using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Configuration.Store;

/// <summary>From which archive a node is restored, and which archives stay for that.</summary>
[Trait("Category", "Slow")]
public sealed class ArchiveChoiceTests
{
    [RootFact]
    public async Task Each_node_has_the_newest_archive_in_which_it_was_not_off()
    {
        await using var here = new LocalConfiguration();
        here.Write("file", "x");
        var both = await here.BackUpAsync();
        await here.BackUpAsync("pg-a");
        var newest = await here.BackUpAsync("pg-a");

        var found = await here.Archives.FindNewestAsync(here.Nodes.All, CancellationToken.None);

        Assert.Equal([(newest, "pg-a"), (both, "pg-b")], found.Select(one => (one.Path, one.Nodes.Single().Name)));
        Assert.Equal([null, $"Newer archives do not have the files of pg-b. Using this archive: {both}"],
            found.Select(one => one.Notice));
    }

    [RootFact]
    public async Task A_node_that_no_archive_has_is_looked_for_in_the_newest_one()
    {
        await using var here = new LocalConfiguration();
        here.Write("file", "x");
        await here.BackUpAsync("pg-a");
        var newest = await here.BackUpAsync("pg-a");

        var found = await here.Archives.FindNewestAsync([here.Nodes.Get("pg-b")], CancellationToken.None);

        Assert.Equal((newest, null), (Assert.Single(found).Path, found[0].Notice));
    }

    [RootFact]
    public async Task An_archive_without_a_main_file_that_an_older_one_has_is_not_the_newest_one()
    {
        await using var here = new LocalConfiguration();
        var (main, archives) = WithMainFile(here);
        var older = await here.BackUpAsync();
        File.Delete(main);
        var newest = await here.BackUpAsync();
        var last = await here.BackUpAsync("pg-a");

        var store = new ArchiveStore(archives, archives.Directory());
        var (kept, _) = await store.ListAsync(verify: false, default);
        var chosen = await store.ChooseAsync(kept.Skip(1), null, null, default);
        Assert.Equal([older], chosen.Spared.Select(backup => backup.Path));
        Assert.Equal([newest], chosen.Removable.Select(backup => backup.Path));
        Assert.Equal(last, kept[0].Path);

        var found = Assert.Single(await archives.FindNewestAsync(here.Nodes.All, CancellationToken.None));
        Assert.Equal((older, 2), (found.Path, found.Nodes.Count));
        Assert.Contains($"{main} of pg-b", found.Notice, StringComparison.Ordinal);
        Assert.Contains($"-ArchivePath {newest}", found.Notice, StringComparison.Ordinal);

        File.WriteAllText(main, "again");
        var repaired = await here.BackUpAsync();
        var now = Assert.Single(await archives.FindNewestAsync(here.Nodes.All, CancellationToken.None));
        Assert.Equal((repaired, null), (now.Path, now.Notice));
    }

    [RootFact]
    public async Task An_older_archive_is_no_better_if_it_lacks_as_many_main_files()
    {
        await using var here = new LocalConfiguration();
        var (main, archives) = WithMainFile(here);
        var patroni = here.Write("config.yml", "x");
        var topology = archives.Topology with { Patroni = archives.Topology.Patroni! with { ConfigFile = patroni } };
        archives = new ConfigurationArchives(topology, here.Nodes, new SecretReader(null));
        File.Delete(patroni);
        await here.BackUpAsync();
        File.Move(main, patroni);
        var newest = await here.BackUpAsync();

        var found = Assert.Single(await archives.FindNewestAsync(here.Nodes.All, CancellationToken.None));

        Assert.Equal((newest, null), (found.Path, found.Notice));
    }

    [RootFact]
    public async Task An_archive_from_the_future_is_the_oldest_one_everywhere()
    {
        await using var here = new LocalConfiguration();
        here.Write("file", "x");
        var older = await here.BackUpAsync();
        var newest = await here.BackUpAsync();
        var wrong = Path.Combine(Path.GetDirectoryName(newest)!, "zabbix-config-local-20990101T000000Z.tar.gz.enc");
        File.Copy(older, wrong);

        var found = Assert.Single(await here.Archives.FindNewestAsync(here.Nodes.All, CancellationToken.None));
        var (listed, _) = await new ArchiveStore(here.Archives, here.Archives.Directory()).ListAsync(false, default);

        Assert.Equal(newest, found.Path);
        Assert.Equal([newest, older, wrong], listed.Select(backup => backup.Path));
        Assert.Equal(newest, (await here.Archives.FindNewestAsync(here.Archives.Directory(), default))?.Path);
    }

    [RootFact]
    public async Task The_archives_of_another_deployment_are_not_taken_for_own_ones()
    {
        await using var here = new LocalConfiguration();
        here.Write("file", "x");
        var theirs = await here.BackUpAsync();
        var other = new ConfigurationArchives(
            here.Topology with { Name = "other" }, here.Nodes, new SecretReader(null));
        var comparison = new ConfigurationComparison(other);

        var refused = await Assert.ThrowsAsync<DrException>(
            () => comparison.WithArchiveAsync(theirs, null, here.Nodes.All, 2, CancellationToken.None));
        Assert.Equal("ConfigurationOfOtherDeployment", refused.Id);
        Assert.Contains("an archive of the deployment local", refused.Message, StringComparison.Ordinal);

        // "other 1" and "other_1" give the same names.
        File.Move(theirs, theirs.Replace("-local-", "-other-", StringComparison.Ordinal));
        var (listed, _) = await new ArchiveStore(other, other.Directory()).ListAsync(false, default);
        Assert.Empty(listed);
    }

    [RootFact]
    public async Task A_lost_main_file_is_reported_at_each_backup_and_no_other_file()
    {
        await using var here = new LocalConfiguration();
        var (main, archives) = WithMainFile(here);
        var other = here.Write("other", "x");
        var older = await here.BackUpAsync();
        await here.BackUpAsync("pg-b");
        File.Delete(main);
        File.Delete(other);

        for (var times = 0; times < 2; times++)
        {
            var outcome = await BackUpConfiguration.RunAsync(
                archives, archives.Directory(), false, 2, null, CancellationToken.None);

            Assert.Equal(2, outcome.Lost.Count);
            var lost = Assert.Single(
                outcome.Lost, one => one.StartsWith("pg-a no longer has", StringComparison.Ordinal));
            Assert.EndsWith($"-Path {main} -ArchivePath {older}", lost, StringComparison.Ordinal);
            Assert.Equal(DrConfigurationBackupStatus.Partial, outcome.Backup!.Status);

            var notices = await archives.DescribeAsync(
                new ArchiveOfNodes(outcome.Backup.Path, [here.Nodes.Get("pg-a")]), CancellationToken.None);
            Assert.EndsWith(
                $"not complete. pg-a: {main} was lost. {Path.GetFileName(older)} has it",
                Assert.Single(notices),
                StringComparison.Ordinal);
        }
    }

    private static (string Path, ConfigurationArchives Archives) WithMainFile(LocalConfiguration here)
    {
        var main = here.Write("pgbackrest.conf", "x");
        var topology = here.Topology with { PgBackRest = SimulatedTopology.Of.PgBackRest! with { ConfigFile = main } };
        return (main, new ConfigurationArchives(topology, here.Nodes, new SecretReader(null)));
    }
}
