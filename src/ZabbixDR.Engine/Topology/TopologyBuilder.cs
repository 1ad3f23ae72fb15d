namespace ZabbixDR.Engine.Topology;

/// <summary>Converts the mappings of the file into the records of the topology.</summary>
internal sealed class TopologyBuilder
{
    private const string EnvironmentPrefix = "env:";
    private const string FilePrefix = "file:";
    private const string VaultPrefix = "vault:";

    // systemd.unit(5): the instance of a template follows an @.
    private const string UnitCharacters = "@:\\";

    // For IPv6 addresses with a zone.
    private const string AddressCharacters = ":%[]";
    private readonly TopologyFindings _findings;
    private readonly string _folder;

    public TopologyBuilder(TopologyFindings findings)
    {
        _findings = findings;
        _folder = Path.GetDirectoryName(findings.File) ?? "/";
    }

    public DrTopology Build(YamlSection root)
    {
        root.RequiredInteger("version", 1, 1);
        var (postgres, zabbix) = (root.Section("postgres"), root.Section("zabbix"));
        var server = ReadPostgres(postgres);
        var isSingle = server?.Unit is not null;
        var sites = isSingle ? [ReadOnlySite(root, zabbix)] : ReadSites(root.RequiredSection("sites"));
        var nodes = ReadNodes(root.RequiredSection("nodes"), sites, isSingle);
        var pgBackRest = root.Section("pgbackrest");
        var hasRepository = postgres is not null && pgBackRest is not null;
        var topology = new DrTopology
        {
            Name = root.RequiredText("name") ?? "",
            Path = _findings.File,
            Access = ReadAccess(root.RequiredSection("access")),
            Sites = sites,
            Nodes = nodes,
            Postgres = server,
            Pooler = ReadPooler(root.Section("pooler")),
            Patroni = ReadPatroni(root.Section("patroni")),
            Etcd = ReadEtcd(root.Section("etcd")),
            PgBackRest = new PgBackRestSection(Secret, nodes).Read(pgBackRest),
            Zabbix = ReadZabbix(zabbix),
            Configuration = ReadConfiguration(root.Section("configuration"), hasRepository),
            Schedule = ReadSchedule(root.Section("schedule")),
            Readiness = ReadinessSection.Read(root.Section("readiness"), nodes, Absolute),
            Approval = ReadApproval(root.Section("approval")),
            Hooks = ReadHooks(root.Section("hooks")),
            Monitoring = new MonitoringSection(Secret, Absolute).Read(root.Section("monitoring")),
            Objectives = ReadObjectives(root.Section("objectives")),
        };
        root.RejectOthers();
        TopologyRules.Check(topology, root);
        return topology;
    }

    private static List<DrSite> ReadSites(YamlSection? section)
    {
        var sites = new List<DrSite>();
        foreach (var (name, site) in section?.Named() ?? [])
        {
            sites.Add(new DrSite(name, ReadFrontend(site, $"sites.{name}"))
            {
                Database = ReadDatabaseAddress(site.Section("database")),
            });
            site.RejectOthers();
        }

        return sites;
    }

    private static DrSite ReadOnlySite(YamlSection root, YamlSection? zabbix)
    {
        if (root.Section("sites") is not null)
        {
            root.KeyError("sites", () => "sites is for a cluster, but postgres.unit declares a single server."
                + " Remove the section, and give the frontend's URL in zabbix.frontend.");
        }

        return new DrSite(ServerLayouts.OnlySite, zabbix is null ? null : ReadFrontend(zabbix, "zabbix"));
    }

    private static Uri? ReadFrontend(YamlSection section, string path)
    {
        var text = section.Text("frontend");
        if (text is not null && !Uri.IsWellFormedUriString(text, UriKind.Absolute))
        {
            section.Error("frontend", $"{path}.frontend must be an absolute URL, such as https://10.1.0.100.");
        }

        return Uri.TryCreate(text, UriKind.Absolute, out var frontend) ? frontend : null;
    }

