using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Steps.Examination;

/// <summary>
/// How the databases of two servers differ, and the tables in them, by their names and PostgreSQL's estimates of their
/// rows. Partitions and chunks count for their parent.
/// </summary>
internal static class TableDifference
{
    // The numbers are estimates.
    private const double Fewer = 0.8;
    private const int MostShrunk = 5;

    /// <summary>Describes the difference.</summary>
    /// <param name="then">The recovered server.</param>
    /// <param name="now">The server in use.</param>
    /// <param name="zabbix">The name of Zabbix's database, which is left out before its tables.</param>
    public static IEnumerable<PgRecoveryFinding> Describe(DataSurvey then, DataSurvey now, string zabbix)
    {
        var shrunk = Shrunk(then, now, zabbix).OrderByDescending(one => one.Table.Analyzed).Take(MostShrunk);
        return
        [
            .. Findings.Listing("tables.back", "comes back:", Name(OnlyIn(then, now, zabbix))),
            .. Findings.Listing("tables.lost", "gets lost: ", Name(OnlyIn(now, then, zabbix))),
            .. shrunk.Select(one => Findings.Of("tables.rows", string.Create(
                CultureInfo.InvariantCulture,
                $"{one.Table.Name}: about {one.Table.Analyzed} rows then, {one.Rows} now"))),
        ];
    }

    /// <summary>The tables that had many more rows at the target, each with the rows that it has now.</summary>
    public static IEnumerable<(SurveyedTable Table, long Rows)> Shrunk(DataSurvey then, DataSurvey now, string zabbix)
    {
        var (old, current) = (Comparable(then, now, zabbix), Comparable(now, then, zabbix));
        var rows = Rows(current).ToDictionary(table => table.Name, table => table.Live, StringComparer.Ordinal);
        return Rows(old).Where(table => !IsTransient(table))
            .Where(table => rows.TryGetValue(table.Name, out var live) && live < table.Analyzed * Fewer)
            .Select(table => (table, rows[table.Name]));
    }

    /// <summary>The tables and databases that one server has, and the other has not.</summary>
    public static IReadOnlyList<SurveyedTable> OnlyIn(DataSurvey one, DataSurvey other, string zabbix) =>
        [.. Comparable(one, other, zabbix).ExceptBy(Comparable(other, one, zabbix).Select(Key), Key)];

    /// <summary>The tables of a server, with the names that the user sees.</summary>
    public static IEnumerable<SurveyedTable> All(DataSurvey survey, string zabbix) =>
        Comparable(survey, survey, zabbix).Concat(survey.Tables.Keys.Select(Database));

    /// <summary>Names tables. Of partitions and chunks, it gives the number.</summary>
    public static IEnumerable<string> Name(IEnumerable<SurveyedTable> tables) =>
        tables.GroupBy(table => table.Parent ?? table.Name, StringComparer.Ordinal).Select(family =>
        {
            var (kind, count) = (family.Any(IsChunk) ? "chunk" : "partition", family.Count());
            var parts = count == 1 ? $"1 {kind}" : $"{count} {kind}s";
            return family.Any(table => table.Parent is null) ? family.Key : $"{family.Key} ({parts})";
        });

    // Compression empties a chunk, so its estimate says nothing. Statistics may count the deletion of rows that they
    // never knew.
    private static IEnumerable<SurveyedTable> Rows(IEnumerable<SurveyedTable> tables) =>
        tables.GroupBy(table => table.Parent ?? table.Name, StringComparer.Ordinal)
            .Where(family => !family.Any(IsChunk))
            .Select(family => new SurveyedTable(
                family.Key, family.Sum(table => table.Analyzed), family.Sum(table => Math.Max(0, table.Live))));

    private static bool IsChunk(SurveyedTable table) => table.IsChunk;

    // The tables of other databases have the name of the database before them.
    private static bool IsTransient(SurveyedTable table) =>
        !table.Name.Contains(": ", StringComparison.Ordinal) && TableKinds.IsTransient(table.Name.Split('.')[^1]);

    private static string Key(SurveyedTable table) => table.Name;

    private static SurveyedTable Database(string name) => new($"database {name}", 0, 0);

    private static List<SurveyedTable> Comparable(DataSurvey one, DataSurvey other, string zabbix) =>
    [
        .. one.Tables.SelectMany(database => other.Tables.TryGetValue(database.Key, out var theirs)
            ? In(database.Key == zabbix ? "" : $"{database.Key}: ", theirs is null ? null : database.Value)
            : [Database(database.Key)]),
    ];

    private static IEnumerable<SurveyedTable> In(string prefix, SurveyedTable[]? tables) => (tables ?? []).Select(
        table => table with { Name = prefix + table.Name, Parent = table.Parent is { } name ? prefix + name : null });
}
