using System.Diagnostics;
using System.Text.Json;

namespace ZabbixDR.Lab.Tests;

/// <summary>
/// An operator's PowerShell in a process of its own, which dies by SIGKILL as soon as its journal has come so far.
/// </summary>
internal static class KilledOperator
{
    /// <summary>Resumes the run that was interrupted. A node may be off.</summary>
    public const string Resume =
        "Get-DrRun -ErrorAction Ignore | Where-Object Status -in Failed, Unfinished | Resume-DrRun -Confirm:$false";

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(5);

    /// <summary>
    /// Runs a script in a session of its own that is connected to the lab, and kills it once its
    /// journal has so many lines.
    /// </summary>
    /// <returns>
    /// How many lines the journal had when it was dead; its last may be one more than was waited for.
    /// </returns>
    public static Task<int> RunAsync(TwoSiteLab lab, string stateFolder, string script, int lines) =>
        RunAsync(lab, stateFolder, script, journal => Count(journal) >= lines);

    /// <summary>Likewise, once a step was begun, or was found to be done.</summary>
    /// <inheritdoc cref="RunAsync(TwoSiteLab, string, string, int)"/>
    public static Task<int> RunUntilAsync(TwoSiteLab lab, string stateFolder, string script, string step) =>
        RunAsync(lab, stateFolder, script, journal => IsReached(journal, step));

    /// <summary>Likewise, once a step has ended, which the nodes do not know yet.</summary>
    /// <inheritdoc cref="RunAsync(TwoSiteLab, string, string, int)"/>
    public static Task<int> RunPastAsync(TwoSiteLab lab, string stateFolder, string script, string step) =>
        RunAsync(lab, stateFolder, script, journal => Has(journal, step, "Ended"));

    /// <summary>Kills a run after a line of its journal, or for null as <see cref="RunThroughAsync"/> does.</summary>
    public static Task InterruptAsync(TwoSiteLab lab, string stateFolder, string script, int? line) =>
        line is null ? RunThroughAsync(lab, stateFolder, script) : RunAsync(lab, stateFolder, script, line.Value);

    /// <summary>
    /// Kills one run again and again: when it has the lock, in each step that cannot be repeated without a check, and
    /// in the named steps. It is resumed after each kill but the last. The simulations have the other crash points.
    /// </summary>
    public static async Task RunThroughAsync(TwoSiteLab lab, string stateFolder, string script, params string[] named)
    {
        await RunAsync(lab, stateFolder, script, lines: 2);
        using var first = JsonDocument.Parse(Journal(stateFolder).Split('\n')[0]);
        var steps = first.RootElement.GetProperty("plan").GetProperty("steps").EnumerateArray()
            .Select(step => (Id: step.GetProperty("id").GetString()!, IsChosen: CannotBeRepeated(step)))
            .Where(step => step.IsChosen || named.Contains(step.Id)).Select(step => step.Id).ToList();
        Assert.NotEmpty(steps);
        Assert.Empty(named.Except(steps));
        foreach (var step in steps)
        {
            // Parallel steps begin together.
            if (!IsReached(Journal(stateFolder), step))
            {
                await RunUntilAsync(lab, stateFolder, Resume, step);
                Console.WriteLine($"Killed in {step}");
            }
        }
    }

    // The two types come last in a plan. The run could end before the kill, and leave nothing to resume.
    private static bool CannotBeRepeated(JsonElement step)
    {
        return step.GetProperty("type").GetString() is not ("EndUnits" or "WaitForReplica")
            && (Is("destructive") || Is("pointOfNoReturn") || !Is("idempotent"));

        bool Is(string flag) => step.GetProperty(flag).GetBoolean();
    }

    // A step may be done already, as when the leader key that it deletes has expired. The journal then has no Begun
    // line for it, and the kill would never come. So an Ended line counts too.
    private static bool IsReached(string journal, string step) =>
        Has(journal, step, "Begun") || Has(journal, step, "Ended");

    private static bool Has(string journal, string step, string what) => journal.Split('\n').Any(
        line => line.Contains($"\"step\":\"{step}\"", StringComparison.Ordinal)
            && line.Contains($"\"event\":\"{what}\"", StringComparison.Ordinal));

    private static async Task<int> RunAsync(
        TwoSiteLab lab, string stateFolder, string script, Predicate<string> hasCome)
    {
        var file = Path.Combine(stateFolder, "killed.ps1");
        await File.WriteAllTextAsync(
            file, $"Connect-DrDeployment '{lab.TopologyFile}' -WarningAction Ignore\n{script}\n");
        var start = new ProcessStartInfo("dotnet") { RedirectStandardOutput = true, RedirectStandardError = true };
        foreach (var argument in new[]
        {
            typeof(TwoSiteLab).Assembly.Location, "session", "--name", Path.GetFileName(lab.Folder), "--script", file,
        })
        {
            start.ArgumentList.Add(argument);
        }

        start.Environment["XDG_STATE_HOME"] = stateFolder;

        // It lives for seconds, so counting calls to find hot methods costs more than it gains.
        start.Environment["DOTNET_TC_CallCounting"] = "0";
        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEndAsync();
        var errors = process.StandardError.ReadToEndAsync();
        var hasComeInTime = await Task.Factory.StartNew(
            () => WatchAndKill(process, stateFolder, hasCome),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
        await process.WaitForExitAsync();
        var lines = Count(Journal(stateFolder));
        if (!hasComeInTime)
            Assert.Fail($"it ended, or {s_limit} passed, after {lines} lines: {await output}{await errors}");
        return lines;
    }

    // The run goes on until the signal comes. On a busy machine, a timer and the thread pool can be a whole step late.
    // So one thread watches and kills, without an await between.
    private static bool WatchAndKill(Process process, string stateFolder, Predicate<string> hasCome)
    {
        try
        {
            var size = -1L;
            for (var clock = Stopwatch.StartNew(); clock.Elapsed < s_limit && !process.HasExited; Thread.Sleep(4))
            {
                // Reading a journal so often would take the processor from the run.
                var hasGrown = size != (size = Journals(stateFolder).Sum(file => new FileInfo(file).Length));
                if (hasGrown && hasCome(Journal(stateFolder))) return true;
            }

            return hasCome(Journal(stateFolder));
        }
        finally
        {
            process.Kill();
        }
    }

    private static string Journal(string stateFolder) => string.Concat(Journals(stateFolder).Select(File.ReadAllText));

    private static string[] Journals(string stateFolder)
    {
        var runs = Path.Combine(stateFolder, "zabbixdr", "runs");
        return Directory.Exists(runs) ? Directory.GetFiles(runs) : [];
    }

    private static int Count(string journal) => journal.Count(letter => letter == '\n');
}
