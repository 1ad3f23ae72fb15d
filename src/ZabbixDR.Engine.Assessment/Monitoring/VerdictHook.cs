using System.Text.Json;
using System.Text.Json.Serialization;
using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Nodes.Local;

namespace ZabbixDR.Engine.Monitoring;

/// <summary>
/// Calls the user's command when there is news: another verdict, a check that begins to fail, or a Zabbix that stops
/// or resumes taking the results. A deployment that is already not ready must not hide the next fault.
/// </summary>
/// <param name="stateFile">The file with what the command was last told.</param>
internal sealed class VerdictHook(string command, string stateFile)
{
    private const int LongestFindings = 16_000;
    private static readonly TimeSpan s_timeLimit = TimeSpan.FromMinutes(1);

    private static readonly JsonSerializerOptions s_json = new(JsonSerializerDefaults.Web)
    {
        Converters = { new JsonStringEnumConverter() },
    };

    public static string StateFileOf(DrTopology topology) =>
        new StateFiles("monitoring", ".json").PathOf(SafeName.From(topology.Name));

    /// <summary>Calls it if there is news. After a failure, the next run calls it again.</summary>
    /// <param name="report">A report with a verdict.</param>
    /// <param name="isInZabbix">Whether Zabbix took the results.</param>
    /// <param name="undelivered">Why it did not; null if it did, or if it is not used.</param>
    /// <returns>Whether it was called.</returns>
    /// <exception cref="DrException"><c>VerdictHookFailed</c>, and those of writing a file.</exception>
    public async Task<bool> TellAsync(
        MetricReport report, bool isInZabbix, DrException? undelivered, CancellationToken cancellation)
    {
        var failing = report.Checks.Where(check => check.Status is CheckStatus.Fail or CheckStatus.Error);
        var now = new Told(1, report.Summary!.Verdict, [.. failing.Select(check => check.Id)], isInZabbix);
        var last = Read();
        var isNews = last is null || last.Verdict != now.Verdict || last.IsInZabbix != isInZabbix
            || now.Failing.Except(last.Failing ?? []).Any();
        if (isNews)
        {
            var lost = last?.IsInZabbix is true && !isInZabbix ? "Zabbix no longer accepts the results." : null;
            var findings = report.Summary.Findings.Select(finding => finding.Id).Distinct()
                .Select(id => $"{id}: {report.Checks.First(check => check.Id == id).Text}");
            var text = string.Join('\n', findings.Prepend(undelivered?.Message ?? lost).OfType<string>());
            var environment = new Dictionary<string, string>(StringComparer.Ordinal)
            {
                ["ZABBIXDR_DEPLOYMENT"] = report.Deployment,
                ["ZABBIXDR_FINDINGS"] = text[..Math.Min(text.Length, LongestFindings)],
            };
            var line = $"{command} {now.Verdict} {(last is null ? "None" : $"{last.Verdict}")}";
            await RunAsync(line, environment, cancellation).ConfigureAwait(false);
        }

        Write(now);
        return isNews;
    }

    private static async Task RunAsync(
        string line, Dictionary<string, string> environment, CancellationToken cancellation)
    {
        using var limit = Clock.Limit(s_timeLimit, cancellation);
        try
        {
            var (exitCode, said) = await ThisMachine.RunAsync(line, environment, limit.Token).ConfigureAwait(false);
            if (exitCode != 0)
            {
                throw VerdictHookFailed(line, $"exit code {exitCode}{(said.Length == 0 ? "" : $": {said}")}");
            }
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw VerdictHookFailed(line, $"it did not end within {Ages.Text(s_timeLimit)}, and was stopped");
        }
    }

    // A file that cannot be read costs one call too many.
    private Told? Read()
    {
        try
        {
            return JsonSerializer.Deserialize<Told>(SmallFile.ReadBytes(stateFile, SmallFile.OwnFileLimit), s_json);
        }
        catch (Exception error) when (FileErrors.Knows(error) || error is JsonException)
        {
            return null;
        }
    }

    private void Write(Told told)
    {
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(stateFile)!);
            WholeFile.Write(stateFile, JsonSerializer.SerializeToUtf8Bytes(told, s_json), replace: true);
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From("Saving the verdict for the hook", stateFile, error);
        }
    }

    /// <error>The command in monitoring.hook failed, or took too long.</error>
    private static DrException VerdictHookFailed(string line, string reason) => DrException.Of(
        DrErrorKind.Remote,
        null,
        $"Running the hook {line}",
        reason,
        "Correct the command, or monitoring.hook of the topology. The next run calls it again.");

    private sealed record Told(int Version, DrReadinessVerdict Verdict, string[] Failing, bool IsInZabbix);
}
