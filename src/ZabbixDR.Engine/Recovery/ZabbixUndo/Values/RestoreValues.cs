using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.ZabbixUndo.Change;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo.Values;

/// <summary>
/// The second part of an undo: adds the values that production lacks, from a copy with the tables that have lost rows.
/// They are committed in slices, and a repeat adds nothing twice.
/// </summary>
internal sealed class RestoreValues(UndoSource source, IReadOnlyList<UndoPart> parts)
{
    private static readonly TimeSpan s_together = TimeSpan.FromMinutes(1);

    public bool IsNeeded =>
        !source.Options.SkipsValues && parts.Any(part => part.Values is not null || part.Result.Items.Count > 0);

    private ZabbixWriter Writer => source.Writer;

    /// <summary>The copy, for an undo that has no configuration.</summary>
    public async Task<TemporaryCopy> DescribeCopyAsync(CancellationToken cancellation) =>
        CopyOf(Select(await Writer.ReadValueTablesAsync(cancellation).ConfigureAwait(false), null));

    public async Task RunAsync(Operation operation, CancellationToken cancellation)
    {
        if (!IsNeeded)
        {
            return;
        }

        var isOfExpiry =
            parts.Any(part => part.IsOfHousekeeper || part.Mistake is ZabbixChange { ChangesStoragePeriod: true });
        await WaitForHousekeeper.RunAsync(Writer.Deployment, isOfExpiry, operation.Progress, cancellation)
            .ConfigureAwait(false);
        var tables = await Writer.ReadValueTablesAsync(cancellation).ConfigureAwait(false);
        var restored = parts.Where(part => part is { Values: null, Result.Items.Count: > 0 }).ToList();
        var lacking = restored.Count == 0
            ? null
            : await DeletedValues.SinceAsync(Writer, restored, operation, cancellation).ConfigureAwait(false);
        if (Select(tables, lacking) is [_, ..] readings)
        {
            var copy = CopyOf(readings);
            var plan = await copy.PlanAsync(cancellation).ConfigureAwait(false);
            await copy
                .UseAsync(plan, one => MergeAsync(one, readings, operation, cancellation), operation, cancellation)
                .ConfigureAwait(false);
        }

        if (tables.Where(table => lacking?.Contains(table.Name) == false).ToList() is [_, ..] complete)
        {
            var query = new OwnerQuery(Writer.Primary, Writer.Server, Writer.Schema);
            var uncounted = await CountAsync(
                (sql, stop) => query.EachAsync(sql, isFirstEnough: false, stop), Writer.Schema, restored, complete,
                cancellation)
                .ConfigureAwait(false);
            operation.Warn(uncounted);
        }
    }

    /// <summary>The error for deleted rows that have not come back; null if there are none.</summary>
    public DrException? FindShortfall()
    {
        var lacking = parts.Where(part => part.ValuesFound < part.Values?.DeletedRows
            || (part is { Values.IsOfUnnamedFiles: true, ValuesFound: 0 }
                && (!part.HasConfiguration || part.Result.IsWithoutConfiguration))).ToList();
        return lacking.Count == 0 ? null : ChangeErrors.DeletedRowsNotRestored(lacking.Select(part => (
            part.Mistake.Xid, part.Values!.DeletedRows ?? ((ZabbixChange)part.Mistake).DeletedRows, part.ValuesFound)));
    }

    private List<Reading> Select(IReadOnlyList<ValueTable> tables, HashSet<string>? lacking) => ShareStops([
        .. from part in parts
           where part.Values is not null || part.Result.Items.Count > 0
           let values = part.Values ?? ValueSelection.Of(part.Result.Items) with { Tables = lacking }
           let names = tables.Select(table => table.Name).Where(name => values.Tables?.Contains(name) != false).ToList()
           where names.Count > 0
           let scripts = values.Scripts(Writer.Schema, part.Mistake.Xid, names)
           select new Reading(part, part.Stop(isBefore: true, scripts) with { IsLocked = values.IsOfDrop }, names),
    ]);

