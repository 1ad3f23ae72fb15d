namespace ZabbixDR.Engine.Topology;

/// <summary>
/// Puts the sections of the file together into a topology, with the rules that concern several keys of a section.
/// </summary>
internal static class TopologyBuilder
{
    private const string MakeKey = "Make a key with: openssl rand -hex 32";

    public static DrTopology Build(YamlSection root, string file)
    {
        root.Value("version");
        var (postgres, zabbix) = (root.Section("postgres"), root.Section("zabbix"));
        var server = postgres?.Read<PostgresSettings>();
        var isCluster = server?.Unit is null;
        var sites = isCluster ? ReadSites(root.Section("sites")) : [ReadOnlySite(root, zabbix)];
        var nodes = ReadNodes(root.Section("nodes"), sites, isCluster);
        var pgBackRest = root.Section("pgbackrest");
        var hasRepository = postgres is not null && pgBackRest is not null;
        var topology = new DrTopology
        {
            Name = (string?)root.Value("name") ?? "",
            Path = file,
            Access = root.Section("access")?.Read<AccessSettings>() ?? new(),
            Sites = sites,
            Nodes = nodes,
            Postgres = server,
            Pooler = root.Section("pooler")?.Read<PoolerSettings>(),
            Patroni = root.Section("patroni")?.Read<PatroniSettings>(),
            Etcd = root.Section("etcd")?.Read<EtcdSettings>(),
            PgBackRest = new PgBackRestSection(nodes).Read(pgBackRest),
            Zabbix = zabbix?.Read<ZabbixSettings>(key => key.AppliesTo(isCluster)),
            Configuration = ReadConfiguration(root.Section("configuration"), hasRepository),
            Schedule = ReadSchedule(root.Section("schedule")),
            Readiness = ReadinessSection.Read(root.Section("readiness"), nodes),
            Approval = root.Section("approval")?.Read<ApprovalSettings>(),
            Hooks = root.Section("hooks")?.Read<HookSettings>(),
            Monitoring = MonitoringSection.Read(root.Section("monitoring")),
            Objectives = ReadObjectives(root.Section("objectives")),
        };
        root.RejectOthers();
        TopologyRules.Check(topology, root);
        return topology;
    }

    /// <summary>The file on this machine that a path in a topology file means.</summary>
    public static string Absolute(string path, string folder)
    {
        var home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        var full = path is ['~', '/' or '\\', .. var rest] ? Path.Combine(home, rest) : path;
        return Path.GetFullPath(full, folder);
    }

    private static List<DrSite> ReadSites(YamlSection? section) =>
    [
        .. from site in section?.Named() ?? []
           let database = site.Section.Section("database")?.Read<DatabaseAddress>()
           select site.Section.Read<DrSite>() with
           {
               Name = site.Name,
               Database = database is null ? null : database with { Address = database.Address.Trim('[', ']') },
           },
    ];

    private static DrSite ReadOnlySite(YamlSection root, YamlSection? zabbix)
    {
        if (root.Has("sites") && root.Section("sites") is not null)
        {
            root.KeyError("sites", () => "sites is for a cluster, but postgres.unit declares a single server."
                + " Remove the section, and give the frontend's URL in zabbix.frontend.");
        }

        return new DrSite(ServerLayouts.OnlySite, (Uri?)zabbix?.Value("frontend"));
    }

    private static List<DrTopologyNode> ReadNodes(YamlSection? section, List<DrSite> sites, bool isCluster)
    {
        var nodes = new List<DrTopologyNode>();
        var known = sites.Select(site => site.Name).ToHashSet(StringComparer.Ordinal);
        foreach (var (name, entry) in section?.Named() ?? [])
        {
            var node = entry.Read<DrTopologyNode>(key => key.AppliesTo(isCluster));
            var site = isCluster ? node.Site : ServerLayouts.OnlySite;
            if (site.Length > 0 && !known.Contains(site))
            {
                entry.Error("site", () => $"nodes.{name}.site: there is no site {site}.{Nearest.Hint(site, known)}"
                    + $" Sites: {YamlSection.Listed(sites.Select(one => one.Name))}.");
            }

            nodes.Add(node with { Name = name, Site = site });
        }

        return nodes;
    }

    private static ConfigurationSettings? ReadConfiguration(YamlSection? section, bool hasRepository)
    {
        if (section?.Read<ConfigurationSettings>() is not { } settings)
        {
            return null;
        }

        if (settings is { HostFiles: true, Key: null })
        {
            section.Error("hostFiles", "configuration.hostFiles needs configuration.key: "
                + $"the hosts' files include passwords and private keys. {MakeKey}");
        }

        if (settings is { InRepository: true, Key: null })
        {
            section.Error("inRepository", "configuration.inRepository needs configuration.key: "
                + $"the copies hold all passwords and private keys. {MakeKey}");
        }

        if (settings.InRepository && !hasRepository)
        {
            section.Error("inRepository", "configuration.inRepository needs the sections pgbackrest and postgres.");
        }

        return section.Has("hostFiles") ? settings : settings with { HostFiles = settings.Key is not null };
    }

    private static List<JobTime> ReadSchedule(YamlSection? section)
    {
        section?.RejectOthers();
        return
        [
            .. from usual in JobTime.Usual
               let time = (string?)section?.Value(YamlWriter.TextOf(usual.Job)) ?? usual.Time
               select usual with { Time = time == KeyType.Never ? null : time },
        ];
    }

    private static List<RecoveryObjective> ReadObjectives(YamlSection? section)
    {
        section?.RejectOthers();
        return
        [
            .. Enum.GetValues<FailureScenario>()
                .Select(scenario => section?.Section(YamlWriter.TextOf(scenario))?.Read<RecoveryObjective>())
                .OfType<RecoveryObjective>(),
        ];
    }
}
