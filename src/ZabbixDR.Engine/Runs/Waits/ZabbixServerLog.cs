using System.Text.RegularExpressions;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Topology;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Runs.Waits;

/// <summary>Finds in a Zabbix server's log why the server does not start.</summary>
internal static partial class ZabbixServerLog
{
    private const string Start = "Starting Zabbix Server";
    private const string Lines = "400";

    /// <summary>The last error since the server's last start, with its remedy; null where there is none.</summary>
    /// <exception cref="DrException">The node or the log cannot be read.</exception>
    public static async Task<ServiceError?> ReadErrorAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        var platform = await NodePlatform.ReadAsync(node, cancellation).ConfigureAwait(false);
        var paths = new NodePaths(deployment.Topology, platform);
        var configuration = await ZabbixServerFile.ReadAsync(node, paths.ZabbixServerConfigFile, cancellation)
            .ConfigureAwait(false);
        var file = configuration?.Setting("LogType") is null or "file" ? configuration?.Setting("LogFile") : null;
        var command = await CommandAsync(node, file, paths.ZabbixServerUnit, cancellation).ConfigureAwait(false);
        var log = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        if (ErrorIn(log.Output) is not { Length: > 0 } error)
        {
            return null;
        }

        var line = log.Lines.Last(one => one.Contains(error, StringComparison.Ordinal)).Trim();
        return new ServiceError($"{line}. {RemedyFor(error)}", Permanent().IsMatch(error));
    }

    /// <summary>The last error in a log since the server's last start; empty where there is none.</summary>
    internal static string ErrorIn(string log)
    {
        var started = log.LastIndexOf(Start, StringComparison.Ordinal);
        var errors = Error().Matches(started < 0 ? log : log[started..]);
        return errors.Count == 0 ? "" : errors[^1].Groups[1].Value.Trim();
    }

    /// <summary>What to do about an error.</summary>
    internal static string RemedyFor(string error) => error switch
    {
        _ when error.Contains("password authentication failed", StringComparison.Ordinal) =>
            "The recovered database has another password for this role: set it with ALTER ROLE … PASSWORD …, "
            + "or correct DBPassword.",
        _ when error.Contains("database version", StringComparison.Ordinal)
            || error.Contains("upgrade", StringComparison.Ordinal) =>
            "The recovery target is older than an upgrade of Zabbix: install the old version again, or start a single "
            + "server to upgrade the database.",
        _ => "If it lasts, correct the cause on that node. The server then starts by itself; if not, start it.",
    };

    // Reads as the log's owner: root must not follow a link that another account may have put there.
    private static async Task<ObservingCommand> CommandAsync(
        INode node, string? file, string unit, CancellationToken cancellation) =>
        file is not null && await NodeFiles.StatAsync(node, file, cancellation).ConfigureAwait(false) is { } log
            ? new ObservingCommand("tail", "-n", Lines, "--", file) { User = log.Owner }
            : new ObservingCommand("journalctl", "--no-pager", "-o", "cat", "-n", Lines, "-u", unit) { User = "root" };

    [GeneratedRegex("authentication failed|no pg_hba.conf entry|does not match|database upgrade (failed|in HA mode)")]
    private static partial Regex Permanent();

    // Matches after the process id, date and time: an error number of the database layer (Z3001), or a reason to exit.
    [GeneratedRegex(
        @"^\s*\d+:\d{8}:\d{6}\.\d{3} (\[Z\d{4}\] .*|.*(?:cannot |does not match|database upgrade|failed).*)$",
        RegexOptions.Multiline)]
    private static partial Regex Error();
}
