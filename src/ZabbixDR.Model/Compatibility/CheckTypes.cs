using System.Diagnostics.CodeAnalysis;

namespace ZabbixDR;

/// <summary>A DrCheck of Test-DrReadiness or Test-DrNode.</summary>
public sealed record ReadinessCheck : DrCheck
{
    /// <summary>Copies a result.</summary>
    [SetsRequiredMembers]
    public ReadinessCheck(DrCheck check)
        : base(check)
    {
    }

    /// <summary>The finding; null for Pass.</summary>
    public string? Reason => Status == CheckStatus.Pass ? null : Finding;

    /// <summary>The subject of the check; null if it is none of the categories.</summary>
    public ReadinessCategory? Category => Id.Split('.')[0] switch
    {
        "node" => ReadinessCategory.Node,
        "backup" or "stanza" or "repository" => ReadinessCategory.Backup,
        "archiver" => ReadinessCategory.Archiving,
        "cluster" or "patroni" => ReadinessCategory.Cluster,
        "etcd" => ReadinessCategory.Etcd,
        "configuration" => ReadinessCategory.Configuration,
        _ => null,
    };
}

/// <summary>The subject of a readiness check.</summary>
public enum ReadinessCategory
{
    /// <summary>A node itself.</summary>
    Node,

    /// <summary>PostgreSQL's backups.</summary>
    Backup,

    /// <summary>WAL archiving.</summary>
    Archiving,

    /// <summary>PostgreSQL and Patroni.</summary>
    Cluster,

    /// <summary>etcd and its snapshots.</summary>
    Etcd,

    /// <summary>The configuration files of the nodes.</summary>
    Configuration,
}

/// <summary>A DrCheck of Test-DrTopology or Test-PgBackRestConfiguration.</summary>
public sealed record TopologyCheck : DrCheck
{
    /// <summary>Copies a result.</summary>
    [SetsRequiredMembers]
    public TopologyCheck(DrCheck check)
        : base(check) => Key = (check as TopologyCheck)?.Key ?? KeyOf(check);

    /// <summary>The finding; null for Pass.</summary>
    public string? Reason => Status == CheckStatus.Pass ? null : Finding;

    /// <summary>The key of the topology file that was compared; null if there is none.</summary>
    public string? Key { get; init; }

    private static string? KeyOf(DrCheck check) => check.Id.Split('.') switch
    {
        ["node", "reachable"] or ["patroni", "name"] => $"nodes.{check.Node}",
        ["node", "roles" or "machineId"] => $"nodes.{check.Node}.{check.Id["node.".Length..]}",
        [_, "members"] when check.Node is null => check.Status == CheckStatus.Fail ? null : "nodes",
        [_, "members"] => $"nodes.{check.Node}{(check.Actual == "absent" ? "" : ".address")}",
        ["pgbackrest", "dataDirectory"] => "postgres.dataDirectory",
        ["pgbackrest", "config", _] => "pgbackrest",
        ["node", ..] => null,
        _ => check.Id,
    };
}

/// <summary>A DrCheck of Debug-DrDeployment.</summary>
public sealed record DrFinding : DrCheck
{
    /// <summary>Copies a result.</summary>
    [SetsRequiredMembers]
    public DrFinding(DrCheck check)
        : base(check)
    {
    }

    /// <summary>The subject: the start of the id.</summary>
    public DrSubject? Subject => IdPart<DrSubject>(0);
}

/// <summary>A DrCheck of a restore drill.</summary>
public sealed record PgDrillCheck : DrCheck
{
    /// <summary>Copies a result.</summary>
    [SetsRequiredMembers]
    public PgDrillCheck(DrCheck check)
        : base(check)
    {
    }

    /// <summary>The subject: the end of the id.</summary>
    public PgDrillSubject? Subject =>
        Id == "drill.zabbix-start" ? PgDrillSubject.ZabbixStart : IdPart<PgDrillSubject>(1);

    /// <summary>The same as Finding.</summary>
    public string Detail => Finding;
}

/// <summary>The part of a repository that was checked.</summary>
public enum PgBackRestAspect
{
    /// <summary>What pgBackRest reports about the stanza.</summary>
    Info,

    /// <summary>The manifests of the backup sets.</summary>
    Manifest,

    /// <summary>The archived WAL.</summary>
    Wal,

    /// <summary>The content of every file.</summary>
    Content,
}
