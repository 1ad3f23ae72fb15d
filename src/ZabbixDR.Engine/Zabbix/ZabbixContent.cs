namespace ZabbixDR.Engine.Zabbix;

/// <summary>What Zabbix's tables contain in a recovered database.</summary>
/// <param name="Version">The version of the schema (dbversion.mandatory).</param>
/// <param name="Hosts">The number of rows in table hosts: hosts, templates and proxies.</param>
/// <param name="Items">The number of rows in table items.</param>
/// <param name="Newest">The time of the newest value; null if there is none.</param>
internal sealed record ZabbixContent(string Version, string Hosts, string Items, DateTimeOffset? Newest)
{
    /// <summary>Lets the owner of Zabbix's tables log in, in a copy that accepts writes.</summary>
    public const string AdmitOwner =
        "DO $$ DECLARE role name; BEGIN FOR role IN "
        + "SELECT rolname FROM pg_class JOIN pg_roles ON pg_roles.oid = relowner "
        + "WHERE relname = 'dbversion' AND NOT rolcanlogin AND rolname !~ '^pg_' "
        + "LOOP EXECUTE format('ALTER ROLE %I LOGIN', role); END LOOP; END $$";

    /// <summary>A recovery that has stopped just before a transaction's commit still has its locks.</summary>
    public const string ShortWaits = "SET lock_timeout = '3s'";

    /// <summary>The SQLSTATE if a table is locked. The message may be in any language.</summary>
    public const string IsLocked = "55P03";

    /// <summary>The finding if there is no <see cref="ZabbixSchema.Owner"/>.</summary>
    public const string NotThere = "has none of Zabbix's tables, or their owner may not log in";

    /// <summary>The code by which the error of an SQL script for that case is recognized in psql's output.</summary>
    public const string MissingCode = $"[{nameof(ZabbixTablesMissing)}]";

    // An agent's clock may be ahead of the database's.
    private static readonly TimeSpan s_tolerance = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The query for <see cref="Parse"/>, on one line. It counts the rows of two tables, and looks for the newest value
    /// for at most 30 s. Run it as the owner, with Zabbix's schema as search_path.
    /// </summary>
    public static string Query { get; } =
        $"{ShortWaits}; {EmbeddedText.ReadAsLine("newest-value.sql")}; SELECT (SELECT mandatory FROM dbversion), "
        + "(SELECT count(*) FROM hosts), (SELECT count(*) FROM items), current_setting('zabbixdr.newest')";

    /// <summary>Whether the search for the newest value ran out of time, so that there may be a newer one.</summary>
    public bool MayHaveNewer { get; init; }

    /// <summary>The values with names for display.</summary>
    public IEnumerable<KeyValuePair<string, string>> ByName =>
    [
        new("dbversion", Version),
        new("hosts", Hosts),
        new("items", Items),
        new("newest value", Newest is { } newest ? $"{newest.UtcDateTime:u}{OrLater}" : "none"),
    ];

    private string OrLater => MayHaveNewer ? " or later" : "";

    /// <summary>Reads the line that psql prints, with fields separated by vertical bars.</summary>
    /// <exception cref="DrException"><c>ContentUnreadable</c>.</exception>
    public static ZabbixContent Parse(string line) =>
        line.Split('|') is [var version, var hosts, var items, var seconds, .. var rest]
            && rest is [] or ["unfinished"]
            && int.TryParse(seconds, CultureInfo.InvariantCulture, out var newest)
            ? new ZabbixContent(version, hosts, items, newest == 0 ? null : DateTimeOffset.FromUnixTimeSeconds(newest))
            {
                MayHaveNewer = rest.Length > 0,
            }
            : throw ContentUnreadable();

    /// <summary>A warning if the newest value is later than a target time; null if it is not.</summary>
    public string? WhyBeyond(RecoveryTarget target)
    {
        var isBeyond = target.AsTime is { } time && Newest > time + s_tolerance;
        return isBeyond
            ? $"The newest value is from {Newest!.Value.UtcDateTime:u}, which is after the target. "
                + "Either a monitored host's clock is ahead, or this is not the requested state."
            : null;
    }

    /// <summary>The error for a database without Zabbix's tables.</summary>
    /// <param name="node">The node of the server.</param>
    /// <error>The database has none of Zabbix's tables, or their owner may not log in.</error>
    public static DrException ZabbixTablesMissing(INode node, string database) => DrException.Refusal(
        DrErrorKind.InvalidData,
        node.Name,
        $"Reading database {database}",
        $"it {NotThere}",
        "Check postgres.database in the topology file.");

    /// <error>Zabbix's tables do not have the expected form.</error>
    // The tables' owner could put views in their place.
    private static DrException ContentUnreadable() => DrException.Of(
        DrErrorKind.InvalidData,
        null,
        "Reading the content of Zabbix's database",
        "the result does not have the form of Zabbix's tables",
        "Check these tables: dbversion, hosts, items, history and history_uint.");
}
