using static ZabbixDR.Engine.Topology.KeyType;
using static ZabbixDR.RepositoryType;

namespace ZabbixDR.Engine.Topology;

/// <summary>
/// All keys of the topology file. The reader, the writer, the JSON schema and the reference page follow this table.
/// A key fills the property of its name in the record of its section, whose initial value is the key's default.
/// </summary>
internal static class TopologyKeys
{
    public const string DefaultS3Path = "/pgbackrest";

    private const string OfPackage = "that of the operating system's package";
    private const string OfPlacedPaths = "items: {type: string, pattern: '^([A-Za-z0-9._-]+:)?/.*[^/]$'}";

    public static TopologyKey Root { get; } = new(
        "", null, "Sites, nodes, roles and paths of a Zabbix deployment. Connect-DrDeployment reads this file.")
    {
        Keys =
        [
            Required("version", Number(1, 1), "Version of the file format."),
            Required("name", Text, "Name of the deployment."),
            Access, Sites, Nodes, Postgres, Pooler, Patroni, Etcd, PgBackRest, Zabbix, Configuration, Schedule,
            Readiness, Approval, Hooks, Monitoring, Objectives,
        ],
        Schema = "$schema: 'http://json-schema.org/draft-07/schema#', title: A ZabbixDR topology file, "
            + "if: {required: [postgres], properties: {postgres: {required: [unit]}}}, "
            + "else: {required: [sites], properties: {nodes: {additionalProperties: {required: [site]}}}}",
    };

    private static TopologyKey Access => Section(
        "access",
        "Login on the nodes. For missing keys, ssh_config(5) decides, or else the defaults of ssh.",
        comment: "How to reach the nodes. Missing settings come from ~/.ssh/config, or are ssh's defaults.",
        () => new AccessSettings(),
        [
            new("user", Text, "Login user on every node."),
            new("identityFile", LocalPath, "Private key."),
            new("identityPassphrase", Secret, "Passphrase of the private key."),
            new("knownHostsFile", LocalPath, "File with trusted host keys."),
            new("sshConfigFile", LocalPathOr(AccessSettings.NoSshConfig),
                "File in the format of ssh_config(5), or none to read no file.", "~/.ssh/config, if it exists"),
            new("becomeMethod", OneOf<BecomeMethod>(), "How to run a command as another user."),
            new("becomePassword", Secret,
                "Password that sudo requires from the login user. Omit it if sudo requires none. If you give a "
                    + "password, the sudo rules must permit commands as root."),
            new("connectTimeout", Seconds(600),
                "Maximum time to connect and log in to a node, from 1s to 10m. With the default, a host that answers "
                    + "no TCP handshake is given up after 3.5 s. Any other value applies to the handshake too. A "
                    + "higher value also raises the limits for answers, in proportion.",
                "10s"),
        ]) with
    {
        IsRequired = true,
    };

    private static TopologyKey Sites => new("sites", null, "Sites by name. A site can be lost as a whole.")
    {
        IsRequired = true,
        Layouts = Layouts.Cluster,
        Comment = "Places that can fail as a whole.",
        Keys = [Site],
    };

    private static TopologyKey Site => Section(
        TopologyKey.Any,
        "A site.",
        comment: null,
        () => new DrSite("", null),
        [
            new("frontend", Url, "URL of the Zabbix frontend at this site. It can be a virtual address."),
            SiteDatabase,
        ]);

    private static TopologyKey SiteDatabase => Section(
        "database",
        "Virtual address through which Zabbix reaches the primary from this site.",
        comment: "The virtual address through which Zabbix reaches the primary.",
        () => new DatabaseAddress("", 0),
        [
            Required("address", Address, "IP address or host name, as in Zabbix's DBHost."),
            Required("port", Port, "Port, as in Zabbix's DBPort."),
        ]);

    private static TopologyKey Nodes => new("nodes", null,
        "Nodes by name. One host is one node. The name is also that of its Patroni member, or else of its etcd member.")
    {
        IsRequired = true,
        Comment = "The hosts.",
        Keys = [Node],
    };

