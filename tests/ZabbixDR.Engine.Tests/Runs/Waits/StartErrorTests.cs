using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Tests.Runs.Waits;

/// <summary>
/// Why PostgreSQL does not start. The messages about files are those of version 15 after the file was removed, emptied
/// or closed with chmod. The others are from its source.
/// </summary>
public sealed class StartErrorTests
{
    private const string Start = "LOG:  starting PostgreSQL 15.14 on x86_64-pc-linux-gnu";
    private const string End = "LOG:  database system is shut down";
    private const string Stop = "LOG:  received fast shutdown request";
    private const string ArchiverFailed = "LOG:  archive command failed with exit code 104";
    private const string ImmediateStop = "LOG:  received immediate shutdown request";
    private const string ArchiverEnded = "FATAL:  archive command was terminated by signal 3: Quit";
    private const string Status = "FATAL:  could not access status of transaction 725";
    private const string Detail = "DETAIL:  Could not open file \"pg_xact/0000\": ";
    private const string NoCheckpoint = "PANIC:  could not locate a valid checkpoint record";
    private const string Link = "LOG:  record with incorrect prev-link 0/5000060 at 0/5000148";

    [Theory]
    [InlineData("DataDamaged", Status, Detail + "No such file or directory.")]
    [InlineData("FileAccess", Status, Detail + "Permission denied.")]
    [InlineData("DataDamaged", "FATAL:  could not open file \"pg_xact/0000\": No such file or directory")]
    [InlineData("DataDamaged", "FATAL:  could not read from file \"pg_xact/0000\" at offset 0: read too few bytes")]
    [InlineData("FileAccess", "FATAL:  could not open file \"pg_xact/0000\": Permission denied")]
    [InlineData("DataDamaged", "FATAL:  could not open file \"global/pg_filenode.map\": No such file or directory")]
    [InlineData("DataDamaged", "FATAL:  could not read file \"global/pg_filenode.map\": read 0 of 512")]
    [InlineData("DataDamaged", "FATAL:  could not open file \"global/1262\": No such file or directory")]
    [InlineData("FileAccess", "FATAL:  could not open file \"global/1262\": Permission denied")]
    [InlineData("DataDamaged", "PANIC:  could not open critical system index 2662")]
    [InlineData("DataDamaged", "PANIC:  invalid redo in checkpoint record")]
    [InlineData("DataDamaged", "PANIC:  WAL contains references to invalid pages")]
    [InlineData("DataDamaged", "PANIC:  invalid max offset number")]
    [InlineData("Unknown", "FATAL:  could not open directory \"pg_notify\": No such file or directory")]
    [InlineData("Program", "program \"postgres\" is needed by pg_ctl but was not found in the same directory as \"x\"")]
    [InlineData("Unknown", "PANIC:  could not read file \"pg_replslot/s/state\": read 0 of 16")]
    public void Only_what_a_recovery_alone_cures_is_damage(string kind, params string[] lines) =>
        Assert.Equal(kind, $"{ErrorIn([Start, .. lines, End])?.Kind}");

    [Theory]
    [InlineData(
        "log.json",
        """{"error_severity":"FATAL","message":"could not access status of transaction 725","detail":"Could not """
        + """open file \"pg_xact/0000\": Permission denied."}""")]
    [InlineData(
        "log.csv",
        """2026-03-14 02:00:00.000 UTC,,,9,,6a.9,1,,2026-03-14 02:00:00 UTC,,0,FATAL,42501,"could not access status """
        + "of transaction 725\",\"Could not open file \"\"pg_xact/0000\"\": Permission denied.\",,,,,,,,\"\"")]
    public void Each_format_tells_a_file_that_is_only_closed(string file, string record) => Assert.Equal(
        FaultKind.FileAccess,
        new ServiceLog("postgresql").ErrorIn([], $"{file}\n{record}", TimeSpan.FromMinutes(1), false)?.Kind);

    [Theory]
    [InlineData(null, Start)]
    [InlineData(null, "LOG:  redirecting log output to logging collector process")]
    [InlineData("Unknown", Start, "FATAL:  could not open directory \"pg_notify\": No such file or directory", End)]
    [InlineData("Unknown", "FATAL:  max_wal_size must be at least twice wal_segment_size")]
    [InlineData("DataDamaged")]
    public void An_error_of_an_earlier_start_is_no_cause(string? kind, params string[] later) =>
        Assert.Equal(kind, ErrorIn([Start, NoCheckpoint, End, .. later])?.Kind.ToString());

    [Theory]
    [InlineData(null, Stop, End)]
    [InlineData(null, "LOG:  received smart shutdown request", ArchiverFailed, End)]
    [InlineData(null, ImmediateStop, ArchiverEnded, "DETAIL:  The failed archive command was: pgbackrest", End)]
    [InlineData("DataDamaged", "FATAL:  invalid page in block 5 of relation base/5/1259", Stop, End)]
    [InlineData("DiskFull")]
    [InlineData("DiskFull", "PANIC:  could not write to file \"pg_wal/xlogtemp.9\": No space left on device", End)]
    public void A_failure_of_the_archiver_is_no_cause_of_a_requested_shutdown(string? kind, params string[] later)
    {
        string[] archiver =
        [
            "P00  ERROR: [104]: archive-push command encountered error(s):",
            "repo1: [FileWriteError] unable to write '/mnt/backup/a.pgbackrest.tmp': [28] No space left on device",
            ArchiverFailed,
        ];

        Assert.Equal(kind, ErrorIn([Start, .. archiver, .. later])?.Kind.ToString());
    }

    // The lines of version 15 after pg_ctl stop -m immediate, while archive_command runs.
    [Fact]
    public void The_archive_command_that_an_immediate_stop_ends_is_no_cause() =>
        Assert.Null(ErrorIn([Start, ImmediateStop, ArchiverEnded, End]));

    [Fact]
    public void A_program_that_has_run_since_is_not_called_missing() => Assert.Contains(
        "[103]",
        ErrorIn(["sh: 1: pgbackrest: not found", "P00  ERROR: [103]: unable to find a valid repository:"])?.Line,
        StringComparison.Ordinal);

    [Fact]
    public void In_a_restart_loop_the_last_start_may_not_have_failed_yet() =>
        Assert.Equal(FaultKind.DataDamaged, ErrorIn([Start, NoCheckpoint, End, Start], isRestarting: true)?.Kind);

    [Theory]
    [InlineData("Diverged", Link, Link, Link)]
    [InlineData(null, Link)]
    [InlineData(null, Link, Link, Link, "LOG:  started streaming WAL from primary at 0/5000000 on timeline 2")]
    [InlineData("Connection", Link, Link, "FATAL:  could not connect to the primary server: Connection refused", Link)]
    public void A_standby_that_reads_the_same_foreign_record_again_and_again_has_diverged(
        string? kind, params string[] lines) => Assert.Equal(kind, ErrorIn([Start, .. lines])?.Kind.ToString());

    private static ServiceError? ErrorIn(string[] lines, bool isRestarting = false)
    {
        var dated = lines.Select((line, second) => $"2026-03-14 02:00:{second:00}.000 UTC [9] {line}");
        return new ServiceLog("postgresql")
            .ErrorIn([], $"main.log\n{string.Join('\n', dated)}", TimeSpan.FromMinutes(1), isRestarting);
    }
}
