namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>Why a check does not apply: the topology file lacks a section.</summary>
internal static class Sections
{
    public static string? MissingPgBackRest(DrTopology topology) =>
        topology.PgBackRest is null ? Missing("pgbackrest") : MissingPostgres(topology);

    // A valid topology has the section postgres only together with patroni or postgres.unit.
    public static string? MissingPostgres(DrTopology topology) =>
        topology.Postgres is null ? MissingPatroni(topology) : null;

    public static string? MissingPatroni(DrTopology topology) => topology.Patroni is null ? Missing("patroni")
        : topology.Postgres is null ? Missing("postgres")
        : null;

    public static string? MissingEtcd(DrTopology topology) => topology.Etcd is null ? Missing("etcd") : null;

    public static string? MissingSnapshots(DrTopology topology) =>
        MissingEtcd(topology)
        ?? (topology.Etcd!.SnapshotDirectory is null ? Missing("etcd.snapshots.directory") : null);

    public static string Missing(string section) => $"the topology file has no {section}";

    public static string? OnlyObserves(DrTopology topology) =>
        topology.Postgres?.MonitorUser is null ? null : "this check needs the privileges of the Operate profile";
}
