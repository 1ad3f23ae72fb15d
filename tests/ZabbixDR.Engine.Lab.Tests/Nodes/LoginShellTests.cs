using System.Security.Cryptography;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Nodes.Streams;

namespace ZabbixDR.Engine.Lab.Tests.Nodes;

/// <summary>
/// A login user with another shell, or with startup files that print and change things: every way to the
/// node works as before.
/// </summary>
[Collection(EngineLabTestGroup.Name)]
[Trait("Generation", "plain")]
public sealed class LoginShellTests(EngineLabFixture fixture) : IAsyncLifetime
{
    private const string Host = "pg-siteB";
    private const string Home = "/home/zabbixdr";
    private static readonly FileAttributesOnNode s_roots = new(
        "root", "root", UnixFileMode.UserRead | UnixFileMode.UserWrite);

    // On some systems the user's .bashrc prints already.
    public async ValueTask InitializeAsync() =>
        await fixture.ShellAsync(Host, $"cp -a {Home} /run/home.kept; rm {Home}/.bashrc");

    public async ValueTask DisposeAsync() => await fixture.ShellAsync(
        Host,
        $"usermod -s /bin/bash zabbixdr; rm -rf {Home} /etc/sudoers.d/00-tty /root/zdr-login; "
            + $"mv /run/home.kept {Home}");

    // bash reads .bashrc for every command over SSH.
    [Theory]
    [InlineData("bash", ".bashrc", "echo '*** authorised use only ***'; printf 'no end of line' >&2")]
    [InlineData(
        "bash", ".bashrc", "set -eux; cd /tmp; umask 077; shopt -s expand_aliases; alias sh='echo no'; seq 200000")]
    [InlineData("dash", ".profile", "")]
    [InlineData("tcsh", ".cshrc", "echo hello; cd /tmp; set echo; alias sh echo no")]
    [InlineData("fish", ".config/fish/config.fish", "echo hello; cd /tmp")]
    public async Task Every_way_to_the_node_works(string shell, string startupFile, string startup)
    {
        await fixture.ShellAsync(
            Host,
            $"""usermod -s "$(command -v {shell})" zabbixdr; mkdir -p "{Home}/$(dirname {startupFile})"; """
                + $"""touch {Home}/{startupFile}; printf '%s\n' "$1" | cat - {Home}/{startupFile} >/run/startup; """
                + $"""cat /run/startup >{Home}/{startupFile}; chown -R zabbixdr: {Home}""",
            startup);

        await UseAsync(isNoisy: startup.Contains("echo", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_sudo_that_wants_a_terminal_has_one()
    {
        await fixture.ShellAsync(Host, "echo 'Defaults requiretty' >/etc/sudoers.d/00-tty");

        await UseAsync(isNoisy: false);
    }

    [Fact]
    public async Task No_idle_limit_of_sshd_ends_a_silent_command()
    {
        const string File = "/etc/ssh/sshd_config.d/idle.conf";
        await fixture.ShellAsync(Host, $"echo 'ChannelTimeout session*=5s' >{File}; systemctl restart ssh");
        try
        {
            await using var nodes = fixture.NewNodes();
            var node = EngineLabFixture.Changing(nodes, Host);
            string[] silent = ["-c", "sleep 7; echo whole"];

            var results = await Task.WhenAll(
                node.RunAsync(new ObservingCommand("sh", silent) { User = "root" }, default),
                node.RunAsync(new ChangingCommand("sh", silent) { User = "root" }, default),
                node.RunAsync(new ChangingCommand("sh", silent) { Input = new MemoryStream([1]) }, default));

            Assert.All(results, result => Assert.Equal(("whole\n", ""), (result.Output, result.Error)));
        }
        finally
        {
            await fixture.ShellAsync(Host, $"rm {File}; systemctl restart ssh");
        }
    }

    private async Task UseAsync(bool isNoisy)
    {
        await using var nodes = fixture.NewNodes();
        var node = EngineLabFixture.Changing(nodes, Host);
        var content = RandomNumberGenerator.GetBytes(300_000);
        await node.WriteFileAsync(
            "/root/zdr-login",
            new MemoryStream(content),
            content.Length,
            s_roots,
            TimeSpan.FromMinutes(1),
            CancellationToken.None);
        Assert.Equal(isNoisy, node.LoginOutput.Length > 0);

        // A stream, a look in a shell of its own and in the one that stands there, lines, and a
        // conversation as another user.
        var read = new MemoryStream();
        await node.RunAsync(
            new ObservingCommand("cat", "/root/zdr-login") { User = "root" }, read, CancellationToken.None);
        Assert.Equal(content, read.ToArray());
        for (var look = 0; look < 3; look++)
        {
            Assert.Equal(
                "it's\n$HOME !\n",
                (await node.RunAsync(
                    new ObservingCommand("printf", "it's\n$HOME !\n"), CancellationToken.None)).Output);
            Assert.Equal(
                "root\n",
                (await node.RunAsync(new ObservingCommand("whoami") { User = "root" }, CancellationToken.None)).Output);
        }

        var lines = new List<string>();
        await node.RunAsync(
            new ChangingCommand("sh", "-c", "echo one; echo two; exit 3") { User = "root", AcceptedExitCodes = [3] },
            lines.Add,
            CancellationToken.None);
        Assert.Equal(["one", "two"], lines);
        var socket = $"/run/postgresql/.s.PGSQL.{fixture.Lab.Plan.Generation.PostgresPort}";
        await (await SocketRelay.ConnectUnixAsync(node, socket, "postgres", CancellationToken.None)).DisposeAsync();
    }
}
