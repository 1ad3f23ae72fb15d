namespace ZabbixDR.Lab;

/// <summary>The steps of <see cref="ClusterSetup"/> that only the colocated cluster has.</summary>
internal sealed class ColocatedSetup(TwoSiteLab lab, CancellationToken cancellation)
{
    private const string PoolerUsers =
        """SELECT format('"%s" "%s"', rolname, rolpassword) FROM pg_authid WHERE rolname = 'zabbix'""";

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(2);

    public Task LayOutAsync() => Task.WhenAll(lab.Plan.WithRole(LabPlan.PostgresRole).Select(host =>
        FeedAsync(host, Described("lay-out.sh"), "sh", "-s", host.Name, $"{lab.Plan.Generation.PostgresVersion}")));

    /// <summary>Starts what lies between Zabbix and the primary. The standbys copy pg_hba.conf with the data.</summary>
    public async Task StartDatabasePathAsync()
    {
        var primary = lab.Plan.FirstServer;
        await FeedAsync(primary, Described("pg_hba.conf"), "tee", $"{lab.HostPaths.PostgresConfig}/pg_hba.conf");
        await lab.QueryAsync(primary.Name, "postgres", "SELECT pg_reload_conf()", cancellation);
        var users = await lab.QueryAsync(primary.Name, "postgres", PoolerUsers, cancellation);
        await Task.WhenAll(lab.Plan.WithRole(LabPlan.PostgresRole).Select(async host =>
        {
            await FeedAsync(host, users + "\n", "tee", "--append", "/etc/pgbouncer/userlist.txt");
            await EnableAsync(host, "pgbouncer", "haproxy", "keepalived");
        }));
    }

    /// <summary>
    /// Starts Patroni on a saved state. Without a synchronous standby any member may win the leader race, so the first
    /// server starts alone.
    /// </summary>
    public async Task ResumeAsync()
    {
        await EnableAsync(lab.Plan.FirstServer, "patroni");
        await lab.WaitForLeaderAsync(cancellation);
        var standbys = lab.Plan.WithRole(LabPlan.PostgresRole).Skip(1);
        await Task.WhenAll(standbys.Select(host => EnableAsync(host, "patroni")));
    }

    private static string Described(string file) => File.ReadAllText(LabHome.Description("hosts/colocated/" + file));

    private async Task FeedAsync(LabHost host, string input, params string[] argv) =>
        await lab.ExecCheckedAsync(host.Name, argv, s_limit, input, cancellation);

    private async Task EnableAsync(LabHost host, params string[] units) => await lab.ExecCheckedAsync(
        host.Name, ["systemctl", "--quiet", "enable", "--now", .. units], s_limit, null, cancellation);
}
