using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Tests.Runs.Waits;

public sealed class ZabbixServerLogTests
{
    // Zabbix 7.0.22: the end of zabbix_server.log with a wrong DBPassword, and with the DBName of another database.
    private const string WrongPassword =
        """
           113:20261217:182023.815 Starting Zabbix Server. Zabbix 7.0.22 (revision {ZABBIX_REVISION}).
           113:20261217:182023.815 using configuration file: /etc/zabbix/zabbix_server.conf
           113:20261217:182023.886 [Z3001] connection to database 'zabbix' failed: [0] connection to server at "10.77.1.21", port 5432 failed: FATAL:  password authentication failed for user "zabbix"

           113:20261217:182023.886 database is down: reconnecting in 10 seconds

        """;

    private const string WrongDatabase =
        """
           125:20261217:182039.223 Starting Zabbix Server. Zabbix 7.0.22 (revision {ZABBIX_REVISION}).
           125:20261217:182039.316 [Z3005] query failed: [0] PGRES_FATAL_ERROR:ERROR:  relation "users" does not exist
        LINE 1: select userid from users limit 1
                                   ^
         [select userid from users limit 1]
           125:20261217:182039.316 cannot use database "postgres": database is not a Zabbix database

        """;

    private const string Healthy =
        """
            59:20261217:181823.980 Starting Zabbix Server. Zabbix 7.0.22 (revision {ZABBIX_REVISION}).
            59:20261217:181823.987 current database version (mandatory/optional): 07000000/07000028
            59:20261217:181824.427 "zbx-siteA" node started in "standby" mode

        """;

    [Fact]
    public void A_truncated_commit_log_is_damage_in_the_words_of_PostgreSQL_19() => Assert.Equal(
        RefusalKind.Damage,
        RefusalKind.Of("could not read from file \"pg_xact/0000\" at offset 0: read too few bytes"));

    [Theory]
    [InlineData("__zbx_shmem_malloc(): please increase CacheSize configuration parameter", "LimitReached")]
    [InlineData("listener failed: bind() for [[-]:10051] failed: [98] Address already in use", "PortInUse")]
    public void The_reason_for_an_exit_comes_before_its_effects(string reason, string kind)
    {
        var error = ZabbixServerLog.ErrorIn(
            $"{Healthy} 59:20261217:181825.000 {reason}\n 60:20261217:181825.001 cannot send data to service\n")!;

        Assert.EndsWith(reason, error.Line, StringComparison.Ordinal);
        Assert.Equal(kind, $"{error.Kind}");
    }

    [Theory]
    [InlineData("FATAL:  terminating connection due to administrator command")]
    [InlineData("server closed the connection unexpectedly")]
    public void Damage_does_not_count_for_the_server_that_Zabbix_has_connected_to_since(string lost)
    {
        const string Damage = "ERROR:  invalid page in block 0 of relation base/16385/17321";
        var before = Failed("00", Damage) + Failed("10", Damage) + Failed("20", Damage);

        Assert.True(ZabbixServerLog.ErrorIn(before)!.Refusal!.IsLasting);
        Assert.Null(ZabbixServerLog.ErrorIn(before + Failed("25", lost))!.Refusal);
        Assert.Equal(
            RefusalKind.Damage,
            ZabbixServerLog.ErrorIn(before + Failed("25", lost) + Failed("30", Damage))!.Refusal!.Kind);

        static string Failed(string second, string error) =>
            $"   125:20261217:1820{second}.316 [Z3005] query failed: [0] PGRES_FATAL_ERROR:{error}\n";
    }

    [Theory]
    [InlineData("181800", true, true)]
    [InlineData("181800", false, false)]
    [InlineData("170000", true, false)]
    public void A_crash_counts_just_after_an_automatic_restart(string time, bool isRestarting, bool counts)
    {
        var crash = $" 49:20261217:{time}.235 [file:dbconfig.c,line:231] __zbx_shmem_malloc(): "
            + "please increase CacheSize configuration parameter\n";

        Assert.Equal(counts, ZabbixServerLog.IsCrash(ZabbixServerLog.ErrorIn(crash + Healthy, isRestarting)));
    }

    [Fact]
    public void The_last_error_since_the_last_start_is_found()
    {
        var password = ZabbixServerLog.ErrorIn(Healthy + WrongPassword)!;
        Assert.Contains("[Z3001] connection to database 'zabbix' failed", password.Line, StringComparison.Ordinal);
        Assert.EndsWith("password authentication failed for user \"zabbix\"", password.Line, StringComparison.Ordinal);
        Assert.Equal(FaultKind.LoginRefused, password.Kind);
        Assert.EndsWith(
            "cannot use database \"postgres\": database is not a Zabbix database",
            ZabbixServerLog.ErrorIn(WrongPassword + WrongDatabase)?.Line,
            StringComparison.Ordinal);
        Assert.Null(ZabbixServerLog.ErrorIn(WrongPassword + Healthy));
        Assert.Null(ZabbixServerLog.ErrorIn(""));
    }

    [Fact]
    public void An_error_before_a_reconnection_is_over() => Assert.Null(
        ZabbixServerLog.ErrorIn(WrongPassword + "   113:20261217:182033.886 database connection re-established\n"));

    [Fact]
    public void The_error_of_the_second_host_in_DBHost_counts() => Assert.Equal(
        FaultKind.LoginRefused,
        ZabbixServerLog.ErrorIn(
            "113:20261217:182023.886 [Z3001] connection to database 'zabbix' failed: [0] connection to server at "
            + "\"a\", port 5432 failed: Connection refused\n\tIs the server running on that host?\n"
            + "connection to server at \"b\", port 5432 failed: FATAL:  password authentication failed\n")?.Kind);
}
