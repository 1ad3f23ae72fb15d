namespace ZabbixDR.Engine.Topology;

/// <summary>Creates a topology from values for placeholders.</summary>
public static class PlaceholderDraft
{
    private const string PostgresA = "pg-siteA";
    private const string PostgresB = "pg-siteB";
    private static readonly string[] s_secrets =
    [
        "BACKUP_S3_KEY", "BACKUP_S3_SECRET", DraftDefaults.CipherPassVariable, DraftDefaults.EtcdPasswordVariable,
    ];

    /// <summary>Creates the topology. The values of secrets are not used, only whether they exist.</summary>
    /// <param name="path">The absolute path of the future file.</param>
    /// <param name="name">The deployment's name.</param>
    /// <param name="access">The access settings.</param>
    /// <param name="values">The values, by the placeholders' names without braces.</param>
    /// <exception cref="DrException"><c>PlaceholderUnknown</c>, <c>PlaceholderInvalid</c>.</exception>
    public static TopologyDraft Make(
        string path, string name, AccessSettings access, IReadOnlyDictionary<string, string> values)
    {
        var unknown = values.Keys.FirstOrDefault(key => !Placeholders.Keys.ContainsKey(key));
        if (unknown is not null)
        {
            throw PlaceholderUnknown(unknown);
        }

        var given = values.Where(pair => pair.Value.Length > 0)
            .ToDictionary(pair => pair.Key, pair => pair.Value, StringComparer.OrdinalIgnoreCase);
        var notes = DraftDefaults.Notes();
        var nodes = Nodes(given);
        foreach (var host in nodes.Where(node => node.Address == node.Name))
        {
            notes[$"nodes.{host.Name}"] =
                "No placeholder gives the address of this host. Set one if the name does not resolve.";
        }

        foreach (var secret in s_secrets.Where(given.ContainsKey))
        {
            notes[Placeholders.Keys[secret]] = DraftDefaults.Provide("Its value", secret);
        }

        notes["postgres"] = "No placeholder gives the version. Correct it if yours differs.";
        var sites = nodes.Select(node => node.Site).Distinct().Order(StringComparer.Ordinal);
        var topology = new DrTopology
        {
            Name = name,
            Path = path,
            Access = access,
            Sites = [.. sites.Select(site => new DrSite(site, site == "B" ? Frontend(given) : null))],
            Nodes = nodes,
            Postgres = new PostgresSettings { Version = 16 },
            Patroni = new PatroniSettings { Scope = DraftDefaults.Cluster },
            Etcd = Etcd(path, given),
            PgBackRest = PgBackRest(given),
            Zabbix = Zabbix(path, given),
        };
        return new TopologyDraft(DraftDefaults.Complete(topology), notes);
    }

    private static List<DrTopologyNode> Nodes(Dictionary<string, string> given)
    {
        var nodes = new List<DrTopologyNode>
        {
            new(PostgresA, "A", PostgresA, null, [NodeRole.Postgres]),
            new(PostgresB, "B", PostgresB, null, [NodeRole.Postgres]),
        };
        var (first, second) = (given.GetValueOrDefault("ETCD_1_IP"), given.GetValueOrDefault("ETCD_2_IP"));
        AddEtcd("etcd-1", first, "A");
        AddEtcd("etcd-2", second, "B");
        var third = given.GetValueOrDefault("ETCD_3_IP");
        AddEtcd("etcd-3", third, SiteOfThird(Network(third), Network(first), Network(second)));
        nodes.Add(new("zabbix-node-siteA", "A", "zabbix-node-siteA", null, [NodeRole.ZabbixServer, NodeRole.Frontend]));
        nodes.Add(new("zabbix-node-siteB", "B", "zabbix-node-siteB", null, [NodeRole.ZabbixServer, NodeRole.Frontend]));
        return nodes;

        void AddEtcd(string name, string? address, string site) =>
            nodes.Add(new(name, site, address ?? name, null, [NodeRole.Etcd]));
    }

    private static string SiteOfThird(string? third, string? first, string? second) => third switch
    {
        null => "C",
        _ when third == first => "A",
        _ when third == second => "B",
        _ => "C",
    };

    private static string? Network(string? address) => SiteGuess.Network(address ?? "");

