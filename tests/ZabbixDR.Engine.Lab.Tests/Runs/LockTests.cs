using System.Diagnostics;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Lab.Tests.Runs;

/// <summary>The deployment's lock on the nodes.</summary>
[Collection(EngineLabTestGroup.Name)]
public sealed class LockTests(EngineLabFixture fixture) : IAsyncLifetime
{
    private const string Elsewhere = "zbx-siteB";
    private const string First = "20260314T024512Z-aaaa";
    private readonly List<string> _files = [];

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        _files.ForEach(File.Delete);
        foreach (var host in fixture.Lab.Hosts)
        {
            await fixture.ShellAsync(host.Name, "rm -f /var/lib/zabbixdr/lock /var/tmp/zdr-fenced-*");
        }
    }

    [Fact]
    public async Task A_node_refuses_a_number_that_was_superseded()
    {
        var node = fixture.Changing("zbx-siteA");
        var number = 1 + (await NodeLock.ReadAsync(node, CancellationToken.None)).FencingNumber;
        await NodeLock.TakeAsync(node, First, null, number, CancellationToken.None);
        var run = new FencedNode(node, number);
        await run.RunAsync(Touch("before"), CancellationToken.None);
        Assert.Equal(
            "FencingNumberTaken",
            (await Assert.ThrowsAsync<DrException>(
                () => NodeLock.TakeAsync(node, First, null, number, CancellationToken.None))).Id);

        // What is under way is waited for, and what comes after is refused.
        var clock = Stopwatch.StartNew();
        var slow = run.RunAsync(
            new ChangingCommand("sh", "-c", "touch /var/tmp/zdr-fenced-slow; sleep 3; touch /var/tmp/zdr-fenced-ended"),
            CancellationToken.None);
        await fixture.ShellAsync("zbx-siteA", "until [ -e /var/tmp/zdr-fenced-slow ]; do sleep 0.05; done");
        await NodeLock.TakeAsync(node, First, null, number + 1, CancellationToken.None);
        Assert.Equal(
            "ended\n", await fixture.ShellAsync("zbx-siteA", "[ -e /var/tmp/zdr-fenced-ended ] && echo ended"));
        Assert.True(clock.Elapsed > TimeSpan.FromSeconds(2.5));
        await slow;

        var error = await Assert.ThrowsAsync<DrException>(() => run.RunAsync(Touch("after"), CancellationToken.None));

        Assert.Equal(("RunFencedOut", "zbx-siteA"), (error.Id, error.Node));
        Assert.Contains(
            $"the fencing number is {number + 1}, and this run's is {number}", error.Message, StringComparison.Ordinal);
        Assert.Equal(
            "before ended slow\n",
            await fixture.ShellAsync("zbx-siteA", "cd /var/tmp; echo zdr-fenced-* | sed s/zdr-fenced-//g"));
    }

    [Fact]
    public async Task Only_root_can_hold_the_lock_and_who_holds_it_is_named()
    {
        var node = fixture.Changing("pg-siteA");
        var number = 1 + (await NodeLock.ReadAsync(node, CancellationToken.None)).FencingNumber;
        await NodeLock.TakeAsync(node, First, null, number, CancellationToken.None);
        var run = new FencedNode(node, number);

        // What a command of another user gets: its own environment, and no way to the lock.
        var command = new ChangingCommand(
            "sh",
            "-c",
            "id -un; echo $HOME; flock -n /var/lib/zabbixdr/flock true || ls -l /proc/self/fd | grep -c flock; exit 3")
        {
            User = "postgres",
            AcceptedExitCodes = [3],
        };
        Assert.Equal(
            $"postgres\n{fixture.Lab.HostPaths.PostgresHome}\n0\n",
            (await run.RunAsync(command, CancellationToken.None)).Output);

        await fixture.ShellAsync(
            "pg-siteA",
            "systemd-run --quiet --unit=zdr-holder flock /var/lib/zabbixdr/flock sleep 600; until ! "
                + "flock -n /var/lib/zabbixdr/flock true; do sleep 0.1; done");
        try
        {
            var error = await Assert.ThrowsAsync<DrException>(
                () => run.RunAsync(command with { TimeLimit = TimeSpan.FromSeconds(5) }, CancellationToken.None));

            Assert.Equal(("NodeLocked", DrErrorKind.Busy), (error.Id, error.Kind));
            Assert.Matches(
                "it is held by .*flock /var/lib/zabbixdr/flock sleep 600 .process [0-9]+, of root.", error.Message);
        }
        finally
        {
            await fixture.ShellAsync("pg-siteA", "systemctl stop zdr-holder; rm -f /var/lib/zabbixdr/lock");
        }
    }

    [Fact]
    public async Task Who_does_not_reach_a_node_is_warned_that_the_lock_does_not_hold_there()
    {
        await using var session = Open(host => host != Elsewhere);
        var told = new Told();
        var nodes = await ReachAsync(session, told);

        await nodes.TakeAsync(First, null, CancellationToken.None);

        Assert.Contains(
            $"does not stop an operator who reaches only {Elsewhere}",
            Assert.Single(told.Texts),
            StringComparison.Ordinal);
        Assert.Equal(First, (await NodeLock.ReadAsync(session.Nodes.Get("etcd-1"), CancellationToken.None)).Run);
        await nodes.ReleaseAsync(CancellationToken.None);
    }

    [Fact]
    public async Task An_undo_that_cannot_begin_leaves_the_lock_to_the_run()
    {
        await using var session = Open(_ => true);
        await (await ReachAsync(session, new Told())).TakeAsync(First, null, CancellationToken.None);
        await fixture.ShellAsync("zbx-siteB", "sed -i s/aaaa/cccc/ /var/lib/zabbixdr/lock");
        var undo = await ReachAsync(session, new Told());

        var refused = await Assert.ThrowsAsync<DrException>(
            () => undo.TakeAsync("20260314T024512Z-bbbb", First, CancellationToken.None));

        Assert.Equal(("LockHeld", "zbx-siteB"), (refused.Id, refused.Node));
        var locks = await Task.WhenAll(
            session.Nodes.All.Where(node => node.Name != "zbx-siteB")
                .Select(node => NodeLock.ReadAsync(node, CancellationToken.None)));
        Assert.All(locks, held => Assert.Equal(First, held.Run));
    }

    [Fact]
    public async Task The_lock_lets_in_what_a_stopped_run_advises_until_the_run_is_resumed()
    {
        const string Mount = "Mount-PgBackRestRepository";
        await using var session = Open(_ => true);
        var run = await ReachAsync(session, new Told());
        await run.TakeAsync(First, null, CancellationToken.None);
        Assert.Equal("RunHoldsNode", await RefusalAsync(Mount));

        await run.AdmitAsync([Mount], CancellationToken.None);

        Assert.Null(await RefusalAsync(Mount));
        Assert.Equal("RunHoldsNode", await RefusalAsync("Dismount-PgBackRestRepository"));
        Assert.Equal("RunHoldsNode", await RefusalAsync(null));
        await run.TakeAsync(First, null, CancellationToken.None);
        Assert.Equal("RunHoldsNode", await RefusalAsync(Mount));

        async Task<string?> RefusalAsync(string? cmdlet)
        {
            var node = await SharedNode.OfAsync(fixture.Changing("pg-siteB"), CancellationToken.None, cmdlet);
            return (await DrException.TryAsync(() => node.RunAsync(Touch("advised"), default))).Failure?.Id;
        }
    }

    [Fact]
    public async Task Two_nodes_on_one_host_share_its_lock()
    {
        var text = await File.ReadAllTextAsync(fixture.Lab.TopologyFile);
        await using var session = Open(text.Replace("address: 10.77.1.11", "address: 10.77.1.21"));
        var nodes = await ReachAsync(session, new Told());

        await nodes.TakeAsync(First, null, CancellationToken.None);
        await nodes.Change("etcd-1").RunAsync(Touch("etcd"), CancellationToken.None);
        await nodes.Change("pg-siteA").RunAsync(Touch("postgres"), CancellationToken.None);
        await nodes.ReleaseAsync(CancellationToken.None);

        Assert.Equal("2\n", await fixture.ShellAsync("pg-siteA", "ls /var/tmp/zdr-fenced-* | wc -l"));
        Assert.Null((await NodeLock.ReadAsync(fixture.Changing("pg-siteA"), CancellationToken.None)).Run);
    }

    private static ChangingCommand Touch(string mark) => new("touch", $"/var/tmp/zdr-fenced-{mark}");

    private static Task<RunNodes> ReachAsync(DeploymentSession session, Told told) =>
        RunNodes.ReachAsync(
            session, session.Nodes.All, ChangePermit.AfterConsent("a test"), new HashSet<string>(), told, default);

    // Who does not see a host finds nothing at its port.
    private DeploymentSession Open(Func<string, bool> sees)
    {
        var text = File.ReadAllText(fixture.Lab.TopologyFile);
        foreach (var host in fixture.Lab.Hosts.Where(host => !sees(host.Name)))
        {
            text = text.Replace($"  {host.Name}:\n", $"  {host.Name}:\n    sshPort: 1\n", StringComparison.Ordinal);
        }

        return Open(text);
    }

    private DeploymentSession Open(string text)
    {
        var file = Path.Combine(Path.GetDirectoryName(fixture.Lab.TopologyFile)!, $"{Guid.NewGuid():N}.yaml");
        File.WriteAllText(file, text);
        _files.Add(file);
        return DeploymentSession.Open(file, new SessionAccess());
    }

    private sealed class Told : IProgress<OperationMessage>
    {
        public List<string> Texts { get; } = [];

        public void Report(OperationMessage value) => Texts.Add(value.Text);
    }
}
