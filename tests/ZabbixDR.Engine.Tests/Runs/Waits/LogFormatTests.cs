using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Runs.Waits;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Runs.Waits;

/// <summary>
/// The recorded logs are from PostgreSQL 15 with log_destination=stderr,csvlog,jsonlog, log_min_duration_statement=0
/// and the lc_messages in their names. In statement-*, psql has sent statements that quote errors. In checkpoint-*, the
/// server was started without its WAL.
/// </summary>
public sealed class LogFormatTests
{
    private const string Journal = "2026-03-14T02:00:00+00:00 ";
    private const string Full = "No space left on device";
    private static readonly TimeSpan s_minute = TimeSpan.FromMinutes(1);

    [Theory]
    [InlineData("statement-C.csv")]
    [InlineData("statement-C.json")]
    [InlineData("statement-C.log")]
    [InlineData("statement-de.log")]
    [InlineData("statement-fr.log")]
    [InlineData("statement-ru.csv")]
    public void What_a_statement_quotes_is_no_cause_wherever_the_log_is_cut(string file)
    {
        var lines = Recorded(file);
        var cuts =
            from start in Enumerable.Range(0, lines.Length)
            from count in Enumerable.Range(1, lines.Length - start)
            select $"{file}\n{string.Join('\n', lines, start, count)}";

        Assert.All(cuts, cut => Assert.Null(InFiles(cut)));
    }

    [Fact]
    public void The_servers_own_error_is_found_after_a_CSV_record_of_several_lines() => Assert.Equal(
        FaultKind.DataDamaged,
        ServiceError.In([.. Recorded("statement-C.csv"), .. Recorded("checkpoint-C.csv")])?.Kind);

