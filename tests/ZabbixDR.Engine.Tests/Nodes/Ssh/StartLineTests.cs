using System.Diagnostics;
using System.Text;
using ZabbixDR.Engine.Nodes.Ssh;

namespace ZabbixDR.Engine.Tests.Nodes.Ssh;

/// <summary>
/// What every login shell makes of the line that it is given, with startup files that say and change things.
/// </summary>
public sealed class StartLineTests : IDisposable
{
    private static readonly string[] s_awkward =
        [
            "two\nlines\n", "$(id) `id` $HOME ${x}", "it's \"quoted\" \\ \\\\ \\n %d", "wow! !! !$ ^a^b", "", " ",
            "-n", "\t", "ÄÖ€😀", "\r", "%s", "{a,b} *?[a] ~ # ; & | < > ( )",
        ];

    private readonly string _home = Directory.CreateTempSubdirectory("zdr-login-").FullName;

    public void Dispose() => Directory.Delete(_home, recursive: true);

    [ProgramFact("bash", "bash")]
    public async Task Bash_hands_all_to_sh_whatever_its_startup_file_does()
    {
        await HandsOnAsync("bash", ".bashrc", "echo '*** authorised use only ***'");
        await HandsOnAsync("bash", ".bashrc", "printf 'no end of line'; printf 'and an error' >&2");
        await HandsOnAsync("bash", ".bashrc", "set -e; set -u; cd /tmp; umask 077; PATH=/nowhere");
        await HandsOnAsync("bash", ".bashrc", "shopt -s expand_aliases; alias sh='echo no'");
        await HandsOnAsync("bash", ".bashrc", "set -xv");
        await HandsOnAsync("bash", ".bashrc", "head -c 3000000 /dev/zero | tr '\\0' x");
        await HandsOnAsync("bash", ".bashrc", "exec 2>&1; echo both");
    }

    [ProgramFact("bash", "bash")]
    public async Task No_variable_function_or_job_of_the_login_changes_the_answer()
    {
        string[] startups =
        [
            "declare -rx TMOUT=1", "export BLOCK_SIZE=human-readable QUOTING_STYLE=c", "set -x; export SHELLOPTS",
            "ls() { echo no; }; export -f ls", "(sleep 0.5; echo late) &", "export CDPATH=/",
            "exec 2> >(tee /dev/null); sleep 0.2",
        ];
        foreach (var startup in startups)
        {
            await File.WriteAllTextAsync(Path.Combine(_home, ".bashrc"), startup + "\n");
            var line = new StartLine(["bash", "--norc", "-c", "cd etc; ls -d /; echo ${TMOUT-none}"]);

            var (output, error, _) = await RunAsync(
                "bash", ["-c", line.Text.Replace("exec /bin/sh", "exec -a sh bash", StringComparison.Ordinal)], line);

            Assert.Equal((startup, "/\nnone\n", ""), (startup, await ReadAsync(output), await ReadAsync(error)));
        }
    }

    [Fact]
    public async Task A_login_that_takes_the_input_away_runs_no_command()
    {
        var line = new StartLine(["cat"]);

        var (output, error, exitCode) = await RunAsync("sh", ["-c", $"exec </dev/null; {line.Text}"], line);

        Assert.Equal((false, 1), (await output.Begun, exitCode));
        Assert.Contains("standard input", error.Preamble, StringComparison.Ordinal);
    }

    [ProgramFact("dash", "dash")]
    public Task Dash_does() => HandsOnAsync("dash", null, "");

    [ProgramFact("zsh", "zsh")]
    public Task Zsh_does() => HandsOnAsync("zsh", ".zshenv", "echo hello; alias sh='echo no'; setopt xtrace");

    [ProgramFact("ksh", "ksh")]
    public Task Ksh_does() => HandsOnAsync("ksh", null, "");

    [ProgramFact("bsd-csh", "csh")]
    public Task Csh_does() => HandsOnAsync("bsd-csh", ".cshrc", "echo hello\nset echo\nalias sh echo no");

