namespace ZabbixDR.Lab;

/// <summary>Makes a cluster out of hosts that have booted for the first time.</summary>
internal sealed class ClusterSetup(TwoSiteLab lab, LabSecrets secrets, Phases phases, CancellationToken cancellation)
{
    /// <summary>Changes with this file's steps, so that a saved state made by older ones is not taken.</summary>
    public const string Revision = "3";

    private static readonly TimeSpan StepLimit = TimeSpan.FromMinutes(5);

    private readonly ReferenceSetup _reference = new(lab, cancellation);

    private string First => lab.Plan.FirstServer.Name;

    public async Task RunAsync()
    {
        var zabbix = lab.Plan.WithRole(LabPlan.ZabbixRole).ToList();
        if (lab.Plan.Generation.IsColocated)
            await phases.RunAsync("links of the database hosts", new ColocatedSetup(lab, cancellation).LayOutAsync);
        await phases.RunAsync("etcd: three members", StartEtcdAsync);
        if (!lab.Plan.Generation.IsColocated) await phases.RunAsync("etcd: root user, authentication", AddRootAsync);
        await (lab.Plan.Generation.IsReference ? AdoptDatabaseAsync() : BootstrapDatabaseAsync());
        if (lab.Plan.Generation.IsColocated)
            await phases.RunAsync(
                "PgBouncer, HAProxy, keepalived", new ColocatedSetup(lab, cancellation).StartDatabasePathAsync);
        await StartZabbixAsync(zabbix[0]);
        await phases.RunAsync("pgBackRest: full backup", () => PgBackRestAsync("--type=full", "backup"));
        foreach (var standby in lab.Plan.WithRole(LabPlan.PostgresRole).Skip(1))
            await phases.RunAsync(
                $"{standby.Name}: standby", () => StartPatroniAsync(standby.Name, standby: true));
        await StartZabbixAsync(zabbix[1]);
        await phases.RunAsync(
            "everything healthy", () => lab.WaitHealthyAsync(cancellation: cancellation));
        if (lab.Plan.Generation.IsReference)
            await phases.RunAsync("cron jobs: a snapshot, tar archives", _reference.RunCronJobsAsync);
    }

    private Task StartZabbixAsync(LabHost host) =>
        phases.RunAsync($"Zabbix: server at site {host.Site}", () => EnableAsync(host.Name, "zabbix-server"));

    private async Task BootstrapDatabaseAsync()
    {
        await phases.RunAsync($"{First}: Patroni's first leader", () => StartPatroniAsync(First, standby: false));
        var data = lab.HostPaths.PostgresData;

        // pg_createcluster leaves none of initdb's there.
        if (lab.HostPaths.PostgresConfig != data)
            await CheckedAsync(
                First, ["rm", $"{data}/postgresql.conf", $"{data}/pg_hba.conf", $"{data}/pg_ident.conf"]);
        await phases.RunAsync("pgBackRest: repository, stanza", CreateStanzaAsync);
        await phases.RunAsync("Zabbix: database", LoadZabbixAsync);
    }

    private async Task AdoptDatabaseAsync()
    {
        await phases.RunAsync("firewall, PgBouncer, Patroni's etcd user", () => _reference.PrepareHostsAsync(secrets));
        await phases.RunAsync($"{First}: initdb", () => _reference.CreateDatabaseAsync(secrets));
        await phases.RunAsync("Zabbix: database", LoadZabbixAsync);
        await phases.RunAsync("TimescaleDB: hypertables", _reference.HandOverAsync);
        await phases.RunAsync($"{First}: Patroni adopts it", () => StartPatroniAsync(First, standby: false));
        await phases.RunAsync("pgBackRest: repository, stanza", CreateStanzaAsync);
        await phases.RunAsync($"{First}: archiving begins", _reference.BeginArchivingAsync);
    }

    private async Task StartEtcdAsync()
    {
        await Task.WhenAll(lab.Plan.WithRole(LabPlan.EtcdRole).Select(member => EnableAsync(member.Name, "etcd")));
        await Wait.UntilAsync(
            "a quorum of etcd", TimeSpan.FromSeconds(30), lab.Health.MissingOfEtcdAsync, cancellation);
    }

    private async Task AddRootAsync()
    {
        // The password comes from standard input, where nobody lists it.
        await CheckedAsync(
            "etcd-1",
            ["etcdctl", "user", "add", "root", "--interactive=false"],
            secrets.Shared["etcdRootPassword"] + "\n");
        await CheckedAsync("etcd-1", ["etcdctl", "user", "grant-role", "root", "root"]);
        await CheckedAsync("etcd-1", ["etcdctl", "auth", "enable"]);
    }

    private async Task StartPatroniAsync(string host, bool standby)
    {
        await EnableAsync(host, "patroni");
        await Wait.UntilAsync($"{host} to run as {(standby ? "standby" : "leader")}", StepLimit, async token =>
        {
            // pg_basebackup asks for a spread checkpoint, which takes minutes unless another one is asked for.
            if (standby) await lab.QueryAsync(First, "postgres", "checkpoint", token);
            var member = await lab.Health.PatroniAsync(host, token);
            return member is { IsRunning: true } && member.IsLeader != standby ? null : $"Patroni says {member}";
        }, cancellation);
    }

    private async Task CreateStanzaAsync()
    {
        await CheckedAsync(
            First,
            [
                "install", "--directory", "--owner=postgres", "--group=postgres", "--mode=2770",
                "/mnt/backup/pgbackrest",
            ]);
        await PgBackRestAsync("stanza-create");
    }

    private Task LoadZabbixAsync() => ZabbixDatabase.LoadAsync(lab, secrets, cancellation);

    private Task PgBackRestAsync(params string[] arguments) =>
        CheckedAsync(
            First, ["runuser", "-u", "postgres", "--", "pgbackrest", "--stanza=zabbix-cluster", .. arguments]);

    private Task EnableAsync(string host, string unit) =>
        CheckedAsync(host, ["systemctl", "--quiet", "enable", "--now", unit]);

    private async Task CheckedAsync(string host, IReadOnlyList<string> argv, string? input = null) =>
        (await lab.Machine(host).ExecAsync(argv, StepLimit, input, cancellation)).OrThrow(host);
}
