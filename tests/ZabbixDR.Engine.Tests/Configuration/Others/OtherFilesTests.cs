using System.Text.RegularExpressions;
using ZabbixDR.Engine.Checks.Readiness.Configuration;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Configuration.Others;
using ZabbixDR.Engine.Recovery.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Tests.Recovery.Steps.Hosts;

namespace ZabbixDR.Engine.Tests.Configuration.Others;

public sealed class OtherFilesTests
{
    [RootFact]
    public async Task The_archive_has_the_administrators_files_without_keys_and_generated_files()
    {
        await using var host = new LocalRebuild();
        await host.ShellAsync("""
            mkdir -p app/__pycache__ app/.zabbixdr-run; mkfifo app/pipe; ln -s /etc/alternatives/awk app/awk
            touch 'app/a "b" ü' app/__pycache__/a.pyc app/.zabbixdr-run/old app/ssh_host_rsa_key app/shadow.png
            echo 1 >app/one; ln app/one app/two; ln -s one app/link
            cp ../key app/key; ln app/key app/linked-key
            """);

        await host.BackUpAsync(withOthers: true);

        Assert.Equal(["a \"b\" ü", "link", "one", "shadow.png", "two"], Names(host.Archived.Others!.Entries));
        Assert.Empty(host.Archived.Others.LeftOut);
    }

    [RootFact]
    public async Task Each_copy_of_a_password_hash_or_a_key_is_left_out_and_named()
    {
        await using var host = new LocalRebuild();
        await host.ShellAsync("""
            hash=$(openssl passwd -6 word); echo "root:$hash:19000:0:99999:7:::" >accounts; ln accounts linked
            echo "ann:1000:2:$hash,$hash" >history; echo "  passwd: $hash" >cloud.cfg; echo "K=$(cat ../key)" >variables
            seq 300000 | cat - accounts >large; gzip <accounts >accounts.gz; tar -czf etc.tgz large; touch etc.tar.xz
            touch ssh_host_rsa_key; tar -cf ssh.tar ssh_host_rsa_key; seq 9 | gzip >kept.gz; echo '$1$2 $6$x' >kept.sh
            head -c 20 kept.gz >kept-short.gz; head -c 70M /dev/zero | gzip >huge.gz
            """);

        await host.BackUpAsync(withOthers: true);

        Assert.Equal(["kept-short.gz", "kept.gz", "kept.sh"], Names(host.Archived.Others!.Entries));
        Assert.Equal(
            "accounts accounts.gz cloud.cfg etc.tar.xz etc.tgz history huge.gz large linked ssh.tar variables",
            string.Join(' ', host.Archived.Others.LeftOut.Select(one => UnixPath.Name(one.Path))));
        var withKey = Assert.Single(host.Archived.Others.LeftOut, one => !one.CanInclude);
        Assert.Equal($"{host.Root}/variables", withKey.Path);
        var (_, tasks) = await OtherFilesLeft.FindAsync(host.Session, host.Source, default);
        Assert.Matches("has left out .*/huge.gz", Assert.Single(tasks));
    }

    [RootFact]
    public async Task A_folder_that_a_group_can_write_is_restored_only_where_it_is_missing()
    {
        await using var host = new LocalRebuild();
        await host.ShellAsync("install -d -g daemon -m 2775 lost there; touch lost/a there/b");
        await host.BackUpAsync(withOthers: true);
        await host.ShellAsync("rm -r lost there/b");

        var (left, tasks) = await OtherFilesLeft.FindAsync(host.Session, host.Source, default);
        var archives = await host.Session.Configuration.FindNewestAsync(host.Session.Nodes.All, default);
        var found = await new FilesToRestore([], []) { OnlyOthers = true }.FindAsync(host.Session, archives, default);

        Assert.Equal([$"{host.Root}/lost/a"], left.Paths);
        Assert.Equal([$"{host.Root}/lost", $"{host.Root}/lost/a"], found.Differences.Select(one => one.Path));
        Assert.Matches("there/b: several accounts .* unpack", tasks[^1]);
    }

    [RootFact]
    public async Task Unpacking_the_folder_of_a_node_by_hand_gives_none_of_its_other_files()
    {
        await using var host = new LocalRebuild("included");
        await host.ShellAsync("touch included other");
        await host.BackUpAsync(withOthers: true);

        var names = await host.ShellAsync($"""
            tail -n +2 {host.Source.Archive.Path} |
                openssl enc -d -aes-256-cbc -pbkdf2 -iter 10000 -md sha256 -pass file:../key | tar -tz | grep '/host/.'
            """);

        Assert.Equal("pg-a@/included\npg-a+other@/other\n", names);
    }

