using System.Diagnostics;

namespace ZabbixDR.Engine.Nodes.Local;

/// <summary>Runs the user's own commands on the machine that the module runs on.</summary>
internal static partial class ThisMachine
{
    /// <summary>The program of this session if it is PowerShell, else the one on PATH.</summary>
    public static string PowerShell =>
        Path.GetFileNameWithoutExtension(Environment.ProcessPath) == "pwsh" ? Environment.ProcessPath! : "pwsh";

    /// <summary>Runs a command line in the shell of this machine, and waits for its end.</summary>
    /// <param name="line">The command line.</param>
    /// <returns>The exit code, and what the command has printed.</returns>
    public static Task<(int ExitCode, string Said)> RunAsync(string line, CancellationToken cancellation) =>
        RunAsync(line, [], cancellation);

    /// <summary>The same, with further environment variables.</summary>
    public static async Task<(int ExitCode, string Said)> RunAsync(
        string line, IEnumerable<KeyValuePair<string, string>> environment, CancellationToken cancellation)
    {
        var start = OperatingSystem.IsWindows()
            ? WindowsShell.Start(line, ProgramOf(line))
            : new ProcessStartInfo("/bin/sh", ["-c", line]);
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        foreach (var (name, value) in environment)
        {
            start.Environment[name] = value;
        }

        using var process = Process.Start(start)!;
        process.StandardInput.Close();
        try
        {
            var said = await Task.WhenAll(
                process.StandardOutput.ReadToEndAsync(cancellation),
                process.StandardError.ReadToEndAsync(cancellation)).ConfigureAwait(false);
            await process.WaitForExitAsync(cancellation).ConfigureAwait(false);
            return (process.ExitCode, SafeText.Of(string.Concat(said)).Trim());
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw;
        }
    }

    /// <summary>Whether this machine has the program that a command line begins with. Does not run it.</summary>
    public static async Task<bool> HasProgramAsync(string line, CancellationToken cancellation)
    {
        var program = ProgramOf(line);
        if (OperatingSystem.IsWindows())
        {
            return WindowsShell.Has(program, Environment.GetEnvironmentVariable);
        }

        var search = $"command -v -- {ShellQuoting.Quote([program])}";
        return program.Length > 0 && (await RunAsync(search, cancellation).ConfigureAwait(false)).ExitCode == 0;
    }

    /// <summary>The program that a command line begins with.</summary>
    public static string ProgramOf(string line) => FirstWord().Match(line).Groups["word"].Value;

    [GeneratedRegex("""^\s*(?:"(?<word>[^"]+)"|'(?<word>[^']+)'|(?<word>\S+))""")]
    private static partial Regex FirstWord();
}
