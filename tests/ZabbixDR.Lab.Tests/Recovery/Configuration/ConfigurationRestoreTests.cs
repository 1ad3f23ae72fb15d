using System.Management.Automation;
using System.Net;

namespace ZabbixDR.Lab.Tests;

/// <summary>Configuration files that are lost or changed on running hosts, and come back from an archive.</summary>
[Collection(LabTestGroup.Name)]
public sealed class ConfigurationRestoreTests : IAsyncLifetime
{
    private const string ZabbixHost = "zbx-siteA";
    private const string Work = "find /etc /usr/lib/zabbix -name '.zabbixdr*' -prune";

    // What a backup covers on the lab's hosts, as far as it exists.
    private const string State = "for path in /etc/zabbix /etc/patroni /etc/pgbackrest /etc/etcd /etc/default/etcd "
        + "/etc/systemd/system/zabbix-server.service.d; do find $path -name '.zabbixdr*' -prune -o "
        + "-printf '%p %y %m %u:%g %l\\n' -type f -exec sha256sum {} + 2>/dev/null; done | sort";

    private readonly LabFixture _fixture;
    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-restore-").FullName;
    private readonly string? _stateHome = Environment.GetEnvironmentVariable("XDG_STATE_HOME");
    private string _archive = "";

    public ConfigurationRestoreTests(LabFixture fixture) => _fixture = fixture;

    private TwoSiteLab Lab => _fixture.Lab;

    public async ValueTask InitializeAsync()
    {
        Environment.SetEnvironmentVariable("XDG_STATE_HOME", _folder);
        _archive = Assert.Single(
            Run("param($d) Backup-DrConfiguration -Directory $d", _folder).As<DrConfigurationBackup>()).Path;
        await Lab.WaitHealthyAsync();
    }

    public async ValueTask DisposeAsync()
    {
        Run("param($a) Restore-DrConfiguration -ArchivePath $a -Confirm:$false", _archive);
        foreach (var host in Lab.Hosts)
        {
            await ShellAsync(
                host.Name, $"{Work} -exec rm -r {{}} +; rm -rf /var/lib/zabbixdr/lock /var/lib/zabbixdr/runs");
        }

        Environment.SetEnvironmentVariable("XDG_STATE_HOME", _stateHome);
        Directory.Delete(_folder, recursive: true);
        await Lab.WaitHealthyAsync();
    }

