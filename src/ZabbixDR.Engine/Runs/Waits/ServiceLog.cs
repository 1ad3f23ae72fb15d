using System.Globalization;
using System.Text.RegularExpressions;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Nodes.Sudo;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Topology;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Runs.Waits;

/// <summary>
/// Where a service logs: the journal of its unit, and the files that its configuration names. Root must not follow a
/// link that another account may have planted, so a file is read as its owner. Every member throws the errors of
/// <see cref="INode"/>.
/// </summary>
internal sealed partial record ServiceLog(string Unit)
{
    private const string RecentLines = "400";
    private const string SearchedLines = "20000";
    private static readonly string s_script = NodeScript.Read("read-logs.sh");

    /// <summary>The log file that the configuration names; null if there is none.</summary>
    public string? File { get; init; }

    /// <summary>Whether the errors of a standby that cannot stream are left out.</summary>
    public bool IgnoresStream { get; init; }

    private string? Owner { get; init; }

    // With logging_collector, PostgreSQL names its current log file there.
    private string DataDirectory { get; init; } = "";

    private bool IsOfZabbix { get; init; }

    public static async Task<ServiceLog> FindAsync(
        DrTopology topology, INode node, NodeRole role, CancellationToken cancellation)
    {
        var paths = new NodePaths(topology, await NodePlatform.ReadAsync(node, cancellation).ConfigureAwait(false));
        var log = new ServiceLog(paths.UnitOf(role)!);
        if (role == NodeRole.ZabbixServer)
        {
            var own = await ZabbixServerFile.ReadAsync(node, paths.ZabbixServerConfigFile, cancellation)
                .ConfigureAwait(false);
            var file = own?.Setting("LogType") is null or "file" ? own?.Setting("LogFile") : null;
            return await (log with { IsOfZabbix = true }).WithFileAsync(node, file, cancellation).ConfigureAwait(false);
        }

        if (role != NodeRole.Postgres || topology.Postgres is not { } postgres)
        {
            return log;
        }

        // A configuration that cannot be read may be the very fault. The journal has it then.
        var (patroni, _) = await DrException.TryAsync(() => PatroniOnNode.ReadAsync(topology, node, cancellation))
            .ConfigureAwait(false);
        return log with
        {
            File = patroni?.Text("log", "dir") is { } folder ? $"{folder}/patroni.log" : null,
            Owner = postgres.User,
            DataDirectory = paths.PostgresDataDirectory!,
        };
    }

    public static async Task<ServiceLog> FindAsync(PoolerSettings pooler, INode node, CancellationToken cancellation)
    {
        var text = await NodeFiles.ReadTextAsync(node, pooler.ConfigFile, cancellation).ConfigureAwait(false);
        var file = PoolerLogFile().Match(text ?? "") is { Success: true } found ? found.Groups[1].Value : null;
        return await new ServiceLog(pooler.Unit).WithFileAsync(node, file, cancellation).ConfigureAwait(false);
    }

    /// <summary>Reads the service's last error; null if there is none.</summary>
    /// <param name="node">The service's node.</param>
    /// <param name="within">How far to look back.</param>
    /// <param name="isRestarting">Whether earlier starts count: the last one may not have failed yet.</param>
    /// <param name="cancellation">Ends the wait.</param>
    public async Task<ServiceError?> ReadErrorAsync(
        INode node, TimeSpan within, bool isRestarting, CancellationToken cancellation)
    {
        var (journal, files) = await ReadAsync(node, within, RecentLines, cancellation).ConfigureAwait(false);
        var start = isRestarting ? -1 : journal.FindLastIndex(StartOrStop().IsMatch);
        var ofFiles = files.Select(text =>
            IsOfZabbix ? ZabbixServerLog.ErrorIn(text, isRestarting) : ErrorIn(text.Split('\n'), within));
        return Choose(ErrorIn(journal.Skip(start + 1), null), [.. ofFiles.OfType<ServiceError>()]);
    }

    /// <summary>The lines near the end of the logs that have a text. They are not fit to be shown.</summary>
    public async Task<IEnumerable<string>> FindLinesAsync(
        INode node, string text, TimeSpan within, CancellationToken cancellation)
    {
        var (journal, files) = await ReadAsync(node, within, SearchedLines, cancellation).ConfigureAwait(false);
        return journal.Concat(files.SelectMany(file => file.Split('\n')))
            .Where(line => line.Contains(text, StringComparison.Ordinal));
    }

    private async Task<(List<string> Journal, IEnumerable<string> Files)> ReadAsync(
        INode node, TimeSpan within, string lines, CancellationToken cancellation)
    {
        var minutes = Math.Ceiling(within.TotalMinutes).ToString(CultureInfo.InvariantCulture);
        var journal = new ObservingCommand(
            "journalctl", "--no-pager", "-qa", "--no-hostname", "--output=short-iso", $"--since=-{minutes}min", "-n",
            lines, "-u", Unit)
        {
            User = RunAs.Root,
        };
        var files = new ObservingCommand("sh", "-c", s_script, "zabbixdr", minutes, lines, DataDirectory, File ?? "")
        {
            User = Owner,
            Title = $"a script that reads the log files of {Unit}",
        };
        ObservingCommand[] commands = Owner is null ? [journal] : [journal, files];
        var read = await Task.WhenAll(commands.Select(one => node.RunAsync(one, cancellation))).ConfigureAwait(false);
        return ([.. read[0].Lines], read.Skip(1).SelectMany(one => one.Output.Split('\f')));
    }

    internal ServiceError? ErrorIn(IEnumerable<string> lines, TimeSpan? within) => ServiceError.In(
        [.. lines.Where(line => !(IgnoresStream && new ServiceError(line, IsPermanent: false).IsOfStream))], within);

    // What fails before a service opens its log file is in the journal, and the file is then of an earlier start.
    // Otherwise the file has the service's own words, and the journal only their effect.
    private static ServiceError? Choose(ServiceError? journal, List<ServiceError> files) =>
        files.Find(error => error is { IsOfStream: true })
        ?? files.Prepend(journal).FirstOrDefault(error => error is { IsSpecific: true })
        ?? files.FirstOrDefault()
        ?? journal;

    private async Task<ServiceLog> WithFileAsync(INode node, string? file, CancellationToken cancellation) =>
        file is ['/', ..] && await NodeFiles.StatAsync(node, file, cancellation).ConfigureAwait(false) is { } found
            ? this with { File = file, Owner = found.Owner }
            : this;

    [GeneratedRegex(@"^\s*logfile\s*=\s*(.*\S)", RegexOptions.Multiline)]
    private static partial Regex PoolerLogFile();

    [GeneratedRegex(@" systemd\[1\]: (Starting|Started|Stopping) ")]
    private static partial Regex StartOrStop();
}