    [RootFact]
    public async Task Files_that_vanish_or_change_during_a_backup_leave_it_complete()
    {
        await using var host = new LocalRebuild();
        var churn = host.ShellAsync("""
            touch own; until [ -e stop ]; do mkdir d; seq 20000 >d/a; seq 20000 >b; : >b; rm -r d; done
            """);

        try
        {
            await host.BackUpAsync(withOthers: true);
        }
        finally
        {
            await host.ShellAsync("touch stop");
            await churn;
        }

        Assert.Contains("own", Names(host.Archived.Others!.Entries));
    }

    [RootFact]
    public async Task Either_advised_setting_ends_the_warning_about_a_large_environment()
    {
        await using var host = new LocalRebuild();
        await host.ShellAsync("mkdir 'my [v]env'; touch own 'my [v]env/pyvenv.cfg'; truncate -s 33M 'my [v]env/big'");
        await host.BackUpAsync(withOthers: true);
        var warning = Assert.Single(ConfigurationOmissions.Of("pg-a", host.Archived.Others, "/"));
        Assert.Equal(CheckStatus.Warn, warning.Status);
        Assert.Contains($"{host.Root}/my [v]env (over the limit", warning.Finding, StringComparison.Ordinal);

        await host.BackUpAsync(withOthers: true, old => old with { Include = [Advised("include")] });
        Assert.Equal((CheckStatus.Pass, true), Outcome());
        await host.BackUpAsync(withOthers: true, old => old with { Exclude = [.. old.Exclude, Advised("exclude")] });
        Assert.Equal((CheckStatus.Pass, false), Outcome());

        string Advised(string key) =>
            Regex.Match(warning.Remediation!, $"add \"([^\"]+)\" to configuration.{key}").Groups[1].Value;

        (CheckStatus, bool IsArchived) Outcome() => (
            Assert.Single(ConfigurationOmissions.Of("pg-a", host.Archived.Others, "/")).Status,
            Names(host.Archived.AllEntries()).Contains("big"));
    }

    [RootFact]
    public async Task A_rebuild_only_lists_the_other_files_and_only_a_restore_that_asks_for_them_takes_them()
    {
        await using var host = new LocalRebuild("included");
        await host.ShellAsync("mkdir app; echo 1 | tee included same app/lost; echo 'login hunter2' >changed");
        await host.BackUpAsync(withOthers: true);
        await host.ShellAsync("rm -r included app; echo 'login hunter3' >changed");
        var archives = await host.Session.Configuration.FindNewestAsync(host.Session.Nodes.All, default);
        Assert.Equal(["included"], await ChosenAsync(new([], [])));
        Assert.Equal(["app", "lost", "changed"], await ChosenAsync(new([], []) { OnlyOthers = true }));
        var named = $"{host.Root}/changed";
        Assert.Equal(["changed"], await ChosenAsync(new([], [new(named, named.Equals)])));

        var (_, warned) = await host.RebuildAsync();

        Assert.Equal("", warned);
        Assert.Equal("changed\nincluded\nsame\nlogin hunter3\n", await host.ShellAsync("ls; cat changed"));
        var (left, _) = await OtherFilesLeft.FindAsync(host.Session, host.Source, default);
        Assert.Equal([$"{host.Root}/app/lost", $"{host.Root}/changed"], left.Paths);
        var comparison = new ConfigurationComparison(host.Session.Configuration) { OfOthers = true };
        var found = await comparison.WithArchiveAsync(archives[0].Path, null, host.Session.Nodes.All, 1, default);
        Assert.Equal([null, null, null], found.Differences.Select(one => one.Difference));

        async Task<IEnumerable<string>> ChosenAsync(FilesToRestore files) =>
            (await files.FindAsync(host.Session, archives, default)).Differences.Select(one => UnixPath.Name(one.Path));
    }

    [Theory]
    [InlineData("/etc/passwd /etc/hostname /etc/machine-id /etc/netplan/50.yaml /etc/systemd/network/a.network", true)]
    [InlineData("/etc/NetworkManager/system-connections/a /etc/crypttab /etc/lvm/lvm.conf /etc/default/grub", true)]
    [InlineData("/etc/pam.d/sshd /etc/sudoers /etc/ssh/sshrc /etc/sssd/sssd.conf /etc/security/access.conf", true)]
    [InlineData("/etc/postfix/main.cf /etc/init.d/own /etc/ld.so.conf.d/oracle.conf /opt/app/passwd", false)]
    public void The_files_of_identity_network_disks_and_logins_are_distinguished(string paths, bool expected) =>
        Assert.All(paths.Split(' '), path => Assert.Equal(
            expected, OtherFiles.IsOfHost(new(path, ManifestEntryType.File, 0, "", "", "", 0, 0, default, "", null))));

    private static List<string> Names(IEnumerable<ManifestEntry> entries) =>
        [.. entries.Where(one => one.Type != ManifestEntryType.Directory).Select(one => UnixPath.Name(one.Path))];
}
