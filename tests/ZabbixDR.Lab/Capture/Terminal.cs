using System.Diagnostics;
using System.Text;
using System.Text.RegularExpressions;

namespace ZabbixDR.Lab;

/// <summary>
/// A real pwsh on a terminal of 80 by 24, connected to the lab. Each question is answered with yes. It has a host name
/// of its own and sees the operator's folder as /srv, so that its output names nothing of this machine. For a single
/// server it runs on that host, because Initialize-DrDeployment installs jobs where it runs.
/// </summary>
internal sealed partial class Terminal(TwoSiteLab lab, string module, CancellationToken cancellation)
{
    public const string Prompt = "PS> ";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    /// <summary>Its working folder, as a path of this machine.</summary>
    public string Folder => IsOnHost ? lab.HostFile(lab.Plan.FirstServer.Name, "/srv") : lab.OperatorFolder;

    private bool IsOnHost => lab.Plan.Generation.IsSingle;

    /// <summary>Runs the commands in one session, up to the first error.</summary>
    /// <returns>What the screen shows, without colours and progress bars.</returns>
    public async Task<string> TypeAsync(params IReadOnlyList<string> commands)
    {
        string[] script =
        [
            "$ErrorActionPreference = 'Stop'; $ProgressPreference = 'SilentlyContinue'",
            $"Import-Module '{(IsOnHost ? OperatorShell.ModuleOnHost : module)}'",
            "if (Test-Path zabbixdr.yaml) { $null = Connect-DrDeployment zabbixdr.yaml -WarningAction Ignore }",
            .. commands.Select(command =>
                $"Write-Host '{Prompt}{command.Replace("'", "''", StringComparison.Ordinal)}'\n"
                    + $". {{ {command} }} | Out-Default"),
        ];
        await File.WriteAllLinesAsync(Path.Combine(Folder, "typed.ps1"), script, cancellation);
        using var process = (IsOnHost ? OnHost() : OnThisMachine()).Converse();
        try
        {
            var screen = Plain(await AnswerAsync(process).WaitAsync(Limit, cancellation));
            await process.WaitForExitAsync(cancellation);
            return process.ExitCode == 0 ? screen : throw new LabException($"pwsh ended with an error:\n{screen}");
        }
        finally
        {
            process.Kill(entireProcessTree: true);
        }
    }

    private ExternalCommand OnHost() => lab.Machine(lab.Plan.FirstServer.Name)
        .Command(Script($"PATH=$PATH:{OperatorShell.PowerShellOnHost}"), Timeout.InfiniteTimeSpan);

    private ExternalCommand OnThisMachine() => lab.AsOperator(
    [
        "unshare", "--uts", "--mount", "--propagation=slave",
        .. Script("hostname mgmt && mount --bind . /srv && export XDG_STATE_HOME=/srv/state"),
    ]) with
    {
        WorkingDirectory = lab.OperatorFolder,
    };

    private static string[] Script(string preparation) =>
    [
        "env", "TERM=xterm", "LC_ALL=C.UTF-8", "script", "-qec",
        $"{preparation} && cd /srv && stty cols 80 rows 24 && pwsh -NoProfile -File typed.ps1", "/dev/null",
    ];

    // A terminal must also answer when a program asks for the position of its cursor.
    private async Task<string> AnswerAsync(Process process)
    {
        var (output, buffer, answered) = (new StringBuilder(), new char[4096], 0);
        while (await process.StandardOutput.ReadAsync(buffer, cancellation) is > 0 and var count)
        {
            foreach (var request in Request().Matches(output.Append(buffer, 0, count).ToString(), answered).ToList())
            {
                // An answer that comes before PowerShell reads would be echoed twice.
                var isCursor = request.Groups["cursor"].Success;
                await Task.Delay(TimeSpan.FromSeconds(isCursor ? 0 : 1), cancellation);
                await process.StandardInput.WriteAsync(isCursor ? "\e[24;1R" : "y\r");
                answered = request.Index + request.Length;
            }
        }

        return output.ToString();
    }

    private static string Plain(string output)
    {
        var lines = EscapeSequence().Replace(output, "").Split('\n').Select(line => line.TrimEnd());
        return EmptyLines().Replace(string.Join('\n', lines), "\n\n").Trim();
    }

    [GeneratedRegex("""(?<cursor>\e\[6n)|\[\?\]\s+Help""")]
    private static partial Regex Request();

    [GeneratedRegex(@"\e(\[[\d;?]*[a-zA-Z]|[=>])")]
    private static partial Regex EscapeSequence();

    [GeneratedRegex(@"\n{3,}")]
    private static partial Regex EmptyLines();
}
