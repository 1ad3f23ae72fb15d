using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.Steps.Examination;

/// <summary>Finds the retention that would delete what the recovery has brought back.</summary>
internal static class RetentionRisk
{
    private const int MostItems = 10_000;

    private static readonly string s_overdue =
        EmbeddedText.Read("find-overdue.sql").Replace("@most", $"{MostItems}", StringComparison.Ordinal);

    /// <summary>Reads what the housekeeper would delete beyond its routine work, and the later data lacks.</summary>
    /// <param name="copy">The recovered server.</param>
    /// <param name="inUse">The server in use; null if it has stopped.</param>
    /// <returns>The data, and why a part of it could not be read.</returns>
    public static async Task<(IReadOnlyList<OverdueData> Data, IEnumerable<string> Unread)> ReadAsync(
        QueriedServer copy, QueriedServer? inUse, CancellationToken cancellation)
    {
        var (then, failure) = await FindAsync(copy).ConfigureAwait(false);
        List<OverdueData> found = [.. then?.Found.Values.SelectMany(rows => rows) ?? []];
        var (now, _) = found.Count == 0 || inUse is null ? default : await FindAsync(inUse).ConfigureAwait(false);
        var still = (now?.Found.Values.SelectMany(rows => rows) ?? []).ToLookup(one => (one.Table, one.Id));

        // On a large database, the search may run out of time. What nobody has examined must not be deleted.
        IEnumerable<string> tables = then?.Failed.Keys.Except(then.Locked) ?? ["history", "trends", "events"];
        var unexamined = tables.Select(table => new OverdueData(
            table switch { "auditlog" => "audit", "service_alarms" => "services", _ => table.Split('_')[0] },
            table, 0, $"perhaps {table}, which could not be examined", 0));
        var beyondLimit = (then?.Found.Values.Where(rows => rows.Length == MostItems) ?? []).Select(
            rows => rows[0] with { Id = 0, Name = $"perhaps more than {MostItems} items in {rows[0].Table}" });
        var lacking = found.Where(old => !still[(old.Table, old.Id)].Any(one => one.Oldest <= old.Oldest));
        return (
            [.. unexamined, .. beyondLimit, .. lacking],
            then?.ListFailures(except: then.Locked) ?? [$"the housekeeper's work ({failure})"]);

        Task<(PartResults<Dictionary<string, OverdueData[]>>?, string?)> FindAsync(QueriedServer server) =>
            QueriedServer.TryAsync(
                () => server.OnZabbixAsync<Dictionary<string, OverdueData[]>>(s_overdue, null, cancellation));
    }

    public static Holdbacks HoldRetention(this Holdbacks held, ExaminedData data, CutoverNotes chosen)
    {
        var periods = data.Then.Zabbix.Periods ?? [];
        if (chosen.SuspendRetention)
        {
            return Suspend(held, periods, data.Jobs, []);
        }

        var jobs = chosen.GoesBack ? data.Jobs.Where(job => WouldDelete(job, data)).ToList() : [];
        var overdue = data.Overdue.Select(one => one.Name).ToList();
        if (chosen.AllowRetention)
        {
            return held
                .With(Findings.Listing("housekeeper", "the housekeeper will delete recovered data of:", overdue))
                .With(Findings.Listing("retention", "jobs that will delete recovered data:", jobs.Select(Name)));
        }

        var subjects = data.Overdue.Select(one => one.Subject).ToHashSet();
        var unknown = data.Jobs.Where(job => chosen.GoesBack && data.Now is null && job.IsDue is null);
        return Suspend(held, [.. periods.Where(period => subjects.Contains(SubjectOf(period)))], jobs, overdue).With(
            Findings.Listing(
                "retention",
                "jobs that may delete recovered data, unless suspended (-SuspendRetention):",
                unknown.Select(Name)));

        static string Name(RetentionJob job) => job.Name;
    }

    /// <summary>The part of the housekeeper that one of <see cref="ZabbixSurvey.Periods"/> is about.</summary>
    public static string SubjectOf(string period) => period.Split(' ')[0];

    private static Holdbacks Suspend(
        Holdbacks held, IReadOnlyList<string> periods, IReadOnlyList<RetentionJob> jobs, List<string> overdue)
    {
        held = held with { Housekeeper = [.. periods.Select(SubjectOf)], Jobs = jobs };
        var label = $"Zabbix's housekeeper is suspended for {string.Join(", ", periods)}";
        IEnumerable<PgRecoveryFinding> housekeeper = overdue is []
            ? [Findings.Of("housekeeper.suspended", label)]
            : Findings.Listing("housekeeper.suspended", $"{label}, because it would delete recovered data of", overdue);
        held = held.With(periods is [] ? [] : housekeeper, SuspendedRetention.ResumeHousekeeper);
        return jobs.Aggregate(held, (all, job) => all.With(
            [Findings.Of("retention.suspended", $"suspended: {job.Name}. {job.DescribeResume()}")],
            "The database grows until then."));
    }

    // Nothing tells what a job of the user's does. Native partitions that have disappeared are usually its work.
    private static bool WouldDelete(RetentionJob job, ExaminedData data)
    {
        if (data.Now is null)
        {
            return job.IsDue is true;
        }

        var parts = TableDifference.OnlyIn(data.Then, data.Now, data.Database).Where(one => one.Parent is not null);
        if (job.Table is not null)
        {
            return job.IsDue is not false && parts.Any(part => IsOf(job, part));
        }

        return parts.Any(part => !part.IsChunk && !data.Jobs.Any(other => IsOf(other, part)))
            || TableDifference.Shrunk(data.Then, data.Now, data.Database).Any(
                one => job.Name.Contains(one.Table.Name.Split('.')[^1], StringComparison.OrdinalIgnoreCase));

        static bool IsOf(RetentionJob job, SurveyedTable part) =>
            part.Parent == job.Table || part.Parent == $"{job.Owner?.Database}: {job.Table}";
    }
}

/// <summary>A row of find-overdue.sql.</summary>
/// <param name="Subject">The part of the housekeeper that deletes it.</param>
/// <param name="Table">The table that has it.</param>
/// <param name="Id">The id of its item; 0 for the whole table.</param>
/// <param name="Name">The item or the table, with its storage period.</param>
/// <param name="Oldest">The time of its oldest row.</param>
internal sealed record OverdueData(string Subject, string Table, long Id, string Name, long Oldest);
