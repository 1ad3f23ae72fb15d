namespace ZabbixDR.Engine.Schedules;

/// <summary>The last run of a job, as its program wrote it down. Everybody may read it.</summary>
/// <param name="Started">The start; null if it did not start.</param>
/// <param name="Result">How it ended.</param>
/// <param name="Message">The reason of a failure, or the last line of the output.</param>
internal sealed record JobRun(DateTimeOffset? Started, DrScheduleResult Result, string Message)
{
    /// <summary>The message of a job that runs now, and whose run before this one failed.</summary>
    public const string Retrying = "it failed, and is being retried now";

    // Prints for each log: its first line, whether that process still runs, the last error, the last lines, and a NUL.
    internal const string Script =
        """
        for log; do
            if read -r first 2>/dev/null <"$log"; then
                echo "$first"
                if ! grep -qsa zabbixdr- "/proc/${first##* }/cmdline"; then echo over
                elif head -n 2 "$log" | grep -qx 'again after a failure'; then echo retrying
                else echo running; fi
                grep -a 'ERROR: ' "$log" | tail -n 1 | cut -c 1-1000
                echo
                tail -n 2 "$log" | cut -c 1-1000
            fi
            printf '\0'
        done
        """;

    /// <summary>The exit code; null if the run has not ended by itself.</summary>
    public int? ExitCode { get; init; }

    /// <summary>The file of a job's last run.</summary>
    public static string LogOf(string unit) => $"/var/lib/zabbixdr/schedule/{unit["zabbixdr-".Length..]}";

    /// <summary>Reads the last runs of some jobs; null for a job that has not run.</summary>
    public static async Task<IReadOnlyList<JobRun?>> ReadAsync(
        INode node, IEnumerable<string> units, CancellationToken cancellation)
    {
        var command = new ObservingCommand("sh", ["-c", Script, "sh", .. units.Select(LogOf)])
        {
            IsQuick = true,
            Title = "a script that reads how the last scheduled jobs ended",
        };
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);

        // Not Output: there, the NUL would be a question mark.
        return [.. Encoding.UTF8.GetString(result.Bytes).Split('\0')[..^1].Select(text => Parse(SafeText.Of(text)))];
    }

    /// <summary>Reads what the script prints for one job.</summary>
    internal static JobRun? Parse(string text)
    {
        var lines = text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (lines is not [var first, var state, .. var rest] || !first.StartsWith("begun ", StringComparison.Ordinal))
        {
            return null;
        }

        var started = DateTimeOffset.FromUnixTimeSeconds(long.Parse(first.Split(' ')[1], CultureInfo.InvariantCulture));
        var hasEnded = rest is [.., var last] && last.StartsWith("ended ", StringComparison.Ordinal);
        var said = hasEnded ? rest[..^1] : rest;
        var code = hasEnded ? rest[^1].Split(' ')[^1] : null;
        var result = (code, state) switch
        {
            (null, "running" or "retrying") => DrScheduleResult.Running,
            ("0", _) => DrScheduleResult.Succeeded,
            ("75", _) => DrScheduleResult.Skipped,
            _ => DrScheduleResult.Failed,
        };
        var message = result switch
        {
            DrScheduleResult.Running when state == "retrying" => Retrying,
            DrScheduleResult.Failed when !hasEnded => "it was interrupted",
            DrScheduleResult.Failed => said.FirstOrDefault(),
            _ => said.LastOrDefault(),
        };
        return new JobRun(started, result, message ?? "")
        {
            ExitCode = int.TryParse(code, CultureInfo.InvariantCulture, out var number) ? number : null,
        };
    }
}
