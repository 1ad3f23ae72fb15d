using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Runs.Blocks;

/// <summary>
/// Prevents the start of a service by a reboot, by systemd or by a person. A running service is not affected. The fence
/// is a drop-in of the unit, which asserts that the drop-in itself does not exist (systemd.unit(5), AssertPathExists=).
/// A mask would hide how the unit starts its program, which a later run must read. systemd also refuses to mask a unit
/// file under /etc/systemd/system.
/// </summary>
internal static class ServiceBlock
{
    private const string Reload = "systemctl daemon-reload";

    // Replaces the file atomically, like AtomicFile, so that systemd never reads an incomplete one.
    private const string SetScript =
        """
        set -eu
        fence=$1 text=$2
        umask 022
        mkdir -p -- "${fence%/*}"
        printf '%s' "$text" >"$fence.part"
        sync -- "$fence.part"
        mv -fT -- "$fence.part" "$fence"
        sync -- "${fence%/*}"
        exec systemctl daemon-reload
        """;

    private const string LiftScript =
        """
        set -eu
        rm -f -- "$1" "$1.part"
        systemctl daemon-reload
        shift
        exec "$@"
        """;

    private const string DisableScript =
        """
        set -eu
        unit=$1 file=$2 text=$3 always=$4
        [ -n "$always" ] || [ "$(systemctl is-enabled -- "$unit")" = enabled ] || exit 0
        umask 022
        printf '%s' "$text" >"$file"
        systemctl --quiet disable -- "$unit"
        exec sync -f -- "$file"
        """;

    /// <summary>The path of a unit's fence.</summary>
    public static string PathFor(string unit) => $"{FolderFor(unit)}/zabbixdr-fence.conf";

    /// <summary>The commands that set the fence, for a plan.</summary>
    public static IEnumerable<string> SetCommands(string unit) =>
        [$"(write) {PathFor(unit)}: AssertPathExists=!{PathFor(unit)}", Reload];

    /// <summary>The commands that remove the fence, for a plan.</summary>
    public static IEnumerable<string> LiftCommands(string unit) =>
        [.. StartConfBlock.LiftCommands(unit), $"rm -f -- {PathFor(unit)}", Reload];

    public static IEnumerable<string> DisableCommands(string unit) =>
        [$"(write) {EnablerFor(unit)}: the next start enables the unit", $"systemctl disable {unit}"];

    /// <summary>
    /// Keeps a reboot from starting a fenced service. A script may later run only systemctl start, and expect the
    /// service after each boot. So a drop-in enables the unit again at that start, and removes itself.
    /// </summary>
    public static Task DisableUntilStartAsync(IChangingNode node, string unit, bool always, CancellationToken stop)
    {
        var path = EnablerFor(unit);
        var text = "# ZabbixDR has disabled this unit until its next start (-LeaveZabbixStopped).\n[Service]\n"
            + $"ExecStartPost=-+/bin/sh -c 'systemctl --quiet enable %n && rm -f {path} && {Reload}'\n";
        var disable = Script($"the disabling of {unit}", DisableScript, unit, path, text, always ? "y" : "");
        return node.RunAsync(disable, stop);
    }

    /// <summary>Reads the state of the fence.</summary>
    public static async Task<ServiceBlockState> LookAsync(INode node, string unit, CancellationToken cancellation) =>
        (await ReadWithUnitAsync(node, unit, cancellation).ConfigureAwait(false)).Fence;

