using System.Globalization;
using System.Text.RegularExpressions;

namespace ZabbixDR.Lab.Tests;

/// <summary>Recoveries of a server with the user's own settings, extensions and databases, on either layout.</summary>
public abstract class UserSettingsChain(LabFixture fixture) : RecoveryChain(fixture)
{
    private const string Values = "SELECT count(*) FROM history WHERE itemid = 900001";

    // Patroni rewrites postgresql.conf, and includes the user's own file there.
    private const string AppendSettings =
        """
        file=$1
        [ ! -e "${1%.conf}.base.conf" ] || file=${1%.conf}.base.conf
        printf '%s\n' "$2" >"${file%/*}/own.conf"
        chmod 644 "${file%/*}/own.conf"
        echo "include 'own.conf'" >>"$file"
        """;

    protected string Primary { get; private set; } = "";

    private IEnumerable<string> Servers => Lab.Plan.WithRole(LabPlan.PostgresRole).Select(host => host.Name);

    /// <summary>Connects, and takes a first backup.</summary>
    protected abstract Task BeginAsync();

    /// <summary>Restarts each PostgreSQL server, and waits for the service.</summary>
    protected abstract Task RestartAsync();

    /// <summary>Stops each PostgreSQL server.</summary>
    protected abstract Task StopAsync();

    protected Task<string> QueryAsync(string query) => Lab.QueryAsync(Primary, "zabbix", query);

    protected async Task RecoverWithLeftoverSettingsAsync()
    {
        Primary = await Lab.LeaderAsync();
        await SetAsync(
            "summarize_wal = on", "wal_keep_size = '10GB'", "max_wal_size = '64MB'", "recovery_prefetch = off",
            "zero_damaged_pages = on", "ignore_checksum_failure = on", "ssl = off");
        const string Own =
            """
            recovery_target_name = 'forgotten'
            recovery_target_inclusive = off
            allow_alter_system = off
            default_text_search_config = 'public.of_another_database'
            temp_tablespaces = 'dropped'
            plpgsql.removed_setting = on
            """;
        await ShellAsync(
            "echo 'hostssl zabbix reports 192.0.2.0/24 scram-sha-256' >>\"$1\"", await QueryAsync("SHOW hba_file"));
        await QueryAsync("SELECT pg_reload_conf()");
        await BeginAsync();
        await ShellAsync(AppendSettings, await QueryAsync("SHOW config_file"), Own);
        RequireNoFailure("Test-DrReadiness service.configuration, recovery.point-in-time");

        Run($"Invoke-PgRestoreDrill -Latest -Keep -Node {Primary}");
        const string Ask =
            """
            cd /var/lib/zabbixdr/server-*/ && runuser -u postgres -- psql -XAt -h "$PWD" -p "$1" -c "$2"
            systemctl stop 'zabbixdr-*drill*'
            """;
        const string Hiding = "SELECT count(*) FROM pg_settings WHERE name ~ '^(ignore_|zero_dam)' AND setting = 'on'";
        Assert.Equal("0", await ShellAsync(Ask, $"{Lab.Plan.Generation.PostgresPort}", Hiding));

        await QueryAsync("CREATE DATABASE reports");
        Run("Invoke-PgBackRestBackup Diff");
        await QueryAsync("CREATE DATABASE \"Wiki's\"");
        RequireDatabases(Preview("Restore-PgPointInTime -Latest"));
        var refusal = Refuse("Restore-PgPointInTime -Immediate", "OtherDatabasesAffected", "Wiki's, reports");
        RequireDatabases(Preview(Regex.Match(refusal, "Restore-PgPointInTime .*'reports'").Value));
        for (var segment = 1; segment <= 30; segment++)
        {
            await QueryAsync("SELECT txid_current(), pg_switch_wal()");
            await QueryAsync(segment % 3 == 0 ? "CHECKPOINT" : "SELECT");
        }

        var data = await QueryAsync("SHOW data_directory");
        await StopAsync();
        var command = $"Restore-PgPointInTime -Latest -Node {Primary}";
        var question = Preview(command);
        RequireDatabases(question);
        Assert.Contains("values that Zabbix has kept in memory", question);
        await using (var calls = await PgBackRestCalls.StartAsync(Lab))
        {
            Run(command);

            // Most of the 30 segments come from the queue without a call. Only the one after the end of the archive
            // needs a second, synchronous call.
            var replay = (await calls.ReadAsync()).Where(call => call.Contains(" pg_wal/RECOVERYXLOG ")).ToList();
            Assert.InRange(replay.Count, 1, 29);
            var missing = replay.Select(call => call.Split(" pg_wal/")[0].Split(' ')[^1]).Max(StringComparer.Ordinal);
            Assert.All(
                replay.Where(call => !call.Contains($" {missing} ")),
                call => Assert.EndsWith(" --process-max=8", call.TrimEnd()));
        }

        await RequireServiceAsync();
        Assert.Equal("", await ShellAsync("find \"$1/base\" -name '*zabbixdr*'", data));
        var segments = await ShellAsync("ls \"$1/pg_wal\" | grep -c '^00000001........'  || :", data);
        Assert.InRange(int.Parse(segments, CultureInfo.InvariantCulture), 0, 16);
        Assert.Equal("on\n10GB", await QueryAsync("SHOW summarize_wal; SHOW wal_keep_size"));
    }

