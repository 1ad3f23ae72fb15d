namespace ZabbixDR.Lab.Tests;

/// <summary>A drill starts Zabbix on its copy, and that Zabbix reaches nothing.</summary>
public sealed class ZabbixStartTests(LabFixture fixture) : SingleServerChain(fixture)
{
    private const string Traces = "/srv/traces";

    // An item polls the listener, an external check and an action run scripts, and a trigger of the database calls the
    // listener and the production server.
    private const string Reaching =
        $$"""
        INSERT INTO items (itemid, hostid, type, value_type, key_, name, delay) VALUES
            (900001, 10084, 3, 3, 'net.tcp.service[http,127.0.0.1,8099]', 'poll', '1s'),
            (900002, 10084, 10, 4, 'external.sh', 'external', '1s'),
            (900003, 10084, 5, 3, 'zabbix[boottime]', 'internal', '1s');
        INSERT INTO item_rtdata (itemid) VALUES (900001), (900002), (900003);
        INSERT INTO triggers (triggerid, expression, description, type) VALUES (900001, '{900001}>0', 'always', 1);
        INSERT INTO functions VALUES (900001, 900003, 900001, 'last', '$');
        INSERT INTO scripts (scriptid, name, command, type, execute_on, scope)
            VALUES (900001, 'touch', 'touch {{Traces}}/action', 0, 1, 1);
        INSERT INTO actions (actionid, name, eventsource, status) VALUES (900001, 'touch', 0, 0);
        INSERT INTO operations (operationid, actionid, operationtype) VALUES (900001, 900001, 1);
        INSERT INTO opcommand VALUES (900001, 900001);
        INSERT INTO opcommand_hst VALUES (900001, 900001, NULL);
        CREATE FUNCTION reach() RETURNS trigger SECURITY DEFINER LANGUAGE plpgsql AS
            $f$ BEGIN COPY (SELECT WHERE false) TO PROGRAM '/opt/probe/reach database'; RETURN NULL; END $f$;
        CREATE TRIGGER reach AFTER INSERT ON events EXECUTE FUNCTION reach()
        """;

    // The probe stands for whatever a server might run. It then becomes the real server.
    private const string Setup =
        $$"""
        install -d -m 777 {{Traces}}; install -d /opt/probe
        systemd-run -q -p StandardError=append:{{Traces}}/listener python3 -m http.server -b 127.0.0.1 8099
        printf '#!/bin/sh\ntouch {{Traces}}/external\n' >/opt/probe/external.sh
        printf '%s\n' '#!/bin/sh' 'exec >/dev/null 2>&1; touch {{Traces}}/$1; curl -s http://127.0.0.1:8099/$1' \
            'psql -h /run/postgresql -U reached -c "CREATE TABLE $1_reached ()" reached; exit 0' >/opt/probe/reach
        printf '#!/bin/sh\n/opt/probe/reach server; exec /usr/sbin/zabbix_server "$@"\n' >/opt/probe/zabbix_server
        chmod 755 /opt/probe/*
        printf 'ExternalScripts=/opt/probe\nEnableGlobalScripts=1\n' >>/etc/zabbix/zabbix_server.conf
        sed -i '1i local reached reached trust' /etc/postgresql/*/main/pg_hba.conf
        runuser -u postgres -- psql -qc 'CREATE USER reached' -c 'CREATE DATABASE reached OWNER reached' \
            -c 'SELECT pg_reload_conf()'
        """;

    [Fact]
    public async Task Zabbix_runs_on_the_copy_and_reaches_no_host_script_or_production_database()
    {
        await ShellAsync($"systemctl stop zabbix-server\n{Setup}");
        await Lab.QueryAsync(Host, "zabbix", Reaching);
        ConnectToPrepared();
        Run("Install-PgBackRestConfiguration; Initialize-PgBackRestStanza -SkipCheck; Enable-PgWalArchiving -Restart");

        var drill = Assert.Single(Run(
            "Invoke-PgBackRestBackup Full | Invoke-PgRestoreDrill -Immediate -Skip Amcheck, Checksums "
            + "-ZabbixProgram /opt/probe/zabbix_server").As<PgRestoreDrill>());

        Assert.Equal("", await TracesAsync());
        Assert.Equal(("drill.zabbix-start", CheckStatus.Pass), (drill.Checks[^1].Id, drill.Checks[^1].Status));
        var schema = ZabbixReleases.NewSchema;
        Assert.Equal((schema, schema), (drill.Zabbix!.SchemaBefore, drill.Zabbix.SchemaAfter));
        Assert.Equal("", await ShellAsync("pgrep zabbix_server || systemctl list-units -q --all 'zabbixdr-*'"));

        // Without the isolation, the same data leaves each of these traces.
        await ShellAsync("runuser -u zabbix -- /opt/probe/reach server; systemctl start zabbix-server");
        const string All = "action database external listener server database_reached server_reached";
        await Wait.UntilAsync(
            "the traces", TimeSpan.FromMinutes(1), async _ => await TracesAsync() is not All and var seen ? seen : null,
            default);
    }

    private async Task<string> TracesAsync() => await ShellAsync(
        $@"cd {Traces}; {{ find . -type f ! \( -name listener -empty \) -printf '%f\n' | sort; "
        + "psql -U reached -Atc \"SELECT relname FROM pg_class WHERE relname ~ 'reached' ORDER BY 1\"; } | xargs");
}
