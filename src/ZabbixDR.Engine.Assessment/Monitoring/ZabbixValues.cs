using System.Text.Json;
using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Monitoring;

/// <summary>A report as the values of the items in zabbixdr-template.yaml.</summary>
internal static class ZabbixValues
{
    /// <summary>The values of the discovery rules. They list all that exists, whatever the pipeline had.</summary>
    public static IEnumerable<SenderValue> Discovery(MetricReport report)
    {
        yield return Rule("checks", report.AllChecks.Select(one => Row(("ID", one.Id), ("TITLE", one.Title))));
        if (report.Measurements is { } measured)
        {
            yield return Rule("jobs", measured.Jobs.Select(job => Row(("JOB", job.Name), ("NODE", job.Node))));
            yield return Rule("repositories", measured.Repositories.Select(one => Row(("NUMBER", $"{one.Number}"))));
        }
    }

    /// <summary>The values of the items.</summary>
    public static IEnumerable<SenderValue> Items(MetricReport report)
    {
        var checks = report.Checks.Select(check => new SenderValue($"zabbixdr.check[{check.Id}]", check.Text));
        return report is { Summary: { } summary, Measurements: { } measured }
            ? [.. checks, .. Items(measured), new SenderValue("zabbixdr.verdict", $"{summary.Verdict}")]
            : checks;
    }

    /// <summary>The value that says whether the other receivers were told.</summary>
    public static SenderValue Receivers(IReadOnlyList<DrException> failures) => new(
        "zabbixdr.receivers",
        failures.Count == 0 ? "Pass" : CheckMetric.Of("", failures.Select(one => Verdict.Unknown(one))).Text);

    private static IEnumerable<SenderValue> Items(Measurements measured)
    {
        var (now, repositories) = (measured.At, measured.Repositories);
        yield return Age("zabbixdr.backup.age", Best(repositories.Select(one => one.Backup)), now);
        yield return Seconds("zabbixdr.window", Best(repositories.Select(one => one.Window)));
        yield return Age("zabbixdr.restore.age", measured.VerifiedRestore, now);
        foreach (var one in repositories)
        {
            yield return Age($"zabbixdr.repository.backup.age[{one.Number}]", one.Backup, now);
            yield return Age($"zabbixdr.repository.full.age[{one.Number}]", one.FullBackup, now);
            yield return Seconds($"zabbixdr.repository.window[{one.Number}]", one.Window);
        }

        foreach (var (name, node, found) in measured.Jobs)
        {
            yield return new SenderValue($"zabbixdr.job.result[{name},{node}]", ResultOf(found));
            if (found?.LastRun is { } last)
            {
                yield return Age($"zabbixdr.job.age[{name},{node}]", new(last, ""), now);
            }
        }
    }

    private static string ResultOf(DrSchedule? job) => job switch
    {
        null => "Unknown: its host could not be read",
        { State: DrScheduleState.Missing or DrScheduleState.Stopped or DrScheduleState.Broken } => $"{job.State}",
        { LastResult: null } => "Not run yet",
        _ => $"{job.LastResult}: {job.Message}",
    };

    private static Measured<T> Best<T>(IEnumerable<Measured<T>> figures)
        where T : struct =>
        figures.OrderByDescending(one => one.Value).FirstOrDefault(new Measured<T>(null, "there is no repository"));

    private static SenderValue Age(string key, Measured<DateTimeOffset> time, DateTimeOffset now) =>
        ClockSkew.IsInFuture(time.Value, now)
            ? new SenderValue(key, "it is dated in the future: a clock is or was wrong", IsUnknown: true)
            : Seconds(key, new(now - time.Value, time.WhyNot));

    // The clock of a node may be a little ahead, and the item takes no negative number.
    private static SenderValue Seconds(string key, Measured<TimeSpan> span) => span.Value is { } known
        ? new SenderValue(key, Math.Max(0, (long)known.TotalSeconds).ToString(CultureInfo.InvariantCulture))
        : new SenderValue(key, span.WhyNot, IsUnknown: true);

    private static SenderValue Rule(string name, IEnumerable<Dictionary<string, string>> rows) =>
        new($"zabbixdr.{name}.discovery", JsonSerializer.Serialize(rows));

    private static Dictionary<string, string> Row(params (string Macro, string Value)[] macros) =>
        macros.ToDictionary(one => $"{{#{one.Macro}}}", one => one.Value, StringComparer.Ordinal);
}