    private static TopologyKey Node => Section(
        TopologyKey.Any,
        "A node.",
        comment: null,
        () => new DrTopologyNode("", "", "", null, []),
        [
            new("site", Text, "Site of the node. Omit it for a single server.")
            {
                IsRequired = true,
                Layouts = Layouts.Cluster,
            },
            Required("address", Address,
                "IP address, host name or Host in ssh_config(5); local for the management host."),
            new("sshPort", Port, "SSH port.", "the port in ssh_config(5), or 22"),
            new("machineId", MachineId,
                "Content of /etc/machine-id on the node. Commands change nothing on a machine with another id."),
            Required("roles", ListOf<NodeRole>(), "Roles of the node."),
        ]);

    private static TopologyKey Postgres => Section(
        "postgres",
        "PostgreSQL on the nodes with role postgres.",
        comment: "For all nodes with the role postgres. Missing paths are the defaults of the node's system.",
        () => new PostgresSettings { Version = 0 },
        [
            Required("version", Number(12, 99), "Major version."),
            new("unit", Unit,
                "Systemd unit of a single server, such as postgresql@17-main.service on Debian or "
                    + "postgresql-17.service on RHEL. It excludes the sections patroni, etcd and sites."),
            new("dataDirectory", NodePath, "Data directory.", OfPackage),
            new("configDirectory", NodePath,
                "Directory of a single server's postgresql.conf.",
                "that of the instance in /etc/postgresql on Debian, or else the data directory"),
            new("binDirectory", NodePath, "Directory of PostgreSQL's programs.", OfPackage),
            new("port", Port, "Port. It is also part of the name of the Unix socket."),
            new("socketDirectory", NodePath, "Directory of the Unix socket."),
            new("database", Name, "Name of Zabbix's database."),
            new("user", Name, "Operating-system user that owns the server."),
            new("monitorUser", Name,
                "Database role and operating-system user that read the state of the server: a member of pg_monitor. "
                    + "New-DrSudoRule creates its SQL.",
                "the value of user"),
        ]);

    private static TopologyKey Pooler => Section(
        "pooler",
        "Connection pooler on the nodes with role postgres, such as PgBouncer.",
        comment: "The connection pooler on all nodes with the role postgres.",
        () => new PoolerSettings(),
        [
            new("port", Port, "Port for clients."),
            new("unit", Unit, "systemd unit."),
            new("configFile", NodePath, "Configuration file."),
        ]);

    private static TopologyKey Patroni => Section(
        "patroni",
        "Patroni on the nodes with role postgres.",
        comment: null,
        () => new PatroniSettings { Scope = "" },
        [
            Required("scope", Name, "Name of the cluster in the DCS."),
            new("namespace", NameWith("/"), "Prefix of the scope in the DCS."),
            new("configFile", NodePath, "Patroni's configuration file.", OfPackage),
            new("unit", Unit, "Patroni's systemd unit.", OfPackage),
            Group("rest", "Rest", "Patroni's REST API.",
            [
                new("port", Port, "Port."),
                new("via", OneOf<AccessRoute>(),
                    "Route to the REST API: direct from the management host, or through SSH to the node."),
                new("caFile", LocalPath, "CA certificate of the REST API. Omit it if the API does not use TLS."),
                new("pinned", Flag,
                    "Also accept a server certificate that is itself in caFile, whatever host it names. An expired "
                        + "certificate is still refused."),
                new("certFile", LocalPath, "Client certificate."),
                new("keyFile", LocalPath, "Key of the client certificate."),
                new("user", Text, "User for basic authentication."),
                new("password", Secret, "Password of this user."),
            ]),
        ]);

