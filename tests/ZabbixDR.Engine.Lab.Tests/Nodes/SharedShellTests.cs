using ZabbixDR.Engine.Nodes;
using ZabbixDR.Lab;

namespace ZabbixDR.Engine.Lab.Tests.Nodes;

/// <summary>The shell that observing commands share, behind SSH and sudo.</summary>
[Collection(EngineLabTestGroup.Name)]
public sealed class SharedShellTests(EngineLabFixture fixture)
{
    private const string Host = "pg-siteB";
    private const string Setting = "/etc/ssh/sshd_config.d/00-one-session.conf";

    [Fact]
    public async Task Each_user_gets_a_shell_even_if_sshd_admits_only_one_session()
    {
        await fixture.ShellAsync(Host, $"echo MaxSessions 1 > {Setting}; systemctl restart ssh");
        try
        {
            await using var nodes = fixture.NewNodes();
            string[] users = ["zabbixdr", "root", "postgres", "root"];

            var results = await Task.WhenAll(users.Select(user => nodes.Get(Host)
                .RunAsync(new ObservingCommand("id", "-un") { User = user }, CancellationToken.None)));

            Assert.Equal(users, results.Select(result => result.Output.Trim()));
        }
        finally
        {
            await fixture.ShellAsync(Host, $"rm {Setting}; systemctl restart ssh");
        }
    }

    [Fact]
    public async Task A_command_under_sudo_that_ignores_signals_ends_when_it_is_abandoned()
    {
        var file = $"/tmp/stubborn-{Guid.NewGuid():N}";
        await using var nodes = fixture.NewNodes();
        var node = nodes.Get(Host);
        using var stop = new CancellationTokenSource();
        var stubborn = node.RunAsync(
            Script($"trap '' HUP INT TERM; echo $$ >{file}; sleep 300; sleep 300"), stop.Token);
        var process = await node.RunAsync(Script($"until [ -s {file} ]; do sleep 0.1; done; cat {file}"), default);

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => stubborn);

        var gone = Script($"while [ -e /proc/{process.Output.Trim()} ]; do sleep 0.2; done; rm {file}; echo gone");
        Assert.Equal("gone\n", (await node.RunAsync(gone, default)).Output);
    }

    [Fact]
    public async Task A_host_that_falls_silent_under_an_open_shell_is_no_slow_command()
    {
        await using var nodes = fixture.NewNodes();
        var (node, route) = (nodes.Get("zbx-siteA"), $"blackhole {LabPlan.Gateway("A")}");
        await node.RunAsync(new ObservingCommand("true"), default);
        await fixture.ShellAsync(node.Name, $"ip route add {route}");
        try
        {
            var (_, failure) = await DrException.TryAsync(() => node.RunAsync(new ObservingCommand("true"), default));

            Assert.Equal("NodeTimedOut", failure?.Id);
        }
        finally
        {
            await fixture.ShellAsync(node.Name, $"ip route del {route}");
        }
    }

    private static ObservingCommand Script(string text) => new("sh", "-c", text) { User = "postgres" };
}