    // No control file has these limits any more, but the WAL does.
    protected async Task RecoverAcrossHigherLimitsAsync()
    {
        Primary = await Lab.LeaderAsync();
        await BeginAsync();
        await RaiseAndLowerAsync("first");
        var kept = Rows.Count;
        var target = DateTimeOffset.UtcNow;
        Assert.True(await Rows.GrowsAsync(TimeSpan.FromMinutes(1)));

        Run($"Restore-PgPointInTime '{target:O}'");

        await RequireServiceAsync(lostAfter: kept);

        // Without hot standby, only the prepared transaction needs its limit.
        await RaiseAndLowerAsync("second");
        Run("Restore-PgPointInTime -Latest");
        await RequireServiceAsync();
        Assert.Equal("0", await QueryAsync("SELECT count(*) FROM first, second"));

        async Task RaiseAndLowerAsync(string table)
        {
            await SetAsync("max_prepared_transactions = 5", "max_connections = 400");
            await RestartAsync();
            await QueryAsync($"BEGIN; CREATE TABLE {table} (); PREPARE TRANSACTION 'one'");
            await QueryAsync("COMMIT PREPARED 'one'");
            await SetAsync("max_prepared_transactions = 0", "max_connections = 200");
            await RestartAsync();
        }
    }

    protected async Task RestoreValuesWithPgauditAsync()
    {
        Primary = await Lab.LeaderAsync();
        await InstallExtensionsAsync();
        await QueryAsync("CREATE EXTENSION timescaledb; CREATE EXTENSION pgaudit");
        await ZabbixAsync(
            """
            SELECT public.create_hypertable('history', 'clock', chunk_time_interval => 86400, migrate_data => true);
            CREATE TABLE readings (clock int NOT NULL);
            SELECT public.create_hypertable('readings', 'clock', chunk_time_interval => 100);
            INSERT INTO readings SELECT generate_series(1, 300);
            INSERT INTO hosts (hostid, host, name) VALUES (900001, 'web01', 'web01');
            INSERT INTO items (itemid, hostid, type, value_type, key_, name) VALUES (900001, 900001, 2, 0, 'a', 'a');
            INSERT INTO history SELECT 900001, extract(epoch FROM now()) - n, n, 0 FROM generate_series(1, 9) n
            """);
        await BeginAsync();
        var checkpointer = await CheckpointerAsync();

        Run(await DeleteValuesAsync());
        Assert.Equal("9", await ZabbixAsync(Values));

        var drop = await ZabbixAsync("BEGIN; DROP TABLE readings; SELECT 'xid ' || txid_current(); COMMIT");
        Run($"{Find(drop)} | Restore-PgTable readings -Exclusive");
        Assert.Equal("300", await ZabbixAsync("SELECT count(*) FROM readings"));
        Assert.Equal(checkpointer, await CheckpointerAsync());

        var (kept, target) = (Rows.Count, DateTimeOffset.UtcNow);
        await ZabbixAsync("INSERT INTO history VALUES (900001, extract(epoch FROM now()) + 2, 4711, 0)");
        Run($"Restore-PgPointInTime '{target:O}' -KeepHistory");
        await RequireServiceAsync(lostAfter: kept);
        Assert.Equal("10", await ZabbixAsync(Values));
    }

