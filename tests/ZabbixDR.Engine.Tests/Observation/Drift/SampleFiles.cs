using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.Tests.Nodes;
using ZabbixDR.Engine.Tests.Recovery;

namespace ZabbixDR.Engine.Tests.Observation.Drift;

/// <summary>The configuration files of the sample deployment at one time, and the topology that fits them.</summary>
internal sealed record SampleFiles : IArchivedFiles
{
    public const string Patroni = "/etc/patroni/config.yml";
    public const string PgBackRest = "/etc/pgbackrest/pgbackrest.conf";
    public const string Verifier = "SCRAM-SHA-256$4096:c2FsdA==$a2V5:a2V5";
    public const string Zabbix = "/etc/zabbix/zabbix_server.conf";

    private static readonly (string Authority, string Leaf) s_first = Issue(daysLeft: 30);

    public int Version { get; init; } = 17;

    public string[] Repositories { get; init; } = ["/mnt/backup"];

    public string Password { get; init; } = "first-secret";

    public string Release { get; init; } = "12";

    public (string Authority, string Leaf) Certificates { get; init; } = s_first;

    /// <summary>Changes the text of each file.</summary>
    public Func<string, string> Edit { get; init; } = text => text;

    public IEnumerable<string> Paths => Texts.Keys;

    public DrTopology Topology
    {
        get
        {
            var (usual, variable) = (SamplePlanning.Healthy.Topology, $"ZABBIXDR_TEST_{Password}");
            var all = Repositories.Select((path, index) => usual.PgBackRest!.Repository with
            {
                Number = index + 1,
                Path = path,
            }).ToList();
            Environment.SetEnvironmentVariable(variable, Password);
            return usual with
            {
                Postgres = new PostgresSettings { Version = Version },
                PgBackRest = usual.PgBackRest! with { Repository = all[0], OtherRepositories = all[1..] },
                Etcd = new EtcdSettings { User = "root", Password = new SecretReference(SecretSource.Env, variable) },
            };
        }
    }

    private Dictionary<string, string> Texts => new()
    {
        [Patroni] = $$"""
            scope: sample
            etcd3: {protocol: https, cacert: /pki/ca.crt, cert: /pki/own.crt, username: root, password: {{Password}}}
            postgresql:
              data_dir: /var/lib/postgresql/{{Version}}/main
              bin_dir: /usr/lib/postgresql/{{Version}}/bin
              authentication:
                replication: {username: replicator, password: {{Password}}}
            """,
        [PgBackRest] = $"""
            [global]
            {string.Join('\n', Repositories.Select((path, index) => $"repo{index + 1}-path={path}"))}
            [zabbix-cluster]
            pg1-path=/var/lib/postgresql/{Version}/main
            """,
        [Zabbix] = $"DBUser=zabbix\nDBPassword={Password}\n",
        ["/etc/systemd/system/etcd.service"] = "[Service]\nExecStart=/usr/bin/etcd --cert-file=/pki/own.crt "
            + "--advertise-client-urls=https://etcd:2379 --trusted-ca-file=/pki/ca.crt\n",
        ["/etc/systemd/system/mnt-backup.mount"] = "[Mount]\nWhat=nas-1:/backup\nWhere=/mnt/backup\n",
        ["/etc/pgbouncer/pgbouncer.ini"] = "[pgbouncer]\nauth_file = /etc/pgbouncer/users\n",
        ["/etc/pgbouncer/users"] = $"\"zabbix\" \"{Verifier}\"\n\"reports\" \"{Password}\"\n",
        ["/pki/ca.crt"] = Certificates.Authority,
        ["/pki/own.crt"] = Certificates.Leaf,
    };

    /// <summary>A new CA with the name of all others, and a certificate that it has signed.</summary>
    public static (string Authority, string Leaf) Issue(int daysLeft)
    {
        using var key = ECDsa.Create();
        using var leafKey = ECDsa.Create();
        var (start, end) = (SampleDeployment.Now.AddYears(-1), SampleDeployment.Now.AddDays(daysLeft));
        var request = new CertificateRequest("CN=sample", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        using var authority = request.CreateSelfSigned(start, start.AddYears(10));
        using var leaf = new CertificateRequest("CN=node", leafKey, HashAlgorithmName.SHA256)
            .Create(authority, start, end, [1]);
        return (authority.ExportCertificatePem(), leaf.ExportCertificatePem());
    }

    public SampleFiles With(string old, string text) =>
        this with { Edit = file => Edit(file).Replace(old, text, StringComparison.Ordinal) };

    public Task<NodeSettings[]> OnHostsAsync(DrTopology topology, params IEnumerable<string> nodes) => Task.WhenAll(
        topology.Nodes.IntersectBy(nodes, node => node.Name).Select(node => ReadNodeSettings.RunAsync(
            topology,
            new TextNode(node, ("/etc/os-release", $"ID=debian\nVERSION_ID={Release}\n")),
            this,
            new SecretReader(null),
            CancellationToken.None)));

    public async Task<NodeSettings[]> ArchivedAsync(DrTopology topology, params IEnumerable<string> nodes) =>
        Array.ConvertAll(await OnHostsAsync(topology, nodes), node => node with { Archive = "/archives/old.tar.gz" });

    public string Resolve(string path) => path;

    public Task<string?> ReadAsync(string path, CancellationToken cancellation) =>
        Task.FromResult(Texts.TryGetValue(path, out var text) ? Edit(text) : null);

    public Task<IReadOnlyList<string>?> ListAsync(string folder, CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<string>?>(null);
}