    [Fact]
    public async Task The_configuration_of_every_role_is_wiped_and_comes_back_and_the_services_run_on_it()
    {
        var leader = await Lab.LeaderAsync();
        var standby = leader == "pg-siteA" ? "pg-siteB" : "pg-siteA";
        (string Host, string Wiped, string Unit)[] roles =
        [
            ("etcd-1", "/etc/etcd /etc/default/etcd", "etcd"),
            (standby, "/etc/patroni/* /etc/pgbackrest", "patroni"),
            (ZabbixHost, "/etc/zabbix /etc/systemd/system/zabbix-server.service.d", "zabbix-server"),
        ];
        foreach (var (host, wiped, _) in roles)
        {
            await ShellAsync(host, $"rm -rf {wiped}");
        }

        var started = await Task.WhenAll(roles.Select(role => ProcessAsync(role.Host, role.Unit)));

        const string Script = "param($a) Restore-DrConfiguration -ArchivePath $a -RestartService -Confirm:$false";
        var restored = await RecoveryLoad.RequireAsync(Lab, 4_000, () => Run(Script, _archive));

        Assert.Equal(DrRunStatus.Succeeded, Assert.Single(restored.As<DrRun>()).Status);
        Assert.Empty(Compare());
        await Lab.WaitHealthyAsync();
        Assert.Equal(leader, await Lab.LeaderAsync());
        foreach (var ((host, _, unit), before) in roles.Zip(started))
        {
            Assert.NotEqual(before, await ProcessAsync(host, unit));
        }
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task Frontend_load_balancer_proxy_agent_and_name_server_lose_their_configuration_and_run_on_it_again()
    {
        const string Services = "haproxy named nginx php-fpm zabbix-agent zabbix-proxy zabbix-server";
        const string Wiped = "/etc/zabbix /etc/nginx /etc/php /etc/haproxy /etc/bind";
        var topology = _fixture.TopologyWith(
            "roles: [zabbix-server]",
            "roles: [zabbix-server, frontend, proxy]",
            "configuration:\n",
            "configuration:\n  include: ['frontend:/etc/haproxy', 'frontend:/etc/bind']\n");
        var frontends = await Lab.StartEdgeAsync();
        try
        {
            var archive = Assert.Single(
                Run("param($d, $t) Backup-DrConfiguration -Directory $d -Topology $t", _folder, topology)
                    .As<DrConfigurationBackup>()).Path;
            var before = await ProcessesAsync();
            await ShellAsync(ZabbixHost, $"rm -r {Wiped}");

            var run = Assert.Single(Run(
                "param($a, $t) Restore-DrConfiguration -ArchivePath $a -RestartService -Topology $t -Confirm:$false",
                archive,
                topology).As<DrRun>());

            Assert.Equal(DrRunStatus.Succeeded, run.Status);
            Assert.Empty(Run("param($a, $t) Compare-DrConfiguration -ArchivePath $a -Topology $t", archive, topology)
                .As<DrConfigurationDifference>());
            Assert.All(before.Zip(await ProcessesAsync()), pair => Assert.NotEqual(pair.First, pair.Second));
            await ShellAsync(ZabbixHost, $"systemctl is-active {Services}");
            await Lab.WaitHealthyAsync();
            var login = new PSCredential("Admin", new NetworkCredential("", "zabbix").SecurePassword);
            Assert.All(
                Run("param($c, $t) Test-ZabbixFrontend -Credential $c -Topology $t", login, frontends)
                    .As<ZabbixFrontend>(),
                frontend => Assert.Null(frontend.Reason));
        }
        finally
        {
            await Lab.StopEdgeAsync();
        }

        Task<string[]> ProcessesAsync() =>
            Task.WhenAll(Services.Split(' ').Select(unit => ProcessAsync(ZabbixHost, unit)));
    }

    [Fact]
    public async Task Its_operator_is_killed_in_the_middle_and_the_run_is_resumed_and_rolled_back()
    {
        foreach (var host in new[] { "pg-siteA", "pg-siteB" })
        {
            await ShellAsync(host, "rm -rf /etc/pgbackrest*");
        }

        // Its service is restarted at the end. So the run does not end before its operator does.
        await ShellAsync("zbx-siteB", "echo '# x' >>/etc/zabbix/zabbix_server.conf");
        var damaged = await StateAsync();
        var command = $"Restore-DrConfiguration -ArchivePath '{_archive}' -RestartService -Confirm:$false";
        await KilledOperator.RunUntilAsync(Lab, _folder, command, "restore-pg-siteB");
        var broken = Assert.Single(Run("Get-DrRun").As<DrRun>());

        var resumed = Run("param($id) Resume-DrRun $id -Confirm:$false", broken.Id);

        Assert.Equal(DrRunStatus.Succeeded, Assert.Single(resumed.As<DrRun>()).Status);
        Assert.Empty(Compare());
        Run("param($id) Undo-DrRun $id -Confirm:$false", broken.Id);
        Assert.Equal(damaged, await StateAsync());
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task Nodes_that_need_different_archives_are_restored_in_one_run()
    {
        var topology = _fixture.TopologyWith("directory: zabbix-config", $"directory: {_folder}");
        await ShellAsync(ZabbixHost, "rm /etc/zabbix/zabbix_server.conf");
        Run("param($t) Backup-DrConfiguration -Topology $t", topology);
        await ShellAsync("zbx-siteB", "echo x >>/etc/zabbix/zabbix_server.conf");

        var run = Run("param($t) Restore-DrConfiguration -Topology $t -Confirm:$false", topology);

        Assert.Equal(DrRunStatus.Succeeded, Assert.Single(run.As<DrRun>()).Status);
        Assert.Contains($"zabbix_server.conf of {ZabbixHost}", Assert.Single(
            run.Warnings, one => one.StartsWith("Newer archives", StringComparison.Ordinal)), StringComparison.Ordinal);
        Assert.Empty(Compare());
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task What_is_piped_is_restored_and_nothing_else()
    {
        await ShellAsync(
            ZabbixHost, "cd /etc/zabbix; echo x >>zabbix_server.conf; chmod 0600 zabbix_server.conf; mkdir own");
        await ShellAsync("zbx-siteB", "echo x >>/etc/zabbix/zabbix_server.conf");

        Run(
            "param($a) Compare-DrConfiguration -ArchivePath $a | Where-Object Node -eq zbx-siteA | "
                + "Restore-DrConfiguration -Confirm:$false",
            _archive);

        Assert.Equal(
            ["zbx-siteA Added /etc/zabbix/own", "zbx-siteB Changed /etc/zabbix/zabbix_server.conf"],
            Compare().Select(one => $"{one.Node} {one.Change} {one.Path}"));
        await ShellAsync(ZabbixHost, "rmdir /etc/zabbix/own");
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task The_archive_that_a_script_left_on_a_node_is_compared_and_restored_and_never_removed()
    {
        const string Name = "zabbix-config-20200314_030000.tar.gz";
        const string Place = "/var/backups/zabbix-config";
        var topology = _fixture.TopologyWith("directory: zabbix-config", $"directory: {_folder}");
        await ShellAsync(ZabbixHost, $"""
            set -e; mkdir -p {Place}/20200314_030000; cd {Place}
            rsync -a --relative /etc/zabbix/ 20200314_030000/zabbix-server/
            tar -czf {Name} --remove-files 20200314_030000
            echo '# x' >>/etc/zabbix/zabbix_server.conf
            """);
        try
        {
            Assert.Contains("stays", Assert.Single(Pipe("Remove-DrConfigurationBackup -Confirm:$false").Warnings));
            var found = Assert.Single(Pipe("Compare-DrConfiguration").As<DrConfigurationDifference>());
            Assert.Equal((ZabbixHost, "/etc/zabbix/zabbix_server.conf"), (found.Node, found.Path));

            Pipe("Restore-DrConfiguration -Confirm:$false");

            Assert.Empty(Compare());
        }
        finally
        {
            await ShellAsync(ZabbixHost, $"rm {Place}/{Name}");
        }

        ScriptRun Pipe(string command) => Run(
            $"param($t) Get-DrConfigurationBackup {Name} -Topology $t | Where-Object Node | {command} -Topology $t",
            topology);
    }

    [Fact]
    public async Task Asking_what_it_would_do_changes_nothing_and_shows_no_password()
    {
        await ShellAsync(ZabbixHost, "sed -i 's/^DBPassword=.*/DBPassword=another/' /etc/zabbix/zabbix_server.conf");
        var before = await StateAsync();

        Run("param($a) Restore-DrConfiguration -ArchivePath $a -WhatIf", _archive);

        Assert.Equal(before, await StateAsync());
        var found = Assert.Single(Compare());
        Assert.Contains("+DBPassword=********", found.Difference, StringComparison.Ordinal);
        Assert.DoesNotContain("another", found.Difference, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_missing_owner_is_reported_before_anything_is_changed()
    {
        await ShellAsync(ZabbixHost, "useradd gone; cd /etc/zabbix; echo x >theirs; chown gone theirs");
        var archive = Assert.Single(
            Run("param($d) Backup-DrConfiguration -Directory $d", _folder).As<DrConfigurationBackup>()).Path;
        await ShellAsync(ZabbixHost, "userdel gone; rm /etc/zabbix/theirs; echo x >>/etc/zabbix/zabbix_server.conf");
        var before = await StateAsync();

        var error = _fixture.Session.Run(
            "param($a) Restore-DrConfiguration -ArchivePath $a -Confirm:$false", archive).SingleError;

        Assert.StartsWith("ConfigurationOwnersMissing,", error.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Contains("user gone (", error.Exception.Message, StringComparison.Ordinal);
        Assert.Equal(before, await StateAsync());
    }

    private ScriptRun Run(string script, params object?[] arguments) =>
        _fixture.Session.Run(script, arguments).Require();

    private IReadOnlyList<DrConfigurationDifference> Compare() =>
        [.. Run("param($a) Compare-DrConfiguration -ArchivePath $a", _archive).As<DrConfigurationDifference>()];

    private async Task<string> StateAsync() =>
        string.Concat(await Task.WhenAll(Lab.Hosts.Select(host => ShellAsync(host.Name, State))));

    private Task<string> ProcessAsync(string host, string unit) =>
        ShellAsync(host, $"systemctl show --property=MainPID --value {unit}");

    private async Task<string> ShellAsync(string host, string script) =>
        (await Lab.ExecCheckedAsync(host, "sh", "-c", script)).Output;
}