    private static TopologyKey Etcd => Section(
        "etcd",
        "etcd on the nodes with role etcd.",
        "Certificate files are on the management host. With via: ssh and without them, each member's own are used.",
        () => new EtcdSettings(),
        [
            new("clientPort", Port, "Port for clients."),
            new("httpPort", Port, "Port of listen-client-http-urls, where clientPort serves only gRPC.", "clientPort"),
            new("unit", Unit, "etcd's systemd unit.", OfPackage),
            new("dataDirectory", NodePath, "Data directory.", OfPackage),
            new("via", OneOf<AccessRoute>(),
                "Route to the members: direct from the management host, or through SSH to the node."),
            new("caFile", LocalPath, "CA certificate of the members. Without it, connections do not use TLS."),
            new("certFile", LocalPath, "Client certificate."),
            new("keyFile", LocalPath, "Key of the client certificate."),
            new("user", Text,
                "etcd user. Omit it if authentication is off, or if the CN of the certificate is the user."),
            new("password", Secret, "Password of this user."),
            Group("snapshots", "Snapshot", "Snapshots on the management host, and their copies on nodes.",
            [
                new("directory", LocalPath, "Directory."),
                new("copies", Texts, "Names of the nodes to which each snapshot is copied."),
                new("nodeDirectory", NodePath, "Directory for the copies on these nodes."),
                new("keepDays", Number(1, 36500),
                    "Maximum age of a snapshot, in days. Save-EtcdSnapshot removes older ones, but never the newest "
                        + "valid one.",
                    "keep all"),
            ]),
        ]);

    private static TopologyKey PgBackRest => Section(
        "pgbackrest",
        "pgBackRest on the nodes with role postgres or repository.",
        comment: null,
        () => new PgBackRestSettings { Stanza = "", Repository = new() { Type = default, Path = "" } },
        [
            Required("stanza", Name, "Name of the stanza."),
            new("configFile", NodePath, "pgBackRest's configuration file.", OfPackage),
            new("hostUser", Name, "User that runs pgBackRest on a node with role repository."),
            Repository,
            new("repositories", null, "Several repositories, by their numbers in pgBackRest. Instead of repository.")
            {
                Keys = [Repository with { Name = TopologyKey.Any, Description = "A repository." }],
                Schema = "minProperties: 1, propertyNames: {pattern: '^[1-9][0-9]{0,2}$'}",
            },
            Retention("The backups to keep, by number or by days.", "the values in pgbackrest.conf"),
            new("cipherPass", Secret, "Passphrase of the repository, if it is encrypted."),
            new("allowUnencrypted", Flag,
                "Do without cipherPass. Otherwise no stanza is created in a repository that is not encrypted, and "
                    + "readiness warns about an existing one."),
            .. Options.Select(key => key with { Property = $"Options.{key.Name}" }),
        ]) with
    {
        Schema = "oneOf: [{required: [repository]}, {required: [repositories]}]",
    };

    private static TopologyKey[] Options =>
    [
        new("processMax", Number(1, 999), "Number of processes that compress and transfer files."),
        new("compressType", OneOf(PgBackRestOptions.CompressTypes), "pgBackRest's compress-type."),
        new("compressLevel", Number(0, 22),
            "pgBackRest's compress-level. The permitted range depends on compressType."),
        new("startFast", Flag, "true: a backup starts with an immediate checkpoint."),
        new("delta", Flag, "true: restores and backups compare checksums and not times."),
        new("archiveAsync", Flag, "true: a separate process pushes WAL, through the spool directory."),
        new("archiveTimeout", Duration, "Maximum time to archive a WAL segment."),
        new("ioTimeout", Duration, "Maximum time for a read or write."),
        new("protocolTimeout", Duration,
            "Maximum time without a message from a worker. It must be longer than archiveTimeout."),
        new("logPath", NodePath, "Directory of the log files."),
        new("lockPath", NodePath, "Directory of the lock files."),
        new("spoolPath", NodePath, "Directory for WAL that waits to be pushed."),
        new("logLevelConsole", OneOf(PgBackRestOptions.LogLevels), "Log level on the terminal."),
        new("logLevelFile", OneOf(PgBackRestOptions.LogLevels), "Log level in log files."),
    ];

