namespace ZabbixDR.Engine.Nodes.Units;

/// <summary>
/// Starts a unit. Its folder appears complete, by a rename, which fails if the folder exists. So only one of two starts
/// with the same name succeeds, whatever systemd still knows. The unit first writes a state file into that folder. If a
/// start was delayed by a broken connection, and <see cref="UnitForget"/> removed the folder meanwhile, the program
/// never runs.
/// </summary>
internal static class UnitStart
{
    /// <summary>The exit code if the name is taken (EEXIST). A failure of systemd-run has exit code 1.</summary>
    public const int NameTaken = 17;

    private static readonly string s_script = NodeScript.Read("unit-start.sh");

    private const string WriteStopped = """echo "stopped ${SERVICE_RESULT:-success}" >stopped""";
    private const string WriteResult =
        """sh ./afterwards || :; echo "result ${EXIT_CODE:-none} ${EXIT_STATUS:-none} $(date +%s)" 1<>result.part""";

    // systemd runs this as root, whichever user the unit has. If ExecStop runs before the program's end, the unit was
    // asked to end; otherwise EXIT_CODE is set. The space for the result was reserved at the start and is overwritten
    // in place. So a disk that the program filled does not hide the result. SERVICE_RESULT, EXIT_CODE, EXIT_STATUS:
    // systemd.exec(5).
    private const string Recorder =
        $$"""
        set -eu
        cd -- "${0%/*}"
        case $1 in
        begun) echo begun >begun; sync -- begun . ;;
        stopped) [ -n "${EXIT_CODE:-}" ] || { {{WriteStopped}}; sync -- stopped .; } ;;
        result) {{WriteResult}}; sync -- output result.part; mv -- result.part result; sync -- . ;;
        esac
        """;

    public static ChangingCommand Command(UnitRequest request)
    {
        var folder = new UnitFolder(request.Name);
        var program = request.Leaves?.Guard(request.Program, request.Arguments)
            ?? [request.Program, .. request.Arguments];
        string[] arguments =
        [
            "-c", s_script, "zabbixdr", folder.Path, Recorder, Afterwards(request),
            .. Options(request, folder), .. program.Select(Escape),
        ];
        return new ChangingCommand("sh", arguments)
        {
            User = "root",
            Title = $"{request.Program} as the unit {request.Name}",
            AcceptedExitCodes = [0, NameTaken],
        };
    }

    // systemd mounts the directories of WritesOnlyTo, also for this command, and a mount point cannot be removed. So it
    // runs among the mounts of the host.
    private static string Afterwards(UnitRequest request) => request.WritesOnlyTo.Count == 0
        ? request.Afterwards
        : ShellQuoting.Quote(["nsenter", "--target", "1", "--mount", "sh", "-c", request.Afterwards]);

    private static List<string> Options(UnitRequest request, UnitFolder folder)
    {
        // Type exec: systemd-run returns when the program runs, or reports that it cannot be run. Without a
        // description, systemctl and the journal would show the whole script.
        List<string> options =
        [
            "--quiet", "--collect", "--service-type=exec", $"--unit={request.Name.Service}",
            "--description=Background work of ZabbixDR",
            $"--uid={request.User}", "--setenv=LC_ALL=C", "--setenv=TZ=UTC",
            $"--property=StandardOutput=append:{folder.Output}", $"--property=StandardError=append:{folder.Output}",
            "--property=KillMode=control-group", $"--property=TimeoutStopSec={Milliseconds(request.StopGrace)}",
            $"--property=ExecStartPre=+/bin/sh {folder.Recorder} begun",
            $"--property=ExecStop=-+/bin/sh {folder.Recorder} stopped",
            $"--property=ExecStopPost=+/bin/sh {folder.Recorder} result",
        ];
        if (request.TimeLimit is { } limit)
        {
            options.Add($"--property=RuntimeMaxSec={Milliseconds(limit)}");
        }

        if (request.IsKilled)
        {
            options.Add("--property=KillSignal=SIGKILL");
        }

        if (request.IsBackground)
        {
            options.AddRange(["--property=Nice=5", "--property=IOSchedulingPriority=7"]);
        }

        if (request.WritesOnlyTo.Count > 0)
        {
            options.Add("--property=ProtectSystem=strict");
            options.AddRange(request.WritesOnlyTo.Select(path => $"--property=ReadWritePaths={path}"));
        }

        return [.. options, "--"];
    }

    private static string Milliseconds(TimeSpan time) =>
        string.Create(CultureInfo.InvariantCulture, $"{Math.Ceiling(time.TotalMilliseconds)}ms");

    // systemd replaces variables in the arguments of a service (systemd.service(5), Command lines). $$ stands for $ in
    // every version. Specifiers (%) have a meaning only in unit files.
    private static string Escape(string argument) => argument.Replace("$", "$$", StringComparison.Ordinal);
}
