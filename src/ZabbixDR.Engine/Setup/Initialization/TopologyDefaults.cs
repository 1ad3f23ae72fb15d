using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Setup.Initialization;

/// <summary>The settings that a protected deployment needs, where the user has made no choice.</summary>
internal static class TopologyDefaults
{
    /// <summary>Encrypts empty repositories, and limits their size. A repository in use cannot be encrypted.</summary>
    public static TopologyChanges ForEmpty(TopologyChanges file, IEnumerable<RepositorySettings> empty)
    {
        var isOnly = file.Topology.PgBackRest is { OtherRepositories: [], Repository.Number: 1 };
        foreach (var repository in empty)
        {
            var section = isOnly ? "pgbackrest" : $"pgbackrest.repositories.{repository.Number}";
            if (repository is { RetentionFull: null, RetentionDays: null })
            {
                file = file.Has($"{section}.retention")
                    ? file.With($"{section}.retention.full", "4")
                    : file.With($"{section}.retention", "{ full: 4 }");
            }

            if (repository.CipherPass is null)
            {
                var suffix = repository.Number == 1 ? "" : $"_{repository.Number}";
                file = file.WithSecret($"{section}.cipherPass", DraftDefaults.CipherPassVariable + suffix);
            }
        }

        return file;
    }

    /// <summary>Encrypts the configuration archives, and stores copies in the repository.</summary>
    public static TopologyChanges ForArchives(TopologyChanges file)
    {
        if (file.Topology.Configuration is null)
        {
            file = file.With("configuration", "{ directory: zabbix-config, keepDays: 30 }");
        }

        if (file.Topology.Configuration!.Key is null)
        {
            file = file.WithSecret("configuration.key", "configuration.key");
        }

        return file.Has("configuration.inRepository") ? file : file.With("configuration.inRepository", "true");
    }
}