    private static Uri? Frontend(Dictionary<string, string> given)
    {
        if (given.GetValueOrDefault("VIP_FRONTEND_B") is not { } text)
        {
            return null;
        }

        var url = text.Contains("://", StringComparison.Ordinal) ? text : $"https://{text}";
        return Uri.TryCreate(url, UriKind.Absolute, out var address)
            ? address
            : throw PlaceholderInvalid("VIP_FRONTEND_B", "not a valid address");
    }

    private static EtcdSettings Etcd(string path, Dictionary<string, string> given) => new()
    {
        CaFile = Here(path, given.GetValueOrDefault("ETCD_CA_CERT_PATH")),
        User = given.ContainsKey(DraftDefaults.EtcdPasswordVariable) ? "root" : null,
        Password = Secret(given, DraftDefaults.EtcdPasswordVariable),
    };

    private static PgBackRestSettings PgBackRest(Dictionary<string, string> given) => new()
    {
        Stanza = DraftDefaults.Cluster,
        Repository = given.GetValueOrDefault("BACKUP_TYPE", "nfs") switch
        {
            var type when type.Equals("nfs", StringComparison.OrdinalIgnoreCase) => new RepositorySettings
            {
                Type = RepositoryType.Nfs,
                Path = Needed(given, "BACKUP_NFS_MOUNT"),
                Mount = Needed(given, "BACKUP_NFS_MOUNT"),
                Server = Needed(given, "BACKUP_NFS_SERVER"),
                Export = Needed(given, "BACKUP_NFS_PATH"),
            },
            var type when type.Equals("s3", StringComparison.OrdinalIgnoreCase) => new RepositorySettings
            {
                Type = RepositoryType.S3,
                Path = "/pgbackrest",
                Endpoint = Needed(given, "BACKUP_S3_ENDPOINT"),
                Bucket = Needed(given, "BACKUP_S3_BUCKET"),
                Region = Needed(given, "BACKUP_S3_REGION"),
                Key = DraftDefaults.Variable("BACKUP_S3_KEY"),
                KeySecret = DraftDefaults.Variable("BACKUP_S3_SECRET"),
            },
            _ => throw PlaceholderInvalid("BACKUP_TYPE", "neither nfs nor s3"),
        },
        RetentionFull = Number(given, "BACKUP_RETENTION_FULL"),
        RetentionDiff = Number(given, "BACKUP_RETENTION_DIFF"),
        CipherPass = Secret(given, DraftDefaults.CipherPassVariable),
    };

    private static ZabbixSettings Zabbix(string path, Dictionary<string, string> given) => new()
    {
        Domain = given.GetValueOrDefault("DOMAIN"),
        DnsTtl = Number(given, "DNS_TTL") is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
        TlsCertificate = Here(path, given.GetValueOrDefault("SSL_CERT_PATH")),
        TlsKey = Here(path, given.GetValueOrDefault("SSL_KEY_PATH")),
        TlsCa = Here(path, given.GetValueOrDefault("SSL_CA_PATH")),
    };

    private static string? Here(string path, string? file) =>
        file is null ? null : Path.GetFullPath(file, Path.GetDirectoryName(path) ?? "/");

    private static SecretReference? Secret(Dictionary<string, string> given, string name) =>
        given.ContainsKey(name) ? DraftDefaults.Variable(name) : null;

    private static string Needed(Dictionary<string, string> given, string name) =>
        given.GetValueOrDefault(name) ?? throw PlaceholderInvalid(name, "missing");

    private static int? Number(Dictionary<string, string> given, string name)
    {
        if (!given.TryGetValue(name, out var text))
        {
            return null;
        }

        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number > 0
            ? number
            : throw PlaceholderInvalid(name, "not a whole number above 0");
    }

    /// <error>There is no placeholder with this name.</error>
    private static DrException PlaceholderUnknown(string name)
    {
        var hint = Nearest.Hint(name, Placeholders.Keys.Keys);
        return DrException.Of(
            DrErrorKind.InvalidInput,
            null,
            $"Using the value of {name}",
            "there is no placeholder with this name",
            $"{hint} Use one of these names: {string.Join(", ", Placeholders.Keys.Keys)}.".TrimStart());
    }

    /// <error>The value of a placeholder is invalid.</error>
    // The message does not contain the value, which may be a secret under a wrong name.
    private static DrException PlaceholderInvalid(string name, string reason) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Using the value of {name} for {Placeholders.Keys[name]}",
        $"it is {reason}",
        $"Give a value for {name}.");
}