    private static TopologyKey Repository => Section(
        "repository",
        "The repository, if there is only one. It has the number 1. The type decides which keys it has.",
        comment: null,
        () => new RepositorySettings { Type = default, Path = "" },
        [
            Required("type", OneOf<RepositoryType>(),
                "posix: a directory on the nodes. nfs: a directory that the nodes mount with NFS. s3: a bucket in an "
                    + "S3-compatible object store. cifs: as posix, on an SMB share. azure, gcs, sftp: storage whose "
                    + "address and keys are in pgbackrest.conf on each node."),
            new("host", Text,
                "Repository host: the node with role repository that runs pgBackRest for this repository.",
                "the only node with this role, if no repository names a host"),
            new("site", Text, "The site at which the storage stands, or external if it stands at none of them."),
            new("server", Text, "nfs: the server.") { IsRequired = true, For = [Nfs] },
            new("export", NodePath, "nfs: the absolute path that the server exports.")
            {
                IsRequired = true,
                For = [Nfs],
            },
            new("mount", NodePath,
                "nfs: the mount point on the nodes, which is required. posix: a directory that must be a mount "
                    + "point: path or a parent of it. If nothing is mounted there, no backup is taken.")
            {
                For = [Posix, Cifs, Nfs],
            },
            new("device", Text,
                "posix: the device that Mount-PgBackRestRepository mounts at mount, as in the first field of fstab. "
                    + "Omit it if you mount the directory yourself.") { For = [Posix, Cifs] },
            new("mountOptions", Text,
                "nfs, and posix with a device: mount options, as in the fourth field of fstab.",
                "defaults,noatime,nofail") { For = [Posix, Cifs, Nfs] },
            new("fileSystem", Text,
                "posix: the required type of the file system at mount, such as xfs. none, as for a bind mount, and "
                    + "auto accept any type.") { For = [Posix, Cifs] },
            new("path", NodePath,
                "posix, cifs: the directory on the node. nfs: the directory in the mount. s3: the path in the "
                    + "bucket. azure, gcs, sftp: pgBackRest's repo-path.",
                $"the mount point for nfs, and {DefaultS3Path} for s3. The other types require the key"),
            new("endpoint", Text,
                "s3: the endpoint. It may have a port, and http:// for a store without TLS (pgBackRest 2.58 and "
                    + "later).") { IsRequired = true, For = [S3] },
            new("bucket", Text, "s3: the bucket.") { IsRequired = true, For = [S3] },
            new("region", Text, "s3: the region.") { IsRequired = true, For = [S3] },
            new("key", Secret, "s3: the access key. Only keyType shared needs it.") { For = [S3] },
            new("keySecret", Secret, "s3: the secret key. Only keyType shared needs it.") { For = [S3] },
            new("keyType", OneOf(RepositorySettings.KeyTypes), "s3: pgBackRest's repo-s3-key-type.", "shared")
            {
                For = [S3],
            },
            new("uriStyle", OneOf(RepositorySettings.UriStyles), "s3: pgBackRest's repo-s3-uri-style.") { For = [S3] },
            new("role", Text, "s3: the role to assume with keyType auto.", "the role of the instance") { For = [S3] },
            new("storagePort", Port, "s3: the port of the endpoint.", "443") { For = [S3] },
            new("caFile", NodePath,
                "s3: the file with the certificate authorities for the endpoint.", "those of the operating system")
            {
                For = [S3],
            },
            new("verifyTls", Flag, "s3: true to verify the certificate of the endpoint.", "true") { For = [S3] },
            new("bundle", Flag,
                "true: combine small files. This is pgBackRest's repo-bundle.", "true for s3, azure, gcs and sftp"),
            new("block", Flag,
                "true: save only the changed parts of a file. This is pgBackRest's repo-block, in version 2.46 and "
                    + "later. Needs bundle."),
            Retention("The backups to keep in this repository.", "pgbackrest.retention"),
            new("cipherPass", Secret, "Passphrase of this repository.", "pgbackrest.cipherPass"),
            new("allowUnencrypted", Flag, "Do without cipherPass in this repository.", "pgbackrest.allowUnencrypted"),
        ]);

