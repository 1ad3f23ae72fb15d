using ZabbixDR.Engine.Nodes.Units;

namespace ZabbixDR.Engine.PgBackRest;

/// <summary>The units that run <c>pgbackrest server</c>. The packages bring one, and guides add their own.</summary>
internal static class TlsServerUnits
{
    private const string Search =
        "grep -lsE '^ExecStart=.*pgbackrest( .*)? server( |$)' /etc/systemd/system/*.service "
        + "/usr/lib/systemd/system/*.service";

    /// <summary>The one that runs, or else one that is enabled, or else the first; null if there is none.</summary>
    public static async Task<UnitProperties?> FindAsync(INode node, CancellationToken cancellation)
    {
        var search = new ObservingCommand("sh", "-c", Search) { AcceptedExitCodes = [0, 1, 2] };
        var files = (await node.RunAsync(search, cancellation).ConfigureAwait(false)).Lines;

        // With a umask of 077, only root can read the file of a unit. systemd still tells its state.
        string[] names =
        [
            .. files.Select(UnixPath.Name).Where(name => SafeName.Is(name)).Union(["pgbackrest.service"]),
        ];
        var units = await UnitProperties
            .ReadAsync(node, names, "Id,User,LoadState,ActiveState,UnitFileState", cancellation).ConfigureAwait(false);
        return units.Where(unit => unit["LoadState"] != "not-found").OrderBy(unit => unit["ActiveState"] != "active")
            .ThenBy(unit => unit["UnitFileState"] != "enabled").FirstOrDefault();
    }
}
