using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Steps.Examination;

/// <summary>
/// The rows of Zabbix's configuration that a recovery undoes, and that no user's audit entry accounts for. A row has
/// the number of the transaction that wrote it (xmin). A deleted row cannot be seen.
/// </summary>
internal static class UnauditedChanges
{
    private const int MostTables = 5;
    private static readonly string s_script = EmbeddedText.Read("find-unaudited.sql");

    public static async Task<IEnumerable<string>> ReadAsync(
        OwnerQuery primary, LostTransactions lost, IEnumerable<uint> audited, CancellationToken cancellation)
    {
        var condition = $"(age(written.xmin) BETWEEN 0 AND (SELECT age('{lost.First}'::xid)) "
            + $"OR {IsWrittenBy(lost.Earlier)}) AND NOT {IsWrittenBy(audited)}";
        var script = $"{TableKinds.SetVariables}SELECT {SqlText.Literal(condition)} AS condition \\gset\n{s_script}";
        var (lines, failure) = await DrException
            .TryAsync(() => primary.RunAsync("the search for changes without an audit entry", script, cancellation))
            .ConfigureAwait(false);
        return lines is null
            ? [$"possibly more: changes without an audit entry are unknown ({failure!.Headline})"]
            : Describe(lines);
    }

    /// <summary>Describes the output of find-unaudited.sql.</summary>
    internal static IEnumerable<string> Describe(IEnumerable<string> lines)
    {
        var tables = lines.Where(line => line.StartsWith('{'))
            .Select(line => JsonSerializer.Deserialize<Written>(SafeText.OfJson(line))!)
            .Where(one => TableKinds.IsConfiguration(one.Table) && !TableKinds.HasState(one.Table))
            .OrderByDescending(one => one.Rows).ThenBy(one => one.Table, StringComparer.Ordinal).ToList();
        if (tables.Find(one => one.Names is not null) is { Names: { } names } macros)
        {
            var more = macros.Rows > names.Count ? $" and {macros.Rows - names.Count} more" : "";
            yield return $"macros set without an audit entry: {string.Join(", ", names)}{more}".Replace('\n', ' ');
        }

        var others = tables.Where(one => one.Names is null).Select(one => $"{one.Table} ({one.Rows})").ToList();
        if (others.Count > 0)
        {
            yield return $"rows written by discovery or without an audit entry: {NameList.Of(others, MostTables)}";
        }
    }

    private static string IsWrittenBy(IEnumerable<uint> transactions) =>
        $"written.xmin = ANY ('{{{string.Join(',', transactions.Distinct())}}}'::xid[])";

    internal sealed record Written(string Table, long Rows, IReadOnlyList<string>? Names);
}

/// <summary>The transactions that recovered data lacks.</summary>
/// <param name="First">It lacks all from this number on.</param>
/// <param name="Earlier">Those with lower numbers that were still running at the target.</param>
internal sealed record LostTransactions(uint First, IReadOnlyList<uint> Earlier);
