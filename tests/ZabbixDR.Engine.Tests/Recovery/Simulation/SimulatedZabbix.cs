namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>Zabbix servers in HA mode. The first is active; a standby takes over once the active one stops.</summary>
internal sealed class SimulatedZabbix(IReadOnlyList<SimulatedNode> servers, SimulatedDeployment world)
{
    public const string Unit = "zabbix-server.service";
    public const string ConfigFile = "/etc/zabbix/zabbix_server.conf";

    public IReadOnlyList<SimulatedNode> Servers => servers;

    public SimulatedNode? Active { get; private set; } = servers is [var first, ..] ? first : null;

    /// <summary>The hook of a script that waits for the active server to stop.</summary>
    public Action? OnStop { get; set; }

    /// <summary>A server has stopped, and has lost its caches.</summary>
    public void Stopped(SimulatedNode node)
    {
        if (Active == node)
        {
            Active = null;
            OnStop?.Invoke();
        }
    }

    public void Started(SimulatedNode node)
    {
        if (world.Patroni.Primaries.Count == 0 && !world.HasSecondFault)
        {
            world.Violate($"Zabbix was started on {node.Name} before a primary");
        }
    }

    /// <summary>The table ha_node. A takeover shows only at the next reading, so a run must wait for it.</summary>
    public IReadOnlyList<ZabbixHaNode> ReadHaNodes(string from)
    {
        List<ZabbixHaNode> nodes =
        [
            .. servers.Select(server => new ZabbixHaNode
            {
                Name = server.Name,
                Address = server.Definition.Address,
                Port = 10051,
                Status = StatusOf(server),
                LastAccess = Clock.Now,
                Age = TimeSpan.Zero,
                FailoverDelay = TimeSpan.FromMinutes(1),
                ReadFrom = from,
            }),
        ];
        TakeOver();
        return nodes;
    }

    public void TakeOver()
    {
        if (world.Patroni.Primaries.Count > 0)
        {
            Active ??= servers.FirstOrDefault(server => server.Units[Unit].IsActive);
        }
    }

    private ZabbixHaStatus StatusOf(SimulatedNode server) => server switch
    {
        _ when server == Active => ZabbixHaStatus.Active,
        _ when server.Units[Unit].IsActive => ZabbixHaStatus.Standby,
        _ => ZabbixHaStatus.Stopped,
    };
}
