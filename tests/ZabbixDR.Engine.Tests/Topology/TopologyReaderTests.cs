using System.Globalization;
using System.Text;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Tests.Topology;

public sealed class TopologyReaderTests
{
    private static string With(string repository) =>
        string.Join(
            '\n',
            Whole.Split('\n')
                .Select(line => line.Contains("repository:", StringComparison.Ordinal) ? $"  {repository}" : line));

    private static string Whole { get; } = File.ReadAllText(
        Path.Combine(AppContext.BaseDirectory, "Topology", "whole.yaml"));

    [Theory]
    [InlineData("full: 2, monthly: 12", "monthly: 6", 6, true)]
    [InlineData("full: 2, monthly: 12", "days: 7", 12, true)]
    [InlineData("full: 2, monthly: 12", "monthly: 0", 0, false)]
    [InlineData("full: 2, monthly: 12", "keep: false", null, false)]
    [InlineData("full: 2, keep: false", "monthly: 3", 3, true)]
    [InlineData("full: 2, keep: true", "diff: 3", null, true)]
    [InlineData("full: 2", "diff: 3", null, false)]
    public void A_repository_inherits_which_backups_are_kept(string ofAll, string own, int? monthly, bool keeps)
    {
        var settings = Read(WithRetention(ofAll, own)).Require().PgBackRest!;

        var repository = settings.Repositories.Single();
        Assert.Equal((monthly, keeps), (repository.RetentionMonthly, repository.KeepsBackups));
    }

    [Theory]
    [InlineData("keep: true", "diff: 3", "also needs full or days")]
    [InlineData("diff: 3", "yearly: 3", "also needs full or days")]
    [InlineData("full: 2", "weekly: 3, keep: false", "turns those off")]
    [InlineData("full: 2", "weekly: -1", "weekly")]
    public void A_retention_that_cannot_keep_backups_is_refused(string ofAll, string own, string message) =>
        Assert.Matches(message, Assert.Throws<DrException>(() => Read(WithRetention(ofAll, own)).Require()).Message);

    private static string WithRetention(string ofAll, string own) => string.Join(
        '\n',
        With($"repository: {{ type: posix, path: /backup, retention: {{ {own} }} }}").Split('\n')
            .Select(line => line.Split(':')[0] == "  retention" ? $"  retention: {{ {ofAll} }}" : line));

