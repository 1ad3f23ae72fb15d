using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Tests.Runs.Waits;

public sealed class ServiceErrorTests
{
    private const string Refused = "FATAL:  could not connect to the primary server: password authentication failed";

    [Theory]
    [InlineData("patroni.service: Failed at step EXEC spawning /usr/bin/patroni: No such file or directory", "Program")]
    [InlineData("yaml.scanner.ScannerError: mapping values are not allowed here", "Configuration")]
    [InlineData("zabbix_server [77]: unknown parameter \"Foo\" in config file \"/etc/zabbix.conf\"", "Configuration")]
    [InlineData("ERROR: [046]: unexpected control version = 1700 and catalog version = 202406281", "Program")]
    [InlineData("ERROR: Failed to get list of machines: SSLError(1, 'certificate has expired')", "Certificate")]
    [InlineData("FATAL:  WAL stream: ERROR:  requested WAL segment 0003 has already been removed", "WalRemoved")]
    [InlineData("FATAL:  invalid page in block 5 of relation base/5/1259", "DataDamaged")]
    [InlineData("""{"level":"fatal","ts":"x","msg":"cannot read","error":"walpb: crc mismatch"}""", "DataDamaged")]
    [InlineData("""{"level":"fatal","ts":"x","msg":"no WAL","error":"open x: permission denied"}""", "FileAccess")]
    [InlineData("FATAL:  55000: data directory \"/data\" has invalid permissions", "FileAccess")]
    [InlineData("LOG:  could not bind IPv4 address \"0.0.0.0\": Address already in use", "PortInUse")]
    [InlineData("FATAL:  F0001: lock file \"postmaster.pid\" is empty", "LockFile")]
    [InlineData("FATAL:  lock file \"postmaster.pid\" already exists", "Unknown")]
    [InlineData("[Z3001] connection to database failed: FATAL:  sorry, too many clients already", "LimitReached")]
    [InlineData("FATAL:  sorry, too many clients already", "Unknown")]
    [InlineData("FATAL:  terminating walreceiver due to timeout", "Connection")]
    [InlineData("FATAL:  could not start WAL streaming: ERROR:  replication slot \"b\" does not exist", "Unknown")]
    [InlineData("FATAL:  password authentication failed for user \"somebody\"", "Unknown")]
    public void The_kind_of_an_error_is_that_of_its_cause(string line, string kind) =>
        Assert.Equal(kind, $"{ServiceError.In([line])?.Kind}");

    [Theory]
    [InlineData("ConnectionResetError: [Errno 104] Connection reset by peer")]
    [InlineData("BrokenPipeError: [Errno 32] Broken pipe")]
    [InlineData("ssl.SSLEOFError: EOF occurred in violation of protocol (_ssl.c:2427)")]
    [InlineData("ssl.SSLZeroReturnError: TLS/SSL connection has been closed (EOF) (_ssl.c:992)")]
    [InlineData("ssl.SSLError: [SSL: HTTP_REQUEST] http request (_ssl.c:992)")]
    public void A_health_check_that_drops_its_connection_to_Patroni_is_no_cause(string exception)
    {
        const string Cause = "2026-03-14 02:41:05,101 ERROR: Error communicating with DCS";
        string[] traceback =
        [
            "2026-03-14 02:41:07,312 WARNING: Exception happened during processing of request from 10.1.0.5:41822",
            "2026-03-14 02:41:07,313 WARNING: Traceback (most recent call last):",
            "  File \"/usr/lib/python3.11/socketserver.py\", line 691, in process_request_thread",
            "    self.finish_request(request, client_address)",
            exception,
        ];

        Assert.Null(ServiceError.In(traceback));
        Assert.Null(ServiceError.In([.. traceback.Select(line => $"2026-03-14T02:41:07+0000 patroni[812]: {line}")]));
        Assert.Equal(Cause, ServiceError.In([Cause, .. traceback])?.Line);
    }

    [Theory]
    [InlineData("urllib3.exceptions.ProtocolError: ('Connection aborted.', ConnectionResetError(104, 'reset'))")]
    [InlineData("ssl.SSLError: [X509: KEY_VALUES_MISMATCH] key values mismatch (_ssl.c:3926)")]
    public void A_failure_of_Patronis_own_connection_or_key_is_a_cause(string line) =>
        Assert.Equal(line, ServiceError.In([line])?.Line);

    [Theory]
    [InlineData("cannot assign requested address")]
    [InlineData("address already in use")]
    public void Waiting_does_not_help_an_etcd_that_cannot_listen(string reason)
    {
        var line =
            $$"""{"level":"fatal","ts":"x","msg":"failed","error":"listen tcp 10.0.0.1:2381: bind: {{reason}}"}""";

        Assert.True(ServiceError.In([line])?.IsPermanent);
    }

    [Theory]
    [InlineData("ChecksumError: invalid checksum, actual '13ca' but expected '8d56'", "Unknown")]
    [InlineData("CryptoError: unable to flush", "Passphrase")]
    [InlineData("FormatError: key/value found outside of section at line 1: x", "Passphrase")]
    public void The_error_of_an_info_file_has_its_name_and_the_reason(string reason, string kind)
    {
        var error = ServiceError.In(
        [
            "ERROR: [103]: unable to find a valid repository:",
            "       repo1: [FormatError] unable to load info file '/r/archive.info' or '/r/archive.info.copy':",
            $"       {reason}",
            $"       {reason}",
            "       HINT: archive.info cannot be opened but is required to push/get WAL segments.",
        ])!;

        Assert.Contains($"archive.info.copy': {reason[..20]}", error.Line, StringComparison.Ordinal);
        Assert.Equal(kind, $"{error.Kind}");
    }

