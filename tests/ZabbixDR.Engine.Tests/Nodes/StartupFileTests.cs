using System.Net;
using System.Net.Sockets;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes.Local;
using ZabbixDR.Engine.Nodes.Processes;
using ZabbixDR.Engine.Nodes.Streams;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Tests.Recovery;

namespace ZabbixDR.Engine.Tests.Nodes;

/// <summary>Under sshd, each bash -c reads .bashrc. Otherwise it reads the file that BASH_ENV names.</summary>
public sealed class StartupFileTests : IDisposable
{
    private readonly string _home = Directory.CreateTempSubdirectory("zabbixdr-home-").FullName;
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public StartupFileTests()
    {
        File.WriteAllText($"{_home}/.bashrc", "echo All activity is logged.; exit 1");
        _listener.Start();
    }

    private int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public void Dispose()
    {
        _listener.Dispose();
        Directory.Delete(_home, recursive: true);
    }

    [ProgramFact("bash", "bash")]
    public async Task The_probe_of_a_fence_runs_no_startup_file()
    {
        var reach = new DeploymentReach(_ => LocalNode.Over(new Login(_home)), null!, null!, null!, null!);
        await using var deployment = DeploymentSession.Of(SamplePlanning.Healthy.Topology, reach);
        FencedMember[] members = [new("a", [$"127.0.0.1:{Port}"])];

        Assert.Equal("a", (await FencedMember.FindAnswerAsync(deployment, members, default))?.Member);
        _listener.Stop();
        Assert.Null(await FencedMember.FindAnswerAsync(deployment, members, default));
    }

    [ProgramFact("bash", "bash")]
    public async Task The_relay_without_python_runs_no_startup_file()
    {
        await using var node = LocalNode.Over(new Login(_home));

        Assert.Empty(await SocketRelay.WhyClosedAsync(node, "127.0.0.1", Port, TimeSpan.FromSeconds(10), default));
    }

    private sealed class Login(string home) : INodeTransport
    {
        private readonly LocalTransport _here = new("here");

        public string LoginUser => _here.LoginUser;

        public Task<INodeProcess> StartAsync(
            IReadOnlyList<string> arguments, ChannelUse use, CancellationToken cancellation)
        {
            string[] login = ["env", "SHLVL=0", "SSH_CLIENT=::1 1 22", $"HOME={home}", $"BASH_ENV={home}/.bashrc"];
            var command = arguments.Select(word => word == "python3" ? "/nowhere/python3" : word);
            return _here.StartAsync([.. login, .. command], use, cancellation);
        }

        public ValueTask DisposeAsync() => _here.DisposeAsync();
    }
}
