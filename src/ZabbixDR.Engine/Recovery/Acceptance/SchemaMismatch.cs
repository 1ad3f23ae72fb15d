using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Configuration.Packages;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Acceptance;

/// <summary>
/// Recovered data whose schema is of another Zabbix version than the servers. A server refuses a newer schema. It
/// upgrades an older one, or refuses it in HA mode (zbx_db_check_version_and_upgrade in dbupgrade.c).
/// </summary>
/// <param name="Schema">The version of the schema.</param>
/// <param name="Others">The servers of another version.</param>
/// <param name="IsTotal">Whether no server fits.</param>
internal sealed partial record SchemaMismatch(
    Version Schema, IReadOnlyList<(string Node, Version Version)> Others, bool IsTotal)
{
    public bool IsUpgrade => Others.Any(server => server.Version > Schema);

    public string Text => $"the recovered data has {this}";

    // The patches between two releases have an odd minor version.
    public bool IsHalfway => Schema.Minor % 2 == 1;

    /// <summary>Asks the installed programs for their versions.</summary>
    /// <returns>The versions, and a text for each server that has not told its own.</returns>
    public static async Task<((string Node, Version Version)[] Known, string[] Unread)> ReadInstalledAsync(
        DrTopology topology, IEnumerable<INode> servers, CancellationToken cancellation)
    {
        var unit = new NodePaths(topology, PlatformLayout.Debian).ZabbixServerUnit;
        var command = SchemaFit.VersionCommand(unit, otherwise: "zabbix_server") with { User = "root" };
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

    /// <summary>
    /// A running server outlives the upgrade of its package, and its restart then upgrades the database. Call this
    /// before a restart that has another purpose. What cannot be read does not prevent it.
    /// </summary>
    /// <exception cref="DrException"><c>ZabbixRestartRefused</c>.</exception>
    public static async Task RequireNoUpgradeAsync(DeploymentSession deployment, INode server, CancellationToken stop)
    {
        var (installed, _) = await ReadInstalledAsync(deployment.Topology, [server], stop).ConfigureAwait(false);
        var (schema, _) = await DrException.TryAsync(async () =>
        {
            var primary = await FindPrimary.RunAsync(deployment, stop).ConfigureAwait(false);
            return await ZabbixVersion.ReadAsync(deployment.Postgres, primary.Node, stop).ConfigureAwait(false);
        }).ConfigureAwait(false);
        if (Find(schema, installed) is { IsUpgrade: true, IsHalfway: false } mismatch)
        {
            throw mismatch.ZabbixRestartRefused(server.Name);
        }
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
        var known = installed.Count == 0 && inUse is { } now
            ? [("the database in use", ZabbixVersion.Of(now))]
            : installed;
        return Find(recovered is { } number ? ZabbixVersion.Of(number) : null, known);
    }

    public static SchemaMismatch? Find(Version? schema, IReadOnlyList<(string Node, Version Version)> installed) =>
        schema is not null && installed.Where(server => server.Version != schema).ToList() is [_, ..] others
            ? new(schema, others, others.Count == installed.Count)
            : null;

    /// <summary>Before the data is restored, only the old host's package tells its schema.</summary>
    public static SchemaMismatch? OfPackages(string node, IEnumerable<string> old, IEnumerable<string> now)
    {
        return ServerIn(now) is { } installed ? Find(ServerIn(old), [(node, installed)]) : null;

        static Version? ServerIn(IEnumerable<string> packages) => Package.In(packages)
            .Where(one => one.Name.Contains("zabbix-server-pgsql", StringComparison.Ordinal) && one.Major is not null)
            .Select(one => Version.Parse(one.Major!.Split(':')[^1].TrimEnd('.'))).FirstOrDefault();
    }

    public override string ToString()
    {
        var schema = IsHalfway ? $"an unfinished upgrade of Zabbix ({Schema})" : $"Zabbix {Schema}";
        var servers = string.Join(", ", Others.Select(server => $"{server.Node} has {server.Version}"));
        var effect = IsUpgrade
            ? "A newer server does not start on it in HA mode, and upgrades it otherwise"
            : "An older server does not start on it";
        return $"the schema of {schema}, and {servers}. {effect}";
    }

    public PgRecoveryFinding ToFinding() => Findings.Of("schema", Text);

    /// <error>The recovered data is from a different Zabbix version than the installed servers.</error>
    public DrException ZabbixSchemaDiffers(string? node) => DrException.Of(
        DrErrorKind.Precondition,
        node,
        "Comparing the recovered data with the Zabbix servers",
        Text,
        "The data was not put into service. Recover again with -LeaveZabbixStopped, then install the matching "
            + "version of Zabbix, and start it.");

    /// <error>The installed Zabbix server would upgrade the schema, and nobody has agreed to that.</error>
    public DrException ZabbixWouldUpgrade(string? node, string remedy) => DrException.Of(
        DrErrorKind.Precondition, node, "Comparing Zabbix with its schema", $"the database has {this}", remedy);

    /// <error>A new host has another major version of Zabbix than the database in use.</error>
    public DrException ZabbixServerDiffers() => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        "Comparing the new hosts with the database",
        $"the database has {this}",
        (IsHalfway
            ? "Roll that upgrade back, install the old version there, and repeat the command: see zabbix-upgrade.md."
            : $"Install Zabbix {Schema} there, and repeat the command. Upgrade Zabbix only after the rebuild."));

    /// <error>Zabbix was not restarted, because the installed server would upgrade the database.</error>
    private DrException ZabbixRestartRefused(string node) => DrException.Of(
        DrErrorKind.Precondition,
        node,
        "Restarting Zabbix",
        $"the database has {this}",
        $"It was not restarted. Install Zabbix {Schema} again, or upgrade on purpose: see zabbix-upgrade.md.");

    [GeneratedRegex(@"\(Zabbix\) ([0-9]{1,3}\.[0-9]{1,3})\.[0-9]+(?![0-9]|alpha|beta)")]
    private static partial Regex Release();
}
