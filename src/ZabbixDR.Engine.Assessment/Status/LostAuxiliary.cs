using ZabbixDR.Engine.Configuration.Services;

namespace ZabbixDR.Engine.Status;

/// <summary>A service beside the roles does not work: a load balancer, a web server or a proxy.</summary>
internal static class LostAuxiliary
{
    private static readonly CmdletCall s_listArchives = new("Get-DrConfigurationBackup");

    /// <summary>
    /// No Zabbix server is active although one runs, and a load balancer does not work. That comes first: the log of
    /// Zabbix would only say that it cannot connect. Without a quorum, the primary is about to stop.
    /// </summary>
    public static ScenarioDraft? StopsMonitoring(Situation now)
    {
        var state = now.State;
        if (state is not { Primary.HaNodes.Value: not null, Zabbix.Active: null, Etcd.HasQuorum: not false }
            || !state.Nodes.Any(node => node.Service(NodeRole.ZabbixServer) is { IsStopped: false }))
        {
            return null;
        }

        return Down(now, AuxiliaryReading.IsLoadBalancer)
            ?? (state.Nodes.Any(node => node.LostCompanions.Any(AuxiliaryReading.IsLoadBalancer))
                ? LostPart.NewHosts(now)
                : null);
    }

    public static ScenarioDraft? Evaluate(Situation now) => Down(now, _ => true) ?? WithoutArchive(now);

    /// <summary>A node whose services nothing defines may be a new, empty host.</summary>
    public static ScenarioDraft? NotKnown(Situation now)
    {
        var node = now.State.Nodes.FirstOrDefault(one =>
            HostServices.HasNoServer(one.Node.Roles) && one.Companions.Value is { Services: [], Archive: null });
        var title = $"{node} runs no known service and has no archive here, so it is not known whether it is empty";
        return node is null ? null : now.Scenario(title, IfYouWait.Unknown, now.LossNow()) with
        {
            Decision = now.State.Topology.Configuration is null
                ? $"Check the services on {node}. Then add the configuration section to the topology file, connect "
                    + "again, and run Backup-DrConfiguration."
                : $"Check the services on {node}, and that this account can read configuration.directory and "
                    + "configuration.key. If there is no archive yet, make one with Backup-DrConfiguration.",
            Next = now.State.Topology.Configuration is null ? NextCommand.TestNode(node.Name) : s_listArchives,
        };
    }

    /// <summary>The other explanation for services that a host lacks; null if no host lacks any.</summary>
    public static string? IfRemoved(IEnumerable<NodeReading> nodes)
    {
        // A host that has lost a role too is a new one. Its loss must not be accepted.
        var lacking = nodes.Where(node => node.Companions.Value is { Lost: [_, ..] } or { LostWithoutArchive: [_, ..] })
            .Where(node => !node.Node.Roles.Any(node.IsBareFor))
            .Select(node => node.Name).ToList();
        return lacking.Count == 0
            ? null
            : $"If you have removed these services on purpose, run {LostServices.Accept(lacking)}.";
    }

    private static ScenarioDraft? Down(Situation now, Func<string, bool> isMeant)
    {
        // A host that needs a rebuild gets all its services started by it.
        var (node, service) = now.State.Nodes.Except(now.Bare)
            .SelectMany(node => node.Companions.Value?.Down ?? [], (node, service) => (node, service))
            .FirstOrDefault(one => isMeant(one.service.Unit));
        if (service is null)
        {
            return null;
        }

        var what = service.IsLooping ? "keeps restarting" : "is not running";
        var scenario = now.Scenario($"{service.Unit} on {node} {what}", IfYouWait.NoRecovery, now.LossNow()) with
        {
            Cause = Causes.Join(Causes.OfDisk(now.State, node.Name), Causes.Of(node.Name, service)),
            Note = $"If {node} no longer needs it, disable the unit, and run {LostServices.Accept([node.Name])}.",
        };
        var remedy = Causes.RemedyOf(service.Error.Value?.Kind, node.Name);
        return LostService.Of(now, node.Name, service, remedy, failure: null, scenario);
    }

    private static ScenarioDraft? WithoutArchive(Situation now)
    {
        if (now.State.Nodes.FirstOrDefault(one => one.Companions.Value?.LostWithoutArchive is [_, ..]) is not { } node)
        {
            return null;
        }

        var repair = LostServices.Rebuild(node.Name);
        var units = string.Join(", ", node.Companions.Value!.LostWithoutArchive);
        var title = $"{node} has lost {units}, and no archive here has them";
        return now.Scenario(title, IfYouWait.NoRecovery, now.LossNow()) with
        {
            Decision = $"Find an older copy, and pass its Location to -ArchivePath of {repair}. "
                + "Or set the services up by hand.",
            Next = s_listArchives,
            Note = IfRemoved([node]),
        };
    }
}