    // The command's server process is killed, as the kernel does when memory runs out.
    protected async Task ReportCrashOfProductionAsync()
    {
        const string Crash =
            """
            cd / && port=$1
            sql() { runuser -u postgres -- psql -XAt -p "$port" zabbix -c "$1" 2>/dev/null; }
            sql "$2" >/dev/null &
            until pid=$(sql "$3") && [ -n "$pid" ]; do sleep 0.05; done
            kill -s KILL "$pid"
            """;
        const string Sessions =
            "SELECT DISTINCT pid FROM pg_locks JOIN pg_stat_activity USING (pid) WHERE application_name = 'psql'";
        const string Carrying = $"{Sessions} AND locktype = 'advisory'";
        var hold = $"LOCK {Lab.Plan.Generation.ZabbixSchema}.history IN SHARE UPDATE EXCLUSIVE MODE; "
            + "SELECT pg_sleep(300)";

        await CrashAsync(await DeleteValuesAsync(), "ServerCrashed", hold, $"{Sessions} AND NOT granted");
        await RequireServiceAsync();
        await CrashAsync("Restore-ZabbixHistory", "ServerCrashed", hold, $"{Sessions} AND NOT granted");
        await RequireServiceAsync();
        await CrashAsync("Restore-PgPointInTime -Latest -KeepHistory", "HistoryNotCarried", "SELECT", Carrying);
        await RequireServiceAsync();

        async Task CrashAsync(string command, string id, string before, string victim)
        {
            string[] script = ["sh", "-c", Crash, "sh", $"{Lab.Plan.Generation.PostgresPort}", before, victim];
            var crash = Lab.ExecCheckedAsync(Primary, script, TimeSpan.FromMinutes(5));

            var message = Refuse(command, id, "PostgreSQL crashed", "Do not repeat");

            await crash;
            Assert.DoesNotMatch("Rerun|again|Restore-ZabbixHistory|the script that carries", message);
        }
    }

    protected async Task SetAsync(params string[] settings)
    {
        foreach (var (server, setting) in Servers.SelectMany(server => settings.Select(one => (server, one))))
        {
            await Lab.QueryAsync(server, "postgres", $"ALTER SYSTEM SET {setting}");
        }
    }

    private static void RequireDatabases(string question)
    {
        var loses = question.Split("Loses:")[^1].Split("Keeps:")[0];
        Assert.True(loses.Contains("instance: Wiki's, reports"), loses);
    }

    private static string Find(string output) =>
        $"Find-PgRecoveryTarget -After 5m -All -ArchiveWal | Where-Object Xid -eq {output.Split("xid ")[1].Split()[0]}";

    // Returns the command that brings them back.
    private async Task<string> DeleteValuesAsync()
    {
        var said = await ZabbixAsync(
            "BEGIN; DELETE FROM history WHERE itemid = 900001; SELECT 'xid ' || txid_current(); COMMIT");
        return $"{Find(said)} | Undo-ZabbixChange";
    }

    private Task<string> CheckpointerAsync() =>
        QueryAsync("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'");

    private Task<string> ZabbixAsync(string query) =>
        QueryAsync($"SET ROLE zabbix; SET search_path = {Lab.Plan.Generation.ZabbixSchema}; {query}");

    private async Task InstallExtensionsAsync()
    {
        var packages = Directory.GetFiles(ExtensionPackages.Folder, "*.deb");
        foreach (var (server, file) in Servers.SelectMany(one => packages.Select(package => (one, package))))
        {
            File.Copy(file, Lab.HostFile(server, "/var/tmp/extension.deb"), overwrite: true);
            await Lab.ExecCheckedAsync(server, "dpkg-deb", "-x", "/var/tmp/extension.deb", "/");
        }

        await SetAsync("shared_preload_libraries = timescaledb, pgaudit");
        await RestartAsync();
        await SetAsync("pgaudit.log = 'ddl,role'");
        await QueryAsync("SELECT pg_reload_conf()");
    }

    private async Task<string> ShellAsync(string script, params string[] arguments) =>
        (await Lab.ExecCheckedAsync(Primary, ["sh", "-ec", script, "sh", .. arguments])).Output.Trim();
}