    [Theory]
    [InlineData("ERROR: [046]: unexpected control version = 1700 and catalog version = 202406281")]
    [InlineData("2026-03-14 02:00:01.000 P00  ERROR: [103]: unable to find a valid repository:",
        "       repo1: [FileOpenError] unable to open file '/r/archive.info' for read: [13] Permission denied")]
    public void The_last_try_of_pgBackRest_replaces_the_errors_of_earlier_ones(params string[] earlier)
    {
        const string Stopped = "2026-03-14 02:00:10.812 P00  ERROR: [062]: stop file exists for stanza zabbix";

        var error = ServiceError.In([.. earlier, Stopped, "2026-03-14 02:00:10.837 LOG:  archive command failed"]);

        Assert.Equal(Stopped, error?.Line);
    }

    [Theory]
    [InlineData("FATAL:  no pg_hba.conf entry for replication connection from host \"127.0.0.1\", user \"r\"", false)]
    [InlineData("FATAL:  pg_hba.conf rejects replication connection for host \"::1\", user \"r\"", false)]
    [InlineData("FATAL:  no pg_hba.conf entry for replication connection from host \"[local]\", user \"r\"", false)]
    [InlineData("FATAL:  no pg_hba.conf entry for replication connection from host \"10.1.0.2\", user \"r\"", true)]
    [InlineData(
        "FATAL:  could not connect to the primary server: FATAL:  no pg_hba.conf entry for replication connection "
            + "from host \"127.0.0.1\"",
        true)]
    public void Patronis_refused_replication_login_to_its_own_server_is_no_cause(string line, bool isShown) =>
        Assert.Equal(isShown, ServiceError.In([line]) is not null);

    [Fact]
    public void Another_log_timezone_does_not_make_an_error_of_pgBackRest_old()
    {
        const string Stopped = "2026-03-14 02:00:10.812 P00  ERROR: [062]: stop file exists for stanza zabbix";

        var error = ServiceError.In(
            [Stopped, "2026-03-14 07:45:10 +0545 [7] LOG:  archive command failed"], TimeSpan.FromMinutes(1));

        Assert.Equal(Stopped, error?.Line);
    }

    [Fact]
    public void An_error_is_over_once_the_service_has_worked() =>
        Assert.Null(ServiceError.In([Refused, "LOG:  started streaming WAL from primary at 0/3000000 on timeline 1"]));

    [Fact]
    public void A_failed_trial_of_pg_rewind_does_not_hide_why_the_server_does_not_start() => Assert.Equal(
        FaultKind.Diverged,
        ServiceError.In(
        [
            "connection to server at \"a\", port 5432 failed: FATAL:  no pg_hba.conf entry",
            "ERROR: Exception when working with leader",
            "Traceback (most recent call last):",
            "psycopg2.OperationalError: connection to server at \"a\", port 5432 failed: FATAL:  no pg_hba.conf entry",
            "INFO: starting as a secondary",
            "LOG:  new timeline 3 forked off current database system timeline 2",
        ])?.Kind);

    [Fact]
    public void An_error_of_a_log_file_is_over_when_the_log_continues_without_it() => Assert.Null(ServiceError.In(
        ["2026-03-14 02:00:00 ERROR: system ID is invalid", "2026-03-14 02:45:00 INFO: no action"],
        within: TimeSpan.FromMinutes(1)));

    [Fact]
    public void The_further_lines_of_a_statement_are_not_shown() => Assert.Null(
        ServiceError.In(["STATEMENT:  begin;", "\tupdate item_rtdata set error='x: command not found'"]));

    [Fact]
    public void A_line_of_a_configuration_that_pgBackRest_quotes_is_not_shown() => Assert.EndsWith(
        "at line 5: ***",
        ServiceError.In(["ERROR: [029]: missing '=' in key/value at line 5: repo1-cipher-pass s3cret"])?.Line,
        StringComparison.Ordinal);

    [Fact]
    public void A_Patroni_that_waits_after_each_login_to_etcd_is_refused_there() => Assert.Equal(
        FaultKind.LoginRefused,
        ServiceError.In(["INFO: Trying to authenticate on Etcd...", "INFO: waiting on etcd"])?.Kind);

    [Fact]
    public void The_refused_login_of_a_client_does_not_hide_why_a_standby_cannot_stream() => Assert.Equal(
        FaultKind.Connection,
        ServiceError.In(
        [
            "FATAL:  could not connect to the primary server: No route to host",
            "FATAL:  no pg_hba.conf entry for replication connection from host \"127.0.0.1\"",
        ])?.Kind);

    [Fact]
    public void An_old_cause_does_not_hide_a_new_error() => Assert.Equal(
        FaultKind.Connection,
        ServiceError.In(
            [$"2026-03-14T02:00:00+00:00 {Refused}", "2026-03-14T02:45:00+00:00 FATAL:  Connection refused"])?.Kind);

    [Fact]
    public void A_line_of_a_configuration_that_Zabbix_quotes_is_not_shown() => Assert.Equal(
        "invalid entry *** in config file",
        ServiceError.In(["invalid entry \"DBPassword s3cret\" in config file"])?.Line);
}