    private static DatabaseAddress? ReadDatabaseAddress(YamlSection? section)
    {
        if (section is null)
        {
            return null;
        }

        var address = new DatabaseAddress(
            section.RequiredName("address", AddressCharacters)?.Trim('[', ']') ?? "",
            section.RequiredInteger("port", 1, 65535) ?? 0);
        section.RejectOthers();
        return address;
    }

    // machine-id(5): 32 lower-case hexadecimal digits.
    private static string? ReadMachineId(string name, YamlSection node)
    {
        var id = node.Text("machineId");
        if (id is not null && (id.Length != 32 || !id.All(char.IsAsciiHexDigitLower)))
        {
            node.Error("machineId", () =>
                $"nodes.{name}.machineId must be the 32 hexadecimal digits in the node's /etc/machine-id.");
        }

        return id;
    }

    private static List<DrTopologyNode> ReadNodes(YamlSection? section, List<DrSite> sites, bool isSingle)
    {
        var nodes = new List<DrTopologyNode>();
        var known = sites.Select(site => site.Name).ToHashSet(StringComparer.Ordinal);
        foreach (var (name, node) in section?.Named() ?? [])
        {
            var site = isSingle ? ServerLayouts.OnlySite : node.RequiredText("site") ?? "";
            if (site.Length > 0 && !known.Contains(site))
            {
                node.Error("site", () => $"nodes.{name}.site: there is no site {site}.{Nearest.Hint(site, known)}"
                    + $" Sites: {YamlSection.Listed(sites.Select(one => one.Name))}.");
            }

            nodes.Add(new DrTopologyNode(
                name,
                site,
                node.RequiredName("address", AddressCharacters) ?? "",
                node.Integer("sshPort", 1, 65535),
                node.RequiredChoices<NodeRole>("roles"))
            {
                MachineId = ReadMachineId(name, node),
            });
            node.RejectOthers();
        }

        return nodes;
    }

    private AccessSettings ReadAccess(YamlSection? section)
    {
        var access = new AccessSettings
        {
            User = section?.Text("user"),
            IdentityFile = Absolute(section?.Text("identityFile")),
            IdentityPassphrase = section is null ? null : Secret(section, "identityPassphrase"),
            KnownHostsFile = Absolute(section?.Text("knownHostsFile")),
            SshConfigFile = section?.Text("sshConfigFile") is { } config && config != AccessSettings.NoSshConfig
                ? Absolute(config)
                : section?.Text("sshConfigFile"),
            BecomeMethod = section?.Choice<BecomeMethod>("becomeMethod") ?? BecomeMethod.Sudo,
            BecomePassword = section is null ? null : Secret(section, "becomePassword"),
            ConnectTimeout = section?.Seconds("connectTimeout", 600),
        };
        section?.RejectOthers();
        return access;
    }

    private static PostgresSettings? ReadPostgres(YamlSection? section)
    {
        if (section is null)
        {
            return null;
        }

        var defaults = new PostgresSettings { Version = 0 };
        var settings = new PostgresSettings
        {
            Version = section.RequiredInteger("version", 12, 99) ?? 0,
            Unit = section.Name("unit", UnitCharacters),
            DataDirectory = section.NodePath("dataDirectory"),
            ConfigDirectory = section.NodePath("configDirectory"),
            BinDirectory = section.NodePath("binDirectory"),
            Port = section.Integer("port", 1, 65535) ?? defaults.Port,
            SocketDirectory = section.NodePath("socketDirectory") ?? defaults.SocketDirectory,
            Database = section.Name("database") ?? defaults.Database,
            User = section.Name("user") ?? defaults.User,
            MonitorUser = section.Name("monitorUser"),
        };
        section.RejectOthers();
        return settings;
    }

    private static PoolerSettings? ReadPooler(YamlSection? section)
    {
        if (section is null)
        {
            return null;
        }

        var defaults = new PoolerSettings();
        var settings = new PoolerSettings
        {
            Port = section.Integer("port", 1, 65535) ?? defaults.Port,
            Unit = section.Name("unit", UnitCharacters) ?? defaults.Unit,
            ConfigFile = section.NodePath("configFile") ?? defaults.ConfigFile,
        };
        section.RejectOthers();
        return settings;
    }