    [Fact]
    public void Every_key_of_the_example_reaches_its_record()
    {
        var topology = Read(Whole).Require();

        Assert.Equal("zabbix-prod", topology.Name);
        Assert.Equal("/etc/zdr/zabbixdr.yaml", topology.Path);
        Assert.Equal(
            new AccessSettings
            {
                User = "zabbixdr",
                IdentityFile = Path.Combine(
                    Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".ssh/id_ed25519"),
                IdentityPassphrase = new SecretReference(SecretSource.Env, "SSH_PASSPHRASE"),
                KnownHostsFile = "/etc/zdr/hosts",
                SshConfigFile = "/etc/zdr/ssh_config",
                BecomeMethod = BecomeMethod.Sudo,
                BecomePassword = new SecretReference(SecretSource.Env, "SUDO_PASSWORD"),
                ConnectTimeout = TimeSpan.FromSeconds(7),
            },
            topology.Access);
        Assert.Equal(
            [
                new DrSite("A", new Uri("https://10.1.0.100")) { Database = new("10.1.0.200", 6433) },
                new DrSite("B", new Uri("https://10.2.0.100")),
                new DrSite("C", null),
            ],
            topology.Sites);
        Assert.Equal(
            new PostgresSettings
            {
                Version = 16,
                DataDirectory = "/var/lib/pgsql/16/data",
                BinDirectory = "/usr/pgsql-16/bin",
                Port = 5433,
                SocketDirectory = "/run/pg",
                Database = "zbx",
                User = "pgowner",
                MonitorUser = "watcher",
            },
            topology.Postgres);
        Assert.Equal(
            new PatroniSettings
            {
                Scope = "zabbix-cluster",
                Namespace = "/other",
                ConfigFile = "/etc/patroni.yml",
                Unit = "patroni@zabbix.service",
                RestPort = 8009,
                RestVia = AccessRoute.Direct,
                RestCaFile = "/etc/zdr/patroni-ca.pem",
                RestPinned = true,
                RestCertFile = "/etc/zdr/patroni.pem",
                RestKeyFile = "/etc/zdr/patroni.key",
                RestUser = "patroni",
                RestPassword = new SecretReference(SecretSource.Vault, "patroni-rest"),
            },
            topology.Patroni);
        Assert.Equal(
            new EtcdSettings
            {
                ClientPort = 2380,
                Unit = "etcd3.service",
                DataDirectory = "/var/lib/etcd/three",
                Via = AccessRoute.Ssh,
                CaFile = "/etc/zdr/ca.pem",
                CertFile = "/etc/zdr/client.pem",
                KeyFile = "/etc/zdr/client.key",
                User = "root",
                Password = new SecretReference(SecretSource.Env, "ETCD_ROOT_PASSWORD"),
                SnapshotDirectory = "/var/lib/etcd/backup",
                SnapshotNodeDirectory = "/srv/etcd",
                SnapshotKeepDays = 8,
            },
            topology.Etcd! with { SnapshotCopies = [] });
        Assert.Equal(["etcd-1", "etcd-2"], topology.Etcd.SnapshotCopies);
        Assert.Equal(
            new PgBackRestSettings
            {
                Stanza = "zabbix-cluster",
                ConfigFile = "/etc/pgbackrest/pgbackrest.conf",
                HostUser = "backrest",
                Repository = new RepositorySettings
                {
                    Type = RepositoryType.Nfs,
                    Host = "backup-1",
                    Path = "/backup/pgbackrest",
                    Mount = "/backup/pgbackrest",
                    Server = "10.9.0.1",
                    Export = "/export/backup",
                    MountOptions = "defaults,noatime,nofail",
                },
                RetentionFull = 4,
                RetentionDiff = 14,
                CipherPass = new SecretReference(SecretSource.Vault, "pgbackrest-cipher"),
                Options = new PgBackRestOptions
                {
                    ProcessMax = 4,
                    CompressType = "zst",
                    CompressLevel = 3,
                    StartFast = true,
                    Delta = true,
                    ArchiveAsync = false,
                    ArchiveTimeout = TimeSpan.FromMinutes(1),
                    IoTimeout = TimeSpan.FromSeconds(30),
                    ProtocolTimeout = TimeSpan.FromMinutes(10),
                    LogPath = "/var/log/pgbackrest",
                    LockPath = "/tmp/pgbackrest",
                    SpoolPath = "/var/spool/pgbackrest",
                    LogLevelConsole = "info",
                    LogLevelFile = "detail",
                },
            },
            topology.PgBackRest);
        Assert.Equal(
            new ZabbixSettings
            {
                ServerUnit = "zabbix-server.service",
                ServerConfigFile = "/etc/zabbix/zabbix_server.conf",
                ApiToken = new SecretReference(SecretSource.Vault, "zabbix-api"),
                Domain = "example.org",
                DnsTtl = TimeSpan.FromSeconds(60),
                TlsCertificate = "/etc/ssl/zabbix.pem",
                TlsKey = "/etc/ssl/zabbix.key",
                TlsCa = "/etc/ssl/ca.pem",
            },
            topology.Zabbix);
        Assert.Equal(
            new ConfigurationSettings("/var/backups/zabbix-config", 31)
            {
                Key = new SecretReference(SecretSource.File, "/etc/zdr/configuration.key"),
                NodeDirectory = "/srv/zabbix-config",
                HostFiles = true,
            },
            topology.Configuration! with { Copies = [], Include = [], Exclude = [] });
        Assert.Equal(["etcd-1", "backup-1"], topology.Configuration.Copies);
        Assert.Equal(
            [
                "/etc/keepalived", "zabbix-node-siteA:/etc/haproxy", "frontend:/etc/ssl/zabbix*",
                "localhost:/etc/zabbixdr",
            ],
            topology.Configuration.Include);
        Assert.Equal(["/etc/zabbix/web"], topology.Configuration.Exclude);
        Assert.Equal(
            new HookSettings
            {
                Fence = "/usr/local/sbin/fence",
                DnsUpdate = "/usr/local/sbin/dns",
                Notify = "/usr/local/sbin/tell",
            },
            topology.Hooks);
        Assert.Equal(
            [
                .. RecoveryObjective.Usual.SkipLast(1),
                new RecoveryObjective(FailureScenario.FullRebuild, TimeSpan.FromDays(1), TimeSpan.FromHours(4)),
            ],
            topology.Objectives);
        Assert.Equal(
            [
                "Sun *-*-1..7 22:00", "Mon..Sat 22:00", "Sun 08:00", "02:15", "03:15", null, "*:0/15",
            ],
            topology.Schedule.Select(time => time.Time));
    }

