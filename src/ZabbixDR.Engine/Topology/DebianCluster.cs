namespace ZabbixDR.Engine.Topology;

/// <summary>A PostgreSQL instance that Debian's postgresql-common manages, as pg_lsclusters lists it.</summary>
/// <param name="Version">The major version.</param>
/// <param name="Name">The name that was given to pg_createcluster.</param>
public sealed partial record DebianCluster(string Version, string Name)
{
    /// <summary>The directory of postgresql.conf, pg_hba.conf and start.conf.</summary>
    public string ConfigDirectory => $"/etc/postgresql/{Version}/{Name}";

    /// <summary>The file to which pg_ctlcluster sends the server's output, which never reaches the journal.</summary>
    public string LogFile => $"/var/log/postgresql/postgresql-{Version}-{Name}.log";

    /// <summary>The instance of a unit such as postgresql@17-main.service; null for any other unit.</summary>
    public static DebianCluster? OfUnit(string unit) => InstanceUnit().Match(unit) is { Success: true } match
        ? new(match.Groups["version"].Value, match.Groups["name"].Value)
        : null;

    [GeneratedRegex(@"^postgresql@(?<version>\d+)-(?<name>[A-Za-z0-9._-]+?)(\.service)?$")]
    private static partial Regex InstanceUnit();
}