    private PatroniSettings? ReadPatroni(YamlSection? section)
    {
        if (section is null)
        {
            return null;
        }

        var rest = section.Section("rest");
        var defaults = new PatroniSettings { Scope = "" };
        var settings = new PatroniSettings
        {
            Scope = section.RequiredName("scope") ?? "",
            Namespace = section.Name("namespace", "/") ?? defaults.Namespace,
            ConfigFile = section.NodePath("configFile"),
            Unit = section.Name("unit", UnitCharacters),
            RestPort = rest?.Integer("port", 1, 65535) ?? defaults.RestPort,
            RestVia = rest?.Choice<AccessRoute>("via") ?? defaults.RestVia,
            RestCaFile = Absolute(rest?.Text("caFile")),
            RestPinned = rest?.Flag("pinned") is true,
            RestCertFile = Absolute(rest?.Text("certFile")),
            RestKeyFile = Absolute(rest?.Text("keyFile")),
            RestUser = rest?.Text("user"),
            RestPassword = rest is null ? null : Secret(rest, "password"),
        };
        rest?.RejectOthers();
        section.RejectOthers();
        return settings;
    }

    private EtcdSettings? ReadEtcd(YamlSection? section)
    {
        if (section is null)
        {
            return null;
        }

        var snapshots = section.Section("snapshots");
        var defaults = new EtcdSettings();
        var settings = new EtcdSettings
        {
            ClientPort = section.Integer("clientPort", 1, 65535) ?? defaults.ClientPort,
            HttpPort = section.Integer("httpPort", 1, 65535),
            Unit = section.Name("unit", UnitCharacters),
            DataDirectory = section.NodePath("dataDirectory"),
            Via = section.Choice<AccessRoute>("via") ?? defaults.Via,
            CaFile = Absolute(section.Text("caFile")),
            CertFile = Absolute(section.Text("certFile")),
            KeyFile = Absolute(section.Text("keyFile")),
            User = section.Text("user"),
            Password = Secret(section, "password"),
            SnapshotDirectory = Absolute(snapshots?.Text("directory")),
            SnapshotCopies = snapshots?.Texts("copies") ?? defaults.SnapshotCopies,
            SnapshotNodeDirectory = snapshots?.NodePath("nodeDirectory") ?? defaults.SnapshotNodeDirectory,
            SnapshotKeepDays = snapshots?.Integer("keepDays", 1, 36500),
        };
        snapshots?.RejectOthers();
        section.RejectOthers();
        return settings;
    }

    private ZabbixSettings? ReadZabbix(YamlSection? section)
    {
        if (section is null)
        {
            return null;
        }

        var tls = section.Section("tls");
        var settings = new ZabbixSettings
        {
            ServerUnit = section.Name("serverUnit", UnitCharacters),
            ServerConfigFile = section.NodePath("serverConfigFile"),
            StartInDrill = section.Flag("startInDrill") is true,
            ApiToken = Secret(section, "apiToken"),
            Domain = section.Text("domain"),
            DnsTtl = section.Seconds("dnsTtl", int.MaxValue),
            TlsCertificate = Absolute(tls?.Text("certificate")),
            TlsKey = Absolute(tls?.Text("key")),
            TlsCa = Absolute(tls?.Text("ca")),
        };
        tls?.RejectOthers();
        section.RejectOthers();
        return settings;
    }

