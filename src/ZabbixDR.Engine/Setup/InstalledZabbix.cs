using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Setup;

/// <summary>The Zabbix server of a host, as its own files describe it.</summary>
/// <param name="Settings">Its unit and its file, where they are not the defaults.</param>
/// <param name="Startup">Its configuration.</param>
internal sealed record InstalledZabbix(ZabbixSettings Settings, ZabbixStartup Startup)
{
    private const string HasAddress = """PATH=$PATH:/usr/sbin:/sbin; ip -o address show to "$1" """;

    /// <summary>Where it connects. A Unix socket counts as localhost.</summary>
    public IReadOnlyList<DatabaseAddress> Databases =>
        Startup.Databases is [_, ..] listed ? listed : [new("localhost", Startup.Login(null).Port)];

    /// <summary>
    /// Finds the one that runs or starts with the host; null if there is none. A database host often has the package
    /// only for its SQL files.
    /// </summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<InstalledZabbix?> FindAsync(INode node, PlatformLayout layout, CancellationToken stop)
    {
        var service = await RunningService.FindAsync(node, "zabbix_server", stop).ConfigureAwait(false);
        var (unit, path) =
            (service?.Unit ?? layout.ZabbixServerUnit, service?.File(".conf") ?? layout.ZabbixServerConfigFile);
        var shown = await UnitProperties.ReadAsync(node, unit, "UnitFileState", stop).ConfigureAwait(false);
        if ((service is null && shown["UnitFileState"] != "enabled")
            || await ZabbixServerFile.ReadAsync(node, path, stop).ConfigureAwait(false) is not { } file)
        {
            return null;
        }

        var settings = new ZabbixSettings
        {
            ServerUnit = DiscoveredDeployment.UnlessDefault(unit, layout.ZabbixServerUnit),
            ServerConfigFile = DiscoveredDeployment.UnlessDefault(path, layout.ZabbixServerConfigFile),
        };
        return new(settings, new(await UnitDefinition.ReadAsync(node, unit, stop).ConfigureAwait(false), path, file));
    }

    /// <summary>Whether a name or an address stands for the node itself, when it is used there.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<bool> IsOwnAsync(INode node, string host, CancellationToken stop)
    {
        var addresses = await NameLookup.ReadAsync(node, host, TimeSpan.FromSeconds(30), stop).ConfigureAwait(false);
        foreach (var address in addresses.Distinct())
        {
            var search = new ObservingCommand("sh", "-c", HasAddress, "zabbixdr", address);
            if (!DiscoveredHosts.IsRemote(address)
                || (await node.RunAsync(search, stop).ConfigureAwait(false)).Output.Length > 0)
            {
                return true;
            }
        }

        return host == "localhost";
    }
}
