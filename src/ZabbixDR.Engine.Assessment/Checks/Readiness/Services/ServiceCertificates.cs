using ZabbixDR.Engine.Checks.Readiness.Patroni;
using ZabbixDR.Engine.Checks.Trials;
using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Checks.Readiness.Services;

/// <summary>The certificates of all services but etcd do not expire soon, and can be loaded.</summary>
internal sealed class ServiceCertificates : CertificateCheck
{
    // What the files say counts at the next start, even if it was not reloaded.
    private const string SettingsQuery =
        """
        SELECT name, coalesce(
            (SELECT file.setting FROM pg_file_settings file WHERE file.name = running.name ORDER BY seqno DESC LIMIT 1),
            setting)
        FROM pg_settings running
        WHERE name IN (
            'ssl', 'ssl_cert_file', 'ssl_key_file', 'ssl_ca_file', 'ssl_sni', 'hosts_file', 'data_directory')
        """;

    private static readonly string[] s_users = ["superuser", "replication", "rewind"];

    public override string Id => "service.certificates";

    public override string Title =>
        "No certificate of the database, backup or Zabbix services expires soon";

    public override string Tries => "Reads the certificates that Patroni, PostgreSQL and PgBouncer currently serve. "
        + "Under each service's account, reads the certificate, key and CA files that it will load at its next start, "
        + "including those of pgBackRest and Zabbix's DBTLS settings.";

    public override string? NotApplicable(DrTopology topology) => Sections.OnlyObserves(topology);

    protected override async Task<NodeFact<CertificateReading[]>[]> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var (deployment, patroni) = (context.Deployment, state.Topology.Patroni);
        var files = await NodeTrials.AllAsync(
            On(NodeTrials.Patronis(deployment), "Patroni", OfPatroniAsync),
            On(deployment.Nodes.With(NodeRole.Postgres), "PostgreSQL", OfPostgresAsync),
            On(NodeTrials.Poolers(deployment), "PgBouncer", OfPoolerAsync),
            On(NodeTrials.PgBackRests(deployment), "pgBackRest", OfPgBackRestAsync),
            On(deployment.Nodes.With(NodeRole.ZabbixServer), "Zabbix", OfZabbixAsync)).ConfigureAwait(false);
        var own = OfThisMachine(
            new("client certificate", patroni?.RestCertFile), CertificateFile.Authority(patroni?.RestCaFile));
        return [.. files, own];

