using System.Text.Json;

namespace ZabbixDR.Lab.Tests;

/// <summary>etcd that has lost its majority, made whole again from the one member that is left.</summary>
[Collection(LabTestGroup.Name)]
public sealed class EtcdQuorumTests : IAsyncLifetime
{
    private const string Fence = "/etc/systemd/system/etcd.service.d/zabbixdr-fence.conf";
    private static readonly string[] s_members = ["etcd-1", "etcd-2", "etcd-3"];
    private readonly LabFixture _fixture;
    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-quorum-").FullName;
    private readonly string? _stateHome = Environment.GetEnvironmentVariable("XDG_STATE_HOME");
    private string _mark = "";

    public EtcdQuorumTests(LabFixture fixture) => _fixture = fixture;

    private TwoSiteLab Lab => _fixture.Lab;

    private string Data => Lab.HostPaths.EtcdData;

    public async ValueTask InitializeAsync()
    {
        Environment.SetEnvironmentVariable("XDG_STATE_HOME", _folder);
        _mark = Guid.NewGuid().ToString("N");
        await Lab.ExecCheckedAsync("etcd-1", "etcdctl", "put", "/zabbixdr-test", _mark);
    }

    public async ValueTask DisposeAsync()
    {
        Environment.SetEnvironmentVariable("XDG_STATE_HOME", _stateHome);
        Directory.Delete(_folder, recursive: true);
        await TidyAsync();
    }

