namespace ZabbixDR.Lab.Tests;

/// <summary>
/// What an administrator does on the hosts for pg_upgrade, on a lab with Debian's layout. Under Patroni, the caller
/// upgrades the stanza after <see cref="UpgradePrimaryAsync"/>, and then calls <see cref="StartStandbysAsync"/>. A
/// single server has <see cref="UpgradeSingleServerAsync"/>. Only a reset undoes either.
/// </summary>
internal sealed class MajorUpgrade(TwoSiteLab lab)
{
    public const int Version = UpgradePackages.PostgresVersion;

    private static readonly string s_prefix = UpgradePackages.PostgresPrefix;
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(10);

    private string? _primary;

    /// <summary>The paths after the upgrade. <see cref="TwoSiteLab.HostPaths"/> keeps the old ones.</summary>
    public static HostPaths Paths { get; } = HostPaths.OfDebian(Version) with { PostgresPrograms = $"{s_prefix}/bin" };

    /// <summary>For <see cref="LabFixture.TopologyWith"/>: a text of the topology, and what replaces it.</summary>
    public string[] TopologyChange =>
    [
        $"  version: {OldVersion}\n",
        $"  version: {Version}\n  binDirectory: {Paths.PostgresPrograms}\n",
    ];

    private int OldVersion => lab.Plan.Generation.PostgresVersion;

    private IEnumerable<string> Servers => Running(LabPlan.PostgresRole);

    private IEnumerable<string> Standbys => Servers.Where(host => host != _primary);

    /// <summary>
    /// Stops the service, corrects the files of Patroni and pgBackRest on each running server, upgrades the primary and
    /// starts it with Zabbix. A second call discards that attempt, and starts from the old data again.
    /// </summary>
    /// <returns>The primary.</returns>
    public async Task<string> UpgradePrimaryAsync()
    {
        await InstallAsync();
        await OnAsync(Running(LabPlan.ZabbixRole), "systemctl stop zabbix-server");
        var primary = _primary ??= await PreparePrimaryAsync();
        await OnAsync(Standbys, "systemctl stop patroni");
        await OnAsync([primary], "systemctl stop patroni");
        await OnAsync(Servers, Reconfigure(lab.HostPaths));
        await OnAsync([primary], Upgrade(lab.HostPaths));

        // patronictl remove would also delete the dynamic configuration, with archive_command in it.
        await OnAsync(
            [Running(LabPlan.EtcdRole).First()],
            "for key in initialize leader status sync history; do etcdctl del /service/zabbix-cluster/$key; done");
        await OnAsync([primary], "systemctl start patroni");
        await Wait.UntilAsync(
            "the upgraded primary",
            s_limit,
            async stop => await lab.Health.LeaderAsync(stop) == primary ? null : "it does not lead",
            default);
        await OnAsync(Running(LabPlan.ZabbixRole), "systemctl start zabbix-server");
        return primary;
    }

    /// <summary>
    /// Installs the new version in Debian's folder, upgrades with pg_upgradecluster, corrects pgBackRest's file, drops
    /// the old instance and starts Zabbix. The old programs stay. The caller then changes the topology with
    /// <see cref="OfSingleServer"/>, and upgrades the stanza.
    /// </summary>
    public async Task UpgradeSingleServerAsync()
    {
        var (old, paths) = (lab.HostPaths, HostPaths.OfDebian(Version));
        var script = $"""
            cd /
            mkdir -p {paths.PostgresPrograms}
            ln -s {Paths.PostgresPrograms}/* {paths.PostgresPrograms}

            # Debian's psql runs the newest version's, and those of conda-forge look for the socket in /tmp.
            for client in psql pg_isready; do
                rm {paths.PostgresPrograms}/$client
                printf '#!/bin/sh\n[ "$PGHOST" ] || export PGHOST=/var/run/postgresql\nexec %s "$@"\n' \
                    {Paths.PostgresPrograms}/$client >{paths.PostgresPrograms}/$client
                chmod 755 {paths.PostgresPrograms}/$client
            done
            systemctl stop {SingleServerSetup.UnitOf(lab.Plan.Generation)}
            env -u PGPORT -u PGHOST pg_upgradecluster -m upgrade --force-packages --no-start {OldVersion} main
            pg_dropcluster {OldVersion} main
            sed -i --follow-symlinks 's,{old.PostgresData},{paths.PostgresData},' $(find /etc -name pgbackrest.conf)
            systemctl daemon-reload
            systemctl start postgresql@{Version}-main
            """;
        await InstallAsync();
        await OnAsync(Running(LabPlan.ZabbixRole), "systemctl stop zabbix-server");
        await OnAsync([await PreparePrimaryAsync()], script);
        await OnAsync(Running(LabPlan.ZabbixRole), "systemctl start zabbix-server");
    }

