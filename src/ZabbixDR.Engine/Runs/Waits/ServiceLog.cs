using ZabbixDR.Engine.Nodes.Sudo;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Runs.Waits.Logs;

namespace ZabbixDR.Engine.Runs.Waits;

/// <summary>
/// Where a service logs: the journal of its unit, and the files that its configuration names. Root must not follow a
/// link that another account may have planted, so a file is read as its owner. Every member throws the errors of
/// <see cref="INode"/>.
/// </summary>
internal sealed partial record ServiceLog(string Unit)
{
    private const string RecentLines = "400";
    private const string DiagnosedLines = "1000";
    private const string SearchedLines = "20000";
    private static readonly string s_script = NodeScript.Read("read-logs.sh");

    /// <summary>The log file that the configuration names; null if there is none.</summary>
    public string? File { get; init; }

    /// <summary>Whether the errors of a standby that cannot stream are left out.</summary>
    public bool IgnoresStream { get; init; }

    private string? Owner { get; init; }

    // Patroni starts PostgreSQL again and again, without a restart of its unit.
    private bool RestartsPostgres { get; init; }

    // With logging_collector, PostgreSQL names its current log file there.
    private string DataDirectory { get; init; } = "";

    /// <summary>The LogType of a Zabbix server; null for another service.</summary>
    internal string? ZabbixLogType { get; init; }

    public static async Task<ServiceLog> FindAsync(
        DrTopology topology, INode node, NodeRole role, CancellationToken cancellation)
    {
        var settings = new SettingsReader(topology, node, cancellation);
        var paths = await settings.PathsAsync().ConfigureAwait(false);
        var log = new ServiceLog(paths.UnitOf(role)!);
        if (role == NodeRole.ZabbixServer)
        {
            var own = await settings.ZabbixFileAsync().ConfigureAwait(false);
            log = log with { ZabbixLogType = own?.Setting("LogType") ?? "file" };
            var file = log.ZabbixLogType == "file" ? own?.Setting("LogFile") : null;
            return await log.WithFileAsync(node, file, cancellation).ConfigureAwait(false);
        }

        if (role == NodeRole.Etcd)
        {
            var (etcd, _) = await DrException.TryAsync(settings.EtcdAsync).ConfigureAwait(false);
            var file = etcd?["log-outputs"]?.Split(',').FirstOrDefault(
                output => output.StartsWith('/') && !output.StartsWith("/dev/", StringComparison.Ordinal));
            return await log.WithFileAsync(node, file, cancellation).ConfigureAwait(false);
        }

        if (role != NodeRole.Postgres || topology.Postgres is not { } postgres)
        {
            return log;
        }

        // A configuration that cannot be read may be the very fault. The journal has it then.
        var (patroni, _) = await DrException.TryAsync(settings.PatroniAsync).ConfigureAwait(false);
        return log with
        {
            File = patroni?.Text("log", "dir") is { } folder
                ? $"{folder}/patroni.log"
                : DebianCluster.OfUnit(log.Unit)?.LogFile,
            Owner = postgres.User,
            RestartsPostgres = patroni is not null,
            DataDirectory = paths.PostgresDataDirectory!,
        };
    }

    public static async Task<ServiceLog> FindAsync(PoolerSettings pooler, INode node, CancellationToken cancellation)
    {
        var text = await NodeFiles.ReadTextAsync(node, pooler.ConfigFile, cancellation).ConfigureAwait(false);
        var file = PoolerLogFile().Match(text ?? "") is { Success: true } found ? found.Groups[1].Value : null;
        return await new ServiceLog(pooler.Unit).WithFileAsync(node, file, cancellation).ConfigureAwait(false);
    }

    public static async Task<ServiceLog> OfUnitAsync(
        DrTopology topology, INode node, string unit, CancellationToken cancellation)
    {
        if (topology.Pooler is { } pooler && pooler.Unit == unit)
        {
            return await FindAsync(pooler, node, cancellation).ConfigureAwait(false);
        }

        var paths = await new SettingsReader(topology, node, cancellation).PathsAsync().ConfigureAwait(false);
        return node.Definition.Roles.Where(role => paths.UnitOf(role) == unit).ToList() is [var own, ..]
            ? await FindAsync(topology, node, own, cancellation).ConfigureAwait(false)
            : new ServiceLog(unit);
    }

    /// <summary>Reads the service's last error; null if there is none.</summary>
    /// <param name="node">The service's node.</param>
    /// <param name="within">How far to look back.</param>
    /// <param name="isRestarting">Whether earlier starts count: the last one may not have failed yet.</param>
    public async Task<ServiceError?> ReadErrorAsync(
        INode node, TimeSpan within, bool isRestarting, CancellationToken cancellation)
    {
        var (journal, files) = await ReadAsync(node, within, RecentLines, cancellation).ConfigureAwait(false);
        if (journal.Exists(MainProcessExit().IsMatch))
        {
            journal = await ReadWithLastProcessAsync(node, within, cancellation).ConfigureAwait(false) ?? journal;
        }

        return ErrorIn(journal, files, within, isRestarting);
    }

    /// <summary>The same for what journalctl and read-logs.sh have printed.</summary>
    internal ServiceError? ErrorIn(List<string> journal, string files, TimeSpan within, bool isRestarting)
    {
        var ofUnit = journal.Skip(isRestarting ? 0 : journal.FindLastIndex(StartOrStop().IsMatch) + 1);
        var own = FilesIn(files).Select(file => ZabbixLogType is null
            ? ErrorIn(file.Text.Split('\n'), within, file.IsCsv, isRestarting)
            : ZabbixServerLog.ErrorIn(file.Text, isRestarting));
        if (ZabbixLogType is "system" or "console")
        {
            (var log, ofUnit) = ZabbixJournal.Split(ofUnit, isSyslog: ZabbixLogType == "system");
            own = [ZabbixServerLog.ErrorIn(log, isRestarting)];
        }

        return Choose(ErrorIn(ofUnit, null, isRestarting: isRestarting), [.. own.OfType<ServiceError>()]);
    }

