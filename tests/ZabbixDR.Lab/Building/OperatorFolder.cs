using System.Security.Cryptography;

namespace ZabbixDR.Lab;

/// <summary>
/// What a management host of the deployment would have: keys, certificates, secrets and the topology file.
/// </summary>
internal static class OperatorFolder
{
    public const string TopologyName = "zabbixdr.yaml";

    /// <summary>The management host's /etc/hosts, where the deployment uses host names.</summary>
    public const string HostsName = "hosts";

    /// <summary>The host whose key differs in known_hosts.changed.</summary>
    private const string ChangedHost = "pg-siteB";

    public static async Task WriteAsync(
        LabPlan plan,
        LabFolder folder,
        LabSecrets secrets,
        CertificateAuthority authority,
        (string Private, string Public) otherHostKey,
        CancellationToken cancellation)
    {
        Directory.CreateDirectory(
            folder.Operator, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        Directory.CreateDirectory(In("zabbix-config"));
        LabSecrets.WritePrivate(In("id_ed25519"), secrets.Shared["operatorKey"]);
        LabSecrets.WritePrivate(In("pgbackrest-cipher-pass"), secrets.Shared["cipherPass"]);
        await File.WriteAllLinesAsync(In("known_hosts"), KnownHosts(_ => null), cancellation);
        if (plan.Generation.IsSingle)
        {
            LabSecrets.WritePrivate(In("configuration.key"), RandomNumberGenerator.GetHexString(64, lowercase: true));
            await File.WriteAllTextAsync(In(TopologyName), WithOwnZabbixHost(SingleTopology(plan), plan), cancellation);
            return;
        }

        Directory.CreateDirectory(In("etcd-snapshots"));
        LabSecrets.WritePrivate(In("id_wrong"), secrets.Shared["wrongKey"]);
        LabSecrets.WritePrivate(In("etcd-root-password"), secrets.Shared["etcdRootPassword"]);
        LabSecrets.WritePrivate(In("patroni-rest-password"), secrets.Shared["restPassword"]);
        LabSecrets.WritePrivate(In("update.key"), Template.Fill(
            await File.ReadAllTextAsync(LabHome.Description("hosts/zabbix-server/etc/bind/update.key"), cancellation),
            secrets.Shared));

        LabSecrets.WritePair(In("etcd"), "ca", authority.Pair);
        File.Delete(In("etcd/ca.key"));
        LabSecrets.WritePair(In("etcd"), "client", authority.IssueClient("O=zabbixdr-lab, OU=operator"));
        LabSecrets.WritePair(In("etcd"), "expired", authority.IssueExpired("O=zabbixdr-lab, OU=operator"));
        LabSecrets.WritePair(
            In("etcd"), "root", new CertificatePair(secrets.Shared["rootCertificate"], secrets.Shared["rootKey"]));

        await File.WriteAllLinesAsync(
            In("known_hosts.changed"),
            KnownHosts(host => host.Name == ChangedHost ? otherHostKey.Public : null),
            cancellation);
        var isColocated = plan.Generation.IsColocated;
        await File.WriteAllTextAsync(
            In(TopologyName), isColocated ? ColocatedTopology(plan) : Topology(plan), cancellation);
        if (isColocated)
        {
            Directory.CreateDirectory(In("patroni"));
            await File.WriteAllTextAsync(In("patroni/ca.crt"), secrets.Shared["tlsCaCertificate"], cancellation);
        }

        await WriteHostsAsync(plan, folder, cancellation);

        string In(string path) => Path.Combine(folder.Operator, path);

        IEnumerable<string> KnownHosts(Func<LabHost, string?> replaced) =>
            from host in plan.Hosts
            let key = replaced(host) ?? secrets.PerHost[host.Name]["hostPublicKey"]
            select $"{plan.KnownAs(host)} {string.Join(' ', key.Split(' ')[..2])}";
    }

    public static async Task WriteHostsAsync(LabPlan plan, LabFolder folder, CancellationToken cancellation)
    {
        if (!plan.UsesHostNames) return;
        await File.WriteAllLinesAsync(
            Path.Combine(folder.Operator, HostsName), ["127.0.0.1 localhost", .. plan.HostsFile()], cancellation);
    }

    private static string Topology(LabPlan plan) => Template.Fill(
        File.ReadAllText(LabHome.Description("operator/" + TopologyName)),
        new Dictionary<string, string>
        {
            ["sites"] = Sites(plan),
            ["postgresPort"] = $"{plan.Generation.PostgresPort}",
            ["via"] = plan.Generation.IsReference ? "ssh" : "direct",
            ["restLogin"] = OfReference(plan, "\n    user: patroni_api\n    password: file:patroni-rest-password"),
            ["etcdData"] = OfReference(plan, $"\n  dataDirectory: {plan.Generation.Paths.EtcdData}"),
            ["pooler"] = OfReference(plan, "\n\npooler:\n  port: 6432"),
            ["archiveAsync"] = plan.Generation.IsReference ? "" : "\n  archiveAsync: true",
            ["etcd3Site"] = plan.Etcd3Site,
            ["otherServers"] = string.Concat(
                plan.WithRole(LabPlan.PostgresRole).Skip(LabPlan.FewestServers).Select(server =>
                    $"\n  {server.Name}:\n    site: {server.Site}\n    address: "
                        + $"{server.Address}\n    roles: [postgres]")),
            ["etcd3Address"] = plan.Host("etcd-3").Address,
            ["postgresVersion"] = $"{plan.Generation.PostgresVersion}",
        });

    private static string ColocatedTopology(LabPlan plan) => Template.Fill(
        File.ReadAllText(LabHome.Description("hosts/colocated/" + TopologyName)),
        new Dictionary<string, string>
        {
            ["sites"] = Sites(plan),
            ["nodes"] = string.Join('\n', plan.Hosts.Select(host =>
                $"  {host.Name}:\n    site: {host.Site}\n    address: {plan.ConnectAddress(host)}\n"
                    + $"    roles: [{string.Join(", ", host.Roles)}]")),
            ["postgresVersion"] = $"{plan.Generation.PostgresVersion}",
        });

    private static string SingleTopology(LabPlan plan) => Template.Fill(
        File.ReadAllText(LabHome.Description("hosts/single/" + TopologyName)),
        new Dictionary<string, string>
        {
            ["address"] = plan.FirstServer.Address,
            ["postgresVersion"] = $"{plan.Generation.PostgresVersion}",
            ["unit"] = SingleServerSetup.UnitOf(plan.Generation),
        });

    private static string WithOwnZabbixHost(string topology, LabPlan plan) => !plan.Generation.IsSplit
        ? topology
        : topology.Replace("  zabbix:\n", "  db:\n").Replace(
            ", zabbix-server]",
            $"]\n  zabbix:\n    address: {plan.Host("zabbix").Address}\n    roles: [zabbix-server]");

    private static string Sites(LabPlan plan) =>
        string.Join('\n', plan.Sites.Select(site => $"  {site}: {{{Database(plan, site)}}}"));

    private static string Database(LabPlan plan, string site) =>
        plan.DatabaseAt(site) is var (host, port) ? $" database: {{ address: {host}, port: {port} }} " : "";

    private static string OfReference(LabPlan plan, string text) => plan.Generation.IsReference ? text : "";
}
