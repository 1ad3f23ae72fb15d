using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json.Nodes;

namespace ZabbixDR.Lab;

/// <summary>
/// A pwsh on the lab's network that stays open, as an operator's does. Commands are typed as they are printed, and each
/// question is answered with yes.
/// </summary>
internal sealed class OperatorShell : IAsyncDisposable
{
    private const string Mark = "answer ";

    private const string Loop = $$"""
        $ErrorActionPreference = 'Stop'; $ConfirmPreference = 'None'; $WarningPreference = 'SilentlyContinue'
        while ($line = [Console]::In.ReadLine()) {
            $global:LASTEXITCODE = 0
            $answer = try {
                $output = & { Invoke-Expression $line } 2>&1 | Out-String
                if ($LASTEXITCODE) { @{ Error = "exit code ${LASTEXITCODE}: $output" } } else { @{ Output = $output } }
            } catch { @{ Error = "$($_.Exception.GetType().Name): $_" } }
            [Console]::Out.WriteLine("`n{{Mark}}" + (ConvertTo-Json $answer -Compress))
        }
        """;

    private readonly Process _process;
    private readonly CancellationToken _cancellation;
    private readonly ConcurrentQueue<string?> _shown = new();

    private OperatorShell(Process process, CancellationToken cancellation) =>
        (_process, _cancellation) = (process, cancellation);

    /// <summary>The longest time for one line: several times what a recovery takes on containers.</summary>
    public TimeSpan Limit { get; set; } = TimeSpan.FromMinutes(5);

    /// <summary>Opens it, with a module imported and connected to a topology. Its journals are kept apart.</summary>
    public static async Task<OperatorShell> OpenAsync(
        TwoSiteLab lab, string module, string topology, CancellationToken cancellation)
    {
        // Without a terminal, ssh cannot ask for what a printed command lacks.
        var process = (lab.AsOperator("setsid", "pwsh", "-NoProfile", "-NonInteractive", "-Command", Loop) with
        {
            WorkingDirectory = lab.OperatorFolder,
            Variables = new Dictionary<string, string>
            {
                ["XDG_STATE_HOME"] = Path.Combine(lab.OperatorFolder, "shell-state"),
                ["NO_COLOR"] = "1",
            },
        }).Converse();
        var shell = new OperatorShell(process, cancellation);
        process.ErrorDataReceived += (_, line) => shell._shown.Enqueue(line.Data);
        process.BeginErrorReadLine();
        (await shell.TypeAsync($"Import-Module '{module}'; Connect-DrDeployment '{topology}'")).OrThrow();
        return shell;
    }

    /// <summary>The one object that a command returns.</summary>
    public async Task<JsonNode> AskAsync(string command) => JsonNode.Parse(
        (await TypeAsync($"{command} | ConvertTo-Json -Depth 2 -EnumsAsStrings")).OrThrow().Output)!;

    /// <summary>The objects that a command returns.</summary>
    public async Task<JsonNode[]> ListAsync(string command) => [.. JsonNode.Parse(
        (await TypeAsync($"ConvertTo-Json @({command}) -Depth 2 -EnumsAsStrings")).OrThrow().Output)!.AsArray()!];

    /// <summary>Types one line, and waits for its end.</summary>
    /// <exception cref="TimeoutException">It took longer than <see cref="Limit"/>.</exception>
    public async Task<CommandOutcome> TypeAsync(string command)
    {
        _shown.Clear();
        await _process.StandardInput.WriteLineAsync(command.AsMemory(), _cancellation);
        for (; ; )
        {
            var line = await ReadLineAsync(command) ?? throw new LabException($"pwsh ended during '{command}'");
            _shown.Enqueue(line);
            if (!line.StartsWith(Mark, StringComparison.Ordinal)) continue;
            var answer = JsonNode.Parse(line[Mark.Length..])!;
            var code = answer["Error"] is null ? 0 : 1;
            return new CommandOutcome(command, code, $"{answer["Output"]}", $"{answer["Error"]}");
        }
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync(CancellationToken.None);
        _process.Dispose();
    }

    private async Task<string?> ReadLineAsync(string command)
    {
        try
        {
            return await _process.StandardOutput.ReadLineAsync(_cancellation).AsTask().WaitAsync(Limit, _cancellation);
        }
        catch (TimeoutException)
        {
            throw new TimeoutException($"'{command}' does not end. It has shown:\n{string.Join('\n', _shown)}");
        }
    }
}
