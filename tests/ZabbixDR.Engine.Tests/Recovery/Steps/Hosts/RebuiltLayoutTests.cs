using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Recovery.Steps.Configuration;

namespace ZabbixDR.Engine.Tests.Recovery.Steps.Hosts;

[Trait("Category", "Slow")]
public sealed class RebuiltLayoutTests
{
    private const string Wipe = "find . -mindepth 1 -delete";

    private const string Pigsty =
        """
        mkdir -p data/main/data data/main/bin data/main/log data/main/tmp data/backups wal opt/17/bin
        ln -s @/data/main pg; ln -s opt/17 pgsql; ln -s @/data/backups pg/backup; ln -s @/wal pg/data/pg_wal
        cp /usr/bin/true opt/17/bin/postgres; echo : | tee pg/bin/callback >pg/bin/pitr; chmod 755 pg/bin/*
        echo "shared_preload_libraries = 'auto_explain'" >pg/data/postgresql.conf
        truncate -s 65M pg/data/large pg/filler; echo x >pg/log/old; chown nobody pg/ pg/data
        """;

    private const string PigstySettings =
        """
        data_dir: @/pg/data
        config_dir: @/pg/data
        bin_dir: @/pgsql/bin
        on_start: @/pg/bin/callback
        dir: @/pg/log
        """;

    [RootFact]
    public async Task A_drawn_layout_is_rebuilt_as_it_was()
    {
        foreach (var seed in Enumerable.Range(0, Repeats.Of(regular: 10, extended: 100)))
        {
            await using var host = new LocalRebuild();
            var layout = new RandomLayout(seed);
            host.Configure(layout.Settings);
            await host.ShellAsync(layout.Script);
            var original = await host.FindAsync();
            await host.BackUpAsync();

            // A package or the operator may have made the top folders, also where the old host had links.
            var tops = seed % 2 == 0 ? "" : await host.ShellAsync("find . -maxdepth 1 -xtype d -printf '%p '");
            await host.ShellAsync($"{Wipe}; mkdir -p . {tops}");
            var (_, left) = await host.RebuildAsync();

            var rebuilt = await host.FindAsync();
            Assert.True(rebuilt == original && left == "", $"seed {seed}: {left}\n{original}\nbecame\n{rebuilt}");
        }
    }

    [RootFact]
    public async Task An_included_link_to_programs_or_data_is_archived_without_their_content()
    {
        await using var host = new LocalRebuild("pg", "licenses");
        await host.ShellAsync("ln -s /usr/share/common-licenses licenses");
        await BackUpPigstyAsync(host);

        await host.ShellAsync(Wipe);
        await host.RebuildAsync();

        Assert.Equal(
            "data data/backups data/main data/main/backup data/main/bin data/main/bin/callback data/main/bin/pitr "
                + "data/main/data data/main/log data/main/tmp licenses pg pgsql wal\n",
            await host.ShellAsync("find * | LC_ALL=C sort | xargs"));
        Assert.DoesNotContain(host.Archived.Entries, entry => entry.Path.Contains("common-licenses"));
        Assert.Equal(["auto_explain"], host.Archived.References!.Libraries);
        Assert.EndsWith("/data/pg_wal", Assert.Single(host.Archived.Layout!.DataLinks).Path);
        var needs = HostNeed.Of(host.Archived);
        Assert.Contains(needs, need => need is { Kind: "user", Name: "nobody", IsRequired: true });
        Assert.Contains(needs, need => $"{need}" == $"program {host.Root}/pgsql/bin/postgres");
    }

    [RootFact]
    public async Task A_link_that_came_after_the_archive_is_missing_and_another_owner_is_a_change()
    {
        await using var host = new LocalRebuild();
        await BackUpPigstyAsync(host);
        var fresh = await host.GapsAsync();

        await host.ShellAsync("ln -s opt/17 current; chown daemon pg/log");
        host.Configure(PigstySettings.Replace("pgsql", "current"));
        var later = await host.GapsAsync();

        Assert.Empty(fresh.Missing.Concat(fresh.Changed));
        Assert.Equal([$"the link {host.Root}/current"], later.Missing);
        Assert.EndsWith("and is a folder (daemon:root 0755)", Assert.Single(later.Changed));
    }

