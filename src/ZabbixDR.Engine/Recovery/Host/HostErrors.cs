using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Recovery.Host;

/// <summary>The errors of bringing hosts back.</summary>
internal static class HostErrors
{
    /// <error>Zabbix's audit log has no deletion of this host.</error>
    public static DrException DeletionUnknown(INode primary, string host) => DrException.Of(
        DrErrorKind.NotFound,
        primary.Name,
        $"Finding the deletion of host {host}",
        "Zabbix's audit log has no deletion of it",
        "Use the technical name of the host, and check its case. If the audit log is off, find the transaction: "
            + "Find-PgRecoveryTarget -After (Get-Date).AddHours(-2) -Table hosts. Then give its number with "
            + "-TargetXid. Nothing was changed.");

    /// <param name="primary">The primary.</param>
    /// <param name="host">The deleted host.</param>
    /// <param name="taken">The name that is taken: its own, or that of another one that was deleted with it.</param>
    /// <error>Zabbix has a host with this name.</error>
    public static DrException HostExists(INode primary, string host, string taken) => DrException.Of(
        DrErrorKind.Precondition,
        primary.Name,
        $"Finding the deletion of host {host}",
        $"there is a host with the name {taken}",
        "If it is a new one, rename it first. Nothing was changed.");
}
