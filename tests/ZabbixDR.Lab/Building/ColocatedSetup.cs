namespace ZabbixDR.Lab;

/// <summary>The steps of <see cref="ClusterSetup"/> that only the colocated cluster has.</summary>
internal sealed class ColocatedSetup(TwoSiteLab lab, CancellationToken cancellation)
{
    // PgBouncer reads each role's secret through this function, so its own role needs no other privilege.
    private const string PoolerLogin =
        """
        CREATE ROLE pgbouncer LOGIN;
        CREATE FUNCTION public.pooler_login(wanted text, OUT name text, OUT secret text)
            LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog
            AS 'SELECT rolname::text, rolpassword FROM pg_authid WHERE rolname = wanted AND rolcanlogin';
        REVOKE ALL ON FUNCTION public.pooler_login FROM PUBLIC;
        GRANT EXECUTE ON FUNCTION public.pooler_login TO pgbouncer;
        """;

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(2);

    /// <summary>Starts what lies between Zabbix and the primary.</summary>
    public async Task StartDatabasePathAsync()
    {
        await lab.QueryAsync(lab.Plan.FirstServer.Name, "postgres", PoolerLogin, cancellation);
        await Task.WhenAll(lab.Plan.WithRole(LabPlan.PostgresRole)
            .Select(host => EnableAsync(host, "pgbouncer", "haproxy", "keepalived")));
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

    private async Task EnableAsync(LabHost host, params string[] units) => await lab.ExecCheckedAsync(
        host.Name, ["systemctl", "--quiet", "enable", "--now", .. units], s_limit, null, cancellation);
}
