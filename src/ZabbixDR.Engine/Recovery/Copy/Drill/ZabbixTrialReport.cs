using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Copy.Drill;

/// <summary>Derives the result of Zabbix's start in a drill from the output of start-zabbix.sh.</summary>
/// <param name="script">The drill.</param>
/// <param name="notRun">The result if the drill has ended before this part did.</param>
/// <checks commands="Invoke-PgRestoreDrill">
/// <check id="drill.zabbix-start">On request, a Zabbix server starts on the copy, and stores a value.</check>
/// </checks>
internal sealed partial class ZabbixTrialReport(
    DrillScript script, CopyOutput output, (CheckStatus Status, string Finding) notRun)
{
    public const string Id = "drill.zabbix-start";

    private const string Again = "and run this drill again.";

    private readonly string[] _lines = output.TextOf(CopyOutput.Zabbix).Split('\n');
    private readonly ZabbixStartLog _log = ZabbixStartLog.Of(output.TextOf(CopyOutput.Zabbix));
    private readonly Measurement? _before = Measurement.Parse(output.TextOf("before"));
    private readonly Measurement? _after = Measurement.Parse(output.TextOf("after"));

    public PgDrillZabbixStart Result => new()
    {
        Program = script.Zabbix!.Program,
        Version = script.Zabbix.Version!,
        SchemaBefore = _before?.Schema,
        SchemaAfter = _after?.Schema,
        UpgradeDuration = (TimeOf("database upgrade fully completed") ?? TimeOf("database upgrade failed"))
            - TimeOf("starting automatic database upgrade"),
        WalWritten = _after?.Position - _before?.Position,
        DatabaseGrowth = _after?.Size - _before?.Size,
        FailedPatch = _log.FailedPatch,
        SqlError = _log.SqlError ?? First(FailedQuery()),
    };

    /// <summary>
    /// Whether a failure means that the backup gives no working Zabbix. Only the installed server shows that, on a
    /// schema of its own version. It must have logged an error: otherwise the node may have killed it.
    /// </summary>
    public bool CountsForBackup => script.Request.ZabbixProgram is null
        && (output.TextOf("unprepared") != "" || (IsSameVersion && (Error ?? _log.Refused?.Finding) is not null));

    private string? Error => First(Fatal()) ?? First(FailedQuery());

    private bool IsSameVersion => _before is { Schema: var schema }
        && script.Zabbix!.Version!.StartsWith($"{ZabbixVersion.Of(schema)}.", StringComparison.Ordinal);

    public DrCheck Check()
    {
        var name = $"Zabbix {script.Zabbix!.Version}";
        var (status, finding, remedy) = output.ExitCode(CopyOutput.Zabbix) switch
        {
            0 => Running(name),
            not null => Ended(name),
            _ when output.TextOf("unprepared") is [_, ..] error => (
                CheckStatus.Fail, $"Zabbix's role cannot use the copy: {error}",
                $"Compare DBUser and DBSchema in Zabbix's configuration with the database, {Again}"),
            _ when output.TextOf("unstarted") is [_, ..] error =>
                (CheckStatus.Fail, $"{name} was not started: {error}", $"Correct that on the drill's node, {Again}"),
            _ => (notRun.Status, notRun.Finding, $"Allow more disk space or a longer -Timeout, {Again}"),
        };
        return new DrCheck
        {
            Id = Id,
            Node = script.Place.Node.Name,
            Status = status,
            Finding = PgBackRestText.Printable(finding),
            Remediation = status is CheckStatus.Pass or CheckStatus.Skipped ? null : remedy,
        };
    }

    /// <error>The backup was restored in a drill, but the Zabbix server that was tried did not work on it.</error>
    public DrException ZabbixRehearsalFailed() => DrException.Of(
        DrErrorKind.InvalidData,
        script.Place.Node.Name,
        $"Starting Zabbix on a copy of {script.Path.Set.Label}",
        Check().Finding,
        $"The backup has passed its checks, and production was not changed. {Check().Remediation}");

    private (CheckStatus, string, string) Running(string name)
    {
        var result = Result;
        var upgrade = result is { UpgradeDuration: { } time, WalWritten: { } wal, DatabaseGrowth: { } growth }
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"upgraded the schema from {result.SchemaBefore} to {result.SchemaAfter} in {time.TotalSeconds:0.0} s, "
                + $"with {ByteSize.ToText(wal)} of WAL and {ByteSize.ToText(Math.Max(growth, 0))} of growth. It ")
            : "";
        var (stored, hasStored) = output.TextOf("stored") switch
        {
            "t" => ("and stores values", true),
            "f" => ("but stored no value of its internal items within a minute", false),
            _ => ("but has no internal item with which to store a value", false),
        };
        var status = (hasStored, result.SqlError) switch
        {
            (true, null) => CheckStatus.Pass,
            (false, not null) => CheckStatus.Fail,
            _ => CheckStatus.Warn,
        };
        return result.SqlError is { } error
            ? (status, $"{name} {upgrade}runs {stored}. A query failed: {error}",
                "Production would have that error too. Zabbix's upgrade notes may name a script to run. To try a "
                + "correction on the copy, add -Keep.")
            : (status, $"{name} {upgrade}runs {stored}",
                "Monitor the host of the Zabbix server with the template Zabbix server health.");
    }

    private (CheckStatus, string, string) Ended(string name) => _log switch
    {
        { State: ZabbixStartState.UpgradeFailed } => (
            CheckStatus.Fail,
            $"{name} stopped its upgrade of schema {_before?.Schema}"
                + $"{(_log.FailedPatch is { } patch ? $" at patch {patch:D8}" : "")}: {_log.SqlError ?? _log.Line}",
            $"Do not upgrade yet. Remove the cause in production, take a backup, {Again}"),
        { Refused: { } refused } => (CheckStatus.Fail, $"{name} does not start. {refused.Finding}", refused.Remedy),
        { State: ZabbixStartState.SchemaNewer } => (
            CheckStatus.Fail, $"{name} is older than the schema, which is {_before?.Schema}",
            "Name the program of the schema's version, or a newer one, with -ZabbixProgram."),
        _ when Error is { } error =>
            (CheckStatus.Fail, $"{name} did not keep running: {error}", $"Correct that in production, {Again}"),
        _ => (
            CheckStatus.Fail, $"{name} ended after this line of its log: {_lines[^1].Trim()}",
            $"If that line has no cause, it may have needed more than {ByteSize.ToText(script.Zabbix!.Memory)} of "
            + $"memory. To see that, run on the drill's node: journalctl -u zabbixdr-{script.Id}-zabbix"),
    };

    private string? First(Regex pattern) =>
        _lines.Select(line => pattern.Match(line)).FirstOrDefault(found => found.Success)?.Groups[1].Value;

    private DateTime? TimeOf(string words) => First(new(@$"^ *\d+:(\d{{8}}:\d{{6}}\.\d{{3}}) {words}")) is { } time
        ? DateTime.ParseExact(time, "yyyyMMdd:HHmmss.fff", CultureInfo.InvariantCulture)
        : null;

    // Z3008 is a duplicate key. The statement may have secrets, and begins on a later line.
    [GeneratedRegex(@"\[Z300[58]\] query failed[a-z ]*: \[\w+\] (?:PGRES_\w+:)?(.*)")]
    private static partial Regex FailedQuery();

    [GeneratedRegex(@"(please increase \w+.*|cannot use database .*|\[Z300[1-4]\] .*|Got signal \[signal:\d+\(\w+\))")]
    private static partial Regex Fatal();

    private sealed record Measurement(int Schema, PgLsn Position, long Size)
    {
        public static Measurement? Parse(string line) => line.Split('|') is [var schema, var position, var size]
            ? new(
                int.Parse(schema, CultureInfo.InvariantCulture), PgLsn.Parse(position),
                long.Parse(size, CultureInfo.InvariantCulture))
            : null;
    }
}
