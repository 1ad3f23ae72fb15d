namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>The topology of the simulated deployment.</summary>
internal static class SimulatedTopology
{
    /// <summary>A node that does not answer.</summary>
    public const string Elsewhere = "zbx-b";

    public static DrTopology Of { get; } = new()
    {
        Name = "simulated",
        Path = "/simulated/zabbixdr.yaml",
        Access = new AccessSettings(),
        Sites = [new DrSite("A", null), new DrSite("B", null)],
        Nodes =
        [
            Node("etcd-1", "A", NodeRole.Etcd),
            Node("etcd-2", "B", NodeRole.Etcd),
            Node("etcd-3", "A", NodeRole.Etcd),
            Node("pg-a", "A", NodeRole.Postgres),
            Node("pg-b", "B", NodeRole.Postgres),
            Node(Elsewhere, "B", NodeRole.ZabbixServer),
        ],
        Postgres = new PostgresSettings { Version = 17 },
        PgBackRest = new PgBackRestSettings
        {
            Stanza = "zabbix-cluster",
            Repository = new RepositorySettings { Type = RepositoryType.Posix, Path = "/mnt/backup" },
        },
        Patroni = new PatroniSettings { Scope = "zabbix-cluster", Unit = SimulatedPatroni.Unit },
        Etcd = new EtcdSettings { Unit = SimulatedEtcd.Unit },
    };

    /// <summary>The same with two more Zabbix servers, which answer, and with the password of etcd's root.</summary>
    public static DrTopology WithZabbix { get; } = Of with
    {
        Nodes = [.. Of.Nodes, Node("zbx-1", "A", NodeRole.ZabbixServer), Node("zbx-2", "B", NodeRole.ZabbixServer)],
        Etcd = Of.Etcd! with { Password = Password() },
    };

    /// <summary>A single PostgreSQL server with Debian's unit, and a Zabbix server on another host.</summary>
    public static DrTopology SingleServer { get; } = Of with
    {
        Sites = [new DrSite("main", null)],
        Nodes = [Node("pg-a", "main", NodeRole.Postgres), Node("zbx-1", "main", NodeRole.ZabbixServer)],
        Postgres = Of.Postgres! with { Unit = SimulatedSingleServer.Unit },
        Patroni = null,
        Etcd = null,
    };

    private static SecretReference Password()
    {
        const string Variable = "ZABBIXDR_SIMULATED_ETCD_PASSWORD";
        Environment.SetEnvironmentVariable(Variable, "simulated");
        return new SecretReference(SecretSource.Env, Variable);
    }

    private static DrTopologyNode Node(string name, string site, NodeRole role) =>
        new(name, site, $"{name}.invalid", null, [role]);
}
