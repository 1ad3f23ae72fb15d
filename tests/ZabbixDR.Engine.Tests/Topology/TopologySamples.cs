using System.Text.RegularExpressions;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Tests.Topology;

/// <summary>Files of a topology.</summary>
internal static partial class TopologySamples
{
    private const string OfPosix = "{ type: posix, host: backup-1, path: /backup/zabbix, mount: /backup, device: "
        + "/dev/sdb1, fileSystem: xfs, mountOptions: noatime, bundle: true, block: true, retention: "
        + "{ full: 2, diff: 3 }, cipherPass: env:P }";
    private const string OfS3 = "{ type: s3, path: /zabbix, endpoint: s3.example, bucket: b, region: eu, key: env:K, "
        + "keySecret: env:S, keyType: shared, uriStyle: path, role: backup, storagePort: 9000, caFile: "
        + "/etc/ssl/s3.pem, verifyTls: true }";
    private const string OfNfs = "{ type: nfs, server: 10.9.0.1, export: /export, mount: /mnt, path: /mnt/zabbix, "
        + "mountOptions: ro }";

    /// <summary>Every key but those of the other kinds of repository.</summary>
    public static string Whole { get; } = Read("whole.yaml");

    /// <summary>The lab's, with the placeholders that its builder fills.</summary>
    public static string Lab { get; } = Filled().Replace(
        Read("lab.yaml").Replace("{{sites}}", "  A: {}\n  B: {}", StringComparison.Ordinal)
            .Replace("{{etcd3Site}}", "B", StringComparison.Ordinal)
            .Replace("{{via}}", "direct", StringComparison.Ordinal)
            .Replace("{{postgresVersion}}", "17", StringComparison.Ordinal)
            .Replace("{{postgresPort}}", "5432", StringComparison.Ordinal)
            .Replace("{{etcd3Address}}", "10.77.2.13", StringComparison.Ordinal),
        "");

    public static string SingleServer { get; } =
        """
        version: 1
        name: zabbix
        access: { user: zabbixdr }
        nodes:
          zabbix: { address: 10.1.0.11, roles: [postgres, zabbix-server] }
        postgres: { version: 17, unit: postgresql@17-main.service }
        zabbix: { frontend: https://zabbix.example.org }

        """;

    /// <summary>Keys that exclude those of the other files, or that few files have.</summary>
    private static string Rare =>
        """
        version: 1
        name: zabbix
        access: { user: zabbixdr }
        nodes:
          zabbix: { address: 10.1.0.11, roles: [postgres] }
        postgres: { version: 17, unit: postgresql-17.service, configDirectory: /etc/pg }
        pgbackrest:
          stanza: zabbix
          repository: { type: sftp, path: /backup, site: external, allowUnencrypted: false }
          retention: { days: 30, weekly: 4, monthly: 12, yearly: 3, keep: true }
          allowUnencrypted: true
        zabbix: { startInDrill: true }
        configuration: { directory: a, key: env:K, allowUnencrypted: true, inRepository: true, hostFiles: false }
        monitoring: { zabbix: { caFile: ca.pem, certFile: client.pem, keyFile: client.key } }

        """;

    /// <summary>Files which together have every key that there is.</summary>
    public static IEnumerable<string> EveryKey =>
        [
            Whole,
            SingleServer,
            Rare,
            Whole.Replace("clientPort: 2380", "clientPort: 2380, httpPort: 2381", StringComparison.Ordinal),
            Repository().Replace(Whole, $"repository: {OfPosix}"),
            Repository().Replace(Whole, $"repository: {OfS3}"),
            Repository().Replace(Whole, $"repositories: {{ 1: {OfPosix}, 2: {OfS3}, 3: {OfNfs} }}"),
        ];

    /// <summary>Every key of the table, with <c>*</c> where a name of the user's own stands.</summary>
    public static IReadOnlySet<string> Keys { get; } = KeysOf(TopologyKeys.Root).ToHashSet();

    private static IEnumerable<string> KeysOf(TopologyKey section) =>
        section.Keys.SelectMany(key => KeysOf(key).Select(below => $"{key.Name}.{below}").Prepend(key.Name));

    private static string Read(string name) =>
        File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Topology", name));

    [GeneratedRegex(@"repository: \{[^}]*\}")]
    private static partial Regex Repository();

    [GeneratedRegex(@"\{\{\w+\}\}")]
    private static partial Regex Filled();
}
