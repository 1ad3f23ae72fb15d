namespace ZabbixDR.Engine.Topology;

/// <summary>Reads the section for pgBackRest.</summary>
/// <param name="nodes">The nodes of the topology.</param>
internal sealed class PgBackRestSection(IReadOnlyList<DrTopologyNode> nodes)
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
        var settings = section.Read<PgBackRestSettings>();
        CheckRetention(
            section,
            hasBothLimits: settings is { RetentionFull: not null, RetentionDays: not null },
            settings.RetentionKeep,
            [settings.RetentionWeekly, settings.RetentionMonthly, settings.RetentionYearly]);
        if (repositories is [var first, .. var others])
        {
            settings = settings with { Repository = first, OtherRepositories = others is [] ? [] : [.. others] };
        }

        // Its pgbackrest.conf cannot supply a limit, because it must let nothing expire.
        var unlimited = settings.Repositories
            .Where(one => one is { KeepsBackups: true, RetentionFull: null, RetentionDays: null });
        foreach (var repository in unlimited)
        {
            section.Error("retention", () => $"The retention of repository {repository.Number} has keep, weekly, "
                + "monthly or yearly, so it also needs full or days, such as full: 2.");
        }

        return settings;
    }

    private static void CheckRetention(YamlSection parent, bool hasBothLimits, bool? keep, int?[] periods)
    {
        var path = $"{parent.Path}.retention";
        if (hasBothLimits)
        {
            parent.Section("retention")!.Error("days", $"{path} has full and days. pgBackRest keeps full backups "
                + "either by number or by days: remove one of them.");
        }

        if (keep is false && periods.Any(count => count > 0))
        {
            parent.Section("retention")!.Error("keep", $"{path} asks for weekly, monthly or yearly backups, and "
                + "keep: false turns those off. Remove one of them.");
        }
    }

    // A single repository is under "repository". Several are under "repositories", by their numbers.
    private List<RepositorySettings> ReadRepositories(YamlSection section)
    {
        var several = section.Section("repositories");
        if (several is null)
        {
            section.Require("repository");
            return section.Section("repository") is { } only ? [ReadRepository(only, 1)] : [];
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
        if (!section.Has("type") || section.Value("type") is not RepositoryType type)
        {
            section.Error("type", () => $"{section.Path}.type must be posix, nfs, cifs, s3, azure, gcs or sftp.");
            return new RepositorySettings { Type = default, Path = "", Number = number };
        }

        var settings = section.Read<RepositorySettings>(key => key.For?.Contains(type) ?? true);
        CheckHost(section, settings.Host);
        CheckRetention(
            section,
            hasBothLimits: settings is { RetentionFull: not null, RetentionDays: not null },
            settings.RetentionKeep,
            [settings.RetentionWeekly, settings.RetentionMonthly, settings.RetentionYearly]);
        if (type is RepositoryType.Posix or RepositoryType.Cifs)
        {
            CheckMount(section, settings);
        }

        if (settings.Block is true && !(settings.Bundle ?? !settings.Type.IsFileSystem()))
        {
            section.Error("block", () => $"{section.Path}.block needs bundle: true.");
        }

        if (type != RepositoryType.S3)
        {
            section.Require(type == RepositoryType.Nfs ? "mount" : "path");
        }

        var path = type switch
        {
            RepositoryType.Nfs when !section.Has("path") => settings.Mount ?? "",
            RepositoryType.S3 when !section.Has("path") => TopologyKeys.DefaultS3Path,
            _ => settings.Path,
        };
        return settings with { Number = number, Path = path };
    }

    private void CheckHost(YamlSection section, string? named)
    {
        if (named is not null && !_hosts.Exists(node => node.Name == named))
        {
            section.Error("host", () => _hosts.Count == 0
                ? $"{section.Path}.host must be a node with the role repository, but there is none."
                : $"{section.Path}.host must be a node with the role repository: {HostNames}.");
        }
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

    private static void CheckMount(YamlSection section, RepositorySettings settings)
    {
        if (settings is { Mount: { } mount, Path: [_, ..] path } && path != mount
            && !path.StartsWith(mount.TrimEnd('/') + "/", StringComparison.Ordinal))
        {
            section.Error("mount", () => $"{section.Path}.mount must be the repository's path or a parent of it.");
        }

        if (settings.Device is not null && (settings.FileSystem is null || !section.Has("mount")))
        {
            section.Error("device", () => $"{section.Path}.device also needs mount and fileSystem.");
        }
    }
}