    [Fact]
    public void Nodes_keep_the_order_of_the_file_and_their_roles()
    {
        var topology = Read(Whole).Require();

        Assert.Equal(
            [
                "pg-siteA", "pg-siteB", "etcd-1", "etcd-2", "etcd-3", "zabbix-node-siteA", "zabbix-node-siteB",
                "backup-1",
            ],
            topology.Nodes.Select(node => node.Name));
        Assert.Equal(["pg-siteA", "pg-siteB"], topology.NodesWith(NodeRole.Postgres).Select(node => node.Name));
        Assert.Equal(
            ["zabbix-node-siteA", "zabbix-node-siteB"],
            topology.NodesWith(NodeRole.ZabbixServer).Select(node => node.Name));
        Assert.Equal(2222, topology.Nodes[1].SshPort);
        Assert.Equal("0123456789abcdef0123456789abcdef", topology.Nodes[1].MachineId);
        Assert.Contains(
            "32 hexadecimal digits",
            Assert.Single(
                Read(Whole.Replace("0123456789abcdef0", "0123456789ABCDEF0", StringComparison.Ordinal)).Diagnostics,
                one => one.Severity == DiagnosticSeverity.Error).Message,
            StringComparison.Ordinal);
        Assert.Null(topology.Nodes[0].SshPort);
    }

    [Fact]
    public void A_file_with_every_key_gets_no_warning() => Assert.Empty(Read(Whole).Diagnostics);

