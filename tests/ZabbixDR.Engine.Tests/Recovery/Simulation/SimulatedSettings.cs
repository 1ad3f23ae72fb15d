using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Recovery.Steps.Configuration;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>What apply-settings.sh does. The load balancer starts only with the kernel setting.</summary>
/// <remarks>The script itself runs on the lab, in SystemSettingsTests.</remarks>
internal static class SimulatedSettings
{
    public const string Firewall = "nftables.service";
    public const string LoadBalancer = "haproxy.service";
    private const string Setting = "/proc/sys/net/ipv4/ip_nonlocal_bind";
    private const string Rollback = "/run/zabbixdr-rollback";

    public static IReadOnlyList<SystemSetting> All { get; } = SystemSetting.Of(["/etc/sysctl.d/vip.conf"], [Firewall]);

    public static bool AreInEffect(SimulatedNode node) =>
        node.Files.Has(Setting) && node.Units[Firewall] is { IsActive: true, IsEnabled: true };

    public static bool CanStart(SimulatedNode node, string unit) => unit != LoadBalancer || node.Files.Has(Setting);

    /// <summary>A new connection. Behind a firewall that refuses it, it succeeds only after the rollback.</summary>
    public static void Connect(SimulatedNode node)
    {
        if (node.IsLostAtNewLogin)
        {
            node.IsLostAtNewLogin = false;
            node.PowerOff();
            throw node.Silence;
        }

        if (node.FirewallLocksOut && node.Units.GetValueOrDefault(Firewall) is { IsActive: true } firewall)
        {
            firewall.IsActive = !node.Files.Has(Rollback);
            node.Files.Remove(Rollback);
            throw DrException.Of(DrErrorKind.Unreachable, node.Name, "Connecting", "no answer", "Check it.");
        }
    }

    public static CommandResult Compare(SimulatedNode node, string[] setting) =>
        new(setting is ["KernelSettings", ..] && node.Files.Has(Setting) && !node.Files.Has(Rollback) ? 0 : 1, "", "");

    public static CommandResult Run(SimulatedNode node, string[] arguments)
    {
        node.Deployment.Life.Point();
        if (arguments is ["keep"])
        {
            var isPending = node.Files.Has(Rollback);
            node.Files.Remove(Rollback);
            return new CommandResult(isPending ? 0 : 1, "", "");
        }

        node.Files.Write(Rollback, "");
        node.Deployment.Life.Point();
        switch (arguments)
        {
            case ["Firewall", var unit]:
                node.Units.TryAdd(unit, new SimulatedUnit(unit) { IsEnabled = false });
                return SimulatedSystemctl.Run(node, ["restart", unit]);
            case ["KernelSettings", ..] when node.IsKernelReadOnly:
                return new CommandResult(1, "net.ipv4.ip_nonlocal_bind is 0 instead of 1\n", "");
            case ["KernelSettings", ..]:
                node.Files.Write(Setting, "1");
                return SimulatedLooks.Ok();
            default:
                throw new UnknownToSimulationException($"the settings {arguments[0]}");
        }
    }
}
