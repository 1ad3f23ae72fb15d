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
    public const string PowerShellOnHost = "/opt/powershell";
    public const string ModuleOnHost = "/opt/ZabbixDR";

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
    private bool _isClosed;

    private OperatorShell(Process process, CancellationToken cancellation) =>
        (_process, _cancellation) = (process, cancellation);

    /// <summary>The longest time for one line: several times what a recovery takes on containers.</summary>
    public TimeSpan Limit { get; set; } = TimeSpan.FromMinutes(5);

    /// <summary>Its working folder, as a path of this machine.</summary>
    public required string Folder { get; init; }

    public bool IsOnHost { get; private init; }

    /// <summary>Opens it, with a module imported and connected to a topology. Its journals are kept apart.</summary>
    public static Task<OperatorShell> OpenAsync(
        TwoSiteLab lab, string module, string? topology, CancellationToken cancellation)
    {
        var process = (lab.AsOperator(Arguments("pwsh", lab.OperatorFolder)) with
        {
            WorkingDirectory = lab.OperatorFolder,
        }).Converse();
        return new OperatorShell(process, cancellation) { Folder = lab.OperatorFolder }.BeginAsync(module, topology);
    }

    /// <summary>Opens it as root on the first server, which has booted after <see cref="ShareWithHost"/>.</summary>
    public static Task<OperatorShell> OpenOnHostAsync(TwoSiteLab lab, string? topology, CancellationToken cancellation)
    {
        var folder = Directory.CreateDirectory(FolderOnHost(lab)).FullName;
        string[] argv = ["env", "--chdir=/root/dr", .. Arguments($"{PowerShellOnHost}/pwsh", "/root")];
        var process = lab.Machine(lab.Plan.FirstServer.Name).Command(argv, Timeout.InfiniteTimeSpan).Converse();
        return new OperatorShell(process, cancellation) { Folder = folder, IsOnHost = true }
            .BeginAsync(ModuleOnHost, topology);
    }

    public static string FolderOnHost(TwoSiteLab lab) => lab.HostFile(lab.Plan.FirstServer.Name, "/root/dr");

    /// <summary>Lets the first server see this machine's PowerShell, and a module.</summary>
    public static void ShareWithHost(Volumes volumes, string module)
    {
        var pwsh = new FileInfo(Prerequisites.FindOnPath("pwsh")!);
        var program = pwsh.ResolveLinkTarget(returnFinalTarget: true) ?? pwsh;
        volumes.Share(Path.GetDirectoryName(program.FullName)!, PowerShellOnHost);
        volumes.Share(Directory.Exists(module) ? module : Path.GetDirectoryName(module)!, ModuleOnHost);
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
            var line = await ReadLineAsync(command)
                ?? throw new LabException($"pwsh ended during '{command}':\n{string.Join('\n', _shown)}");
            _shown.Enqueue(line);
            if (!line.StartsWith(Mark, StringComparison.Ordinal)) continue;
            var answer = JsonNode.Parse(line[Mark.Length..])!;
            var code = answer["Error"] is null ? 0 : 1;
            return new CommandOutcome(command, code, $"{answer["Output"]}", $"{answer["Error"]}");
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_isClosed) return;
        _isClosed = true;
        _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync(CancellationToken.None);
        _process.Dispose();
    }

    // Without a terminal, ssh cannot ask for what a printed command lacks. A host does not inherit .NET's variables.
    private static string[] Arguments(string pwsh, string home) =>
    [
        "env", $"XDG_STATE_HOME={home}/shell-state", "NO_COLOR=1", .. ShortLivedRuntime.Inherited,
        "setsid", pwsh, "-NoProfile", "-NonInteractive", "-Command", Loop,
    ];

    private async Task<OperatorShell> BeginAsync(string module, string? topology)
    {
        _process.ErrorDataReceived += (_, line) => _shown.Enqueue(line.Data);
        _process.BeginErrorReadLine();
        var connect = topology is null ? "" : $"; Connect-DrDeployment '{topology}'";
        (await TypeAsync($"Import-Module '{module}'{connect}")).OrThrow();
        return this;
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