    [Theory]
    [InlineData(
        "name: zabbix-prod",
        "naem: zabbix-prod",
        "/etc/zdr/zabbixdr.yaml:3:1: error: naem is not known. Did you mean name? Known here: access,")]
    [InlineData("name: zabbix-prod", "# none", "error: name is missing.")]
    [InlineData("name: zabbix-prod", "name:", "3:6: error: name must be a string, but it is empty.")]
    [InlineData("name: zabbix-prod", "name: ~", "3:7: error: name must be a string, but it is empty.")]
    [InlineData("name: zabbix-prod", "name: [a]", "3:7: error: name must be a single-line string.")]
    [InlineData("name: zabbix-prod", "name: \"a\\0b\"", "3:7: error: name must be a single-line string.")]
    [InlineData("version: 1", "version: 2", "2:10: error: version must be 1.")]
    [InlineData("\"Sun 08:00\"", "sundays", "error: schedule.verify must be a time as systemd writes it")]
    [InlineData("port: 5433", "port: many", "error: postgres.port must be a whole number from 1 to 65535.")]
    [InlineData("port: 5433", "port: 70000", "error: postgres.port must be a whole number from 1 to 65535.")]
    [InlineData("becomeMethod: sudo", "becomeMethod: doas", "error: access.becomeMethod must be one of sudo, none.")]
    [InlineData(
        "pg-siteA:         { site: A,",
        "pg-siteA:         { site: D,",
        "7:29: error: nodes.pg-siteA.site: there is no site D. Sites: A, B, C.")]
    [InlineData(
        "roles: [etcd] }\n  etcd-2",
        "roles: [etdc] }\n  etcd-2",
        "error: nodes.etcd-1.roles must be one of postgres, etcd, zabbix-server,")]
    [InlineData(
        "roles: [etcd] }\n  etcd-2",
        "roles: etcd }\n  etcd-2",
        "error: nodes.etcd-1.roles must be a list: [postgres, etcd,")]
    [InlineData("sites:     { A: {", "sites:     [ A ]\nx: { A: {", "5:12: error: sites must be a mapping.")]
    [InlineData("C: {} }", "C: no }", "error: sites.C must be a mapping: C: { … }.")]
    [InlineData("frontend: https://10.1.0.100", "frontend: nowhere", "error: sites.A.frontend must be an absolute URL")]
    [InlineData("certFile: client.pem, ", "", "error: Set both etcd.certFile and etcd.keyFile, or neither.")]
    [InlineData(
        "{ clientPort: 2380, unit: etcd3.service, dataDirectory: /var/lib/etcd/three, via: ssh, caFile: ca.pem, "
            + "certFile: client.pem, keyFile: client.key, user: root, ",
        "{ ",
        "error: Set both etcd.user and etcd.password, or neither.")]
    [InlineData("server: 10.9.0.1, ", "", "error: pgbackrest.repository.server is missing.")]
    [InlineData(
        "type: nfs,",
        "type: tape,",
        "error: pgbackrest.repository.type must be one of posix, nfs, s3, cifs, azure, gcs, sftp.")]
    [InlineData("patroni:   {", "hooks:   {", "error: This is not valid YAML: Duplicate key")]
    [InlineData("patroni: ", "# patroni: ", "error: patroni is missing, but pg-siteA has the role postgres.")]
    [InlineData("becomeMethod: sudo", "becomeMethod: sud", "must be one of sudo, none. Did you mean sudo?")]
    [InlineData("roles: [etcd] }\n  etcd-2", "roles: [etdc] }\n  etcd-2", "Did you mean etcd?")]
    [InlineData("identityFile: ~", "IdentityFile: ~", "access.IdentityFile is not known. Did you mean identityFile?")]
    [InlineData(
        "dataDirectory: /var/lib/pgsql/16/data",
        "dataDirectory: pgsql/16/data",
        "error: postgres.dataDirectory must be an absolute path on the node.")]
    [InlineData(
        "mount: /backup/pgbackrest",
        "mount: backup",
        "error: pgbackrest.repository.mount must be an absolute path on the node.")]
    [InlineData(
        "rpo: 0, rto: 65s",
        "rpo: soon, rto: 65s",
        "error: objectives.server-failure.rpo must be a duration, such as 30s")]
    [InlineData(
        "server-failure:",
        "server-faliure:",
        "error: objectives.server-faliure is not known. Did you mean server-failure?")]
    [InlineData("fence: /usr", "fense: /usr", "error: hooks.fense is not known. Did you mean fence?")]
    [InlineData(
        "certFile: patroni.pem, ", "", "error: Set both patroni.rest.certFile and patroni.rest.keyFile, or neither.")]
    [InlineData("user: patroni, ", "", "error: Set both patroni.rest.user and patroni.rest.password, or neither.")]
    [InlineData("  pg-siteB: ", "  PG-sitea: ", "error: pg-siteA and PG-sitea differ only in upper and lower case")]
    [InlineData(
        "address: 10.2.0.21",
        "address: 10.1.0.21",
        "error: etcd-1, etcd-2 have the same address, 10.1.0.21, but different sites.")]
    [InlineData(
        "snapshots: {",
        "snapshots: { hourly: yes,",
        "error: etcd.snapshots.hourly is not known. Known here: copies, directory, keepDays, nodeDirectory.")]
    [InlineData(
        "copies: [etcd-1, etcd-2]",
        "copies: [etcd-1, etcd-9]",
        "error: etcd.snapshots.copies contains etcd-9, but there is no such node.")]
    [InlineData(
        "copies: [etcd-1, etcd-2]",
        "copies: etcd-1",
        "error: etcd.snapshots.copies must be a list of strings: [one, two].")]
    [InlineData(
        "nodeDirectory: /srv/etcd",
        "nodeDirectory: srv/etcd",
        "error: etcd.snapshots.nodeDirectory must be an absolute path on the node.")]
    [InlineData(
        "copies: [etcd-1, backup-1]",
        "copies: [backup-2]",
        "error: configuration.copies contains backup-2, but there is no such node.")]
    [InlineData(
        "frontend:/etc/ssl/zabbix*",
        "frontent:/etc/ssl/zabbix*",
        "error: frontent:/etc/ssl/zabbix*: there is no node or role frontent. Did you mean frontend?")]
    [InlineData("[/etc/zabbix/web]", "[zabbix/web]", "error: zabbix/web must be an absolute path")]
    [InlineData(
        "[/etc/zabbix/web]", "[/etc/zabbix/]", "error: /etc/zabbix/ must be an absolute path without a trailing slash")]
    public void An_error_is_reported_with_its_place_and_what_to_write(string right, string wrong, string told)
    {
        Assert.Contains(right, Whole, StringComparison.Ordinal);

        var read = Read(Whole.Replace(right, wrong, StringComparison.Ordinal));

        Assert.Null(read.Topology);
        Assert.Contains(read.Diagnostics, finding => finding.ToString().Contains(told, StringComparison.Ordinal));
    }

    [Fact]
    public void Copies_of_archives_without_a_key_are_warned_of() => Assert.Contains(
        Read(Whole.Replace("key: file:configuration.key, ", "", StringComparison.Ordinal)).Diagnostics,
        finding => finding.Severity == DiagnosticSeverity.Warning
            && finding.Message.Contains("Set configuration.key", StringComparison.Ordinal));

