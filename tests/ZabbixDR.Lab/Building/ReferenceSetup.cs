namespace ZabbixDR.Lab;

/// <summary>The steps of <see cref="ClusterSetup"/> that only the reference deployment has.</summary>
internal sealed class ReferenceSetup(TwoSiteLab lab, CancellationToken cancellation)
{
    private const string First = "pg-siteA";

    private static readonly TimeSpan StepLimit = TimeSpan.FromMinutes(5);

    private HostPaths Paths => lab.HostPaths;

    private string PgCtl => $"{Paths.PostgresPrograms}/pg_ctl -s -D {Paths.PostgresData} -l /dev/null";

    /// <summary>The firewall, the pooler, and Patroni's own user of etcd.</summary>
    public async Task PrepareHostsAsync(LabSecrets secrets)
    {
        await OnAsync(lab.Hosts, "systemctl -q enable --now nftables");
        await OnAsync(lab.Hosts.Where(host => !host.Has(LabPlan.EtcdRole)), "rm /usr/local/bin/etcd{,ctl}");
        await OnAsync(lab.Plan.WithRole(LabPlan.PostgresRole), "systemctl -q enable --now pgbouncer");
        await OnAsync("etcd-1", $"""
            etcdctl user add patroni --interactive=false <<<{secrets.Shared["etcdPatroniPassword"]}
            etcdctl role add patroni-role
            etcdctl role grant-permission patroni-role --prefix readwrite /service/
            etcdctl user grant-role patroni patroni-role
            """);
    }

    /// <summary>A running server that Patroni did not make: no checksums, and the log settings of PGDG.</summary>
    public Task CreateDatabaseAsync(LabSecrets secrets) => OnAsync(First, $"""
        runuser -u postgres -- env -u LC_ALL {Paths.PostgresPrograms}/initdb --no-sync -D {Paths.PostgresData} \
            --locale=C.UTF-8 --auth-local=peer --auth-host=scram-sha-256
        printf '%s\n' logging_collector=on "log_filename='postgresql-%a.log'" log_truncate_on_rotation=on \
            log_connections=on shared_preload_libraries=timescaledb timescaledb.telemetry_level=off \
            >>{Paths.PostgresData}/postgresql.conf
        runuser -u postgres -- {PgCtl} start
        runuser -u postgres -- psql -v ON_ERROR_STOP=1 <<END
        create user replicator replication password '{secrets.Shared["replicationPassword"]}';
        alter user postgres password '{secrets.Shared["postgresPassword"]}';
        END
        """);

    /// <summary>Makes the hypertables, and leaves the server to Patronis that do not archive yet.</summary>
    public async Task HandOverAsync()
    {
        await OnAsync(First, $"""
            runuser -u postgres -- psql -v ON_ERROR_STOP=1 zabbix -c 'create extension timescaledb' \
                -c 'set role zabbix' -f /usr/share/zabbix-server-pgsql/timescaledb.sql
            runuser -u postgres -- {PgCtl} stop
            sed -i -E 's/^ *(archive_mode|archive_command|recovery_conf|restore_command):/#&/' {Paths.PatroniFile}
            """);
    }

    /// <summary>Turns archiving on, on timeline 2. Its history file is never archived.</summary>
    public Task BeginArchivingAsync() => OnAsync(First, $"""
        sed -i 's/^#//' {Paths.PatroniFile}
        systemctl reload patroni
        until grep -q ^archive_mode {Paths.PostgresData}/postgresql.conf; do sleep 0.5; done
        patronictl restart --force zabbix-cluster
        """);

    /// <summary>What the cron jobs leave: a snapshot, and a tar archive on each host.</summary>
    public async Task RunCronJobsAsync()
    {
        await OnAsync("etcd-1", "env -i /usr/local/bin/etcd-backup.sh");
        await OnAsync(lab.Hosts, "zabbix-config-backup.sh");
    }

    /// <summary>
    /// Starts Patroni on a saved state. The primary runs before it: Patroni would promote a stopped one, and the
    /// cluster is to stay on timeline 2.
    /// </summary>
    public async Task ResumeAsync()
    {
        await OnAsync(First, $"""
            once=/run/systemd/system/patroni.service.d
            mkdir $once
            printf '%s\n' '[Service]' ExecStart= \
                'ExecStart=/bin/sh -c "{PgCtl} start && exec /usr/bin/patroni {Paths.PatroniFile}"' >$once/lab.conf
            systemctl -q enable --now patroni
            rm -r $once
            systemctl daemon-reload
            until curl -sf http://127.0.0.1:8008/primary; do sleep 0.2; done
            """);
        await OnAsync(lab.Plan.WithRole(LabPlan.PostgresRole).Skip(1), "systemctl -q enable --now patroni");
    }

    private Task OnAsync(IEnumerable<LabHost> hosts, string script) =>
        Task.WhenAll(hosts.Select(host => OnAsync(host.Name, script)));

    // From standard input, where nobody lists the passwords.
    private async Task OnAsync(string host, string script) =>
        await lab.ExecCheckedAsync(host, ["bash", "-ec", "eval \"$(cat)\""], StepLimit, script, cancellation);
}
