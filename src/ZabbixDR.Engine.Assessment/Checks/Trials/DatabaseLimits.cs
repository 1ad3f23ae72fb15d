using System.Text.RegularExpressions;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Checks.Trials;

/// <summary>
/// The versions of PostgreSQL and TimescaleDB that Zabbix accepts. They change between its minor releases, and it
/// checks them only when it starts. It then records them in dbversion_status (zbx_db_version_json_create).
/// </summary>
/// <param name="Status">The JSON that Zabbix has recorded. It has TimescaleDB only if Zabbix uses it.</param>
/// <param name="Postgres">The version of the running server.</param>
/// <param name="Timescale">The extension; null without it.</param>
internal sealed record DatabaseLimits(string Status, string Postgres, PgExtension? Timescale)
{
    /// <summary>Whether the server has AllowUnsupportedDBVersions=1.</summary>
    public bool AllowsUnsupported { get; init; }

    public bool IsRecorded => Limit("PostgreSQL", "max_version") is not null;

    public RefusedVersion? Refused => Against("PostgreSQL", Postgres) ?? Against("TimescaleDB", Timescale?.Version);

    /// <summary>What ALTER EXTENSION UPDATE would cause.</summary>
    public RefusedVersion? RefusedAfterUpdate => Against("TimescaleDB", Timescale?.Packaged);

    /// <exception cref="DrException">Those of <see cref="PostgresErrors.From"/>.</exception>
    public static async Task<DatabaseLimits> ReadAsync(PostgresSession session, CancellationToken stop)
    {
        var status = await ZabbixSchema.FindAsync(session, stop).ConfigureAwait(false) is { } schema
            ? await ZabbixDatabase.ReadSettingAsync(session, schema, "dbversion_status", stop).ConfigureAwait(false)
            : null;
        var software = await DatabaseSoftware.ReadAsync(session, stop).ConfigureAwait(false);
        var timescale = software.Extensions.FirstOrDefault(one => one.Name == "timescaledb");
        return new(status ?? "", session.Connection.ServerVersion.Split(' ')[0], timescale);
    }

    // Below min_version, AllowUnsupportedDBVersions does not help a server.
    private RefusedVersion? Against(string software, string? version)
    {
        var (newest, oldest) = (Limit(software, "max_version"), Limit(software, "min_version"));
        var supported = Limit(software, "min_supported_version") ?? oldest;
        return (Compare(version, oldest), Compare(version, supported), Compare(version, newest)) switch
        {
            ( < 0, _, _) => new(software, version!, supported!, IsTooNew: false, CanBeAllowed: false),
            _ when AllowsUnsupported => null,
            (_, < 0, _) => new(software, version!, supported!, IsTooNew: false, CanBeAllowed: true),
            (_, _, > 0) => new(software, version!, newest!, IsTooNew: true, CanBeAllowed: true),
            _ => null,
        };
    }

    private string? Limit(string software, string name) =>
        Regex.Match(
            Status,
            $$"""(?i)"database": ?"{{software}}"[^{}]*"{{name}}": ?"([0-9][0-9.x]*)""",
            RegexOptions.CultureInvariant) is
        { Success: true } found ? found.Groups[1].Value : null;

    // A limit of 18.x or 2.23 includes all releases that begin with its numbers.
    private static int Compare(string? version, string? limit) =>
        Numbers(version).Zip(Numbers(limit), (own, other) => own.CompareTo(other)).FirstOrDefault(order => order != 0);

    private static IEnumerable<int> Numbers(string? version) =>
        Regex.Matches(version ?? "", "[0-9]{1,6}").Select(part => int.Parse(part.Value, CultureInfo.InvariantCulture));
}
