namespace ZabbixDR.Engine.Nodes.Units;

/// <summary>Errors of units on a node.</summary>
internal static class UnitErrors
{
    /// <error>The node already has a transient unit with this name.</error>
    public static DrException UnitExists(string node, UnitReading there) => DrException.Of(
        DrErrorKind.Busy,
        node,
        $"Starting the unit {there.Name}",
        $"the node already has a unit with that name, which is {there.State}; nothing was started",
        "Monitor that unit. If it has finished and you do not need its result, remove it.");

    /// <error>A transient unit could not be started on the node.</error>
    public static DrException UnitNotStarted(string node, UnitRequest request, DrException cause) => DrException.Of(
        DrErrorKind.Remote,
        node,
        $"Starting the unit {request.Name}",
        cause.Message,
        $"Check that {request.Program} and the user {request.User} exist there."
            + $" Read the journal (journalctl -u {request.Name}).",
        cause);

    /// <error>A transient unit cannot be removed, because it is still running.</error>
    public static DrException UnitStillRuns(string node, UnitName name) => DrException.Of(
        DrErrorKind.Busy,
        node,
        $"Removing the unit {name}",
        "it is still running",
        "Wait for it to finish, or cancel it.");

    /// <error>The state of a transient unit cannot be read.</error>
    public static DrException UnitUnreadable(string node, UnitName name, string said) => DrException.Of(
        said.EndsWith("Permission denied", StringComparison.Ordinal) ? DrErrorKind.Permission : DrErrorKind.Remote,
        node,
        $"Reading the state of the unit {name}",
        said,
        "Check that all users can enter /var/lib/zabbixdr/units and the unit's folder in it, and can read the unit's"
            + " state files (modes 755, 711 and 644). Also check the storage.");
}
