using System.Text.RegularExpressions;

namespace ZabbixDR.Lab;

/// <summary>
/// A real pwsh on a terminal of 80 by 24, connected to the lab. Each question is answered with yes. It has a host name
/// of its own and sees the operator's folder as /srv, so that its output names nothing of this machine.
/// </summary>
internal sealed partial class Terminal(TwoSiteLab lab, string module, CancellationToken cancellation)
{
    public const string Prompt = "PS> ";

    // PowerShell asks a terminal on its standard input for the cursor's position, and nobody would answer.
    private const string Shell =
        "hostname mgmt && mount --bind . /srv && cd /srv && stty cols 80 rows 24 && "
        + "yes y | pwsh -NoProfile -File typed.ps1";

    /// <summary>Runs the commands in one session, up to the first error.</summary>
    /// <returns>What the screen shows, without colours and progress bars.</returns>
    public async Task<string> TypeAsync(params IReadOnlyList<string> commands)
    {
        string[] script =
        [
            "$ErrorActionPreference = 'Stop'; $ProgressPreference = 'SilentlyContinue'",
            $"Import-Module '{module}'",
            "$null = Connect-DrDeployment ./zabbixdr.yaml -WarningAction SilentlyContinue",
            .. commands.Select(command =>
                $"Write-Host '{Prompt}{command.Replace("'", "''", StringComparison.Ordinal)}'\n"
                    + $". {{ {command} }} | Out-Default"),
        ];
        await File.WriteAllLinesAsync(Path.Combine(lab.OperatorFolder, "typed.ps1"), script, cancellation);
        var outcome = await (lab.AsOperator(
            "unshare", "--uts", "--mount", "--propagation=slave", "script", "-qec", Shell, "/dev/null") with
        {
            WorkingDirectory = lab.OperatorFolder,
            Variables = new Dictionary<string, string>
            {
                ["XDG_STATE_HOME"] = "/srv/state",
                ["TERM"] = "xterm",
                ["LC_ALL"] = "C.UTF-8",
            },
            Limit = TimeSpan.FromMinutes(10),
        }).RunCheckedAsync(cancellation);
        var lines = EscapeSequence().Replace(outcome.Output, "").Split('\n').Select(line => line.TrimEnd());
        return EmptyLines().Replace(string.Join('\n', lines), "\n\n").Trim();
    }

    [GeneratedRegex(@"\e(\[[\d;?]*[a-zA-Z]|[=>])")]
    private static partial Regex EscapeSequence();

    [GeneratedRegex(@"\n{3,}")]
    private static partial Regex EmptyLines();
}