    private static TopologyKey Zabbix => Section(
        "zabbix",
        "Zabbix settings.",
        comment: null,
        () => new ZabbixSettings(),
        [
            new("frontend", Url, "URL of the Zabbix frontend of a single server. A cluster has it in its sites.")
            {
                Layouts = Layouts.SingleServer,
                Property = null,
            },
            new("serverUnit", Unit, "Systemd unit of the Zabbix server.", OfPackage),
            new("serverConfigFile", NodePath, "Configuration file of the Zabbix server.", OfPackage),
            new("startInDrill", Flag,
                "Whether the scheduled restore drill starts the installed Zabbix server on its copy of the latest "
                    + "state, in isolation."),
            new("apiToken", Secret, "API token with which Test-ZabbixFrontend logs in."),
            new("domain", Text, "DNS domain."),
            new("dnsTtl", Seconds(int.MaxValue), "Time to live of the frontend's DNS entry."),
            Group("tls", "Tls", "TLS certificate of the frontend.",
            [
                new("certificate", LocalPath, "Certificate."),
                new("key", LocalPath, "Key of the certificate."),
                new("ca", LocalPath, "CA certificate."),
            ]),
        ]);

    private static TopologyKey Configuration => Section(
        "configuration",
        "Archives with the configuration files of the nodes.",
        comment: "Archives of the nodes' configuration files, on the management host.",
        () => new ConfigurationSettings("", null),
        [
            Required("directory", LocalPath, "Directory."),
            new("keepDays", Number(1, 36500),
                "Maximum age of an archive, in days. Backup-DrConfiguration removes older ones here and on the nodes "
                    + "with copies, but never the newest complete one.",
                "keep all"),
            new("key", Secret,
                "Key that encrypts the archives and verifies that they are unchanged: at least 32 random characters. "
                    + "Make one with: openssl rand -hex 32."),
            new("allowUnencrypted", Flag,
                "Do without key. The archives, and their copies on the nodes, then have all passwords and private "
                    + "keys in clear text."),
            new("copies", Texts, "Names of the nodes to which each archive is copied."),
            new("nodeDirectory", NodePath, "Directory for the copies on these nodes."),
            new("include", Texts,
                "Further paths to back up: /path on every node, NODE:/path, ROLE:/path, or localhost:/path for the "
                    + "management host. Wildcards are permitted. A path of a named node must exist.")
            {
                Schema = OfPlacedPaths,
            },
            new("exclude", Texts, "Paths to leave out, with everything below them, in the same form.")
            {
                Schema = OfPlacedPaths,
            },
            new("inRepository", Flag,
                "Also copy the archives, the etcd snapshots and the topology file with its certificates and file: "
                    + "secrets into each pgBackRest repository. Needs key."),
            new("hostFiles", Flag,
                "Also archive the files that the administrator has added to each host, or changed there. Needs key.",
                "true if key is set"),
        ]);

    private static TopologyKey Schedule => new("schedule", null, "When the jobs of Install-DrSchedule run.")
    {
        Comment = "For Install-DrSchedule, as in systemd.time(7) and in the time zone of each host; "
            + "never: no such job.",
        Keys =
        [
            Job(DrScheduledJob.FullBackup, "Full backup by pgBackRest."),
            Job(DrScheduledJob.DiffBackup, "Differential backup by pgBackRest."),
            Job(DrScheduledJob.Verify, "pgBackRest's verify, which reads the whole repository."),
            Job(DrScheduledJob.EtcdSnapshot, "Save-EtcdSnapshot."),
            Job(DrScheduledJob.Configuration, "Backup-DrConfiguration."),
            Job(DrScheduledJob.RestoreDrill, "Invoke-PgRestoreDrill."),
            Job(DrScheduledJob.Readiness, "Test-DrReadiness."),
        ],
    };