    [ProgramFact("tcsh", "tcsh")]
    public Task Tcsh_does() => HandsOnAsync("tcsh", ".cshrc", "echo hello\nset verbose\nalias sh echo no");

    [ProgramFact("fish", "fish")]
    public async Task Fish_does()
    {
        Directory.CreateDirectory(Path.Combine(_home, ".config/fish"));
        await HandsOnAsync("fish", ".config/fish/config.fish", "echo hello; alias sh='echo no'");
    }

    [Theory]
    [InlineData('a', 66_000, true)]
    [InlineData('a', 69_000, false)]
    [InlineData('é', 35_000, false)]
    [InlineData('!', 14_000, false)]
    public void The_limit_of_a_packet_counts_the_bytes_that_are_sent(char letter, int count, bool fits) =>
        Assert.Equal(fits, new StartLine(["echo", new string(letter, count)]).FitsInPacket);

    [Fact]
    public async Task A_login_shell_that_refuses_has_begun_nothing_and_what_it_said_is_kept()
    {
        var line = new StartLine(["true"]);
        var (output, error, exitCode) = await RunAsync(
            "sh", ["-c", "echo 'This account is currently not available.'; exit 1"], line);

        Assert.Equal((false, false, 1), (await output.Begun, await error.Begun, exitCode));
        Assert.Equal("This account is currently not available.\n", output.Preamble);
        Assert.Equal("", await ReadAsync(output));
    }

    private async Task HandsOnAsync(string shell, string? startupFile, string startup)
    {
        if (startupFile is not null)
        {
            await File.WriteAllTextAsync(Path.Combine(_home, startupFile), startup + "\n");
        }

        // Long enough for csh to refuse it as one word.
        var arguments = s_awkward.Append(string.Concat(Enumerable.Repeat("0123456789 !\n", 3000))).ToList();
        var line = new StartLine(
            [
                "/bin/sh", "-c", "printf '%s\\0' \"$@\"; printf '%s' \"$(pwd) $(umask)\"; printf error >&2; exit 7",
                "sh", .. arguments,
            ]);
        var (output, error, exitCode) = await RunAsync(shell, ["-c", line.Text], line);

        var fields = (await ReadAsync(output)).Split('\0');
        Assert.Equal((true, 7), (await output.Begun, exitCode));
        Assert.Equal(arguments, fields[..^1]);
        Assert.Equal("/ 0022", fields[^1]);
        Assert.Equal(startup.Contains("2>&1", StringComparison.Ordinal) ? "" : "error", await ReadAsync(error));
    }

    // As sshd starts it: bash reads .bashrc where SSH_CLIENT is set.
    private async Task<(ChannelOutput Output, ChannelOutput Error, int ExitCode)> RunAsync(
        string shell, string[] arguments, StartLine line)
    {
        var start = new ProcessStartInfo(shell, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["HOME"] = _home;
        start.Environment["ZDOTDIR"] = _home;
        start.Environment["SSH_CLIENT"] = "192.0.2.1 50000 22";
        start.Environment.Remove("SHLVL");
        start.Environment.Remove("XDG_CONFIG_HOME");
        using var process = Process.Start(start)!;
        process.StandardInput.Close();
        var (output, error) = (new ChannelOutput(line.OutputMark), new ChannelOutput(line.ErrorMark));
        await Task.WhenAll(TakeAsync(process.StandardOutput, output), TakeAsync(process.StandardError, error));
        await process.WaitForExitAsync();
        return (output, error, process.ExitCode);
    }

    // In small pieces: the mark may come in two.
    private static async Task TakeAsync(StreamReader source, ChannelOutput output)
    {
        var buffer = new byte[997];
        int read;
        while ((read = await source.BaseStream.ReadAsync(buffer)) > 0)
        {
            output.Write(buffer, 0, read);
        }

        output.Dispose();
    }

    private static async Task<string> ReadAsync(ChannelOutput output)
    {
        var all = new MemoryStream();
        await output.CopyToAsync(all);
        return Encoding.UTF8.GetString(all.ToArray());
    }
}