    [Fact]
    public async Task Readiness_fails_for_the_members_that_a_repair_would_refuse()
    {
        await Lab.SetEtcdAsync("etcd-2", "force-new-cluster", "true");
        await Lab.SetEtcdAsync("etcd-3", "wal-dir", "/srv/wal");
        var run = _fixture.Session.Run("Test-DrReadiness recovery.etcd-quorum");
        await Task.WhenAll(s_members[1..].Select(
            member => Lab.ExecCheckedAsync(member, "sed", "-i", "$d", Lab.HostPaths.EtcdFile)));

        var checks = run.Require().As<DrCheck>().OrderBy(check => check.Node).ToList();
        Assert.Equal([CheckStatus.Pass, CheckStatus.Fail, CheckStatus.Fail], checks.Select(check => check.Status));
        Assert.Contains("force-new-cluster is on", checks[1].Finding, StringComparison.Ordinal);
        Assert.Contains("etcd may not write in /srv/", checks[2].Finding, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task What_is_refused_and_WhatIf_change_nothing()
    {
        await LoseAsync("etcd-1");
        await Lab.ExecCheckedAsync("etcd-2", "systemctl", "stop", "etcd");
        var pid = await PidAsync("etcd-3");
        Assert.Equal("EtcdSurvivorUnknown", Id(Repair("-Survivor etcd-9").SingleError));
        Assert.Equal("FencedUnknown", Id(Repair("-Fenced C").SingleError));

        // It answers every node but this machine: for who asks from here alone, it is off.
        await Lab.ExecCheckedAsync("etcd-2", "ip", "route", "add", "blackhole", LabPlan.Gateway("B"));
        string[] asked = ["", "-Fenced etcd-2", "-Fenced B"];
        var errors = asked.Select(parameters => Repair(parameters).Errors.Single()).ToList();
        await Lab.ExecCheckedAsync("etcd-2", "ip", "route", "del", "blackhole", LabPlan.Gateway("B"));
        Assert.Equal(["EtcdMemberNotFenced", "EtcdMemberAnswers", "EtcdMemberAnswers"], errors.Select(Id));
        Assert.All(errors, error => Assert.Equal("etcd-2", error.TargetObject));
        Assert.Contains("-Fenced etcd-2", errors[0].ToString(), StringComparison.Ordinal);
        Assert.Contains("reaches 10.77.2.12:22", errors[1].ToString(), StringComparison.Ordinal);

        await Lab.KillAsync("etcd-2");
        _fixture.Session
            .Run("param($t) Repair-EtcdQuorum -Topology $t -Fenced etcd-2 -WhatIf", Lab.TopologyFile)
            .Require();
        Assert.Contains(
            _fixture.Session.Shown, line => line.Contains("etcd-2: left out of etcd", StringComparison.Ordinal));
        foreach (var command in new[]
        {
            Fence, "cp -a --reflink=auto", "ETCD_FORCE_NEW_CLUSTER=true", "connect to 10.77.2.12:2380",
            "member add --learner https://10.77.1.11:2380", "pg_logical_emit_message",
        })
        {
            Assert.Contains(_fixture.Session.Shown, line => line.Contains(command, StringComparison.Ordinal));
        }

        Assert.Equal(pid, await PidAsync("etcd-3"));
        foreach (var host in new[] { "etcd-1", "etcd-3" })
        {
            Assert.False(
                (await Lab.ExecAsync(
                    host, "sh", "-c",
                    $"ls {Fence} {Data}/member.before-* /var/lib/zabbixdr/lock /run/systemd/system/etcd.service.d/* "
                        + "2>/dev/null | grep .")).Succeeded,
                host);
        }

        await Lab.StartAsync("etcd-2");
        await Lab.ExecCheckedAsync("etcd-1", "systemctl", "start", "--no-block", "etcd");
    }

    [Fact]
    public async Task The_last_member_keeps_the_data_and_the_others_come_back_as_they_can()
    {
        await LoseAsync("etcd-1");
        await Lab.DestroyEtcdAsync("etcd-1");
        await Lab.KillAsync("etcd-2");

        var first = await RecoveryLoad.RequireAsync(Lab, 4_000, () => Repair("-Fenced B"));

        var run = Assert.Single(first.As<DrRun>());
        Assert.Contains(run.ToDo, task => task.StartsWith("etcd-2: left out of etcd", StringComparison.Ordinal));
        Assert.Equal(["etcd-1", "etcd-3"], await MembersAsync("etcd-3"));
        Assert.Equal(_mark, await MarkAsync("etcd-3"));

        await Lab.StartAsync("etcd-2");
        var second = Assert.Single(Repair("").Require().As<DrRun>());

        await IsBackAsync("etcd-3", run);
        await Lab.ExecCheckedAsync("etcd-2", "test", "-f", $"{Data}/member.before-{second.Id}/snap/db");
        Assert.False((await Lab.ExecAsync("etcd-3", "test", "-e", $"{Data}/member.before-{second.Id}")).Succeeded);
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_fence_outlasts_a_reboot_and_a_person()
    {
        await LoseAsync("etcd-1", "etcd-2");
        var run = Assert.Single(Repair("-SurvivorOnly").Require().As<DrRun>());
        Assert.Equal(["etcd-3"], await MembersAsync("etcd-3"));

        await Lab.KillAsync("etcd-1");
        await Lab.StartAsync("etcd-1");
        foreach (var host in new[] { "etcd-1", "etcd-2" })
        {
            Assert.False((await Lab.ExecAsync(host, "systemctl", "start", "etcd")).Succeeded);
            Assert.Equal("0", await PidAsync(host));
            Assert.Contains(run.Id, (await Lab.ExecCheckedAsync(host, "cat", Fence)).Output, StringComparison.Ordinal);
        }

        // From a saved plan, this time.
        var plan = Path.Combine(_folder, "repair.yaml");
        var second = Assert.Single(_fixture.Session.Run(
            "param($t, $f) $null = New-DrPlan { Repair-EtcdQuorum -Topology $t } -OutFile $f; "
                + "Invoke-DrPlan $f -Topology $t -Confirm:$false",
            Lab.TopologyFile,
            plan)
            .Require().As<DrRun>());
        await IsBackAsync("etcd-3", run);
        await Lab.ExecCheckedAsync("etcd-1", "test", "-f", $"{Data}/member.before-{second.Id}/snap/db");
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task Where_a_node_is_lost_in_the_middle_a_new_run_continues_without_it()
    {
        await LoseAsync("etcd-1", "etcd-2");
        await KilledOperator.RunAsync(Lab, _folder, "Repair-EtcdQuorum etcd-3 -Confirm:$false", 20);
        var broken = Assert.Single(_fixture.Session.Run("Get-DrRun").Require().As<DrRun>());
        await Lab.KillAsync("etcd-2");

        // As this session's connection to it had been used before, or not.
        Assert.True(
            Id(
                _fixture.Session.Run(
                    "Get-DrRun -ErrorAction SilentlyContinue | Resume-DrRun "
                        + "-Confirm:$false").SingleError) is "NodeTimedOut" or "NodeUnreachable" or "ConnectionLost");

        _fixture.Session.Run("Get-DrLock | Remove-DrLock -Reason 'etcd-2 is lost' -Confirm:$false");

        // By then etcd-1 was a learner that had never started: what is to be done with it is said.
        var refused = Repair("-Survivor etcd-3 -Fenced etcd-2").SingleError;
        Assert.Equal("EtcdHasQuorum", Id(refused));
        Assert.Contains("Remove-EtcdMember etcd-1", refused.Exception.Message, StringComparison.Ordinal);
        _fixture.Session.Run("param($t) Remove-EtcdMember etcd-1 -Topology $t -Confirm:$false", Lab.TopologyFile)
            .Require();
        Assert.Single(Repair("-Survivor etcd-3 -Fenced etcd-2").Require().As<DrRun>());
        Assert.Equal(["etcd-1", "etcd-3"], await MembersAsync("etcd-3"));

        // It was off while the lock was taken away, and comes back with it.
        await Lab.StartAsync("etcd-2");
        _fixture.Session.Run("Get-DrLock | Remove-DrLock -Reason 'etcd-2 is back' -Confirm:$false").Require();
        Assert.Single(Repair("").Require().As<DrRun>());
        await IsBackAsync("etcd-3", broken);
    }

    // During the copy, all members are stopped and blocked. The next step is the point of no return.
    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_run_can_be_rolled_back_only_before_the_survivor_stands_alone()
    {
        await LoseAsync("etcd-1", "etcd-2");
        await KilledOperator.RunUntilAsync(Lab, _folder, "Repair-EtcdQuorum etcd-3 -Confirm:$false", "copy-etcd-3");
        Assert.Equal("0", await PidAsync("etcd-3"));

        var undo = Assert.Single(_fixture.Session.Run("Get-DrRun | Undo-DrRun -Confirm:$false").Require().As<DrRun>());

        Assert.Equal((DrRunStatus.Succeeded, 3), (undo.Status, undo.Steps.Count));
        await Lab.WaitHealthyAsync();
        Assert.Equal(s_members, await MembersAsync("etcd-1"));
        foreach (var member in s_members)
        {
            Assert.False((await Lab.ExecAsync(member, "test", "-e", Fence)).Succeeded, member);
        }

        await LoseAsync("etcd-1", "etcd-2");
        await Lab.ExecCheckedAsync("etcd-3", "sh", "-c", $"rm -rf {Data}/member.before-*");
        var run = Assert.Single(Repair("").Require().As<DrRun>());
        Assert.Equal("NothingToGoBackTo", Id(_fixture.Session.Run($"Undo-DrRun {run.Id} -Confirm:$false").SingleError));
        await IsBackAsync("etcd-3", run);
    }

    [Theory]
    [Trait("Category", "Extended")]
    [InlineData("etcd-1", "etcd-2", "etcd-3")]
    [InlineData("etcd-2", "etcd-1", "etcd-3")]
    public async Task Any_two_may_be_lost(string survivor, string destroyed, string other)
    {
        await LoseAsync(destroyed, other);
        await Lab.DestroyEtcdAsync(destroyed);

        var run = Assert.Single(Repair($"-Survivor {survivor}").Require().As<DrRun>());

        await IsBackAsync(survivor, run);
        await Lab.ExecCheckedAsync(other, "test", "-f", $"{Data}/member.before-{run.Id}/snap/db");
    }

    // A follower keeps the commit index of the last write in a buffer, until the next write comes.
    [Fact]
    [Trait("Category", "Extended")]
    public async Task The_last_write_of_a_survivor_that_was_killed_reaches_the_members_that_join()
    {
        using var status = JsonDocument.Parse(await AskAsync("etcd-3", "endpoint", "status", "-w", "json"));
        var own = status.RootElement[0].GetProperty("Status");
        var leads = own.GetProperty("leader").GetUInt64()
            == own.GetProperty("header").GetProperty("member_id").GetUInt64();
        var survivor = leads ? "etcd-2" : "etcd-3";
        _mark = "the last write";
        await Lab.ExecCheckedAsync(
            survivor, "sh", "-c",
            $"etcdctl put /zabbixdr-test '{_mark}' && sleep 0.3; systemctl kill -s KILL etcd; systemctl stop etcd");
        await LoseAsync([.. s_members.Except([survivor])]);

        var run = Assert.Single(Repair($"-Survivor {survivor}").Require().As<DrRun>());

        await IsBackAsync(survivor, run);
    }

    public static TheoryData<int?> Lines => JournalLines.UpTo(34);

    [Theory]
    [Trait("Category", "Extended")]
    [MemberData(nameof(Lines))]
    public async Task A_killed_repair_is_resumed(int? line)
    {
        await LoseAsync("etcd-1", "etcd-2");
        await (line is null ? Lab.DestroyEtcdAsync("etcd-1") : Task.CompletedTask);
        await KilledOperator.InterruptAsync(Lab, _folder, "Repair-EtcdQuorum etcd-3 -Confirm:$false", line);
        var broken = Assert.Single(_fixture.Session.Run("Get-DrRun").Require().As<DrRun>());
        Assert.Equal(DrRunStatus.Unfinished, broken.Status);

        var run = Assert.Single(_fixture.Session.Run("Get-DrRun | Resume-DrRun -Confirm:$false").Require().As<DrRun>());

        Assert.Equal((broken.Id, DrRunStatus.Succeeded), (run.Id, run.Status));
        await IsBackAsync("etcd-3", run);
        await Lab.ExecCheckedAsync("etcd-2", "test", "-f", $"{Data}/member.before-{run.Id}/snap/db");
    }

    // Stopped, as after the loss of their power: the survivor sees no difference.
    private async Task LoseAsync(params string[] hosts) =>
        await Task.WhenAll(hosts.Select(
            host => Lab.ExecCheckedAsync(host, "sh", "-c", "systemctl kill --signal=KILL etcd; systemctl stop etcd")));

    private ScriptRun Repair(string parameters) => _fixture.Session.Run(
        $"param($t) Repair-EtcdQuorum {parameters} -Topology $t -Confirm:$false", Lab.TopologyFile);

    // By etcdctl, systemctl, ls, /proc and psql alone.
    private async Task IsBackAsync(string survivor, DrRun run)
    {
        Assert.Equal(s_members, await MembersAsync(survivor));
        Assert.Equal([_mark, _mark, _mark], await Task.WhenAll(s_members.Select(MarkAsync)));
        foreach (var member in s_members)
        {
            Assert.False(
                (await Lab.ExecAsync(
                    member, "sh", "-c",
                    $"ls {Fence} /run/systemd/system/etcd.service.d/* /run/zabbixdr-*.env /run/zabbixdr-*.yml "
                        + "2>/dev/null | grep .")).Succeeded,
                member);
            Assert.False(
                (await Lab.ExecAsync(
                    member, "grep", "-z", "-q", "FORCE_NEW_CLUSTER",
                    $"/proc/{await PidAsync(member)}/environ")).Succeeded,
                member);
        }

        await Lab.ExecCheckedAsync(survivor, "test", "-f", $"{Data}/member.before-{run.Id}/snap/db");
        await Lab.WaitHealthyAsync();
        Assert.Equal(
            "2",
            await Lab.QueryAsync(
                await Lab.LeaderAsync(), "zabbix", "CREATE TEMPORARY TABLE t AS SELECT 1; SELECT 1 + count(*) FROM t"));
        Assert.All(_fixture.Session.Run("Get-DrLock").Require().As<DrLock>(), held => Assert.Null(held.Run));
    }

    private async Task TidyAsync()
    {
        try
        {
            await Lab.WaitHealthyAsync();
            foreach (var host in Lab.Hosts)
            {
                await Lab.ExecCheckedAsync(
                    host.Name, "sh", "-c",
                    $"rm -rf {Data}/member.before-* /var/lib/zabbixdr/lock /var/lib/zabbixdr/runs");
            }
        }
        catch (LabException)
        {
            // A test that fails half way leaves fenced units and powered-off hosts.
            await Lab.ResetAsync();
        }
    }

    private static string Id(System.Management.Automation.ErrorRecord error) =>
        error.FullyQualifiedErrorId.Split(',')[0];

    private async Task<string> MarkAsync(string host) =>
        (await AskAsync(host, "get", "--print-value-only", "/zabbixdr-test")).Trim();

    private async Task<string> AskAsync(string host, params string[] arguments) =>
        (await Lab.ExecCheckedAsync(host, ["env", "ETCDCTL_ENDPOINTS=https://127.0.0.1:2379", "etcdctl", .. arguments]))
        .Output;

    private async Task<string> PidAsync(string host) =>
        (await Lab.ExecCheckedAsync(host, "systemctl", "show", "--property=MainPID", "--value", "etcd")).Output.Trim();

    private async Task<IReadOnlyList<string>> MembersAsync(string host)
    {
        using var list = JsonDocument.Parse(await AskAsync(host, "member", "list", "-w", "json"));
        return
        [
            .. list.RootElement.GetProperty("members").EnumerateArray()
                .Where(member => !member.TryGetProperty("isLearner", out var learner) || !learner.GetBoolean())
                .Select(member => member.GetProperty("name").GetString()!)
                .Order(StringComparer.Ordinal),
        ];
    }
}
