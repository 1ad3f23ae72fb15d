using System.Text.RegularExpressions;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.PointInTime.Examination;

/// <summary>
/// Recovered data whose schema is of another Zabbix version than the servers. A server refuses a newer schema. It
/// upgrades an older one, or refuses it in HA mode (zbx_db_check_version_and_upgrade in dbupgrade.c).
/// </summary>
/// <param name="Text">The difference and its effect.</param>
/// <param name="IsTotal">Whether no server fits.</param>
internal sealed partial record SchemaMismatch(string Text, bool IsTotal)
{
    /// <summary>Asks the installed programs for their versions.</summary>
    /// <returns>The versions, and a text for each server that has not told its own.</returns>
    public static async Task<((string Node, Version Version)[] Known, string[] Unread)> ReadInstalledAsync(
        IEnumerable<INode> servers, CancellationToken cancellation)
    {
        var command = new ObservingCommand("zabbix_server", "-V") { User = "root" };
        var answers = await Task.WhenAll(servers.Select(async node =>
        {
            var (said, failure) = await DrException.TryAsync(() => node.RunAsync(command, cancellation))
                .ConfigureAwait(false);
            var why = failure?.Finding ?? "zabbix_server -V reports no version";
            return (node.Name, Version: ParseRelease(said?.Output ?? ""), Why: why);
        })).ConfigureAwait(false);
        return (
            [.. answers.Where(one => one.Version is not null).Select(one => (one.Name, one.Version!))],
            [.. answers.Where(one => one.Version is null).Select(one => $"the Zabbix of {one.Name} ({one.Why})")]);
    }

    /// <summary>The major version in the output of -V; null for a prerelease, whose schema differs.</summary>
    public static Version? ParseRelease(string output) =>
        Release().Match(output) is { Success: true } match ? Version.Parse(match.Groups[1].Value) : null;

    /// <summary>Compares the schema with the servers, or with the schema in use if none has told its version.</summary>
    /// <param name="recovered">dbversion.mandatory of the recovered data.</param>
    /// <param name="inUse">That of the data in use.</param>
    /// <param name="installed">The versions of the servers.</param>
    /// <returns>Null if they fit, or nothing is known.</returns>
    public static SchemaMismatch? Find(
        int? recovered, int? inUse, IReadOnlyList<(string Node, Version Version)> installed)
    {
        if (recovered is not { } number)
        {
            return null;
        }

        var schema = ZabbixVersion.Of(number);
        var known = installed.Count == 0 && inUse is { } now
            ? [("the database in use", ZabbixVersion.Of(now))]
            : installed;
        var others = known.Where(server => server.Version != schema).ToList();
        var effect = others.Exists(server => server.Version > schema)
            ? "A newer server does not start on it in HA mode, and upgrades it otherwise"
            : "An older server does not start on it";
        var servers = string.Join(", ", others.Select(server => $"{server.Node} has {server.Version}"));
        return others.Count == 0
            ? null
            : new($"the recovered schema is that of Zabbix {schema} ({number}), and {servers}. {effect}",
                others.Count == known.Count);
    }

    /// <summary>The finding.</summary>
    public PgRecoveryFinding ToFinding() => Findings.Of("schema", Text);

    /// <error>The recovered data is from a different Zabbix version than the installed servers.</error>
    public DrException ZabbixSchemaDiffers(string? node) => DrException.Of(
        DrErrorKind.Precondition,
        node,
        "Comparing the recovered data with the Zabbix servers",
        Text,
        "The data was not put into service. Recover again with -LeaveZabbixStopped, then install the matching "
            + "version of Zabbix, and start it.");

    [GeneratedRegex(@"\(Zabbix\) ([0-9]{1,3}\.[0-9]{1,3})\.[0-9]+(?![0-9]|alpha|beta)")]
    private static partial Regex Release();
}
