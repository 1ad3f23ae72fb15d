using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using Renci.SshNet;
using ZabbixDR.Engine.Nodes.Ssh;

namespace ZabbixDR.Engine.Tests.Nodes.Ssh;

/// <summary>With OpenSSH's ssh-agent.</summary>
public sealed class SshAgentTests : IDisposable
{
    private static readonly byte[] s_data = [1, 2, 3];
    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-").FullName;
    private readonly Process _agent;

    public SshAgentTests()
    {
        var start = new ProcessStartInfo("ssh-agent", ["-D", "-a", Address]) { RedirectStandardOutput = true };
        _agent = Process.Start(start)!;

        // It prints its address when it listens.
        _agent.StandardOutput.ReadLine();
    }

    private string Address => Path.Combine(_folder, "agent");

    public void Dispose()
    {
        _agent.Kill();
        _agent.WaitForExit();
        _agent.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData("ed25519")]
    [InlineData("ecdsa")]
    [InlineData("rsa -b 2048")]
    public async Task A_key_of_the_agent_is_that_of_its_file_and_signs_as_the_file_would(string type)
    {
        Run($"ssh-keygen -q -N '' -f key -t {type} && ssh-add -q key");
        var path = Path.Combine(_folder, "key");
        using var file = new PrivateKeyFile(path);

        var key = Assert.Single(await KeysAsync());

        Assert.Equal(SshKeyFile.PublicHalf(path), key.PublicKey);
        Assert.All(key.HostKeyAlgorithms, algorithm => Assert.True(
            file.HostKeyAlgorithms.Single(own => own.Name == algorithm.Name)
                .VerifySignature(s_data, algorithm.Sign(s_data))));
    }

    // Servers refuse SHA-1 since OpenSSH 8.8.
    [Fact]
    public async Task An_RSA_certificate_signs_with_SHA_2()
    {
        Run("ssh-keygen -q -N '' -f ca -t ed25519 && ssh-keygen -q -N '' -f key -t rsa -b 2048 "
            + "&& ssh-keygen -q -s ca -I ops -n ops key.pub && ssh-add -q key");

        var certificate = (await KeysAsync())[^1].HostKeyAlgorithms.First();

        Assert.Equal("rsa-sha2-512-cert-v01@openssh.com", certificate.Name);
        var text = await File.ReadAllTextAsync(Path.Combine(_folder, "key-cert.pub"));
        Assert.Equal(text.Split(' ')[1], Convert.ToBase64String(certificate.Data));
        Assert.Equal("rsa-sha2-512", Encoding.ASCII.GetString(new SshReader(certificate.Sign(s_data)).String()));
    }

    [Fact]
    public async Task An_agent_that_refuses_to_sign_is_named()
    {
        Run("ssh-keygen -q -N '' -f key -t ed25519 && ssh-add -q key");
        var key = Assert.Single(await KeysAsync()).HostKeyAlgorithms.First();
        Run("ssh-add -q -D");

        var failure = Assert.Throws<SshAgentException>(() => key.Sign(s_data));

        Assert.Equal($"the agent at {Address} refused", failure.Message);
    }

    [Fact]
    public void The_wait_for_a_signature_has_a_limit()
    {
        using var silent = ReplaceWithSilentSocket();
        var limit = TimeSpan.FromSeconds(0.2);
        var token = new SshNet.Agent.SshAgentPrivateKey(new(Address, limit), s_data, "sk-ssh-ed25519@openssh.com");
        var key = new SshAgentKey(new SshAgent(Address, limit), token).HostKeyAlgorithms.First();

        var failure = Assert.Throws<SshAgentException>(() => key.Sign(s_data));

        Assert.Equal($"the agent at {Address} did not answer within 0.2 s", failure.Message);
    }

    [Fact]
    public async Task The_wait_for_a_silent_agent_has_a_limit_and_can_be_cancelled()
    {
        using var silent = ReplaceWithSilentSocket();

        var failure = await Assert.ThrowsAsync<SshAgentException>(() => KeysAsync(seconds: 0.2));

        Assert.Equal($"the agent at {Address} did not answer within 0.2 s", failure.Message);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => new SshAgent(Address, TimeSpan.FromHours(1)).KeysAsync(new CancellationToken(canceled: true)));
    }

    [Theory]
    [InlineData("/nowhere/agent")]
    [InlineData(@"\\.\pipe\zabbixdr-no-agent")]
    public async Task A_missing_agent_is_not_waited_for(string address)
    {
        var failure = await Assert.ThrowsAsync<SshAgentException>(
            () => new SshAgent(address, TimeSpan.FromHours(1)).KeysAsync(CancellationToken.None));

        Assert.StartsWith($"the agent at {address} cannot be reached: ", failure.Message, StringComparison.Ordinal);
    }

    private Task<IReadOnlyList<SshAgentKey>> KeysAsync(double seconds = 600) =>
        new SshAgent(Address, TimeSpan.FromSeconds(seconds)).KeysAsync(CancellationToken.None);

    private Socket ReplaceWithSilentSocket()
    {
        File.Delete(Address);
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Bind(new UnixDomainSocketEndPoint(Address));
        socket.Listen();
        return socket;
    }

    private void Run(string script)
    {
        var start = new ProcessStartInfo("sh", ["-c", script]) { WorkingDirectory = _folder };
        start.Environment["SSH_AUTH_SOCK"] = Address;
        using var process = Process.Start(start)!;
        process.WaitForExit();
        Assert.Equal(0, process.ExitCode);
    }
}
