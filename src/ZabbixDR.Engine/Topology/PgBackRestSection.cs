namespace ZabbixDR.Engine.Topology;

/// <summary>Reads the section for pgBackRest.</summary>
/// <param name="secret">Reads the reference to a secret.</param>
/// <param name="nodes">The nodes of the topology.</param>
internal sealed class PgBackRestSection(
    Func<YamlSection, string, SecretReference?> secret, IReadOnlyList<DrTopologyNode> nodes)
{
    private const int MostRepositories = 256;
    private readonly List<DrTopologyNode> _hosts = [.. nodes.Where(node => node.Roles.Contains(NodeRole.Repository))];

    private string HostNames => YamlSection.Listed(_hosts.Select(node => node.Name));

    /// <summary>Reads the section; null if there is none.</summary>
    public PgBackRestSettings? Read(YamlSection? section)
    {
        if (section is null)
        {
            return null;
        }

        var repositories = WithHosts(ReadRepositories(section), section);
        var retention = RetentionSection.Read(section);
        var settings = new PgBackRestSettings
        {
            Stanza = section.RequiredName("stanza") ?? "",
            ConfigFile = section.NodePath("configFile"),
            HostUser = section.Name("hostUser") ?? PgBackRestSettings.DefaultHostUser,
            Repository = repositories is [var first, ..] ? first : new RepositorySettings { Type = default, Path = "" },
            OtherRepositories = repositories.Count > 1 ? [.. repositories.Skip(1)] : [],
            RetentionFull = retention.Full,
            RetentionDays = retention.Days,
            RetentionDiff = retention.Diff,
            RetentionWeekly = retention.Weekly,
            RetentionMonthly = retention.Monthly,
            RetentionYearly = retention.Yearly,
            RetentionKeep = retention.Keep,
            CipherPass = secret(section, "cipherPass"),
            AllowUnencrypted = section.Flag("allowUnencrypted"),
            Options = ReadOptions(section),
        };
        RetentionSection.RequireLimit(section, settings);
        section.RejectOthers();
        return settings;
    }

    private static PgBackRestOptions ReadOptions(YamlSection section) => new()
    {
        ProcessMax = section.Integer("processMax", 1, 999),
        CompressType = section.Word("compressType", PgBackRestOptions.CompressTypes),
        CompressLevel = section.Integer("compressLevel", 0, 22),
        StartFast = section.Flag("startFast"),
        Delta = section.Flag("delta"),
        ArchiveAsync = section.Flag("archiveAsync"),
        ArchiveTimeout = section.Duration("archiveTimeout"),
        IoTimeout = section.Duration("ioTimeout"),
        ProtocolTimeout = section.Duration("protocolTimeout"),
        LogPath = section.NodePath("logPath"),
        LockPath = section.NodePath("lockPath"),
        SpoolPath = section.NodePath("spoolPath"),
        LogLevelConsole = section.Word("logLevelConsole", PgBackRestOptions.LogLevels),
        LogLevelFile = section.Word("logLevelFile", PgBackRestOptions.LogLevels),
    };

    // A single repository is under "repository". Several are under "repositories", by their numbers.
    private List<RepositorySettings> ReadRepositories(YamlSection section)
    {
        var several = section.Section("repositories");
        if (several is null)
        {
            return section.RequiredSection("repository") is { } only ? [ReadRepository(only, 1)] : [];
        }

        if (section.Section("repository") is not null)
        {
            const string Message = "Use either pgbackrest.repository or pgbackrest.repositories."
                + " Under repositories, the single one gets the number 1.";
            section.Error("repositories", Message);
            return [];
        }

        var read = several.Named()
            .Select(one => ReadRepository(one.Section, NumberOf(one.Name, section)))
            .OrderBy(one => one.Number)
            .ToList();
        if (read.Count == 0)
        {
            const string Message =
                "pgbackrest.repositories must contain at least one repository: 1: { type: posix, path: /backup }.";
            section.Error("repositories", Message);
        }

        return read;
    }

    private static int NumberOf(string name, YamlSection section)
    {
        if (int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && number is >= 1 and <= MostRepositories)
        {
            return number;
        }

        section.Error("repositories", () =>
            $"pgbackrest.repositories.{name}: the key of a repository must be a number from 1 to {MostRepositories}.");
        return 1;
    }

    private RepositorySettings ReadRepository(YamlSection section, int number)
    {
        var type = section.Choice<RepositoryType>("type");
        if (type is null)
        {
            section.Error("type", () => $"{section.Path}.type must be posix, nfs, cifs, s3, azure, gcs or sftp.");
            return new RepositorySettings { Type = default, Path = "", Number = number };
        }

        var retention = RetentionSection.Read(section);
        var settings = OfType(section, type.Value) with
        {
            Number = number,
            Host = HostOf(section),
            Site = section.Text("site"),
            Bundle = section.Flag("bundle"),
            Block = section.Flag("block"),
            RetentionFull = retention.Full,
            RetentionDays = retention.Days,
            RetentionDiff = retention.Diff,
            RetentionWeekly = retention.Weekly,
            RetentionMonthly = retention.Monthly,
            RetentionYearly = retention.Yearly,
            RetentionKeep = retention.Keep,
            CipherPass = secret(section, "cipherPass"),
            AllowUnencrypted = section.Flag("allowUnencrypted"),
        };
        if (settings.Block is true && !(settings.Bundle ?? !settings.Type.IsFileSystem()))
        {
            section.Error("block", () => $"{section.Path}.block needs bundle: true.");
        }

        section.RejectOthers();
        return settings;
    }

    private RepositorySettings OfType(YamlSection section, RepositoryType type) => type switch
    {
        RepositoryType.Posix or RepositoryType.Cifs => new RepositorySettings
        {
            Type = type,
            Path = section.RequiredNodePath("path") ?? "",
            Mount = MountAbove(section, section.NodePath("path")),
            FileSystem = section.Text("fileSystem"),
            Device = DeviceOf(section),
            MountOptions = section.Text("mountOptions"),
        },
        RepositoryType.Nfs => new RepositorySettings
        {
            Type = RepositoryType.Nfs,
            Mount = section.RequiredNodePath("mount"),
            Path = section.NodePath("path") ?? section.NodePath("mount") ?? "",
            Server = section.RequiredText("server"),
            Export = section.RequiredNodePath("export"),
            MountOptions = section.Text("mountOptions"),
        },
        RepositoryType.S3 => new RepositorySettings
        {
            Type = RepositoryType.S3,
            Path = section.NodePath("path") ?? "/pgbackrest",
            Endpoint = section.RequiredText("endpoint"),
            Bucket = section.RequiredText("bucket"),
            Region = section.RequiredText("region"),
            Key = secret(section, "key"),
            KeySecret = secret(section, "keySecret"),
            KeyType = section.Word("keyType", RepositorySettings.KeyTypes),
            UriStyle = section.Word("uriStyle", RepositorySettings.UriStyles),
            Role = section.Text("role"),
            StoragePort = section.Integer("storagePort", 1, 65535),
            CaFile = section.NodePath("caFile"),
            VerifyTls = section.Flag("verifyTls"),
        },
        _ => new RepositorySettings { Type = type, Path = section.RequiredNodePath("path") ?? "" },
    };

    private string? HostOf(YamlSection section)
    {
        var named = section.Text("host");
        if (named is null || _hosts.Exists(node => node.Name == named))
        {
            return named;
        }

        section.Error("host", () => _hosts.Count == 0
            ? $"{section.Path}.host must be a node with the role repository, but there is none."
            : $"{section.Path}.host must be a node with the role repository: {HostNames}.");
        return named;
    }

    // If there is only one repository host, all repositories use it, unless the file names a host for any of them.
    private List<RepositorySettings> WithHosts(List<RepositorySettings> repositories, YamlSection section)
    {
        if (_hosts.Count == 0 || repositories.Any(repository => repository.Host is not null))
        {
            return repositories;
        }

        if (_hosts.Count > 1)
        {
            section.Error("stanza", () => $"{HostNames} have the role repository."
                + " Set host in each repository to the node that it belongs to.");
        }

        return [.. repositories.Select(repository => repository with { Host = _hosts[0].Name })];
    }

    private static string? DeviceOf(YamlSection section)
    {
        var device = section.Text("device");
        if (device is not null && (section.Text("fileSystem") is null || section.Text("mount") is null))
        {
            section.Error("device", () => $"{section.Path}.device also needs mount and fileSystem.");
        }

        return device;
    }

    private static string? MountAbove(YamlSection section, string? path)
    {
        var mount = section.NodePath("mount");
        if (mount is not null && path is not null && path != mount
            && !path.StartsWith(mount.TrimEnd('/') + "/", StringComparison.Ordinal))
        {
            section.Error("mount", () => $"{section.Path}.mount must be the repository's path or a parent of it.");
        }

        return mount;
    }
}