    /// <summary>Reads which run has set the fence; null if there is no fence.</summary>
    public static async Task<UnitBlock?> ReadBlockAsync(
        INode node, NodeRole role, string unit, CancellationToken cancellation)
    {
        var path = PathFor(unit);
        var (text, failure) = await ReadAsync(user: null).ConfigureAwait(false);
        if (failure is not null)
        {
            // Under a strict umask, only root can enter the folder. systemd tells everybody which files it has read.
            var shown = failure.Kind == DrErrorKind.Permission
                ? await UnitProperties.ReadAsync(node, unit, "DropInPaths", cancellation).ConfigureAwait(false)
                : throw failure;
            text = shown["DropInPaths"].Contains(path, StringComparison.Ordinal)
                ? (await ReadAsync("root").ConfigureAwait(false)).Value ?? ""
                : null;
        }

        var run = text?.Split(' ') is ["#", "Fenced", "by", "run", var id, ..] && SafeName.Is(id) ? id : null;
        return text is null ? null : new UnitBlock(node.Name, role, unit, run);

        Task<(string? Value, DrException? Failure)> ReadAsync(string? user) =>
            DrException.TryAsync(() => NodeFiles.ReadTextAsync(node, path, cancellation, user));
    }

    /// <summary>Reads the fence and its service at the same time. It does not notice a frozen service.</summary>
    public static async Task<(ServiceBlockState Fence, UnitReport Report)> ReadWithUnitAsync(
        INode node, string unit, CancellationToken cancellation)
    {
        // Every user can read the directories of systemd's units.
        var file = NodeFiles.StatAsync(node, PathFor(unit), cancellation, user: null);
        var showing = UnitProperties.ReadAsync(node, unit, "NeedDaemonReload,ActiveState,MainPID", cancellation);
        await Task.WhenAll(file, showing).ConfigureAwait(false);
        var (isThere, shown) = (await file.ConfigureAwait(false) is not null, await showing.ConfigureAwait(false));
        return (new(isThere, shown["NeedDaemonReload"] != "yes"), new(shown["ActiveState"], shown.MainPid, false));
    }

    /// <summary>Sets the fence, and makes systemd load it.</summary>
    /// <param name="unit">The service.</param>
    /// <param name="run">The run's id.</param>
    /// <param name="why">The reason, for a person who finds the file. It must be one line.</param>
    public static Task SetAsync(IChangingNode node, string unit, string run, string why, CancellationToken cancellation)
    {
        var path = PathFor(unit);
        var text = $"# Fenced by run {run} of ZabbixDR: {why}\n[Unit]\nAssertPathExists=!{path}\n";
        return node.RunAsync(Script($"the block of {unit}", SetScript, path, text), cancellation);
    }

    /// <summary>Removes the fence if it exists, and makes systemd reload the unit.</summary>
    public static async Task LiftAsync(IChangingNode node, string unit, CancellationToken cancellation)
    {
        await StartConfBlock.LiftAsync(node, unit, cancellation).ConfigureAwait(false);
        await node.RunAsync(Script($"the removal of the block of {unit}", LiftScript, PathFor(unit)), cancellation)
            .ConfigureAwait(false);
    }

    /// <summary>The same, and then another command of root's, in one round trip.</summary>
    public static ChangingCommand LiftBefore(string unit, ChangingCommand next) => Script(
        $"the removal of the block, and {next}", LiftScript, [PathFor(unit), next.Program, .. next.Arguments]);

    private static ChangingCommand Script(string title, string script, params string[] arguments) =>
        new("sh", ["-c", script, "zabbixdr", .. arguments]) { User = "root", Title = title };

    private static string EnablerFor(string unit) => $"{FolderFor(unit)}/zabbixdr-enable.conf";

    // systemctl accepts a service's name without its suffix, but systemd reads only the folder with it.
    private static string FolderFor(string unit) =>
        $"/etc/systemd/system/{unit}{(unit.EndsWith(".service", StringComparison.Ordinal) ? "" : ".service")}.d";
}

/// <summary>The state of a unit's fence.</summary>
/// <param name="IsThere">Whether the file exists.</param>
/// <param name="IsRead">Whether systemd has loaded the current files of the unit.</param>
internal sealed record ServiceBlockState(bool IsThere, bool IsRead)
{
    /// <summary>Whether the fence prevents the start of the unit.</summary>
    public bool Holds => IsThere && IsRead;

    /// <summary>Whether the unit can start again.</summary>
    public bool IsLifted => !IsThere && IsRead;
}
