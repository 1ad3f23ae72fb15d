using System.Text.Json.Nodes;

namespace ZabbixDR.Lab.Tests;

/// <summary>etcd made a fresh cluster for Patroni, proven by etcdctl, patronictl and psql.</summary>
[Collection(LabTestGroup.Name)]
public sealed class EtcdFreshTests : IAsyncLifetime
{
    private const string Scope = "/service/zabbix-cluster";
    private static readonly string[] s_members = ["etcd-1", "etcd-2", "etcd-3"];
    private readonly LabFixture _fixture;
    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-fresh-").FullName;
    private readonly string? _stateHome = Environment.GetEnvironmentVariable("XDG_STATE_HOME");
    private string _leader = "";
    private string _configuration = "";

    public EtcdFreshTests(LabFixture fixture) => _fixture = fixture;

    private TwoSiteLab Lab => _fixture.Lab;

    private string Data => Lab.HostPaths.EtcdData;

    private string[] Servers => [.. Lab.Hosts.Where(host => host.Has("postgres")).Select(host => host.Name)];

    private string Password => File.ReadAllText(Path.Combine(Lab.OperatorFolder, "etcd-root-password")).Trim();

    // Failsafe mode is not in the lab's bootstrap configuration: it is there afterwards only where the configuration
    // was carried over. And the primary writes on without etcd.
    public async ValueTask InitializeAsync()
    {
        Environment.SetEnvironmentVariable("XDG_STATE_HOME", _folder);
        _leader = await Lab.LeaderAsync();
        await EtcdctlAsync("del", "--prefix", "/zabbixdr");
        await Lab.ExecCheckedAsync(
            _leader, "patronictl", "edit-config", "-s", "failsafe_mode=true", "--force");
        await EtcdctlAsync("user", "add", "watcher:seen");
        await EtcdctlAsync("role", "add", "looks");
        await EtcdctlAsync("role", "grant-permission", "--prefix=true", "looks", "read", $"{Scope}/");
        await EtcdctlAsync("user", "grant-role", "watcher", "looks");
        _configuration = await EtcdctlAsync("get", "--print-value-only", $"{Scope}/config");
        Assert.Contains("failsafe_mode", _configuration, StringComparison.Ordinal);
    }