    private static TopologyKey Readiness => Section(
        "readiness",
        "Thresholds and accepted findings of Test-DrReadiness. A parameter of the command overrides a threshold.",
        comment: null,
        () => new ReadinessSettings(),
        [
            new("maxBackupAge", Duration, "Maximum age of the newest backup.", "30h"),
            new("maxFullBackupAge", Duration, "Maximum age of the newest full backup.", "8d"),
            new("maxArchiveAge", Duration, "Maximum time since WAL was last archived.", "5m"),
            new("maxSnapshotAge", Duration, "Maximum age of the newest valid etcd snapshot.", "30h"),
            new("maxConfigurationAge", Duration, "Maximum age of the newest configuration archive.", "30h"),
            new("maxDrillAge", Duration, "Maximum time since a restore drill passed.", "8d"),
            new("maxRecordAge", Duration,
                "Maximum age of the management host's results, which the profile Observe reads on the nodes.", "3h"),
            new("minCertificateValidity", Duration,
                "Minimum remaining validity of the certificates of all services.", "14d"),
            new("maxClockSkew", Duration,
                "Maximum difference between the clock of a node and the clock of this machine.", "1s"),
            new("minFreePercent", Number(0, 100), "Minimum free space on each file system, in percent.", "10"),
            new("timeout", Duration, "Maximum time for one check, up to 49d.", "1m"),
            new("runbook", LocalPath,
                "The directory of Export-DrRunbook on the management host, for the check runbook.current.",
                "not checked"),
            new("failOnWarning", Texts,
                "Ids of the checks whose Warn counts as Fail for the verdict.",
                "schedule.full-backup, schedule.diff-backup, schedule.verify, schedule.etcd-snapshot, "
                    + "schedule.configuration, patroni.failsafe"),
            new("accepted", null, "Findings that do not count for the verdict, by the id of their check.")
            {
                Keys = [Finding],
                Schema = $"propertyNames: {{enum: [{string.Join(", ", RegisteredCheck.Ids)}]}}",
            },
        ]);

    private static TopologyKey Finding => Section(
        TopologyKey.Any,
        "An accepted finding.",
        comment: null,
        () => new AcceptedFinding("", CheckStatus.Warn, "", default),
        [
            Required("status", OneOf([CheckStatus.Warn, CheckStatus.Fail, CheckStatus.Error]),
                "The status that is accepted. fail includes warn."),
            Required("reason", Text, "Why the finding is accepted."),
            Required("until", LastDay, "The last day of the acceptance, in UTC, such as 2030-12-31."),
            new("nodes", Texts, "The nodes on which it is accepted.", "every result of the check")
            {
                Schema = "minItems: 1",
            },
        ]);

    private static TopologyKey Approval => Section(
        "approval",
        "Who may approve plans. With this section, Invoke-DrPlan runs only a plan that a second person has approved.",
        comment: "A second person approves each plan before it runs.",
        () => new ApprovalSettings("", false),
        [
            Required("allowedSigners", LocalPath,
                "File with the principals and their SSH keys, as in ssh-keygen(1), ALLOWED SIGNERS."),
            new("required", Flag, "Whether a recovery runs only from an approved plan, and not by its own command."),
        ]);

    private static TopologyKey Hooks => Section(
        "hooks",
        "Your own commands that recoveries call. They get the site and the run as arguments.",
        comment: null,
        () => new HookSettings(),
        [
            new("fence", Text, "Command that disconnects a site, so that nothing there can write any more."),
            new("dnsUpdate", Text, "Command that redirects users to the frontend of another site."),
            new("notify", Text, "Command that notifies people."),
        ]);

    private static TopologyKey Monitoring => Section(
        "monitoring",
        "Who receives the results of the scheduled job Readiness.",
        comment: "Where the results of the scheduled checks are sent.",
        () => new MonitoringSettings(),
        [
            ZabbixReceiver,
            new("heartbeat", Secret, "URL that each run calls. {code} in it becomes 0 if all is well, and else 1."),
            new("hook", Text,
                "Command that is called when the verdict changes, with the new and the previous verdict as arguments."),
            new("prometheusFile", LocalPath, "File that each run writes in Prometheus's text format."),
        ]);