    [Fact]
    public void A_wrong_value_is_reported_once()
    {
        var errors = Read(Whole.Replace("version: 1\n", "version: one\n", StringComparison.Ordinal)).Diagnostics
            .Where(IsError);

        Assert.Equal("version must be 1.", Assert.Single(errors).Message);
    }

    [Fact]
    public void Several_repositories_have_numbers_and_what_the_section_says_holds_for_each_that_says_nothing()
    {
        var settings = Read(With(
            "repositories: { 4: { type: s3, endpoint: s3.example, bucket: b, region: eu, keyType: auto, retention: "
                + "{ full: 9 }, cipherPass: env:OTHER }, 1: { type: posix, path: /backup } }"))
            .Require().PgBackRest!;

        Assert.Equal(
            [(1, RepositoryType.Posix, 4, 14, "vault:pgbackrest-cipher"), (4, RepositoryType.S3, 9, 14, "env:OTHER")],
            settings.Repositories.Select(
                one =>
                    (one.Number, one.Type, one.RetentionFull!.Value, one.RetentionDiff!.Value, $"{one.CipherPass}")));
        Assert.Equal(1, settings.Repository.Number);
    }

    [Theory]
    [InlineData(
        "repositories: { one: { type: posix, path: /b } }",
        "pgbackrest.repositories.one: the key of a repository must be a number from 1 to 256.")]
    [InlineData(
        "repositories: {}",
        "pgbackrest.repositories must contain at least one repository: 1: { type: posix, path: /backup }.")]
    [InlineData(
        "repositories: { 1: { type: posix, path: /b }, 01: { type: posix, path: /c } }",
        "pgbackrest.repositories contains the number 1 twice.")]
    [InlineData(
        "repositories: { 2: { type: s3, endpoint: e, bucket: b, region: r } }",
        "pgbackrest.repository.key and .keySecret are missing. The default keyType, shared, needs both.")]
    [InlineData(
        "repository: { type: posix, path: /b, mount: /c }",
        "pgbackrest.repository.mount must be the repository's path or a parent of it.")]
    [InlineData(
        "repository: { type: posix, path: /b, mount: /b, device: /dev/sdb1 }",
        "pgbackrest.repository.device also needs mount and fileSystem.")]
    [InlineData(
        "repository: { type: posix, path: /b, block: true }", "pgbackrest.repository.block needs bundle: true.")]
    [InlineData(
        "repository: { type: posix, path: /b, verifyTls: true }", "pgbackrest.repository.verifyTls is not known.")]
    public void What_is_wrong_with_a_repository_is_reported(string repository, string message) =>
        Assert.Contains(
            Read(With(repository)).Diagnostics,
            finding => finding.Message.StartsWith(message, StringComparison.Ordinal));

    [Theory]
    [InlineData("repository: { type: posix, path: /b }", "backup-1")]
    [InlineData("repositories: { 1: { type: posix, path: /b }, 2: { type: posix, path: /c } }", "backup-1 backup-1")]
    [InlineData(
        "repositories: { 1: { type: posix, path: /b }, 2: { type: posix, path: /c, host: backup-1 } }", "- backup-1")]
    public void The_only_repository_host_has_every_repository_unless_one_says_whose_it_is(
        string repository, string hosts) =>
        Assert.Equal(
            hosts,
            string.Join(' ', Read(With(repository)).Require().PgBackRest!.Repositories.Select(one => one.Host ?? "-")));

    [Fact]
    public void Without_a_repository_host_no_repository_has_one() =>
        Assert.Null(
            Read(With("repository: { type: posix, path: /b }").Replace(
                "[repository]", "[frontend]", StringComparison.Ordinal)).Require().PgBackRest!.Repository.Host);

    [Theory]
    [InlineData(
        "[zabbix-server, frontend]",
        "[repository]",
        "repository: { type: posix, path: /b }",
        "zabbix-node-siteA, zabbix-node-siteB, backup-1 have the role repository. "
            + "Set host in each repository to the node that it belongs to.")]
    [InlineData(
        "",
        "",
        "repository: { type: posix, path: /b, host: pg-siteA }",
        "pgbackrest.repository.host must be a node with the role repository: backup-1.")]
    [InlineData(
        "10.3.0.41",
        "local",
        "repository: { type: posix, path: /b }",
        "nodes.backup-1.address is local. "
            + "Since there is a repository host, pgBackRest needs an address that other nodes can reach.")]
    [InlineData(
        "[repository]",
        "[frontend]",
        "repository: { type: posix, path: /b, host: backup-1 }",
        "pgbackrest.repository.host must be a node with the role repository, but there is none.")]
    public void An_unknown_or_ambiguous_host_is_reported(
        string roles, string others, string repository, string message)
    {
        var text = With(repository);
        Assert.Contains(
            Read(roles.Length == 0 ? text : text.Replace(roles, others, StringComparison.Ordinal)).Diagnostics,
            finding => finding.Message == message);
    }