    // Each stop before a drop costs a restore. The housekeeper drops the chunks of all tables within moments, so these
    // are read together, before the first drop.
    private static List<Reading> ShareStops(List<Reading> readings)
    {
        var shared = readings.FindAll(one => !one.Stop.IsLocked);
        var drops = readings.Except(shared).OrderBy(one => (one.Part.Path.Timeline, one.Part.Path.At)).ToList();
        while (drops is [{ Part.Path: var first }, ..])
        {
            var near = drops.TakeWhile((one, index) => index == 0 || (one.Part.Path.Timeline == first.Timeline
                && one.Part.Path.CommittedAt - first.CommittedAt < s_together)).ToList();
            var stop = near[0].Stop with { Scripts = [.. near.SelectMany(one => one.Stop.Scripts)] };
            shared.AddRange(near.Select(
                (one, index) => one with { Stop = stop, Offset = near.Take(index).Sum(other => other.Tables.Count) }));
            drops.RemoveRange(0, near.Count);
        }

        return shared;
    }

    // Production does not know the files of dropped chunks or the old file of a table, so no copy leaves them out.
    private TemporaryCopy CopyOf(List<Reading> readings) => source.Copy(
        readings.Select(one => one.Stop).Distinct(),
        readings.Where(one => one.Part.Values?.Files is null or []).SelectMany(one => one.Tables).Distinct());

    // The copy may have taken hours, in which retention drops partitions. So the catalog is read again.
    private async Task MergeAsync(
        RecoveredCopy copy, List<Reading> readings, Operation operation, CancellationToken cancellation)
    {
        var tables = await Writer.ReadValueTablesAsync(cancellation).ConfigureAwait(false);
        var makesChunks = parts.Any(part => part.Values?.MakesChunks is true);
        var outputs =
            from table in tables
            let target = table.IsHypertable && makesChunks ? table with { Periods = null } : table
            from one in readings
            where copy.Stops.Contains(one.Stop) && one.Tables.Contains(table.Name)
            select new CopyOutput(one.Part, one.Stop, one.Offset + one.Tables.IndexOf(table.Name), target);
        var primary = await Writer.ShareAsync(operation, cancellation).ConfigureAwait(false);
        var merge = new MergeCopy(source, primary, copy, operation)
        {
            ChecksPeriods = UndoWarnings.LeavesPeriod(parts),
        };
        await merge.RunAsync([.. outputs], cancellation).ConfigureAwait(false);
    }

    // A script takes the number of values for a sign that they are there, whether or not a copy was needed.
    // These tables have lost nothing, so a count that fails gives a warning and no error.
    internal static async Task<string[]> CountAsync(
        Func<string, CancellationToken, Task<IReadOnlyList<string>>> select, ZabbixSchema schema,
        List<UndoPart> restored, IReadOnlyList<ValueTable> tables, CancellationToken cancellation)
    {
        var periods = tables.SelectMany(table => table.DividePeriods()
            .Select(period => $"({SqlText.Literal($"{schema.Quoted}.{table.Name}")}, {period.From}, {period.To})"));
        var rows = restored.Select((part, index) =>
            $"({index}, '{{{string.Join(',', part.Result.Items)}}}', "
            + $"{part.Path.CommittedAt!.Value.ToUnixTimeSeconds()})");
        var query = $"""
            SELECT format(
                'SELECT %L || count(*) FROM %s WHERE itemid IN (SELECT unnest(%L::bigint[])) '
                    || 'AND clock >= %s AND clock < %s',
                number || ' ', name, items, first, least(next, time + 1))
            FROM (VALUES {string.Join(", ", rows)}) parts (number, items, time),
                (VALUES {string.Join(", ", periods)}) periods (name, first, next)
            """;
        var (lines, failure) = await DrException.TryAsync(() => select(query, cancellation)).ConfigureAwait(false);
        foreach (var numbers in (lines ?? []).Select(line => line.Split(' ')))
        {
            restored[int.Parse(numbers[0], CultureInfo.InvariantCulture)].ValuesFound +=
                long.Parse(numbers[1], CultureInfo.InvariantCulture);
        }

        var names = string.Join(", ", tables.Select(table => table.Name));
        return failure is null
            ? []
            : [$"Could not count the rows of {names}, so the Values property omits them. None of them were lost. "
                + $"{failure.Finding}."];
    }

    private sealed record Reading(UndoPart Part, CopyStop Stop, List<string> Tables, int Offset = 0);
}
