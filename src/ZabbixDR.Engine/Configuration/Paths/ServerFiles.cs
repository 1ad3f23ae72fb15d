namespace ZabbixDR.Engine.Configuration.Paths;

/// <summary>The files that configure a database host: Patroni's, or a single server's own.</summary>
/// <param name="Paths">What a backup reads.</param>
/// <param name="Main">The paths that the file may have without which the server does not start.</param>
/// <param name="Unit">The unit, if the topology names one.</param>
internal sealed record ServerFiles(IReadOnlyList<ConfigurationPath> Paths, IReadOnlyList<string> Main, string? Unit)
{
    private const string Settings = "settings of PostgreSQL";

    // A host may be rebuilt with another system, so the places of both count.
    private static readonly PlatformLayout[] s_platforms = [PlatformLayout.Debian, PlatformLayout.RedHat];

    /// <summary>Whether postgresql.conf overrides the files that it includes, as Patroni's does.</summary>
    public bool IncludesFirst { get; private init; }

    /// <summary>The paths of PostgreSQL's own settings, where no Patroni writes them.</summary>
    public PathPatterns OwnSettings => new(Paths.Where(path => path.Purpose == Settings).Select(path => path.Path));

    public static ServerFiles Of(DrTopology topology) =>
        topology.Layout().Choose<Func<DrTopology, ServerFiles>>(OfCluster, OfSingleServer)(topology);

    private static ServerFiles OfCluster(DrTopology topology)
    {
        List<ConfigurationPath> paths =
        [
            new("/etc/patroni", Optional: true, "Patroni, with passwords"),
            new("/etc/patroni_env.conf", Optional: true, "environment of Patroni"),
            .. ConfigurationPaths.Service("patroni"),
            new("/etc/postgresql", Optional: true, "config_dir of PostgreSQL (Debian)"),
            new("/etc/postgresql-common", Optional: true, "bars a second server (Debian)"),
            new("/etc/udev/rules.d", Optional: true, "watchdog of Patroni"),
        ];
        if (topology.Patroni is { } patroni)
        {
            // The packages of Debian and of PGDG for RHEL keep the file in this folder, each under its own name.
            // Patroni may read several files from it.
            const string Folder = "/etc/patroni";
            var isElsewhere = patroni.ConfigFile?.StartsWith(Folder + "/", StringComparison.Ordinal) == false;
            paths.Add(new(isElsewhere ? patroni.ConfigFile! : Folder, Optional: false, "Patroni, with passwords"));
        }

        var main = s_platforms.Select(platform => new NodePaths(topology, platform).PatroniConfigFile);
        return new(paths, [.. main], topology.Patroni?.Unit) { IncludesFirst = true };
    }

    private static ServerFiles OfSingleServer(DrTopology topology)
    {
        var places = s_platforms.Select(platform => new NodePaths(topology, platform))
            .Select(paths => (Config: paths.PostgresConfigDirectory!.TrimEnd('/'), Data: paths.PostgresDataDirectory!))
            .DistinctBy(place => place.Config).ToList();

        // pgBackRest has the files in the data directory too, but only as of its last backup, and compares none.
        var paths =
            from place in places
            let isInData = place.Config == place.Data.TrimEnd('/')
            from path in isInData ? new[] { $"{place.Config}/*.conf", $"{place.Config}/conf.d" } : [place.Config]
            select new ConfigurationPath(path, Optional: isInData, Settings);
        return new(
            [.. paths, new("/etc/postgresql-common", Optional: true, "defaults of PostgreSQL's instances (Debian)")],
            [.. places.Select(place => $"{place.Config}/postgresql.conf")],
            topology.Layout().Unit(PlatformLayout.Debian));
    }
}