    /// <summary>The service's own recent lines: those of the journal, then those of each file.</summary>
    public async Task<IEnumerable<string>> ReadLinesAsync(INode node, TimeSpan within, CancellationToken cancellation)
    {
        var (journal, files) = await ReadAsync(node, within, DiagnosedLines, cancellation).ConfigureAwait(false);
        var ofFiles = FilesIn(files).SelectMany(file => LogRecords.Read(file.Text.Split('\n'), file.IsCsv));
        return LogRecords.Read(journal).Concat(ofFiles).Select(line => line.Text);
    }

    /// <summary>The lines near the end of the logs that have a text. They are not fit to be shown.</summary>
    public async Task<IEnumerable<string>> FindLinesAsync(
        INode node, string text, TimeSpan within, CancellationToken cancellation)
    {
        var (journal, files) = await ReadAsync(node, within, SearchedLines, cancellation).ConfigureAwait(false);
        return journal.Concat(files.Split('\n')).Where(line => line.Contains(text, StringComparison.Ordinal));
    }

    // journald looks up the unit of a message's sender only when it reads the message. If a process logs to the
    // journal's socket and exits at once, as PgBouncer does, its messages can lack the unit. They have its process id.
    private async Task<List<string>?> ReadWithLastProcessAsync(INode node, TimeSpan within, CancellationToken stop)
    {
        var unit = await UnitProperties.ReadAsync(node, Unit, "Id,ExecMainPID", stop).ConfigureAwait(false);
        var (id, process) = (unit["Id"], unit["ExecMainPID"]);
        if (process is "" or "0")
        {
            return null;
        }

        var read = Journal(
            within, RecentLines, $"_SYSTEMD_UNIT={id}", "+", "_PID=1", $"UNIT={id}", "+", $"_PID={process}");
        return [.. (await node.RunAsync(read, stop).ConfigureAwait(false)).Lines];
    }

    private static ObservingCommand Journal(TimeSpan within, string lines, params string[] matches) => new(
        "journalctl",
        [
            "--no-pager", "-qa", "--no-hostname", "--output=short-iso", $"--since=-{Minutes(within)}min", "-n", lines,
            .. matches,
        ])
    {
        User = RunAs.Root,
    };

    private static string Minutes(TimeSpan time) =>
        Math.Ceiling(time.TotalMinutes).ToString(CultureInfo.InvariantCulture);

    private async Task<(List<string> Journal, string Files)> ReadAsync(
        INode node, TimeSpan within, string lines, CancellationToken cancellation)
    {
        var minutes = Minutes(within);
        var journal = Journal(within, lines, "-u", Unit);
        var files = new ObservingCommand("sh", "-c", s_script, "zabbixdr", minutes, lines, DataDirectory, File ?? "")
        {
            User = Owner,
            Title = $"a script that reads the log files of {Unit}",
        };
        ObservingCommand[] commands = Owner is null ? [journal] : [journal, files];
        var read = await Task.WhenAll(commands.Select(one => node.RunAsync(one, cancellation))).ConfigureAwait(false);
        return ([.. read[0].Lines], read.ElementAtOrDefault(1)?.Output ?? "");
    }

    private static IEnumerable<(bool IsCsv, string Text)> FilesIn(string printed) =>
        from file in printed.Split("\n\n")
        let parts = file.Split('\n', 2)
        where parts.Length == 2
        select (parts[0].EndsWith(".csv", StringComparison.Ordinal), parts[1]);

    internal ServiceError? ErrorIn(
        IEnumerable<string> lines, TimeSpan? within, bool isCsv = false, bool isRestarting = false)
    {
        var records = LogRecords.Read(lines, isCsv)
            .Where(line => !(IgnoresStream && new ServiceError(line.Text, IsPermanent: false).IsOfStream));
        return ServiceError.InRecords(PostgresStarts.Last([.. records], isRestarting || RestartsPostgres), within);
    }

    // What fails before a service opens its log file is in the journal, and the file is then of an earlier start.
    // Otherwise the file has the service's own words, and the journal only their effect.
    private static ServiceError? Choose(ServiceError? journal, List<ServiceError> files) =>
        files.Find(error => error is { IsOfStream: true })
        ?? files.Prepend(journal).FirstOrDefault(error => error is { IsSpecific: true })
        ?? files.Find(error => error.IsOfPgBackRest && files[0].IsOfArchiver)
        ?? files.FirstOrDefault()
        ?? journal;

    private async Task<ServiceLog> WithFileAsync(INode node, string? file, CancellationToken cancellation) =>
        file is ['/', ..] && await NodeFiles.StatAsync(node, file, cancellation).ConfigureAwait(false) is { } found
            ? this with { File = file, Owner = found.Owner }
            : this;

    [GeneratedRegex(@"^\s*logfile\s*=\s*(.*\S)", RegexOptions.Multiline)]
    private static partial Regex PoolerLogFile();

    [GeneratedRegex(@"^\S+ systemd\[1\]: (Starting|Started|Stopping) ")]
    private static partial Regex StartOrStop();

    [GeneratedRegex(@"^\S+ systemd\[1\]: \S+ Main process exited")]
    private static partial Regex MainProcessExit();
}
