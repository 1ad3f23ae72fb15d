using System.Text;
using ZabbixDR.Engine.Files;

namespace ZabbixDR.Engine.Monitoring;

/// <summary>A report in Prometheus's text format, for node_exporter's textfile collector.</summary>
public static class PrometheusFile
{
    private const string Prefix = "zabbixdr_";
    private const string Help = $"# HELP {Prefix}";

    // node_exporter runs as a user of its own.
    private const UnixFileMode ReadableByAll =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private static readonly (string Name, string Help)[] s_metrics =
    [
        ("ready", "Whether the deployment could be recovered: 1 or 0."),
        ("verdict", "1 for the verdict of the readiness checks, 0 for the other verdicts."),
        ("readiness_timestamp_seconds", "When all readiness checks last ran."),
        ("check_status", "The worst result of a check: 0 pass, skipped or accepted, 1 warn, 2 error, 3 fail."),
        ("check_accepted", "Whether a finding of a check is accepted: 1 or 0."),
        ("backup_timestamp_seconds", "The end of the newest backup in a repository."),
        ("full_backup_timestamp_seconds", "The end of the newest full backup in a repository."),
        ("recovery_window_seconds", "The length of the recovery window that reaches until now."),
        ("verified_restore_timestamp_seconds", "The start of the last restore drill that passed."),
        ("job_failed", "Whether the last run of a scheduled job failed or was missed: 1 or 0."),
        ("job_last_run_timestamp_seconds", "The start of the last run of a scheduled job."),
    ];

    /// <summary>Replaces the file in one step. What a filtered pipeline lacks stays as the file has it.</summary>
    /// <exception cref="DrException"><c>MetricFileForeign</c>, and those of writing a file.</exception>
    public static DrMetricDelivery Write(MetricReport report, string path)
    {
        try
        {
            var isOwn = !File.Exists(path) || BeginsWithHelp(path);
            if (!isOwn)
            {
                throw MetricFileForeign(path);
            }

            var samples = SamplesOf(report).ToList();
            var old = report.Summary is null && File.Exists(path)
                ? SmallFile.ReadLines(path, SmallFile.OwnFileLimit).Where(line => line.Length > 0)
                : [];
            WholeFile.Write(path, Encoding.UTF8.GetBytes(TextOf(samples, old)), replace: true, ModeOf(path));
            return report.Delivered(DrMetricReceiver.Prometheus, path) with { ValueCount = samples.Count };
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From("Writing the metrics", path, error);
        }
    }

    private static bool BeginsWithHelp(string path)
    {
        using var reader = new StreamReader(path);
        var start = new char[Help.Length];
        return reader.ReadBlock(start) == 0 || new string(start) == Help;
    }

    private static UnixFileMode ModeOf(string path) =>
        !OperatingSystem.IsWindows() && File.Exists(path) ? File.GetUnixFileMode(path) : ReadableByAll;

    private static string TextOf(IEnumerable<string> samples, IEnumerable<string> old)
    {
        var series = samples.Concat(old.Where(line => line.Contains("} ", StringComparison.Ordinal)))
            .DistinctBy(line => line[..line.LastIndexOf(' ')]).Order(StringComparer.Ordinal)
            .ToLookup(line => line.Split('{')[0]);
        var lines = s_metrics.Where(metric => series.Contains(Prefix + metric.Name)).SelectMany(metric =>
            series[Prefix + metric.Name].Prepend($"# TYPE {Prefix}{metric.Name} gauge")
                .Prepend($"{Help}{metric.Name} {metric.Help}"));
        return string.Concat(lines.Select(line => line + "\n"));
    }

    private static IEnumerable<string> SamplesOf(MetricReport report) =>
        from sample in OfChecks(report).Concat(report.Measurements is { } measured ? OfMeasurements(measured) : [])
        where sample.Value is not null
        let labels = sample.Labels.Prepend((Name: "deployment", Value: report.Deployment))
            .Select(label => $"{label.Name}=\"{Escaped(label.Value)}\"")
        select string.Create(
            CultureInfo.InvariantCulture, $"{Prefix}{sample.Name}{{{string.Join(',', labels)}}} {sample.Value}");

    private static IEnumerable<Sample> OfChecks(MetricReport report)
    {
        foreach (var check in report.Checks)
        {
            var status = Array.IndexOf([CheckStatus.Warn, CheckStatus.Error, CheckStatus.Fail], check.Status) + 1;
            yield return new("check_status", status, ("check", check.Id));
            yield return new("check_accepted", check.HasAccepted ? 1 : 0, ("check", check.Id));
        }

        if (report.Summary is { } summary)
        {
            yield return new("ready", summary.IsReady ? 1 : 0);
            yield return new("readiness_timestamp_seconds", summary.CheckedAt.ToUnixTimeSeconds());
            foreach (var verdict in Enum.GetValues<DrReadinessVerdict>())
            {
                yield return new("verdict", verdict == summary.Verdict ? 1 : 0, ("verdict", $"{verdict}"));
            }
        }
    }

    // Prometheus sets the label "job" itself.
    private static IEnumerable<Sample> OfMeasurements(Measurements measured)
    {
        yield return new("verified_restore_timestamp_seconds", measured.VerifiedRestore.Value?.ToUnixTimeSeconds());
        foreach (var one in measured.Repositories)
        {
            var repository = ("repository", $"{one.Number}");
            yield return new("backup_timestamp_seconds", one.Backup.Value?.ToUnixTimeSeconds(), repository);
            yield return new("full_backup_timestamp_seconds", one.FullBackup.Value?.ToUnixTimeSeconds(), repository);
            yield return new("recovery_window_seconds", (long?)one.Window.Value?.TotalSeconds, repository);
        }

        foreach (var (name, node, found) in measured.Jobs.Where(job => job.Found?.LastResult is not null))
        {
            (string, string)[] labels = [("name", name), ("node", node)];
            var hasFailed = found!.LastResult is DrScheduleResult.Failed or DrScheduleResult.Missed;
            yield return new("job_failed", hasFailed ? 1 : 0, labels);
            yield return new("job_last_run_timestamp_seconds", found.LastRun?.ToUnixTimeSeconds(), labels);
        }
    }

    // A name in the topology has no line break.
    private static string Escaped(string value) =>
        value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal);

    /// <error>The file for the metrics exists, and has other content.</error>
    private static DrException MetricFileForeign(string path) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        $"Writing the metrics to {path}",
        "the file exists, and does not hold metrics of this module",
        "Choose a separate file, such as zabbixdr.prom.");

    private sealed record Sample(string Name, long? Value, params (string Name, string Value)[] Labels);
}