    [RootFact]
    public async Task A_new_folder_of_drop_ins_is_missing_only_if_it_has_one()
    {
        await using var host = new LocalRebuild();
        await BackUpPigstyAsync(host);

        await host.ShellAsync("mkdir etcd.service.d patroni.service.d; echo [Unit] >patroni.service.d/own.conf");
        await host.ShellAsync("echo [Service] >etcd.service.d/zabbixdr-enable.conf");
        host.Configure($"{PigstySettings}\ninclude_dir: @/etcd.service.d\ninclude_dir: @/patroni.service.d");

        var missing = (await host.GapsAsync()).Missing;
        Assert.Contains($"the folder {host.Root}/patroni.service.d", missing);
        Assert.DoesNotContain(missing, part => part.Contains("etcd.service.d", StringComparison.Ordinal));
    }

    [RootFact]
    public async Task A_folder_of_settings_that_is_too_large_is_named_and_an_excluded_data_directory_is_not()
    {
        await using var host = new LocalRebuild();
        await BackUpPigstyAsync(host);

        await host.ShellAsync("truncate -s 65M pg/tmp/large");
        host.Configure($"{PigstySettings}\ninclude_dir: @/pg/tmp\nPGDATA: @/pg/data");

        Assert.Equal([$"{host.Root}/data/main/tmp"], (await host.GapsAsync("pg/data")).LeftOut);
    }

    [RootFact]
    public async Task The_new_hosts_own_link_and_its_own_programs_stay_and_are_named()
    {
        await using var host = new LocalRebuild();
        await BackUpPigstyAsync(host);

        await host.ShellAsync($"{Wipe}; mkdir -p disk pgsql/bin; ln -s disk data");
        var (_, left) = await host.RebuildAsync();

        Assert.Equal("@/data as a folder (root:root 0755), @/pgsql as a link to opt/17", left);
        Assert.Equal("@/disk/main/bin/pitr\n@/pgsql/bin\n", await host.ShellAsync("readlink -e pg/bin/pitr pgsql/bin"));
    }

    [RootFact]
    public async Task Beside_a_working_service_no_link_is_pointed_back_at_older_data()
    {
        await using var host = new LocalRebuild();
        await BackUpPigstyAsync(host);

        await host.ShellAsync("mkdir data/upgraded; ln -sfT data/upgraded pg; rm pgsql");
        var (_, left) = await host.RebuildAsync(isInUse: true);

        Assert.Equal("@/pg as a link to @/data/main", left);
        Assert.Equal("data/upgraded\nopt/17\n", await host.ShellAsync("readlink pg pgsql"));
    }

    [RootFact]
    public async Task A_repository_in_the_place_of_a_link_is_not_moved_aside()
    {
        await using var host = new LocalRebuild();
        await BackUpPigstyAsync(host);

        await host.ShellAsync($"{Wipe}; mkdir -p pg/backup/archive");
        var (_, left) = await host.RebuildAsync(repository: "pg/backup");

        Assert.Equal("@/pg as a link to @/data/main", left);
        Assert.Equal("archive\n", await host.ShellAsync("ls pg/backup"));
    }

    [RootFact]
    public async Task A_site_that_only_the_new_host_has_enabled_is_named()
    {
        await using var host = new LocalRebuild("web");
        await host.ShellAsync("mkdir -p web/sites-enabled; cd web; touch zabbix; ln -s ../zabbix sites-enabled");
        await host.BackUpAsync();

        await host.ShellAsync("cd web; touch default; ln -s ../default sites-enabled");
        var (_, left) = await host.RebuildAsync();

        Assert.Equal("the removal of @/web/sites-enabled/default", left);
    }

    // Both sizes exceed one command and the list of a plan. Some of the files exist, with another content.
    [RootFact]
    public async Task Very_many_paths_are_restored_with_a_small_plan()
    {
        await using var host = new LocalRebuild("link", "single/*");
        var count = Repeats.Of(regular: 2500, extended: 50_000);
        await host.ShellAsync($"""
            mkdir many single; ln -s many link; touch "single/-it's a\b "
            for n in $(seq {count}); do echo $n >many/$n; done; for n in $(seq 500); do echo $n >single/$n; done
            """);
        var original = await host.FindAsync();
        await host.BackUpAsync();

        await host.ShellAsync($"{Wipe}; mkdir many; cd many; seq {count / 2} | xargs touch");
        var (step, left) = await host.RebuildAsync();

        Assert.Equal((original, ""), (await host.FindAsync(), left));
        Assert.All(step!.Folders, folder => Assert.InRange(folder.Paths.Count, 1, FolderToRestore.MostNamed));
    }

    private static async Task BackUpPigstyAsync(LocalRebuild host)
    {
        host.Configure(PigstySettings);
        await host.ShellAsync(Pigsty);
        await host.BackUpAsync();
    }
}
