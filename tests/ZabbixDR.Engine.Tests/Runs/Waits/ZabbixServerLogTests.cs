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
    public void The_last_error_since_the_last_start_is_found()
    {
        var password = ZabbixServerLog.ErrorIn(Healthy + WrongPassword);
        Assert.StartsWith("[Z3001] connection to database 'zabbix' failed", password, StringComparison.Ordinal);
        Assert.EndsWith("password authentication failed for user \"zabbix\"", password, StringComparison.Ordinal);
        Assert.Equal(
            "cannot use database \"postgres\": database is not a Zabbix database",
            ZabbixServerLog.ErrorIn(WrongPassword + WrongDatabase));
        Assert.Equal("", ZabbixServerLog.ErrorIn(WrongPassword + Healthy));
        Assert.Equal("", ZabbixServerLog.ErrorIn(""));
    }
}