    /// <summary>The text of a single server's topology with the new version, unit and folders.</summary>
    public string OfSingleServer(string topology) => topology
        .Replace($"  version: {OldVersion}\n", $"  version: {Version}\n")
        .Replace($"postgresql@{OldVersion}-", $"postgresql@{Version}-")
        .Replace($"/postgresql/{OldVersion}/", $"/postgresql/{Version}/");

    /// <summary>Lets Patroni build the standbys anew, and waits until they stream.</summary>
    public async Task StartStandbysAsync()
    {
        const string Streaming = "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'";
        await OnAsync(Standbys, "systemctl start patroni");
        await Wait.UntilAsync(
            "the standbys",
            s_limit,
            async stop => await lab.QueryAsync(_primary!, "postgres", Streaming, stop) == $"{Standbys.Count()}"
                ? null
                : "not all of them stream",
            default);
    }

    /// <summary>Stops a cluster for the way back.</summary>
    public async Task StopAllAsync()
    {
        await OnAsync(Running(LabPlan.ZabbixRole), "systemctl stop zabbix-server");
        await OnAsync(Servers, "systemctl stop patroni");
        await OnAsync(Running(LabPlan.EtcdRole), "systemctl stop etcd");
    }

    private static string Reconfigure(HostPaths old) =>
        $"""
        rm -rf {Paths.PostgresData} {Paths.PostgresConfig}
        install -d -o postgres -g postgres $(dirname {Paths.PostgresData} {Paths.PostgresConfig})
        cp -a {old.PostgresConfig} {Paths.PostgresConfig}
        sed -i -e 's,{old.PostgresData},{Paths.PostgresData},' -e 's,{old.PostgresConfig},{Paths.PostgresConfig},' \
            -e 's,{old.PostgresPrograms},{Paths.PostgresPrograms},' \
            {Paths.PatroniFile} /etc/pgbackrest/pgbackrest.conf {Paths.PostgresConfig}/postgresql*.conf
        """;

    private static string Upgrade(HostPaths old) =>
        $"""
        cd {Paths.PostgresHome}
        runuser -u postgres -- {Paths.PostgresPrograms}/initdb --no-sync --data-checksums -E UTF8 {Paths.PostgresData}
        runuser -u postgres -- env -u PGPORT -u PGHOST {Paths.PostgresPrograms}/pg_upgrade --no-sync \
            -b {old.PostgresPrograms} -d {old.PostgresData} -D {Paths.PostgresData} \
            -o '-c config_file={old.PostgresConfig}/postgresql.conf -c archive_mode=off'
        rm {Paths.PostgresData}/postgresql.conf {Paths.PostgresData}/pg_*.conf
        """;

    // conda-forge may have an older minor release than Debian. 17.12 gives columns the option pg_attver, which 18.6
    // does not know, and pg_upgrade would fail on it.
    private async Task<string> PreparePrimaryAsync()
    {
        const string Remove = "UPDATE pg_attribute SET attoptions = NULL WHERE attoptions::text LIKE '%pg_attver%'";
        var primary = await lab.LeaderAsync();
        var databases = await lab.QueryAsync(primary, "postgres", "SELECT datname FROM pg_database WHERE datallowconn");
        foreach (var database in databases.Split('\n')) await lab.QueryAsync(primary, database, Remove);
        return primary;
    }

    private async Task InstallAsync()
    {
        var shared = Path.Combine(lab.Paths.Shared, Path.GetFileName(s_prefix));
        if (Directory.Exists(shared)) return;
        await new ExternalCommand("cp", "-a", UpgradePackages.Postgres, shared) { Limit = s_limit }.RunCheckedAsync();
    }

    private IEnumerable<string> Running(string role) =>
        lab.Plan.WithRole(role).Select(host => host.Name).Where(lab.IsRunning);

    private async Task OnAsync(IEnumerable<string> hosts, string script) =>
        await Task.WhenAll(hosts.Select(host => lab.ExecCheckedAsync(host, ["sh", "-ec", script], s_limit)));
}