    private ConfigurationSettings? ReadConfiguration(YamlSection? section, bool hasRepository)
    {
        if (section is null)
        {
            return null;
        }

        var directory = Absolute(section.RequiredText("directory")) ?? "";
        var key = Secret(section, "key");
        var settings = new ConfigurationSettings(directory, section.Integer("keepDays", 1, 36500))
        {
            Key = key,
            AllowUnencrypted = section.Flag("allowUnencrypted") is true,
            Copies = section.Texts("copies") ?? [],
            NodeDirectory = section.NodePath("nodeDirectory") ?? ConfigurationSettings.DefaultNodeDirectory,
            Include = section.Texts("include") ?? [],
            Exclude = section.Texts("exclude") ?? [],
            InRepository = section.Flag("inRepository") is true,
            HostFiles = section.Flag("hostFiles") ?? key is not null,
        };
        if (settings is { HostFiles: true, Key: null })
        {
            section.Error(
                "hostFiles",
                "configuration.hostFiles needs configuration.key: the hosts' files include passwords and private keys. "
                + "Make a key with: openssl rand -hex 32");
        }

        if (settings is { InRepository: true, Key: null })
        {
            section.Error(
                "inRepository",
                "configuration.inRepository needs configuration.key: the copies hold all passwords and private keys. "
                + "Make a key with: openssl rand -hex 32");
        }

        if (settings.InRepository && !hasRepository)
        {
            section.Error("inRepository", "configuration.inRepository needs the sections pgbackrest and postgres.");
        }

        section.RejectOthers();
        return settings;
    }

    private static List<JobTime> ReadSchedule(YamlSection? section)
    {
        var times = JobTime.Usual.Select(usual =>
        {
            var time = section?.Calendar(YamlSection.Dashed(usual.Job.ToString()));
            return time is null ? usual : usual with { Time = time == YamlSection.Never ? null : time };
        }).ToList();
        section?.RejectOthers();
        return times;
    }

    private ApprovalSettings? ReadApproval(YamlSection? section)
    {
        if (section is null)
        {
            return null;
        }

        var signers = Absolute(section.RequiredText("allowedSigners")) ?? "";
        var settings = new ApprovalSettings(signers, section.Flag("required") is true);
        section.RejectOthers();
        return settings;
    }

    private static HookSettings? ReadHooks(YamlSection? section)
    {
        if (section is null)
        {
            return null;
        }

        var settings = new HookSettings
        {
            Fence = section.Text("fence"),
            DnsUpdate = section.Text("dnsUpdate"),
            Notify = section.Text("notify"),
        };
        section.RejectOthers();
        return settings;
    }

    private static List<RecoveryObjective> ReadObjectives(YamlSection? section)
    {
        var objectives = new List<RecoveryObjective>();
        foreach (var scenario in section is null ? [] : Enum.GetValues<FailureScenario>())
        {
            if (section!.Section(YamlSection.Dashed(scenario.ToString())) is { } objective)
            {
                objectives.Add(new RecoveryObjective(scenario, objective.Duration("rpo"), objective.Duration("rto")));
                objective.RejectOthers();
            }
        }

        section?.RejectOthers();
        return objectives;
    }

    private SecretReference? Secret(YamlSection section, string key)
    {
        var text = section.Text(key);
        switch (text)
        {
            case null:
                return null;
            case not null when text.StartsWith(EnvironmentPrefix, StringComparison.Ordinal):
                return new SecretReference(SecretSource.Env, text[EnvironmentPrefix.Length..]);
            case not null when text.StartsWith(FilePrefix, StringComparison.Ordinal):
                return new SecretReference(SecretSource.File, Absolute(text[FilePrefix.Length..])!);
            case not null when text.StartsWith(VaultPrefix, StringComparison.Ordinal):
                return new SecretReference(SecretSource.Vault, text[VaultPrefix.Length..]);
            default:
                // The message does not contain the value, which may be the secret itself.
                section.Error(key, $"{key} must be the location of the secret, not its value:"
                    + " env:NAME, file:PATH or vault:NAME.");
                return null;
        }
    }

    private string? Absolute(string? path) => path is null ? null : Absolute(path, _folder);

    /// <summary>The file on this machine that a path in a topology file means.</summary>
    public static string Absolute(string path, string folder)
    {
        var home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        var full = path is ['~', '/' or '\\', .. var rest] ? Path.Combine(home, rest) : path;
        return Path.GetFullPath(full, folder);
    }
}
