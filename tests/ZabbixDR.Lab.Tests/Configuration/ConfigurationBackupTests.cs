using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace ZabbixDR.Lab.Tests;

[Collection(LabTestGroup.Name)]
public sealed class ConfigurationBackupTests(LabFixture fixture) : IDisposable
{
    private const string Host = "zbx-siteA";
    private const string BigFile = "/etc/zabbix/big";
    private const string Kept = "/srv/config-copies-test";
    private static readonly string[] s_places = ["etcd-1", "zbx-siteB"];
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("zabbixdr-config-");

    [Fact]
    public async Task Every_file_comes_back_as_the_host_has_it_whatever_its_name_mode_owner_and_kind()
    {
        await ShellAsync(Host, """
            mkdir -p /etc/zabbix/odd/sub && cd /etc/zabbix/odd
            echo space >'with space'; printf 'x' >"$(printf 'new\nline')"; echo ü >'zähler-日本.conf'; : >empty
            echo setuid >setuid; chmod 4750 setuid; chmod 1777 sub; echo psk >key.psk; chown 4711:zabbix key.psk; chmod 0400 key.psk
            ln -s ../zabbix_server.conf relative; ln -s /nowhere/at/all dangling; ln setuid hard; mkfifo pipe
            touch -d '2001-02-03 04:05:06.123456789Z' empty
            long=$(printf 'd%.0s' $(seq 120)); mkdir $long; echo deep >$long/$long
            """);
        try
        {
            var backup = Assert.Single(BackUp().Require().As<DrConfigurationBackup>());

            Assert.Equal(DrConfigurationBackupStatus.Complete, backup.Status);
            Assert.Equal(fixture.Lab.Hosts.Select(host => host.Name), backup.Nodes);
            Assert.Empty(backup.MissingNodes);
            Assert.StartsWith($"{backup.Sha256} ", await HereAsync("sha256sum", backup.Path), StringComparison.Ordinal);
            Assert.Equal($"600 {backup.Size}", (await HereAsync("stat", "-c", "%a %s", backup.Path)).Trim());

            var expanded = Directory.CreateDirectory(Path.Combine(_folder.FullName, "expanded")).FullName;
            await HereAsync(
                "tar", "--extract", "--gzip", "--preserve-permissions", "--same-owner", "--numeric-owner", "--file",
                backup.Path, "--directory", expanded);
            const string Attributes = "cd \"$0\" && find etc/zabbix \\( -type d -printf '%y %m %U:%G %T@ %p\\0' \\) -o "
                + "-printf '%y %m %U:%G %T@ %l %n %p\\0' | sort -z";
            const string Contents = "cd \"$0\" && find etc/zabbix -type f -print0 | sort -z | xargs -0 sha256sum -z";
            foreach (var question in new[] { Attributes, Contents })
            {
                var there = (await fixture.Lab.ExecCheckedAsync(Host, "sh", "-c", question, "/")).Output;
                var here = await HereAsync("sh", "-c", question, Path.Combine(expanded, Host));
                Assert.Equal(there.Split('\0'), here.Split('\0'));
            }
        }
        finally
        {
            await ShellAsync(Host, "rm -r /etc/zabbix/odd");
        }
    }

    [Fact]
    public async Task The_manifest_has_each_file_s_hash_and_what_each_node_was_asked()
    {
        var backup = Assert.Single(BackUp().Require().As<DrConfigurationBackup>());

        var manifest = JsonElement.Parse(
            await HereAsync(
                "tar", "--extract", "--gzip", "--to-stdout", "--file", backup.Path, "manifest.json"));
        Assert.Equal("lab", manifest.GetProperty("deployment").GetString());
        Assert.Equal(backup.CreatedAt, manifest.GetProperty("createdAt").GetDateTimeOffset());
        foreach (var node in manifest.GetProperty("nodes").EnumerateArray())
        {
            var name = node.GetProperty("name").GetString()!;
            var files = node.GetProperty("entries")
                .EnumerateArray().Where(entry => entry.GetProperty("type").GetString() == "File").ToList();
            var sums = await fixture.Lab.ExecCheckedAsync(
                name, ["sha256sum", "--", .. files.Select(file => file.GetProperty("path").GetString()!)]);
            Assert.Equal(
                sums.Output.TrimEnd('\n').Split('\n'),
                files.Select(
                    file => $"{file.GetProperty("sha256").GetString()}  {file.GetProperty("path").GetString()}"));
            var absent = node.GetProperty("absent").EnumerateArray().Select(path => path.GetString()!).ToList();
            foreach (var path in node.GetProperty("asked").EnumerateArray().Select(path => path.GetString()!))
            {
                // A path may have wildcards.
                const string Exists = "for path in $1; do test -e \"$path\" && exit; done; exit 1";
                var there = await fixture.Lab.ExecAsync(name, "sh", "-c", Exists, "sh", path);
                Assert.True(absent.Contains(path) != there.Succeeded, $"{name}:{path}");
            }
        }
    }

