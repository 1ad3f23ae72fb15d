using System.Collections;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Setup;
using ZabbixDR.Engine.Topology;
using ZabbixDR.Sessions;

namespace ZabbixDR.Commands.Setup;

/// <summary>
/// Creates a commented topology file: from a running node, from a list of nodes, or from placeholder values.
/// </summary>
/// <remarks>
/// <para>With -FromNode, it logs in to a node that runs Patroni, and then to the hosts that it learns of: the members
/// of Patroni and etcd, repository hosts, the Zabbix servers and proxies in the database, and the load balancers that
/// hold a virtual address of the database. It finds their logins, ports and paths, PgBouncer, and each site's virtual
/// address. It changes nothing there. Beside the file, it creates the folders for snapshots and archives. Supply the
/// secrets, then run Test-DrTopology.</para>
/// <para>For a single server, name the host of PostgreSQL or that of Zabbix, or local on that host itself. Of several
/// instances, it takes the one that Zabbix uses. If pgBackRest has no stanza for it, the file proposes one. It refuses
/// a standby, and a server that repmgr, pg_auto_failover or Pacemaker manages.</para>
/// <para>It creates a random key for the configuration archives, unless their folder already has some. With -FromNode,
/// it also creates a passphrase for the repository if pgBackRest is not set up yet. Both are files in -SecretDirectory,
/// or in the folder secrets beside the topology file. An existing one keeps its content. Keep a copy off site.</para>
/// <para>The file contains no secret. Where one is needed, it names an environment variable, or a file in
/// -SecretDirectory. Comments mark what could not be found out. An editor can check the file with the schema in the
/// module's folder: zabbixdr.schema.json.</para>
/// <para>If you built the deployment from templates with placeholders, give their values to -Placeholder. These are the
/// names that it knows, and the keys that they set:</para>
/// <list type="bullet">
/// <item>BACKUP_TYPE: pgbackrest.repository.type, which is nfs or s3.</item>
/// <item>BACKUP_NFS_SERVER, BACKUP_NFS_PATH, BACKUP_NFS_MOUNT: server, export and mount of that repository.</item>
/// <item>BACKUP_S3_ENDPOINT, BACKUP_S3_BUCKET, BACKUP_S3_REGION, BACKUP_S3_KEY, BACKUP_S3_SECRET: its endpoint, bucket,
/// region, key and keySecret.</item>
/// <item>BACKUP_RETENTION_FULL, BACKUP_RETENTION_DIFF: full and diff of pgbackrest.retention.</item>
/// <item>BACKUP_ENCRYPTION_KEY: pgbackrest.cipherPass.</item>
/// <item>ETCD_1_IP, ETCD_2_IP, ETCD_3_IP: address of each etcd node.</item>
/// <item>ETCD_CA_CERT_PATH, ETCD_ROOT_PASSWORD: etcd.caFile and etcd.password.</item>
/// <item>VIP_FRONTEND_B: frontend of site B.</item>
/// <item>DOMAIN, DNS_TTL: zabbix.domain and zabbix.dnsTtl.</item>
/// <item>SSL_CERT_PATH, SSL_KEY_PATH, SSL_CA_PATH: certificate, key and ca of zabbix.tls.</item>
/// </list>
/// </remarks>
/// <example>
/// <code>New-DrTopology ./zabbixdr.yaml -FromNode 10.1.0.11 -User zabbixdr | Connect-DrDeployment</code>
/// <para>Reads a deployment from one of its PostgreSQL nodes, and connects to it.</para>
/// </example>
/// <example>
/// <code>New-DrTopology ./zabbixdr.yaml -FromNode local</code>
/// <para>Reads a single server on the host that runs this command.</para>
/// </example>
/// <example>
/// <code>
/// $node = @{ Name = 'pg-siteA'; Site = 'A'; Address = '10.1.0.11'; Roles = 'postgres' }
/// New-DrTopology -Node $node -PostgresVersion 16
/// </code>
/// <para>Creates a file for one node. Complete it by hand.</para>
/// </example>
/// <example>
/// <code>
/// New-DrTopology -Placeholder @{
///     BACKUP_TYPE = 's3'
///     BACKUP_S3_ENDPOINT = 's3.example.org'
///     BACKUP_S3_BUCKET = 'zabbix'
///     BACKUP_S3_REGION = 'eu'
/// }
/// </code>
/// <para>Uses the values of placeholders. For an unknown name, the error lists all names.</para>
/// </example>
/// <seealso cref="ConnectDrDeploymentCommand"/>
/// <seealso cref="Checks.TestDrTopologyCommand"/>
/// <seealso cref="NewDrSudoRuleCommand"/>
/// <seealso href="about_ZabbixDR"/>
[Cmdlet(
    VerbsCommon.New, "DrTopology",
    SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low, DefaultParameterSetName = "Discover")]
