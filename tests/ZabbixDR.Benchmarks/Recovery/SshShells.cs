using ZabbixDR.Lab;

namespace ZabbixDR.Benchmarks;

/// <summary>
/// Root's shells on the lab's hosts, over ssh. The manual keeps one shell open on each host, so each host has one
/// connection, and a command costs no login.
/// </summary>
internal sealed class SshShells(TwoSiteLab lab) : IAsyncDisposable
{
    // What a login shell prints comes before this line, and is no output of the command.
    private const string Mark = "zabbixdr-command-begins";
    private readonly string _sockets = Directory.CreateTempSubdirectory("zabbixdr-ssh-").FullName;

    public Task LogInAsync() => Task.WhenAll(lab.Hosts.Where(host => lab.IsRunning(host.Name))
        .Select(host => Ssh(host.Name, ["-o", "ControlMaster=auto", "-o", "ControlPersist=1h"], "true")
            .RunCheckedAsync()));

    public async Task<CommandOutcome> RunAsync(string host, IReadOnlyList<string> argv, TimeSpan limit, string? input)
    {
        var quoted = argv.Select(word => $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'");
        var ssh = Ssh(host, [], $"echo {Mark}; echo {Mark} >&2; cd / && sudo {string.Join(' ', quoted)}");
        var outcome = await (ssh with { Limit = limit, Input = input }).RunAsync();
        return outcome with { Output = AfterMark(outcome.Output), Error = AfterMark(outcome.Error) };

        static string AfterMark(string text) => text.Split($"{Mark}\n", 2)[^1];
    }

    /// <summary>Copies a file of this machine to a host, for root alone.</summary>
    public async Task CopyAsync(string file, string host, string path)
    {
        var ssh = Ssh(host, [], $"sudo install -m 600 /dev/stdin {path}");
        await new ExternalCommand(["sh", "-c", "exec \"$@\" <\"$0\"", file, .. ssh.Argv]).RunCheckedAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(lab.Hosts.Select(host => Ssh(host.Name, ["-O", "exit"]).RunAsync()));
        Directory.Delete(_sockets, recursive: true);
    }

    private ExternalCommand Ssh(string host, string[] options, params string[] command) => lab.Network.Inside(
    [
        "ssh", "-F", "none", "-o", "BatchMode=yes", "-o", "IdentitiesOnly=yes", "-S", Path.Combine(_sockets, host),
        "-i", $"{lab.OperatorFolder}/id_ed25519", "-o", $"UserKnownHostsFile={lab.OperatorFolder}/known_hosts",
        .. options, $"zabbixdr@{lab.Plan.Host(host).Address}", .. command,
    ]);
}