    private static TopologyKey ZabbixReceiver => Section(
        "zabbix",
        "The host in Zabbix that receives the results, and the way to the Zabbix servers.",
        comment: null,
        () => new ZabbixReceiverSettings(),
        [
            new("host", ZabbixHostName, "Name of the host.", "ZabbixDR and the name of the deployment"),
            new("group", Text, "Host group in which Install-DrMonitoring creates the host."),
            new("via", OneOf<AccessRoute>(), "Route to the Zabbix servers: through their SSH connection, or directly."),
            new("port", Port, "ListenPort of the Zabbix servers."),
            new("pskIdentity", Text, "Identity of the pre-shared key."),
            new("psk", Secret, "Pre-shared key: 32 to 512 hexadecimal digits."),
            new("caFile", LocalPath, "File with the CA that signed the certificates of the Zabbix servers."),
            new("certFile", LocalPath, "File with the client certificate."),
            new("keyFile", LocalPath, "File with the key of the client certificate."),
        ]);

    private static TopologyKey Objectives => new("objectives", null, "Recovery objectives for each failure.")
    {
        Comment = "How much data may be lost (rpo), and how long a recovery may take (rto).",
        Keys =
        [
            Objective(FailureScenario.ServerFailure, "A single Zabbix server fails."),
            Objective(FailureScenario.DatabaseFailoverSync, "The database fails over to a synchronous standby."),
            Objective(FailureScenario.DatabaseFailoverAsync, "The database fails over to an asynchronous standby."),
            Objective(FailureScenario.SiteLoss, "A site is lost, but etcd keeps its quorum."),
            Objective(FailureScenario.SiteLossWithoutQuorum, "A site is lost, and with it the quorum of etcd."),
            Objective(FailureScenario.DatabaseCorruption,
                "The data is damaged and must be recovered to a point in time."),
            Objective(FailureScenario.FullRebuild, "Everything must be rebuilt from a backup."),
        ],
    };

    private static TopologyKey Objective(FailureScenario scenario, string description) => Section(
        YamlWriter.TextOf(scenario),
        description,
        comment: null,
        () => new RecoveryObjective(scenario, null, null),
        [
            new("rpo", Duration,
                "Recovery point objective: maximum loss of data, as the time in which it was written."),
            new("rto", Duration, "Recovery time objective: maximum time until the service is back."),
        ]);

    private static TopologyKey Retention(string description, string inherited) =>
        Group("retention", "Retention", description,
        [
            new("full", Number(1, 9999999), "Number of full backups to keep."),
            new("days", Number(1, 9999999), "Days to which a recovery must reach back, instead of full."),
            new("diff", Number(1, 9999999), "Number of differential backups to keep."),
            new("weekly", Number(0, 1000), "Number of weeks whose first full backup is kept. Needs full or days."),
            new("monthly", Number(0, 1000), "Number of months whose first full backup is kept. Needs full or days."),
            new("yearly", Number(0, 1000), "Number of years whose first full backup is kept. Needs full or days."),
            new("keep", Flag,
                "True allows Protect-PgBackRestBackup; weekly, monthly or yearly do so too. False turns all four off."),
        ]) with
        {
            Default = inherited,
        };

    private static TopologyKey Job(DrScheduledJob job, string description) =>
        new(YamlWriter.TextOf(job), SystemdTime, description)
        {
            Initial = JobTime.Usual.Single(usual => usual.Job == job).Time,
        };

    private static TopologyKey Required(string name, KeyType type, string description) =>
        new(name, type, description) { IsRequired = true };

    // The properties of its keys begin with the prefix: rest.port is RestPort.
    private static TopologyKey Group(string name, string prefix, string description, TopologyKey[] keys) =>
        new(name, null, description)
        {
            IsGroup = true,
            Keys = [.. keys.Select(key => key with { Property = prefix + key.Name })],
        };

    private static TopologyKey Section(
        string name, string description, string? comment, Func<object> newRecord, TopologyKey[] keys)
    {
        var defaults = newRecord();
        return new(name, null, description) { Comment = comment, NewRecord = newRecord, Keys = WithInitials(keys) };

        List<TopologyKey> WithInitials(IEnumerable<TopologyKey> some) => [.. some.Select(key => key switch
        {
            { IsGroup: true } => key with { Keys = WithInitials(key.Keys) },
            { Type: not null, Property: not null } => key with { Initial = key.ValueIn(defaults) },
            _ => key,
        })];
    }
}