[OutputType(typeof(DrTopology))]
public sealed class NewDrTopologyCommand : AccessCmdlet
{
    private SessionAccess? _session;

    /// <summary>File to create. Default: zabbixdr.yaml in the current folder.</summary>
    [Parameter(Position = 0)]
    [ValidateNotNullOrEmpty]
    public string Path { get; set; } = "zabbixdr.yaml";

    /// <summary>Name of the deployment. Default: Patroni's scope, or zabbix.</summary>
    [Parameter]
    [ValidateNotNullOrEmpty]
    public string? Name { get; set; }

    /// <summary>
    /// Nodes, each as a hash table with Name, Site, Address and Roles, and with SshPort if it is not 22.
    /// </summary>
    [Parameter(Mandatory = true, ParameterSetName = "Answer")]
    public Hashtable[] Node { get; set; } = [];

    /// <summary>Major version of PostgreSQL, 12 to 99. Default: 16.</summary>
    [Parameter(ParameterSetName = "Answer")]
    [ValidateRange(12, 99)]
    public int PostgresVersion { get; set; } = 16;

    /// <summary>Directory of the pgBackRest repository on the nodes. Default: /var/lib/pgbackrest.</summary>
    [Parameter(ParameterSetName = "Answer")]
    [Form(TextForm.AbsolutePath)]
    public string? RepositoryPath { get; set; }

    /// <summary>Values by the names of their placeholders. Of a secret, the command uses only that it exists.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Placeholder")]
    public Hashtable Placeholder { get; set; } = [];

    /// <summary>Address of a node that runs PostgreSQL, or local. Default: the command asks for it.</summary>
    [Parameter(ParameterSetName = "Discover")]
    [ValidateNotNullOrEmpty]
    public string FromNode { get; set; } = "";

    /// <summary>SSH port of this node, 1 to 65535. Default: as in ssh_config(5).</summary>
    [Parameter(ParameterSetName = "Discover")]
    [ValidateRange(1, 65535)]
    public int? SshPort { get; set; }

    /// <summary>
    /// Folder in which you will store each secret as a file, such as ETCD_ROOT_PASSWORD. Scheduled jobs can read these.
    /// Default: environment variables of the same names, which scheduled jobs do not see.
    /// </summary>
    [Parameter(ParameterSetName = "Discover")]
    [ValidateNotNullOrEmpty]
    public string? SecretDirectory { get; set; }

    /// <summary>
    /// Trusts a node that is not in a known_hosts file yet, and records its key, as Connect-DrDeployment does.
    /// </summary>
    [Parameter(ParameterSetName = "Discover")]
    public SwitchParameter AcceptNewHostKey { get; set; }

    /// <summary>Replaces an existing file.</summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var path = FileSystemPath(Path);
        SaveTopology.RequireFree(path, Force);
        var draft = DraftKeys.AddTo(await DraftAsync(path, cancellation), FileSystemPath(SecretDirectory));
        if (Ask(() => ShouldProcess(path, "Write topology file")))
        {
            var read = SaveTopology.Run(draft, Force);
            draft.Keys.ToList().ForEach(key => SayLast($"Keep a copy of {key} elsewhere: a rebuild needs it."));
            read.Diagnostics.ToList().ForEach(finding => WriteWarning(finding.ToString()));
            WriteObject(read.Require());
        }
    }

    /// <inheritdoc/>
    protected override IEnumerable<string> Notices() => _session?.Notices.Take() ?? [];

    private async Task<TopologyDraft> DraftAsync(string path, CancellationToken cancellation)
    {
        var (name, access) = (Name ?? "zabbix", Access);
        switch (ParameterSetName)
        {
            case "Discover":
                var (node, user) = FirstNode.Find(Host, FromNode, User);
                _session = Login.With(null, AcceptNewHostKey, "New-DrTopology");
                var request = new DiscoveryRequest(path, node, access with { User = user })
                {
                    Name = Name,
                    SshPort = SshPort,
                    SecretDirectory = FileSystemPath(SecretDirectory),
                };
                return await DiscoverTopology.RunAsync(request, _session, Messages(), cancellation);
            case "Placeholder":
                var values = Placeholder.Cast<DictionaryEntry>();
                return PlaceholderDraft.Make(
                    path, name, access, values.ToDictionary(pair => $"{pair.Key}", pair => $"{pair.Value}"));
            default:
                return AnswerDraft.Make(path, name, access, NodeTable.Read(Node), PostgresVersion, RepositoryPath);
        }
    }
}
