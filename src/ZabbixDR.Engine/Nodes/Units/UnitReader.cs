namespace ZabbixDR.Engine.Nodes.Units;

/// <summary>Reads a unit's state from systemd and from the unit's folder.</summary>
internal static class UnitReader
{
    private const string BootId = "/proc/sys/kernel/random/boot_id";
    private const string FirstProcess = "/proc/1/stat";
    private const string Missing = ": No such file or directory";

    // proc_pid_stat(5): starttime is field 22. The text after the name begins with field 3.
    private const int StartTimeField = 22 - 3;

    /// <summary>
    /// Asks systemd and reads the state files at the same time. A unit that ends in between would look as if it had no
    /// result. So a missing result counts only in files that were read after systemd's answer.
    /// </summary>
    public static async Task<UnitReading> ReadAsync(INode node, UnitName name, CancellationToken cancellation)
    {
        var asking = IsActiveAsync(node, name, cancellation);
        var reading = await ReadFilesAsync(node, name, asking, cancellation).ConfigureAwait(false);
        return reading.State is UnitState.Lost or UnitState.NeverBegan
            ? await ReadFilesAsync(node, name, asking, cancellation).ConfigureAwait(false)
            : reading;
    }

    private static async Task<UnitReading> ReadFilesAsync(
        INode node, UnitName name, Task<bool> asking, CancellationToken cancellation)
    {
        // The result is written last and read first, so the other files are complete if it is there.
        string[] paths = ["--", BootId, FirstProcess, .. Enumerable.Reverse(new UnitFolder(name).Marks)];
        var command = new ObservingCommand("cat", paths) { AcceptedExitCodes = [0, 1] };
        var files = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        var active = await asking.ConfigureAwait(false);
        var problem = files.Error.TrimEnd().Split('\n')
            .FirstOrDefault(line => !line.EndsWith(Missing, StringComparison.Ordinal));
        if (files.ExitCode != 0 && problem is not null)
        {
            throw UnitErrors.UnitUnreadable(node.Name, name, problem);
        }

        try
        {
            return Judge(name, active, files.Lines);
        }
        catch (Exception error)
            when (error is FormatException or IndexOutOfRangeException or ArgumentOutOfRangeException)
        {
            var found = string.Join(" | ", files.Lines.Skip(2));
            throw UnitErrors.UnitUnreadable(node.Name, name, $"its state files have invalid content: {found}");
        }
    }

    /// <summary>True if systemd runs the unit or has not finished its end.</summary>
    public static async Task<bool> IsActiveAsync(INode node, UnitName name, CancellationToken cancellation) =>
        (await AskAsync(node, name, cancellation).ConfigureAwait(false)).IsActive;

    /// <summary>
    /// Asks systemd whether it runs the unit or has not finished its end, and for the process id of its program (0 if
    /// there is none).
    /// </summary>
    public static async Task<(bool IsActive, int Process)> AskAsync(
        INode node, UnitName name, CancellationToken cancellation)
    {
        var unit = await UnitProperties.ReadAsync(node, name.Service, "ActiveState,MainPID", cancellation)
            .ConfigureAwait(false);
        return (unit["ActiveState"] is not ("inactive" or "failed"), unit.MainPid);
    }

    /// <summary>Determines the state from the state files.</summary>
    /// <param name="name">The unit's name.</param>
    /// <param name="active">Whether systemd ran the unit just before the files were read.</param>
    /// <param name="lines">The boot id, the stat line of process 1, and the lines of the existing state files.</param>
    internal static UnitReading Judge(UnitName name, bool active, IReadOnlyList<string> lines)
    {
        // The result is written into space that was reserved with blanks, so blanks remain behind it.
        var marks = lines.Skip(2)
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(words => words.Length > 0)
            .GroupBy(words => words[0])
            .ToDictionary(mark => mark.Key, mark => mark.First()[1..]);
        if (!marks.TryGetValue("start", out var start))
        {
            return new UnitReading(name, active ? UnitState.Running : UnitState.Absent);
        }

        var reading = new UnitReading(name, UnitState.Running) { Started = Time(start[2]) };
        if (active)
        {
            // This holds even if the result exists: systemd still waits for the last process.
            return reading;
        }

        var firstProcessStart = lines[1][(lines[1].LastIndexOf(')') + 2)..].Split(' ')[StartTimeField];
        var isSameBoot = start[0] == lines[0] && start[1] == firstProcessStart;
        if (marks.TryGetValue("result", out var result))
        {
            return WithResult(reading, marks, result);
        }

        return marks.ContainsKey("begun")
            ? reading with { State = UnitState.Lost, NodeRestarted = !isSameBoot }
            : reading with { State = UnitState.NeverBegan };
    }

    private static UnitReading WithResult(UnitReading reading, Dictionary<string, string[]> marks, string[] result) =>
        reading with
        {
            State = EndState(marks, result),
            ExitCode = result[0] == "exited" ? int.Parse(result[1], CultureInfo.InvariantCulture) : null,
            Signal = result[0] is "killed" or "dumped" ? result[1] : null,
            Ended = Time(result[2]),
        };

    private static UnitState EndState(Dictionary<string, string[]> marks, string[] result)
    {
        var stopped = marks.GetValueOrDefault("stopped")?[0];
        if (!marks.ContainsKey("begun"))
        {
            return UnitState.NeverBegan;
        }

        return (stopped, result[0]) switch
        {
            ("timeout", _) => UnitState.TimedOut,
            (not null, _) => UnitState.Stopped,
            (_, "exited") => UnitState.Exited,
            _ => UnitState.Killed,
        };
    }

    private static DateTimeOffset Time(string seconds) =>
        DateTimeOffset.FromUnixTimeSeconds(long.Parse(seconds, CultureInfo.InvariantCulture));
}
