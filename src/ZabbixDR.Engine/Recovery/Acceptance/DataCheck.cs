using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Acceptance;

/// <summary>
/// The second half of the acceptance test: the recovered database is Zabbix's, its tables and indexes can be read,
/// and none of them is unlogged.
/// </summary>
internal sealed partial class DataCheck
{
    private const int MostNamed = 3;
    private const string Statistics = "pg_statistic";

    // The planner's statistics can be collected again. An older backup would replay the same damage into them.
    private static readonly string[] s_renewStatistics =
        ["SET allow_system_table_mods = on", $"TRUNCATE {Statistics}", "ANALYZE"];

    private static readonly string[] s_arguments =
    [
        ZabbixSchema.Query, EmbeddedText.ReadAsLine("check-pages.sql"), EmbeddedText.ReadAsLine("read-tables.sql"),
        ZabbixContent.Query, UnloggedTables.Query,
    ];

    private static readonly string s_script = NodeScript.Read("check-data.sh");

    private readonly ILookup<string, string> _parts;

    /// <param name="lines">The output of <see cref="Command"/>.</param>
    public DataCheck(IEnumerable<string> lines)
    {
        _parts = lines.Select(line => line.Split(' ', 2)).ToLookup(words => words[0], words => words[^1].Trim());
        Errors = [.. _parts["failed"].Select(line => PgBackRestText.Printable(line.Split(' ', 2)[^1]))];
        Content = _parts["content"].LastOrDefault() is { } content ? ZabbixContent.Parse(content) : null;
        Damage = FindDamage();
        Unlogged = _parts["unlogged"].Select(UnloggedTables.Parse).LastOrDefault(tables => tables.Names.Count > 0);
    }

    /// <summary>The errors of the queries that failed.</summary>
    public IReadOnlyList<string> Errors { get; }

    public ZabbixContent? Content { get; }

    public DamagedData? Damage { get; }

    /// <summary>Zabbix's tables that the recovery has emptied; null if there are none.</summary>
    public UnloggedTables? Unlogged { get; }

    public bool HasChecksums => _parts["checksums"].Contains("on");

    /// <summary>The owner of Zabbix's tables; null if there are none.</summary>
    public string? Owner => _parts["owner"].LastOrDefault();

    /// <summary>Whether the server pauses at its target, so that only the content was read.</summary>
    public bool IsPaused => _parts["paused"].Contains("t");

    /// <summary>Why the check is incomplete; null if all of it ran.</summary>
    public string? WhyIncomplete => this switch
    {
        { Errors: [var first, ..] } => first,
        { Content: null } => "it has none of Zabbix's tables",
        _ => null,
    };

    /// <summary>The program and arguments that check the data, as its owner.</summary>
    public static string[] Command(StandaloneServer server) =>
    [
        "sh", "-c", s_script, "zabbixdr", server.Folder,

        // Debian's /usr/bin/psql is a Perl script, which takes five times as long to start as the server's own psql.
        $"PATH={ShellQuoting.Quote([server.BinDirectory])}:$PATH {new Psql(server.Reached)}",
        .. s_arguments,
    ];

    private DamagedData? FindDamage()
    {
        var found = _parts["damage"].SelectMany(json => JsonSerializer.Deserialize<Relation[]>(json)!)
            .Concat(Errors.Where(error => OfDamage().IsMatch(error)).Select(error => new Relation(null, null, error)))
            .Select(one => one.Problem.Contains("pg_toast_2619", StringComparison.Ordinal)
                ? one with { Table = Statistics }
                : one)

            // A damaged index fails the queries on its table too. The check of the pages comes first, and tells which.
            .GroupBy(one => one.Table)
            .SelectMany(same => same.First().Index is null ? same.Take(1) : same.Where(one => one.Index is not null))
            .ToList();
        found = found.Exists(one => one.Table is not null) ? found.FindAll(one => one.Table is not null) : found;

        // Damaged statistics fail the planning of queries on intact tables.
        var hasLostStatistics = found.Exists(one => one.Table == Statistics);
        found.RemoveAll(one => hasLostStatistics && one.IsOfQuery && one.Table != Statistics);
        var isCurable = found.TrueForAll(one => one.Index is not null || one.Table == Statistics);
        var repairs = found.SelectMany(one => one.Index is { } index ? [$"REINDEX INDEX {index}"] : s_renewStatistics);
        var finding = PgBackRestText.Printable(NameList.Of(found.Select(one => $"{one}"), MostNamed));
        var files = found.Where(one => one.Index is null && one.Table != Statistics).Select(one => one.File);
        return found is [] ? null : new(finding, isCurable ? [.. repairs] : []) { Files = [.. files.OfType<string>()] };
    }

    // The classes XX and 58 of the error codes, except for a missing library. A failed login has only its text.
    [GeneratedRegex(
        @"ERROR:  (XX...|58...): (?!could not (access|load))|FATAL:  (could not (open|read) |invalid page|index ""|"
        + "cache lookup|missing chunk|pg_(class|attribute) )")]
    private static partial Regex OfDamage();

    private sealed record Relation(
        string? Table, string? Index, string Problem, bool IsOfQuery = false, string? File = null)
    {
        public override string ToString() => this switch
        {
            { Index: { } index } => $"the index {index} {Problem}",
            { Table: { } table } => $"the table {table} {Problem}",
            _ => Problem,
        };
    }
}