    [Theory]
    [InlineData("checkpoint-de.log", "konnte keinen gültigen Checkpoint-Datensatz finden")]
    [InlineData("checkpoint-fr.log", "n'a pas pu localiser")]
    [InlineData("checkpoint-ru.csv", "не удалось считать")]
    [InlineData("checkpoint-ru.json", "не удалось считать")]
    public void An_error_in_another_language_is_shown_and_called_unread(string file, string words)
    {
        var refusals = Enumerable.Range(1, 5).Select(client => $"[{client}] FATAL:  das Datenbanksystem startet");

        var error = ServiceError.In([.. Recorded(file), .. refusals])!;

        Assert.Contains(words, error.Line, StringComparison.Ordinal);
        Assert.EndsWith("does not log in English; see lc_messages)", error.Line, StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_name_in_a_translated_error_does_not_call_for_a_rebuild() => Assert.False(
        ServiceError.In(["FATAL:  konnte Datei »global/pg_control« nicht öffnen: Keine Berechtigung"])!.NeedsNewData);

    [Theory]
    [InlineData("postgres[7]: [5-1] LOG:  statement: update", $"postgres[7]: [5-2] set error='{Full}'")]
    [InlineData("patroni[7]: LOG:  Anweisung: update", "patroni[6]: INFO: x", $"patroni[7]:         '{Full}'")]
    [InlineData($"patroni[7]: LOG:  AUDIT: SESSION,1,1,WRITE,UPDATE,,,update t set error='{Full}'")]
    public void What_a_statement_quotes_in_the_journal_is_no_cause(params string[] lines) =>
        Assert.Null(ServiceError.In([.. lines.Select(line => Journal + line)]));

    [Theory]
    [InlineData($"{Journal}postgres[7]: [5-1] PANIC:  could not write to file: {Full}", Full)]
    [InlineData("FATAL:  database \"bücher\" does not exist", "does not exist")]
    [InlineData("""{"levelname": "ERROR", "message": "postmaster is not running"}""", ": postmaster is not running")]
    [InlineData("""{"lvl": "ERROR", "message": "x", "exc_info": "Traceback\nOSError: broken"}""", "OSError: broken")]
    [InlineData("""{"lvl": "ERROR", "text": "broken"}""", "this JSON log has no field named message)")]
    [InlineData("2026-03-14 02:00:00,123 [ERROR] postmaster is not running", "ERROR: postmaster is not running")]
    [InlineData("[7] ÖLÜMCÜL (FATAL):  yetersiz bellek", "see lc_messages)")]
    [InlineData("[7] KRİTİK:  yetersiz bellek", "see lc_messages)")]
    [InlineData("INFO:  stderr=pg_rewind: error: no common ancestor", "no common ancestor")]
    [InlineData("2026-03-14T02:00:00.1Z\tfatal\tetcdmain/etcd.go:2\tno WAL\t{\"error\": \"x\"}", "no WAL: error: x")]
    public void The_error_is_found_in_each_format(string line, string end) =>
        Assert.EndsWith(end, ServiceError.In([line])?.Line, StringComparison.Ordinal);

    [Theory]
    [InlineData("CryptoError: unable to flush", "Passphrase")]
    [InlineData("ChecksumError: invalid checksum", "Unknown")]
    public async Task The_output_of_archive_command_is_read_beside_a_CSV_log(string reason, string kind)
    {
        var data = Directory.CreateTempSubdirectory("zabbixdr-logs-");
        try
        {
            data.CreateSubdirectory("my log");
            await WriteAsync("current_logfiles", "csvlog my log/pg-0215.csv");
            await WriteAsync(
                "my log/pg-0215.csv", "2026-03-14 02:15:00 UTC,,,7,,a.7,1,,,,0,LOG,00000,\"archive command failed\",,");
            await WriteAsync("my log/pg-0200.log", $"ERROR: [095]: unable to load info file 'a':\n       {reason}");
            await WriteAsync("my log/other.log", $"FATAL:  {Full}");
            var command = new ObservingCommand(
                "sh", "-c", EmbeddedText.Read("read-logs.sh"), "sh", "60", "400", data.FullName, "");

            var error = InFiles((await LocalNode.Here().RunAsync(command, default)).Output)!;

            Assert.EndsWith(reason, error.Line, StringComparison.Ordinal);
            Assert.Equal(kind, $"{error.Kind}");
        }
        finally
        {
            data.Delete(recursive: true);
        }

        Task WriteAsync(string file, string text) => File.WriteAllTextAsync($"{data.FullName}/{file}", $"{text}\n");
    }

    [Theory]
    [InlineData("system", "", "                                            ")]
    [InlineData("console", "     7:20260314:020000.123 ", $"{Journal}zabbix_server[7]: ")]
    public void Zabbixs_journal_has_the_rules_of_its_file(string type, string head, string further)
    {
        var log = new ServiceLog("zabbix-server") { ZabbixLogType = type };
        var first = $"{Journal}zabbix_server[7]: {head}";
        List<string> journal =
        [
            $"{first}[Z3001] connection to database 'zabbix' failed: [0] connection to server at \"a\" failed: timeout",
            $"{further}        Is the server running on that host?",
            $"{further}connection to server at \"b\" failed: FATAL:  password authentication failed",
            $"{first}item \"web:log\" became not supported: {Full}",
            $"{further}cannot write: {Full}; database connection re-established",
            $"{Journal}alert.sh[9]: cannot write: {Full}",
        ];
        var unknown = $"{Journal}zabbix_server[7]: zabbix_server [7]: unknown parameter \"Foo\" in config file";

        var error = log.ErrorIn(journal, "", s_minute, isRestarting: false)!;

        Assert.Equal((FaultKind.LoginRefused, true), (error.Kind, error.IsPermanent));
        Assert.Equal(FaultKind.Configuration, log.ErrorIn([unknown], "", s_minute, isRestarting: false)?.Kind);
    }

    private static ServiceError? InFiles(string printed) =>
        new ServiceLog("patroni").ErrorIn([], printed, s_minute, isRestarting: false);

    private static string[] Recorded(string file) =>
        File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "Runs", "Waits", "Recorded", file));
}