    [Fact]
    public void An_S3_repository_needs_its_region()
    {
        const string Complete = "repository: { type: s3, endpoint: s3.example, bucket: b, region: eu, keyType: auto, "
            + "uriStyle: path }";
        var text = With(Complete);

        Assert.Equal(RepositoryType.S3, Read(text).Require().PgBackRest!.Repository.Type);
        Assert.Contains(
            Read(text.Replace("region: eu, ", "", StringComparison.Ordinal)).Diagnostics,
            finding => finding.Message == "pgbackrest.repository.region is missing.");
        Assert.Contains(
            Read(text.Replace("keyType: auto, ", "", StringComparison.Ordinal)).Diagnostics,
            finding => finding.Message.StartsWith(
                "pgbackrest.repository.key and .keySecret are missing", StringComparison.Ordinal));
        Assert.Contains(
            Read(text.Replace("keyType: auto, ", "keyType: auot, ", StringComparison.Ordinal)).Diagnostics,
            finding => finding.Message == "pgbackrest.repository.keyType must be one of shared, auto, web-id, "
                + "pod-id, process. Did you mean auto?");
    }

    [Fact]
    public void A_literal_password_is_refused_and_not_repeated()
    {
        var read = Read(Whole.Replace("env:ETCD_ROOT_PASSWORD", "hunter2", StringComparison.Ordinal));

        var error = Assert.Throws<DrException>(read.Require);
        Assert.Contains(
            "password must be the location of the secret, not its value: env:NAME, file:PATH or vault:NAME.",
            error.Message,
            StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_secret_file_is_relative_to_the_topology()
    {
        var etcd = Read(Whole.Replace("env:ETCD_ROOT_PASSWORD", "file:secrets/etcd", StringComparison.Ordinal))
            .Require().Etcd!;

        Assert.Equal(new SecretReference(SecretSource.File, "/etc/zdr/secrets/etcd"), etcd.Password);
    }

    [Fact]
    public void All_errors_come_in_one_pass_in_the_order_of_the_file()
    {
        var text = Whole
            .Replace("user: zabbixdr", "usr: zabbixdr", StringComparison.Ordinal)
            .Replace("port: 5433", "port: x", StringComparison.Ordinal)
            .Replace("keepDays: 31", "keepDays: 0", StringComparison.Ordinal);

        var error = Assert.Throws<DrException>(Read(text).Require);

        Assert.Equal("TopologyInvalid", error.Id);
        Assert.Equal(DrErrorKind.InvalidInput, error.Kind);
        Assert.Contains("3 errors", error.Message, StringComparison.Ordinal);
        Assert.Equal([4, 15, 41], Read(text).Diagnostics.Where(IsError).Select(finding => finding.Line));
    }

    [Theory]
    [InlineData("AAAA", null)]
    [InlineData("AABB", "Automatic failover needs a third site.")]
    [InlineData("AABC", "Automatic failover needs a majority of the members outside of each site.")]
    [InlineData("ABCA", null)]
    public void A_third_site_is_advised_only_to_a_deployment_with_two(string sites, string? advice)
    {
        var read = Read(
            $$"""
            version: 1
            name: zabbix
            access: { user: zabbixdr }
            sites: { {{string.Join(", ", sites.Distinct().Select(site => $"{site}: {{}}"))}} }
            nodes:
              etcd-1: { site: {{sites[0]}}, address: 10.0.0.1, roles: [etcd] }
              etcd-2: { site: {{sites[1]}}, address: 10.0.0.2, roles: [etcd] }
              etcd-3: { site: {{sites[2]}}, address: 10.0.0.3, roles: [etcd] }
              other: { site: {{sites[3]}}, address: 10.0.0.4, roles: [scratch] }
            etcd: { caFile: ca.crt }
            """);

        Assert.DoesNotContain(read.Diagnostics, IsError);
        Assert.Equal(
            advice,
            read.Diagnostics.Select(finding => finding.Message.Split("there is no automatic failover. "))
                .SingleOrDefault(parts => parts.Length == 2)?[1]);
    }

    [Theory]
    [InlineData("site: C, address: 10.3.0.21", "site: A, address: 10.3.0.21", "Site A has 2 of 3 etcd members")]
    [InlineData(
        "etcd-3:           { site: C, address: 10.3.0.21, roles: [etcd] }",
        "scratch:           { site: C, address: 10.3.0.21, roles: [scratch] }",
        "has 1 of 2 etcd members")]
    public void An_etcd_layout_that_cannot_lose_a_site_is_warned_of(string from, string to, string told)
    {
        var read = Read(Whole.Replace(from, to, StringComparison.Ordinal));

        Assert.NotNull(read.Topology);
        Assert.Contains(
            read.Diagnostics,
            finding => finding.Severity == DiagnosticSeverity.Warning
                && finding.Message.Contains(told, StringComparison.Ordinal));
    }

    [Fact]
    public void An_anchor_stands_for_what_it_was_set_on()
    {
        var text = Whole
            .Replace(
                "address: 10.1.0.11, roles: [postgres]",
                "address: 10.1.0.11, roles: &db [postgres]",
                StringComparison.Ordinal)
            .Replace(
                "address: 10.2.0.11, roles: [postgres]", "address: 10.2.0.11, roles: *db", StringComparison.Ordinal);

        Assert.Equal([NodeRole.Postgres], Read(text).Require().Nodes[1].Roles);
    }

    [Fact]
    public void Quoted_keys_are_the_same_keys()
    {
        Assert.Equal(
            "zabbix-prod",
            Read(Whole.Replace("name: zabbix-prod", "\"name\": 'zabbix-prod'", StringComparison.Ordinal))
                .Require().Name);
    }

    [Theory]
    [InlineData("")]
    [InlineData("# nothing\n")]
    [InlineData("just words")]
    [InlineData("- a\n- b\n")]
    [InlineData("version: 1\n---\nversion: 1\n")]
    [InlineData("a: [\n")]
    [InlineData("\t- x: y: z")]
    [InlineData("%PDF-1.7\n%\u00e2\u00e3\u00cf\u00d3\n1 0 obj")]
    [InlineData("&a [*a]: 1\n")]
    [InlineData("? &k {*k : 1}\n: 2\n")]
    [InlineData("*nowhere")]
    [InlineData("nodes: { a: { site: A, {b: 1 }\nc: d\n")]
    [InlineData("...\n]")]
    [InlineData("#...\n\0: :- *a:~name")]
    public void What_is_no_topology_is_an_error_in_the_file(string text)
    {
        var read = Read(text);

        Assert.Null(read.Topology);
        Assert.All(read.Diagnostics, finding => Assert.True(finding is { Line: >= 1, Column: >= 1 }));
        Assert.Contains(read.Diagnostics, IsError);
    }

    [Theory]
    [InlineData("[")]
    [InlineData("{a: ")]
    [InlineData("- ")]
    public void A_megabyte_of_nesting_is_an_error_and_not_the_end_of_the_process(string opening)
    {
        var deep = new StringBuilder("version: 1\nname: ");
        while (deep.Length < 500_000)
        {
            deep.Append(opening);
        }

        Assert.Null(Read(deep.ToString()).Topology);
    }

    [Fact]
    public void Aliases_of_aliases_cost_no_more_than_their_text()
    {
        // Nine levels of nine aliases each: 3.4e8 nodes where somebody expands them.
        var bomb = new StringBuilder("version: 1\nname: n\nl0: &l0 [x, x, x, x, x, x, x, x, x]\n");
        for (var level = 1; level <= 9; level++)
        {
            bomb.Append(
                CultureInfo.InvariantCulture,
                $"l{level}: &l{level} [{string.Join(", ", Enumerable.Repeat($"*l{level - 1}", 9))}]\n");
        }

        bomb.Append("nodes: { a: { site: A, address: *l9, roles: *l9 } }\n");

        ReadCheaply(bomb.ToString());
    }

    [Fact]
    public void Mappings_that_alias_one_another_cost_no_more_than_their_text()
    {
        var bomb = new StringBuilder(
            "version: 1\nname: n\nsites: { A: &s {} }\nnodes:\n  n: &n { site: A, address: x, roles: [scratch] }\n");
        for (var node = 0; bomb.Length < Repeats.Of(regular: 250_000, extended: 900_000); node++)
        {
            bomb.Append(CultureInfo.InvariantCulture, $"  n{node}: *n\n");
        }

        ReadCheaply(bomb.ToString());
    }

    [Fact]
    public void Wrong_names_by_the_ten_thousand_are_counted_and_not_all_reported()
    {
        var many = new StringBuilder("version: 1\nname: n\naccess: {}\nsites:\n");
        for (var site = 0; site < 25_000; site++)
        {
            many.Append(CultureInfo.InvariantCulture, $"  site{site}: {{}}\n");
        }

        many.Append("nodes:\n");
        for (var node = 0; many.Length < 1_000_000; node++)
        {
            many.Append(CultureInfo.InvariantCulture, $"  n{node}: {{ site: siet{node}, roles: [] }}\n");
        }

        var read = ReadCheaply(many.ToString());
        Assert.InRange(read.Diagnostics.Count, 100, 300);
        Assert.EndsWith("more are not listed.", read.Diagnostics[^1].Message, StringComparison.Ordinal);
        Assert.True(Assert.Throws<DrException>(read.Require).Message.Length < 200_000);
    }

    [Fact]
    public void A_giant_file_is_refused_before_it_is_read_whole()
    {
        var file = Path.GetTempFileName();
        try
        {
            using (var stream = File.OpenWrite(file))
            {
                stream.SetLength(5L * 1024 * 1024 * 1024);
            }

            var error = Assert.Throws<DrException>(() => TopologyReader.Read(file));
            Assert.Equal("TopologyUnreadable", error.Id);
            Assert.Contains("larger than 1 MiB", error.Message, StringComparison.Ordinal);
        }
        finally
        {
            File.Delete(file);
        }
    }

    [Theory]
    [InlineData("/nowhere/zabbixdr.yaml")]
    [InlineData("/")]
    [InlineData("/dev/zero")]
    [InlineData("a\0b")]
    [InlineData("")]
    public void A_path_that_cannot_be_read_is_reported_with_the_path(string path)
    {
        var error = Assert.Throws<DrException>(() => TopologyReader.Read(path));

        Assert.Equal("TopologyUnreadable", error.Id);
        Assert.Equal(DrErrorKind.InvalidInput, error.Kind);
    }

    [Fact]
    public void A_byte_order_mark_and_Windows_line_ends_are_no_obstacle()
    {
        var file = Path.GetTempFileName();
        try
        {
            File.WriteAllText(
                file,
                Whole.Replace("\n", "\r\n", StringComparison.Ordinal),
                new UTF8Encoding(encoderShouldEmitUTF8Identifier: true));

            Assert.Equal("zabbix-prod", TopologyReader.Read(file).Require().Name);
        }
        finally
        {
            File.Delete(file);
        }
    }

    [Theory]
    [InlineData("True", true)]
    [InlineData("FALSE", false)]
    public void A_flag_is_read_as_YAML_and_PowerShell_write_it(string text, bool value)
    {
        var topology = Read(With($"repository: {{ type: posix, path: /b, bundle: {text} }}")).Require();

        Assert.Equal(value, topology.PgBackRest!.Repository.Bundle);
    }

    [Theory]
    [InlineData("0")]
    [InlineData("1500ms")]
    [InlineData("11m")]
    public void A_connect_timeout_has_whole_seconds_and_limits(string text) => Assert.Contains(
        Read($"version: 1\naccess: {{ connectTimeout: {text} }}").Diagnostics,
        found => found.Message.Contains("1 to 600 whole seconds", StringComparison.Ordinal));

    // The text is a megabyte at most. Work that grew with its square or worse would allocate far more than this.
    [Fact]
    public void A_repository_that_is_kept_by_days_does_not_inherit_a_number_of_backups()
    {
        var topology = Read(With("repository: { type: posix, path: /b, retention: { days: 30 } }")).Require();

        var repository = Assert.Single(topology.PgBackRest!.Repositories);
        Assert.Equal((null, 30, 14), (repository.RetentionFull, repository.RetentionDays, repository.RetentionDiff));
    }

    [Fact]
    public void A_retention_has_a_number_of_backups_or_days_but_not_both()
    {
        var read = Read(Whole.Replace("full: 4,", "full: 4, days: 30,", StringComparison.Ordinal));

        Assert.Contains("has full and days", read.Diagnostics.Single(IsError).Message, StringComparison.Ordinal);
    }

    private static TopologyReadResult ReadCheaply(string text)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        var read = Read(text);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1024L * 1024 * 1024);
        return read;
    }

    private static bool IsError(TopologyDiagnostic finding) => finding.Severity == DiagnosticSeverity.Error;

    private static TopologyReadResult Read(string text) => TopologyReader.Parse("/etc/zdr/zabbixdr.yaml", text);
}