    public async ValueTask DisposeAsync()
    {
        Environment.SetEnvironmentVariable("XDG_STATE_HOME", _stateHome);
        Directory.Delete(_folder, recursive: true);
        foreach (var host in Lab.Hosts)
        {
            await Lab.ExecCheckedAsync(
                host.Name, "sh", "-c",
                $"rm -rf {Data}/member.before-* {Data}/member.undone-* /var/lib/zabbixdr/lock /var/lib/zabbixdr/runs");
        }

        await Lab.WaitHealthyAsync();
        await Lab.ExecAsync("etcd-1", "etcdctl", "user", "delete", "watcher");
        await Lab.ExecAsync("etcd-1", "etcdctl", "role", "delete", "looks");
        await Lab.ExecCheckedAsync(
            await Lab.LeaderAsync(), "patronictl", "edit-config", "-s",
            $"failsafe_mode={(Lab.Plan.Generation.IsReference ? "true" : "null")}", "--force");
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task Three_members_that_lost_their_data_come_back_with_users_and_Patronis_configuration_alone()
    {
        var snapshot = Save();
        await EtcdctlAsync("put", $"{Scope}/failover", """{"leader":"nobody"}""");
        await DestroyAsync();

        var run = Assert.Single(
            _fixture.Session.Run("param($s) $s | Restore-EtcdSnapshot -Fresh -Confirm:$false", snapshot)
                .Require().As<DrRun>());

        Assert.Equal(DrRunStatus.Succeeded, run.Status);
        await IsFreshAsync();
        Assert.Contains("watcher", await EtcdctlAsync("user", "list"), StringComparison.Ordinal);
        Assert.Contains(
            "failsafe_mode",
            (await Lab.AsNoEtcdUserAsync($"etcdctl --user watcher:seen get --print-value-only {Scope}/config")).Output,
            StringComparison.Ordinal);
        Assert.False((await Lab.AsNoEtcdUserAsync($"etcdctl --user watcher:seen put {Scope}/config x")).Succeeded);
        Assert.Equal("", await EtcdctlAsync("get", $"{Scope}/failover"));
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task After_a_reboot_without_etcd_the_server_with_the_newest_data_leads()
    {
        _fixture.Session.Run("Save-EtcdSnapshot").Require();
        await Lab.QueryAsync(_leader, "zabbix", "CREATE TABLE before_reboot AS SELECT generate_series(1, 100)");
        try
        {
            await DestroyAsync();
            await Task.WhenAll(Servers.Select(server => Lab.KillAsync(server)));
            await Task.WhenAll(Servers.Select(server => Lab.StartAsync(server)));

            var scenario = Assert.Single(_fixture.Session.Run("Get-DrScenario").Require().As<DrScenario>());
            _fixture.Session.Run($"{scenario.Next} -Confirm:$false").Require();

            Assert.Contains($"{_leader} has the newest data", scenario.Loses, StringComparison.Ordinal);
            await IsFreshAsync();
            Assert.Equal("100", await Lab.QueryAsync(_leader, "zabbix", "SELECT count(*) FROM before_reboot"));
        }
        finally
        {
            await Lab.ResetAsync();
        }
    }

    [Fact]
    public async Task Keys_of_others_and_a_snapshot_with_older_users_are_refused_with_nothing_changed()
    {
        var snapshot = Save();
        await EtcdctlAsync("put", "/registry/pods/one", "theirs");
        AssertRefused("EtcdServesOthers", "keys outside /service/zabbix-cluster: /registry/pods/one");
        _fixture.Session.Run(
            "param($s) $s | Restore-EtcdSnapshot -Fresh -Accept OtherKeysLost, OldUsers -WhatIf", snapshot)
            .Require();
        Assert.Contains(
            "etcdctl del '' --from-key=true", string.Join('\n', _fixture.Session.Shown), StringComparison.Ordinal);

        // Where etcd does not answer, the snapshot tells.
        var theirs = Save();
        Assert.Contains(
            "/registry/pods",
            Assert.Single(_fixture.Session.Run("param($s) $s | Test-EtcdSnapshot", theirs)
                .Require().As<EtcdSnapshotCheck>()).Folders);
        await EtcdctlAsync("del", "/registry/pods/one");

        // A password alone, which nobody can read. etcd 3.4 does not tell of that; it shows a changed role.
        var change = (await EtcdctlAsync("version")).Contains("version: 3.4", StringComparison.Ordinal)
            ? "etcdctl user revoke-role watcher looks"
            : "echo another | etcdctl user passwd watcher --interactive=false";
        await Lab.ExecCheckedAsync("etcd-1", "sh", "-c", change);
        AssertRefused("SnapshotUsersOld", "or a password were changed after");
        Assert.Empty(_fixture.Session.Run("Get-DrRun").Require().Output);

        void AssertRefused(string id, string said)
        {
            var error = _fixture.Session.Run(
                "param($s) $s | Restore-EtcdSnapshot -Fresh -Confirm:$false", snapshot).SingleError;
            Assert.Equal(id, error.FullyQualifiedErrorId.Split(',')[0]);
            Assert.Contains(said, error.Exception.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task Without_a_snapshot_force_sets_up_the_topologys_user_and_Patronis_own()
    {
        if (!Lab.Plan.Generation.IsReference)
        {
            await EtcdctlAsync("user", "add", "patroni:patronis");
            await EtcdctlAsync("role", "add", "patroni");
            await EtcdctlAsync("role", "grant-permission", "--prefix=true", "patroni", "readwrite", $"{Scope}/");
            await EtcdctlAsync("user", "grant-role", "patroni", "patroni");
            await PatroniLoginAsync("patroni", "patronis");
        }

        try
        {
            var empty = Directory.CreateDirectory(Path.Combine(_folder, "none")).FullName;
            var topology = _fixture.TopologyWith("directory: etcd-snapshots", $"directory: {empty}");
            await DestroyAsync();
            Assert.Equal(
                "EtcdKeysUnknown",
                _fixture.Session.Run(
                    "param($t) Restore-EtcdSnapshot -Fresh -Topology $t -Confirm:$false",
                    topology).SingleError.FullyQualifiedErrorId.Split(',')[0]);

            Assert.Equal(
                DrRunStatus.Succeeded,
                Assert.Single(_fixture.Session
                    .Run("param($t) Restore-EtcdSnapshot -Fresh -Force -Topology $t -Confirm:$false", topology)
                    .Require()
                    .As<DrRun>()).Status);

            await IsFreshAsync();
            Assert.Equal(
                "patroni root",
                string.Join(
                    ' ',
                    (await EtcdctlAsync("user", "list"))
                        .Split('\n', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal)));
        }
        finally
        {
            await Lab.ResetAsync();
        }
    }

    [Fact]
    [Trait("Category", "Extended")]
    [Trait("Generation", "reference")]
    public async Task Patronis_lost_user_comes_back_from_the_advised_snapshot_with_the_password_of_its_configuration()
    {
        var session = _fixture.Session;
        try
        {
            session.Run("Save-EtcdSnapshot").Require();

            // Patroni may demote the primary at any moment once it is locked out, and no plan is made while a server
            // starts. A paused Patroni leaves the primary alone.
            session.Run("Suspend-PatroniCluster -Confirm:$false").Require();
            await EtcdctlAsync("user", "grant-role", "patroni", "looks");
            await EtcdctlAsync("user", "revoke-role", "patroni", "patroni-role");
            var readOnly = Assert.Single(session.Run("Get-DrScenario").Require().As<DrScenario>());
            Assert.EndsWith("permission denied", readOnly.Cause, StringComparison.Ordinal);
            foreach (var server in Servers)
            {
                const string Edit = "/^etcd3:/,/^[a-z]/s/^  password: .*/  password: a new one/";
                await Lab.ExecCheckedAsync(server, "sed", "-i", Edit, Lab.HostPaths.PatroniFile);
            }

            await EtcdctlAsync("user", "delete", "patroni");
            await EtcdctlAsync("role", "delete", "patroni-role");
            await EtcdctlAsync("del", "--prefix", Scope);

            var scenario = Assert.Single(session.Run("Get-DrScenario").Require().As<DrScenario>());
            Assert.EndsWith("etcd refuses Patroni's login", scenario.Title, StringComparison.Ordinal);

            // A scheduled job saves the damage.
            session.Run("Save-EtcdSnapshot").Require();
            var refusal = session.Run($"{scenario.Next} -Force -Confirm:$false").SingleError;
            Assert.Equal("SnapshotWithoutPatroniUser", refusal.FullyQualifiedErrorId.Split(',')[0]);
            var advised = refusal.Exception.Message.Split("has this user: ")[1].Split('\n')[0];
            var run = Assert.Single(session.Run($"{advised} -Confirm:$false").Require().As<DrRun>());

            Assert.Equal(DrRunStatus.Succeeded, run.Status);
            session.Run("Resume-PatroniCluster -Confirm:$false").Require();
            await Lab.WaitHealthyAsync();

            // Without authentication, etcd refuses nobody. The snapshot is still the cure for the lost user.
            await EtcdctlAsync("auth", "disable");
            await EtcdctlAsync("user", "delete", "patroni");
            session.Run($"{advised} -WhatIf").Require();
        }
        finally
        {
            await Lab.ResetAsync();
        }
    }

    // The lines: 1 the plan, 2 the lock, 3 and 4 the snapshot's copy, 5 the intent of the seed.
    [Fact]
    [Trait("Category", "Extended")]
    public async Task Killed_in_the_seed_in_its_copy_and_between_the_swaps_it_is_resumed()
    {
        var snapshot = Save();
        await KilledOperator.RunAsync(
            Lab, _folder, $"Restore-EtcdSnapshot '{snapshot.Path}' -Fresh -Confirm:$false", lines: 5);
        await KilledOperator.RunUntilAsync(Lab, _folder, KilledOperator.Resume, "copy-etcd-2");
        await KilledOperator.RunPastAsync(Lab, _folder, KilledOperator.Resume, "swap-etcd-1");

        Assert.Equal(
            DrRunStatus.Succeeded,
            Assert.Single(
                _fixture.Session.Run("Get-DrRun | Resume-DrRun -Confirm:$false").Require().As<DrRun>()).Status);

        await IsFreshAsync();
    }

    [Fact]
    public async Task A_planned_one_is_run_and_rolled_back()
    {
        var snapshot = Save();
        var plan = Path.Combine(_folder, "fresh.yaml");
        await EtcdctlAsync("put", $"{Scope}/marked", "old");
        _fixture.Session.Run(
            "param($s, $p) New-DrPlan { $s | Restore-EtcdSnapshot -Fresh } -OutFile $p", snapshot, plan).Require();
        Assert.DoesNotContain(Password, await File.ReadAllTextAsync(plan), StringComparison.Ordinal);

        var invoked = await RecoveryLoad.RequireAsync(
            Lab, 5_000, () => _fixture.Session.Run("param($p) Invoke-DrPlan $p -Confirm:$false", plan));
        var run = Assert.Single(invoked.As<DrRun>());
        await IsFreshAsync();
        Assert.Equal("", await EtcdctlAsync("get", $"{Scope}/marked"));

        _fixture.Session.Run("param($id) Undo-DrRun $id -Confirm:$false", run.Id).Require();
        await Lab.WaitHealthyAsync();
        Assert.Equal("old", (await EtcdctlAsync("get", "--print-value-only", $"{Scope}/marked")).Trim());
        Assert.Equal(_leader, await Lab.LeaderAsync());
        await EtcdctlAsync("del", $"{Scope}/marked");
    }

    private async Task IsFreshAsync()
    {
        await Lab.WaitHealthyAsync();
        Assert.True(await Lab.EtcdRequiresLoginAsync());
        Assert.Equal(_leader, await Lab.LeaderAsync());
        Assert.True(JsonNode.DeepEquals(
            JsonNode.Parse(_configuration),
            JsonNode.Parse(await EtcdctlAsync("get", "--print-value-only", $"{Scope}/config"))));
        Assert.Contains(
            "failsafe_mode: true",
            (await Lab.ExecCheckedAsync(_leader, "patronictl", "show-config")).Output,
            StringComparison.Ordinal);
        Assert.Equal(
            "2",
            await Lab.QueryAsync(
                _leader, "zabbix", "CREATE TEMPORARY TABLE t AS SELECT 1; SELECT 1 + count(*) FROM t"));
        var keys = (await EtcdctlAsync("get", "", "--from-key", "--keys-only")).Split(
            '\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.All(keys, key => Assert.StartsWith($"{Scope}/", key, StringComparison.Ordinal));
        foreach (var journal in Directory.EnumerateFiles(_folder, "*.jsonl", SearchOption.AllDirectories))
        {
            Assert.DoesNotContain(Password, await File.ReadAllTextAsync(journal), StringComparison.Ordinal);
        }

        foreach (var member in s_members)
        {
            Assert.Equal(
                ["member"],
                (await Lab.ExecCheckedAsync(member, "ls", "--ignore=backup", Data)).Output
                    .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                    .Where(name => !name.StartsWith("member.before-", StringComparison.Ordinal)));
            Assert.False((await Lab.ExecAsync(member, "sh", "-c", "ls -d /run/zabbixdr.*")).Succeeded);
        }
    }

    private EtcdSnapshot Save() => Assert.Single(
        _fixture.Session.Run("param($d) Save-EtcdSnapshot -Directory $d", _folder).Require().As<EtcdSnapshot>());

    private async Task DestroyAsync()
    {
        foreach (var member in s_members)
        {
            await Lab.DestroyEtcdAsync(member);
        }
    }

    private async Task PatroniLoginAsync(string user, string password)
    {
        foreach (var server in Servers)
        {
            await Lab.ExecCheckedAsync(
                server, "sh", "-c",
                $"sed -i '/^etcd3:/,/^[a-z]/{{s/^  username: .*/  username: {user}/;s/^  password: .*/  password: "
                    + $"{password}/}}' {Lab.HostPaths.PatroniFile} && systemctl restart patroni");
        }

        await Lab.WaitHealthyAsync();
        _leader = await Lab.LeaderAsync();
    }

    private async Task<string> EtcdctlAsync(params string[] arguments) =>
        (await Lab.ExecCheckedAsync("etcd-1", ["etcdctl", .. arguments])).Output;
}
