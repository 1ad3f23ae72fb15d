namespace ZabbixDR.Engine.Setup.Initialization;

/// <summary>The settings that a protected deployment needs, where the user has made no choice.</summary>
internal static class TopologyDefaults
{
    /// <summary>Encrypts empty repositories, and limits their size. A repository in use cannot be encrypted.</summary>
    public static TopologyChanges ForEmpty(TopologyChanges file, IEnumerable<RepositorySettings> empty)
    {
        foreach (var repository in empty)
        {
            var section = SectionOf(file, repository);
            if (repository is { RetentionFull: null, RetentionDays: null })
            {
                file = file.Has($"{section}.retention")
                    ? file.With($"{section}.retention.full", "4")
                    : file.With($"{section}.retention", "{ full: 4 }");
            }

            file = repository is { CipherPass: null, AllowUnencrypted: not true }
                ? WithPassphrase(file, repository)
                : file;
        }

        return file;
    }

    public static TopologyChanges WithPassphrase(TopologyChanges file, RepositorySettings repository)
    {
        var suffix = repository.Number == 1 ? "" : $"_{repository.Number}";
        return file.WithSecret($"{SectionOf(file, repository)}.cipherPass", DraftDefaults.CipherPassVariable + suffix);
    }

    /// <summary>Encrypts the configuration archives, and stores copies in the repository.</summary>
    public static TopologyChanges ForArchives(TopologyChanges file)
    {
        if (file.Topology.Configuration is null)
        {
            file = file.With("configuration", "{ directory: zabbix-config, keepDays: 30 }");
        }

        if (file.Topology.Configuration is { Key: null, AllowUnencrypted: true })
        {
            return file;
        }

        if (file.Topology.Configuration!.Key is null)
        {
            file = file.WithSecret("configuration.key", DraftDefaults.KeyName);
        }

        return file.Has("configuration.inRepository") ? file : file.With("configuration.inRepository", "true");
    }

    private static string SectionOf(TopologyChanges file, RepositorySettings repository) =>
        file.Has("pgbackrest.repositories") ? $"pgbackrest.repositories.{repository.Number}" : "pgbackrest";
}