        Task<NodeFact<CertificateReading[]>[]> On(
            IEnumerable<INode> nodes,
            string service,
            Func<DeploymentSession, DeploymentState, INode, CancellationToken, Task<CertificateReading[]>> read) =>
            NodeTrials.OnEachAsync(
                state, nodes, $"{service}'s certificates", node => read(deployment, state, node, cancellation));
    }

    private static async Task<CertificateReading[]> OfPatroniAsync(
        DeploymentSession deployment, DeploymentState state, INode node, CancellationToken stop)
    {
        var own = await PatroniLogins.ReadAsync(state.Topology, node, stop).ConfigureAwait(false);
        CertificateFile[] files =
        [
            new("REST certificate", own.Text("restapi", "certfile"), own.Text("restapi", "keyfile")),
            new("REST client certificate", own.Text("ctl", "certfile"), own.Text("ctl", "keyfile")),
            CertificateFile.Authority(own.Text("restapi", "cafile")),
            CertificateFile.Authority(own.Text("ctl", "cacert")),
            .. s_users.Select(user => new CertificateFile(
                $"{user} certificate",
                PatroniLogins.Setting(own, user, "sslcert"),
                PatroniLogins.Setting(own, user, "sslkey"))),
            .. s_users.Select(user => CertificateFile.Authority(PatroniLogins.Setting(own, user, "sslrootcert"))),
        ];
        var read = await CertificateReading.ReadAsync(node, "Patroni", own.User, files, stop).ConfigureAwait(false);
        var client = new ServiceConnection(ConnectionKind.Certificate, PatroniConnections.RestUrl(own));
        if (own.Text("restapi", "verify_client") == "required")
        {
            // The handshake then needs a client certificate. The server's own comes from the same CA as a rule.
            var section = own.Has("ctl", "certfile") ? "ctl" : "restapi";
            client = client with
            {
                CertFile = own.Text(section, "certfile"),
                KeyFile = own.Text(section, "keyfile"),
                KeyPassword = own.Text(section, "keyfile_password") is { } password ? new Secret(password) : null,
            };
        }

        return own.File.RestUsesTls
            ? [.. await ServedAsync(node, own.User, "Patroni", client, stop).ConfigureAwait(false), .. read]
            : read;
    }

    private static async Task<CertificateReading[]> OfPostgresAsync(
        DeploymentSession deployment, DeploymentState state, INode node, CancellationToken stop)
    {
        var settings = (await deployment.Postgres.GetPairsAsync(node, [SettingsQuery], stop)
            .ConfigureAwait(false)).ToDictionary(row => row.Name, row => row.Value);
        var (own, _) = state.Topology.Patroni is null ? default : await DrException
            .TryAsync(() => PatroniLogins.ReadAsync(state.Topology, node, stop)).ConfigureAwait(false);
        var (dynamic, _) = own is null ? default : await DrException
            .TryAsync(() => deployment.Patroni.GetConfigurationAsync(node, stop)).ConfigureAwait(false);
        var tls = new PostgresTlsSettings(settings, own, dynamic);
        if (!tls.IsOn)
        {
            return [];
        }

        var account = state.Topology.Postgres!.User;
        var hosts = tls.HostsFile is { } path
            ? await NodeFiles.ReadTextAsync(node, path, stop, account).ConfigureAwait(false)
            : null;
        var files = tls.Files(hosts);
        var served = NodeTrials.OwnAddressOf(state, state.Server(node.Name)) is { } address
            ? ServedAsync(node, account, "PostgreSQL", new(ConnectionKind.Certificate, $"postgres://{address}"), stop)
            : Task.FromResult<CertificateReading[]>([]);
        return await NodeTrials.AllAsync(served, CertificateReading.ReadAsync(node, "PostgreSQL", account, files, stop))
            .ConfigureAwait(false);
    }

    private static async Task<CertificateReading[]> OfPoolerAsync(
        DeploymentSession deployment, DeploymentState state, INode node, CancellationToken stop)
    {
        var pooler = state.Topology.Pooler!;
        var (file, _, account) = await deployment.SettingsOf(node, stop).PoolerAsync().ConfigureAwait(false);
        var serves = file["client_tls_sslmode"] is not (null or "disable");
        CertificateFile[] files =
        [
            .. serves ? Side("client_tls", "server certificate") : [],
            .. file["server_tls_sslmode"] == "disable" ? [] : Side("server_tls", "client certificate"),
        ];
        var read = await CertificateReading.ReadAsync(node, "PgBouncer", account, files, stop).ConfigureAwait(false);
        var host = file["listen_addr"]?.Split(',')[0].Trim() is not (null or "*" or "0.0.0.0" or "::") and var first
            ? first
            : "localhost";
        var url = $"postgres://{new DatabaseAddress(host, pooler.Port)}";
        var client = new ServiceConnection(ConnectionKind.Certificate, url);
        return serves
            ? [.. await ServedAsync(node, account, "PgBouncer", client, stop).ConfigureAwait(false), .. read]
            : read;

        CertificateFile[] Side(string prefix, string purpose) =>
        [
            new(purpose, file[$"{prefix}_cert_file"], file[$"{prefix}_key_file"]),
            CertificateFile.Authority(file[$"{prefix}_ca_file"]),
        ];
    }

    private static async Task<CertificateReading[]> OfPgBackRestAsync(
        DeploymentSession deployment, DeploymentState state, INode node, CancellationToken stop)
    {
        var account = deployment.PgBackRest.UserOn(node.Definition);
        var sources = await deployment.SettingsOf(node, stop).PgBackRestWithSecretsAsync().ConfigureAwait(false);
        var options = ConfigurationText.Parse(sources.Whole ?? "").Options
            .Where(option => option.Section.Split(':')[0] == "global"
                || option.Section.Split(':')[0] == deployment.PgBackRest.Stanza).ToList();
        var certificates = EndingIn("-cert-file").Select(option => new CertificateFile(
            $"certificate ({option.Name})",
            option.Value,
            options.Find(key => key.Name == $"{option.Name[..^"cert-file".Length]}key-file").Value));
        var authorities = EndingIn("-ca-file").Select(option => CertificateFile.Authority(option.Value));
        return await CertificateReading.ReadAsync(node, "pgBackRest", account, certificates.Concat(authorities), stop)
            .ConfigureAwait(false);

        IEnumerable<(string Section, string Name, string Value)> EndingIn(string end) =>
            options.Where(option => option.Name.EndsWith(end, StringComparison.Ordinal));
    }

    private static async Task<CertificateReading[]> OfZabbixAsync(
        DeploymentSession deployment, DeploymentState state, INode node, CancellationToken stop)
    {
        var zabbix = await new SettingsReader(state.Topology, node, stop).ZabbixAsync().ConfigureAwait(false);
        CertificateFile[] files =
        [
            new("database certificate", zabbix["DBTLSCertFile"], zabbix["DBTLSKeyFile"]),
            new("certificate", zabbix["TLSCertFile"], zabbix["TLSKeyFile"]),
            CertificateFile.Authority(zabbix["DBTLSCAFile"]),
            CertificateFile.Authority(zabbix["TLSCAFile"]),
        ];
        return await CertificateReading.ReadAsync(node, "Zabbix", zabbix.Account, files, stop).ConfigureAwait(false);
    }

    private static async Task<CertificateReading[]> ServedAsync(
        INode node, string account, string service, ServiceConnection connection, CancellationToken stop)
    {
        var name = $"the certificate that {service} serves";
        return (await ServiceConnection.TryAsync(node, account, [connection], stop).ConfigureAwait(false))[0] switch
        {
            { Outcome: LoginOutcome.Accepted, Text: "" } => [],
            { Outcome: LoginOutcome.Accepted, Text: var pem } => [CertificateReading.OfPem(name, pem)],
            var failed => [new CertificateReading(name, []) { Unknown = failed.Text }],
        };
    }
}
