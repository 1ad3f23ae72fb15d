namespace ZabbixDR.Engine.Topology;

/// <summary>Defaults for a new topology file.</summary>
internal static class DraftDefaults
{
    /// <summary>The name of the cluster and of the stanza.</summary>
    public const string Cluster = "zabbix-cluster";

    /// <summary>The name of a single server's deployment and of its stanza.</summary>
    public const string SingleServer = "zabbix";

    /// <summary>The environment variable for etcd's password.</summary>
    public const string EtcdPasswordVariable = "ETCD_ROOT_PASSWORD";

    /// <summary>The environment variable for the repository's passphrase.</summary>
    public const string CipherPassVariable = "BACKUP_ENCRYPTION_KEY";

    /// <summary>The name of the file with the key of the configuration archives.</summary>
    public const string KeyName = "configuration.key";

    /// <summary>Adds the folders on this machine, which every file has.</summary>
    public static DrTopology Complete(DrTopology topology)
    {
        var folder = Path.GetDirectoryName(topology.Path) ?? "/";
        var etcd = topology.Etcd is { SnapshotDirectory: null } settings
            ? settings with
            {
                SnapshotDirectory = Path.Combine(folder, "etcd-snapshots"),

                // The default may lie inside etcd's data directory, where older scripts expire snapshots.
                SnapshotNodeDirectory = "/var/backups/zabbixdr-etcd",
            }
            : topology.Etcd;
        return topology with
        {
            Etcd = etcd,
            Configuration = topology.Configuration
                ?? new ConfigurationSettings(Path.Combine(folder, "zabbix-config"), 30),
        };
    }

    /// <summary>A reference to a secret in an environment variable.</summary>
    public static SecretReference Variable(string name) => new(SecretSource.Env, name);

    /// <summary>The comment for a secret.</summary>
    public static string Provide(string what, string variable) =>
        $"{what} is not in this file. Set the environment variable {variable}, or use file:PATH or vault:NAME here.";

    /// <summary>The comments that every new file has.</summary>
    public static Dictionary<string, string> Notes() => new(StringComparer.Ordinal)
    {
        ["etcd.snapshots"] = "Create this folder before the first snapshot. Copy its content to both sites.",
    };
}