    [Fact]
    public async Task A_path_that_is_a_link_brings_what_it_leads_to()
    {
        await ShellAsync(
            Host,
            "mkdir -p /opt/alert /usr/lib/zabbix && echo x >/opt/alert/notify && cd /usr/lib/zabbix "
                + "&& { ! [ -d alertscripts ] || rmdir alertscripts; } && ln -s /opt/alert alertscripts");
        try
        {
            var backup = Assert.Single(BackUp().Require().As<DrConfigurationBackup>());

            var names = (await HereAsync("tar", "--list", "--gzip", "--file", backup.Path)).Split('\n');
            Assert.Contains($"{Host}/usr/lib/zabbix/alertscripts", names);
            Assert.Contains($"{Host}/opt/alert/notify", names);
        }
        finally
        {
            await ShellAsync(Host, "rm -r /opt/alert /usr/lib/zabbix/alertscripts");
        }
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_node_without_power_is_an_error_and_the_archive_of_the_others_says_partial()
    {
        var topology = fixture.TopologyWith("user: zabbixdr", "user: zabbixdr\n  connectTimeout: 8");
        await fixture.Lab.KillAsync("zbx-siteB");
        try
        {
            var run = BackUp(topology);

            AssertMissing(run, "zbx-siteB", "NodeTimedOut");
        }
        finally
        {
            await fixture.Lab.StartAsync("zbx-siteB");
            await fixture.Lab.WaitHealthyAsync();
        }
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_node_that_loses_its_power_while_it_is_read_costs_its_own_files_alone()
    {
        await ShellAsync(Host, $"truncate -s 20G {BigFile}");
        try
        {
            var running = Task.Run(() => BackUp());
            await UntilReadingAsync();
            await fixture.Lab.KillAsync(Host);

            AssertMissing(await running, Host, "ConfigurationStreamStalled");
        }
        finally
        {
            await fixture.Lab.StartAsync(Host);
            await ShellAsync(Host, $"rm {BigFile}");
            await fixture.Lab.WaitHealthyAsync();
        }
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_node_whose_sshd_hangs_while_it_is_read_is_abandoned()
    {
        await ShellAsync(Host, $"truncate -s 20G {BigFile}");
        try
        {
            var clock = Stopwatch.StartNew();
            var running = Task.Run(() => BackUp());
            await UntilReadingAsync();
            await fixture.Lab.HangAsync(Host);

            AssertMissing(await running, Host, "ConfigurationStreamStalled");
            Assert.True(clock.Elapsed < TimeSpan.FromSeconds(90), $"took {clock.Elapsed}");
        }
        finally
        {
            await fixture.Lab.ResumeAsync(Host);
            await ShellAsync(Host, $"rm {BigFile}");
        }
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_tar_that_is_killed_on_the_node_leaves_no_half_of_it_in_the_archive()
    {
        await ShellAsync(Host, $"truncate -s 20G {BigFile}");
        try
        {
            var running = Task.Run(() => BackUp());
            await UntilReadingAsync("kill -KILL $(pidof tar)");

            AssertMissing(await running, Host, "CommandFailed");
        }
        finally
        {
            await ShellAsync(Host, $"rm {BigFile}");
        }
    }

    [Fact]
    public async Task A_file_that_cannot_be_read_is_an_error_of_its_node_and_the_rest_is_kept()
    {
        // A write-only file of the kernel: root may open it, and reading gives EIO.
        await ShellAsync(
            Host,
            "touch /etc/zabbix/unreadable && mount --bind /sys/bus/cpu/uevent /etc/zabbix/unreadable && ! "
                + "cat /etc/zabbix/unreadable");
        try
        {
            var run = BackUp();

            var error = Assert.Single(run.Errors);
            Assert.Equal("ConfigurationIncomplete", Id(error));
            Assert.Equal(Host, error.TargetObject);
            Assert.Contains("/etc/zabbix/unreadable", error.Exception.Message, StringComparison.Ordinal);
            var backup = Assert.Single(run.As<DrConfigurationBackup>());
            Assert.Equal(DrConfigurationBackupStatus.Partial, backup.Status);
            Assert.Contains("/etc/zabbix/unreadable", backup.Reason, StringComparison.Ordinal);
            Assert.Empty(backup.MissingNodes);
            await HereAsync("tar", "--list", "--gzip", "--file", backup.Path, $"{Host}/etc/zabbix/zabbix_server.conf");
        }
        finally
        {
            await ShellAsync(Host, "umount /etc/zabbix/unreadable && rm /etc/zabbix/unreadable");
        }
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_file_that_changes_while_it_is_read_makes_the_archive_partial_and_not_corrupt()
    {
        await ShellAsync(
            Host,
            $"touch /run/grow; truncate -s 100M {BigFile}; "
                + $"(sh -c 'while [ -e /run/grow ]; do echo x >>{BigFile}; done' >/dev/null 2>&1 &)");
        try
        {
            var run = BackUp();

            var message = Assert.Single(run.Errors).Exception.Message;
            Assert.True(message.Contains($"{BigFile}: file changed as we read it", StringComparison.Ordinal), message);
            var backup = Assert.Single(run.As<DrConfigurationBackup>());
            Assert.Equal(DrConfigurationBackupStatus.Partial, backup.Status);
            await HereAsync("tar", "--list", "--gzip", "--file", backup.Path);
        }
        finally
        {
            await ShellAsync(Host, $"rm /run/grow; sleep 1; rm {BigFile}");
        }
    }

    [Fact]
    public async Task A_name_that_is_not_UTF_8_is_kept()
    {
        await ShellAsync(Host, "echo x >\"$(printf '/etc/zabbix/z\\344hler')\"");
        try
        {
            var backup = Assert.Single(BackUp().Require().As<DrConfigurationBackup>());

            var names = await HereAsync("tar", "--list", "--gzip", "--quoting-style=escape", "--file", backup.Path);
            Assert.Contains($"{Host}/etc/zabbix/z\\344hler", names.Split('\n'));
            Assert.Equal(DrConfigurationBackupStatus.Complete, Test(backup).Status);
        }
        finally
        {
            await ShellAsync(Host, "rm /etc/zabbix/z*hler");
        }
    }

    [Fact]
    public void A_user_who_may_not_become_root_gets_an_error_for_each_node_and_no_archive()
    {
        var run = BackUp(fixture.TopologyWith("user: zabbixdr", "user: nosudo"));

        Assert.Equal(fixture.Lab.Hosts.Select(host => host.Name), run.Errors.Select(error => error.TargetObject));
        Assert.All(run.Errors, error => Assert.Equal("BecomeRefused", Id(error)));
        Assert.Empty(run.Output);
        Assert.Empty(_folder.EnumerateFiles());
    }

    [Fact]
    public async Task A_full_disk_is_one_error_and_leaves_nothing()
    {
        await HereAsync("mount", "-t", "tmpfs", "-o", "size=96k", "tmpfs", _folder.FullName);
        try
        {
            var run = BackUp();

            Assert.Equal("ConfigurationDiskFull", Id(Assert.Single(run.Errors)));
            Assert.Contains(_folder.FullName, run.Errors[0].Exception.Message, StringComparison.Ordinal);
            Assert.Empty(run.Output);
            Assert.Empty(_folder.EnumerateFileSystemInfos());
        }
        finally
        {
            await HereAsync("umount", _folder.FullName);
        }
    }

    [Fact]
    public async Task Stopping_it_leaves_nothing_here_and_no_tar_there()
    {
        await ShellAsync(Host, $"truncate -s 20G {BigFile}");
        try
        {
            var (_, stopping) = fixture.Session.RunAndStop(
                UntilReadingAsync(), "param($d) Backup-DrConfiguration -Directory $d", _folder.FullName);

            Assert.True(stopping < TimeSpan.FromSeconds(2), $"took {stopping}");
            Assert.Empty(_folder.EnumerateFileSystemInfos());
            Assert.Equal(
                "gone\n",
                (await fixture.Lab.ExecCheckedAsync(
                    Host, "sh", "-c",
                    "for i in 1 2 3 4 5 6 7 8 9 10; do pidof tar || { echo gone; exit; }; sleep 0.5; done")).Output);
        }
        finally
        {
            await ShellAsync(Host, $"rm {BigFile}");
        }
    }

    [Fact]
    public void Asking_what_it_would_do_writes_nothing()
    {
        fixture.Session.Run("param($d) Backup-DrConfiguration -Directory $d -WhatIf", _folder.FullName).Require();

        Assert.Empty(_folder.EnumerateFileSystemInfos());
    }

    [Fact]
    public async Task A_script_that_stops_at_the_first_error_still_copies_the_partial_archive()
    {
        var topology = WithKeyAndCopies();
        var text = await File.ReadAllTextAsync(topology);
        const string Closed = "address: 10.77.1.31\n    sshPort: 1";
        await File.WriteAllTextAsync(topology, text.Replace("address: 10.77.1.31", Closed, StringComparison.Ordinal));
        try
        {
            Assert.NotNull(Run("Backup-DrConfiguration -ErrorAction Stop", topology).Terminated);

            Assert.All(await Task.WhenAll(s_places.Select(KeptOnAsync)), kept => Assert.NotEmpty(kept));
        }
        finally
        {
            await ForgetCopiesAsync();
        }
    }

    [Fact]
    public async Task An_encrypted_archive_is_copied_and_a_changed_copy_is_noticed()
    {
        var topology = WithKeyAndCopies();
        try
        {
            var backup = Assert.Single(Run("Backup-DrConfiguration", topology).Require().As<DrConfigurationBackup>());
            Assert.Equal(s_places, backup.Copies);
            Assert.True(backup.IsEncrypted);
            var copy = $"{Kept}/{Path.GetFileName(backup.Path)}";
            foreach (var place in s_places)
            {
                var sum = await fixture.Lab.ExecCheckedAsync(
                    place, "sh", "-c", "sha256sum \"$1\"; stat -c %U:%a \"$1\"", "sh", copy);
                Assert.Equal($"{backup.Sha256}  {copy}\nroot:600\n", sum.Output);
            }

            await fixture.Lab.ExecCheckedAsync(s_places[0], "sh", "-c", "printf x >>\"$1\"", "sh", copy);
            var tested = Run("Get-DrConfigurationBackup -Topology $t | Test-DrConfigurationBackup", topology)
                .Require().As<DrConfigurationBackup>().Where(one => one.HasManifest).ToList();

            Assert.Equal([null, .. s_places], tested.Select(one => one.Node));
            Assert.Equal(
                [
                    DrConfigurationBackupStatus.Complete,
                    DrConfigurationBackupStatus.Damaged,
                    DrConfigurationBackupStatus.Complete,
                ],
                tested.Select(one => one.Status));
        }
        finally
        {
            await ForgetCopiesAsync();
        }
    }

    [Fact]
    public async Task A_copy_on_a_node_serves_where_this_machine_has_no_archive()
    {
        const string Copy =
            "Get-DrConfigurationBackup -Topology $t | Where-Object Node -eq etcd-1 | Where-Object HasManifest | ";
        var topology = WithKeyAndCopies();
        await ShellAsync(Host, "echo x >/etc/zabbix/new");
        try
        {
            var backup = Assert.Single(Run("Backup-DrConfiguration", topology).Require().As<DrConfigurationBackup>());
            File.Delete(backup.Path);
            await ShellAsync(Host, "echo y >/etc/zabbix/new");

            Run($"{Copy} Restore-DrConfiguration -WhatIf", topology).Require();
            Assert.Contains($"{Host} /etc/zabbix/new: Changed", fixture.Session.Shown.Last(), StringComparison.Ordinal);
            Assert.False(File.Exists(backup.Path));
            var found = Run($"{Copy} Compare-DrConfiguration", topology).Require().As<DrConfigurationDifference>();

            Assert.Equal(("/etc/zabbix/new", backup.Path), (Assert.Single(found).Path, found[0].ArchivePath));
            var fetched = Run($"Test-DrConfigurationBackup '{backup.Path}'", topology).As<DrConfigurationBackup>();
            Assert.Equal(backup.Sha256, Assert.Single(fetched).Sha256);
        }
        finally
        {
            await ForgetCopiesAsync();
            await ShellAsync(Host, "rm -f /etc/zabbix/new");
        }
    }

    [Fact]
    public async Task What_is_older_than_keepDays_goes_in_every_place_and_the_last_complete_archive_stays()
    {
        var topology = WithKeyAndCopies();
        try
        {
            var first = Assert.Single(Run("Backup-DrConfiguration", topology).Require().As<DrConfigurationBackup>());
            var (name, old) = (Path.GetFileName(first.Path), "zabbix-config-lab-20200101T000000Z.tar.gz.enc");
            foreach (var place in s_places)
            {
                await fixture.Lab.ExecCheckedAsync(place, "cp", $"{Kept}/{name}", $"{Kept}/{old}");
            }

            // The first place has nothing but an old one that is whole.
            await fixture.Lab.ExecCheckedAsync(s_places[0], "rm", $"{Kept}/{name}");
            var spared = Run("Remove-DrConfigurationBackup -OlderThan 1d -Confirm:$false", topology).Require();
            var warning = Assert.Single(spared.Warnings);
            Assert.StartsWith($"{s_places[0]}:{Kept}/{old} stays", warning, StringComparison.Ordinal);
            Assert.Equal(s_places[1], Assert.Single(spared.As<DrConfigurationBackup>()).Node);

            var next = Assert.Single(Run("Backup-DrConfiguration", topology).Require().As<DrConfigurationBackup>());

            Assert.Equal([Path.GetFileName(next.Path)], await KeptOnAsync(s_places[0]));
            Assert.Equal([name, Path.GetFileName(next.Path)], await KeptOnAsync(s_places[1]));
            Assert.Equal(
                [Path.Combine(_folder.FullName, ".zabbixdr-keep-days-archives-lab"), first.Path, next.Path],
                _folder.EnumerateFiles().Select(file => file.FullName).Order(StringComparer.Ordinal));
        }
        finally
        {
            await ForgetCopiesAsync();
        }
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task Old_archives_go_also_after_a_partial_backup_and_the_last_complete_one_stays()
    {
        const string Main = "/etc/zabbix/zabbix_server.conf";
        var topology = WithKeyAndCopies();
        try
        {
            var first = Assert.Single(Run("Backup-DrConfiguration", topology).Require().As<DrConfigurationBackup>());
            var (name, old) = (Path.GetFileName(first.Path), "zabbix-config-lab-20200101T000000Z.tar.gz.enc");
            await fixture.Lab.ExecCheckedAsync(s_places[0], "cp", $"{Kept}/{name}", $"{Kept}/{old}");
            await ShellAsync(Host, $"mv {Main} /root/lost");

            var next = Assert.Single(Run("Backup-DrConfiguration", topology).Require().As<DrConfigurationBackup>());

            Assert.Equal(DrConfigurationBackupStatus.Partial, next.Status);
            Assert.Equal([name, Path.GetFileName(next.Path)], await KeptOnAsync(s_places[0]));
        }
        finally
        {
            await ForgetCopiesAsync();
            await ShellAsync(Host, $"[ ! -e /root/lost ] || mv /root/lost {Main}");
        }
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task Host_keys_are_in_the_archive_only_if_asked_for()
    {
        const string Command = "param($d) Backup-DrConfiguration -Directory $d";
        var with = fixture.Session.Run($"{Command} -IncludeHostKey", _folder.FullName).Require();

        Assert.Contains("/etc/ssh/ssh_host_ed25519_key", await NamesInAsync(with), StringComparison.Ordinal);
        Assert.DoesNotContain("/ssh_host_", await NamesInAsync(BackUp().Require()), StringComparison.Ordinal);

        Task<string> NamesInAsync(ScriptRun run) =>
            HereAsync("tar", "--list", "--gzip", "--file", Assert.Single(run.As<DrConfigurationBackup>()).Path);
    }

    [Fact]
    public async Task The_manifest_says_what_a_rebuild_must_install_enable_and_create()
    {
        var backup = Assert.Single(BackUp().Require().As<DrConfigurationBackup>());

        var text = await HereAsync(
            "tar", "--extract", "--gzip", "--to-stdout", "--file", backup.Path, "manifest.json");
        var manifest = JsonElement.Parse(text);
        var node = manifest.GetProperty("nodes").EnumerateArray()
            .Single(one => one.GetProperty("name").GetString() == "pg-siteA");
        var facts = node.GetProperty("facts");
        Assert.Equal(
            (await ShellAsync("pg-siteA", "uname -n")).Output.Trim(), facts.GetProperty("hostName").GetString());
        Assert.Contains("patroni.service", Texts("enabledUnits"));
        // The lab's hosts in the shape of Rocky Linux 9 have no package manager.
        var isDebian = (await fixture.Lab.ExecAsync("pg-siteA", "sh", "-c", "command -v dpkg-query")).Succeeded;
        Assert.Equal(
            isDebian, Texts("packages").Any(package => package.StartsWith("pgbackrest ", StringComparison.Ordinal)));
        Assert.Contains(Texts("users"), user => user.StartsWith("postgres:x:", StringComparison.Ordinal));
        Assert.Contains(Texts("groups"), group => group.StartsWith("postgres:x:", StringComparison.Ordinal));
        var paths = node.GetProperty("entries").EnumerateArray().Select(entry => entry.GetProperty("path").GetString());
        string[] needed =
        [
            "/etc/hosts", "/etc/sudoers.d/zabbixdr", fixture.Lab.HostPaths.PatroniFile,
            .. fixture.Lab.Plan.Generation.IsReference
                ? new[] { "/etc/pgbouncer/userlist.txt", "/usr/local/bin/zabbix-config-backup.sh" }
                : [$"{fixture.Lab.HostPaths.PostgresConfig}/pg_hba.conf"],
            .. isDebian ? ["/etc/postgresql-common/createcluster.conf"] : Array.Empty<string>(),
        ];
        Assert.Empty(needed.Except(paths));

        IEnumerable<string> Texts(string name) =>
            facts.GetProperty(name).EnumerateArray().Select(text => text.GetString()!);
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private string WithKeyAndCopies()
    {
        var key = Path.Combine(_folder.CreateSubdirectory(".key").FullName, "key");
        File.WriteAllText(key, new string('k', 64));
        File.SetUnixFileMode(key, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return fixture.TopologyWith(
            "directory: zabbix-config",
            $"directory: {_folder.FullName}\n  key: file:{key}\n  copies: [{string.Join(", ", s_places)}]\n"
                + $"  nodeDirectory: {Kept}");
    }

    private ScriptRun Run(string command, string topology) =>
        fixture.Session.Run($"param($t) {command} -Topology $t", topology);

    private DrConfigurationBackup Test(DrConfigurationBackup backup) =>
        Assert.Single(fixture.Session.Run("param($p) Test-DrConfigurationBackup $p", backup.Path)
            .Require().As<DrConfigurationBackup>());

    private async Task<string[]> KeptOnAsync(string place) =>
        (await fixture.Lab.ExecCheckedAsync(place, "ls", Kept)).Output
            .Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private async Task ForgetCopiesAsync() =>
        await Task.WhenAll(s_places.Select(place => fixture.Lab.ExecCheckedAsync(place, "rm", "-rf", Kept)));

    private ScriptRun BackUp(string? topology = null) => fixture.Session.Run(
        "param($d, $t) if ($t) { Backup-DrConfiguration -Directory $d -Topology $t } "
            + "else { Backup-DrConfiguration -Directory $d }",
        _folder.FullName,
        topology);

    private void AssertMissing(ScriptRun run, string node, string id)
    {
        var error = Assert.Single(run.Errors);
        Assert.Equal(id, Id(error));
        Assert.Equal(node, error.TargetObject);
        var backup = Assert.Single(run.As<DrConfigurationBackup>());
        Assert.Equal(DrConfigurationBackupStatus.Partial, backup.Status);
        Assert.Equal([node], backup.MissingNodes);
        Assert.Contains(node, backup.Reason, StringComparison.Ordinal);
        var names = HereAsync("tar", "--list", "--gzip", "--file", backup.Path)
            .GetAwaiter().GetResult().Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(
            fixture.Lab.Hosts.Select(host => host.Name).Where(name => name != node),
            names.Skip(1).Select(name => name.Split('/')[0]).Distinct());
        Assert.Equal(backup.Path, Assert.Single(_folder.EnumerateFileSystemInfos()).FullName);
    }

    // A sparse file is read within seconds: the wait must not add any.
    private async Task UntilReadingAsync(string then = ":") => await fixture.Lab.ExecCheckedAsync(
        Host, "sh", "-c", $"for i in $(seq 600); do pidof tar && {{ {then}; exit; }}; sleep 0.1; done; exit 1");

    private static string Id(System.Management.Automation.ErrorRecord error) =>
        Regex.Replace(error.FullyQualifiedErrorId, ",.*", "");

    private Task<CommandOutcome> ShellAsync(string host, string script) =>
        fixture.Lab.ExecCheckedAsync(host, "sh", "-ec", script);

    private static async Task<string> HereAsync(string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["LC_ALL"] = "C" },
        })!;
        var error = process.StandardError.ReadToEndAsync();
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, $"{program} {string.Join(' ', arguments)}: {await error}");
        return output;
    }
}
