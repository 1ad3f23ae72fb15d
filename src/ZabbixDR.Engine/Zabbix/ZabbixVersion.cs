using System.Data.Common;

namespace ZabbixDR.Engine.Zabbix;

/// <summary>The version of Zabbix's database schema, and whether the module's SQL is written for it.</summary>
internal static class ZabbixVersion
{
    /// <summary>The known versions, for a message.</summary>
    public const string Known = "6.0 to 8.0";

    private static readonly Version s_oldest = new(6, 0);
    private static readonly Version s_newest = new(8, 0);

    /// <summary>The version for dbversion.mandatory: 7000000 is 7.0, and 6040000 is 6.4.</summary>
    public static Version Of(int mandatory) =>
        new(Math.Max(mandatory, 0) / 1_000_000, Math.Max(mandatory, 0) / 10_000 % 100);

    /// <summary>An odd minor version is the schema of a prerelease, which changes from build to build.</summary>
    public static bool IsKnown(Version version) =>
        version >= s_oldest && new Version(version.Major, version.Minor) <= s_newest && version.Minor % 2 == 0;

    /// <summary>Why the module does not write to the tables of a version; null if it does.</summary>
    public static string? WhyUnknown(Version version) => version switch
    {
        _ when IsKnown(version) => null,
        _ when version.Minor % 2 == 1 => $"the schema is {version}, which is a prerelease or an unfinished upgrade",
        _ => $"the schema is {version}, but this version of ZabbixDR knows the tables of {Known}",
    };

    /// <summary>Reads it on a server; null if the database has no tables of Zabbix.</summary>
    /// <exception cref="DrException">Those of <see cref="PostgresClient"/>.</exception>
    public static Task<Version?> ReadAsync(PostgresClient postgres, INode node, CancellationToken cancellation)
    {
        return postgres.ReadInAsync(node, null, QueryAsync, cancellation);

        async Task<Version?> QueryAsync(PostgresSession session, CancellationToken stop)
        {
            var rows = await ZabbixSchema.FindAsync(session, stop).ConfigureAwait(false) is { } schema
                ? await session
                    .CopyAsync($"{schema.Quoted}.dbversion", "mandatory", row => row.Read<int>(), stop)
                    .ConfigureAwait(false)
                : [];
            return rows is [var mandatory] ? Of(mandatory) : null;
        }
    }

    /// <summary>
    /// Refuses to write to the tables of an unknown version. A missing or damaged table is not refused: it may be a
    /// part of what is to be repaired. Any other failure leaves the version unchecked, and is thrown.
    /// </summary>
    /// <param name="postgres">The client.</param>
    /// <param name="node">A server with the database.</param>
    /// <param name="instead">What the user can do instead, as a sentence.</param>
    /// <exception cref="DrException"><c>ZabbixVersionUnknown</c>.</exception>
    public static async Task RequireKnownAsync(
        PostgresClient postgres, INode node, string instead, CancellationToken cancellation)
    {
        var (version, failure) = await DrException.TryAsync(() => ReadAsync(postgres, node, cancellation))
            .ConfigureAwait(false);
        if (failure is not null && !IsDamage(failure))
        {
            throw failure.With($"Zabbix's version could not be checked. Try again. {instead}")
                .After(ChangeReport.Nothing);
        }

        if (version is not null && !IsKnown(version))
        {
            throw ZabbixVersionUnknown(node, version, instead);
        }
    }

    /// <summary>Whether the database, the table, its column or its file is missing, or a page is corrupt.</summary>
    internal static bool IsDamage(DrException failure) => failure.InnerException is DbException
    {
        SqlState: "3D000" or "42P01" or "42703" or "55000" or "58030" or "58P01" or "XX001" or "XX002",
    };

    /// <error>The command writes to Zabbix's tables, and does not know the schema of this version.</error>
    public static DrException ZabbixVersionUnknown(INode node, Version version, string instead) => DrException.Refusal(
        DrErrorKind.Precondition,
        node.Name,
        "Checking the version of Zabbix's database",
        WhyUnknown(version)!,
        $"{(version.Minor % 2 == 1 ? "Finish the upgrade to a release of Zabbix" : "Upgrade ZabbixDR")}. {instead}");
}
