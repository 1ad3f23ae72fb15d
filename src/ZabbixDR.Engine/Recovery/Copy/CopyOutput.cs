using ZabbixDR.Engine.PgBackRest.Output;

namespace ZabbixDR.Engine.Recovery.Copy;

/// <summary>Parses the output of a <see cref="CopyUnit"/> line by line, while it runs.</summary>
internal sealed class CopyOutput
{
    /// <summary>The parts of the script.</summary>
    public const string Restore = "restore", Recover = "recover", Commit = "commit", Data = "data",
        Amcheck = "amcheck", Checksums = "checksums", Zabbix = "zabbix", Read = "read";

    // A node must not fill this machine's memory. The check of the data names each damaged chunk.
    private const int LongestText = 16 << 20;
    private const int LogTailLines = 5;
    private readonly IProgress<OperationProgress>? _progress;
    private readonly IProgress<OperationMessage>? _messages;
    private readonly BackupConsole _console;
    private readonly Queue<string> _tail = new();
    private readonly Dictionary<string, DateTimeOffset> _begun = [];
    private readonly Dictionary<string, DateTimeOffset> _ended = [];
    private readonly Dictionary<string, StringBuilder> _texts = [];
    private readonly Dictionary<string, int> _exitCodes = [];
    private readonly Dictionary<string, string> _skips = [];
    private string _part = "";

    public CopyOutput(IProgress<OperationProgress>? progress, IProgress<OperationMessage>? messages)
    {
        _progress = progress;
        _messages = messages;
        _console = new BackupConsole(progress, messages);
    }

    /// <summary>The number of stops at which the copy was read completely.</summary>
    public int StopsRead { get; private set; }

    /// <summary>Whether the instance to keep is running.</summary>
    public bool IsKept { get; private set; }

    /// <summary>
    /// The free space that the drill must leave, in bytes, if it stopped because there was less; otherwise null.
    /// </summary>
    public long? ReserveReached { get; private set; }

    /// <summary>
    /// The first line that says that the disk is full; null if there is none. The server only sees that a segment is
    /// missing then.
    /// </summary>
    public string? DiskFull { get; private set; }

    /// <summary>The line with which the server has given up at a record of the WAL; null if it has not.</summary>
    public string? Panic { get; private set; }

    /// <summary>The error that pgBackRest reported; null if it reported none.</summary>
    public string? RestoreError
    {
        get
        {
            _console.Finish();
            return _console.Error;
        }
    }

    /// <summary>The server's log so far.</summary>
    public RecoveryLog Log { get; private set; } = new();

    /// <summary>The last lines of the output since the recovery began.</summary>
    public string LogTail => string.Join('\n', _tail);

    /// <summary>Whether a part is complete.</summary>
    public bool HasEnded(string part) => _ended.ContainsKey(part);

    /// <summary>The duration of a part; null if it is not complete.</summary>
    public TimeSpan? Elapsed(string part) => _ended.TryGetValue(part, out var end) ? end - _begun[part] : null;

    /// <summary>The exit code of a part's program; null if the program did not run or did not end.</summary>
    public int? ExitCode(string part) => _exitCodes.TryGetValue(part, out var code) ? code : null;

    /// <summary>The output of a part's program.</summary>
    public string TextOf(string part) => _texts.TryGetValue(part, out var text) ? text.ToString().Trim() : "";

    /// <summary>Why the script skipped a part; null if it did not.</summary>
    public string? SkipReason(string part) => _skips.GetValueOrDefault(part);

    public static bool TellsOfFullDisk(string? text) => text is not null
        && (text.Contains("No space left on device", StringComparison.Ordinal)
            || text.Contains("Disk quota exceeded", StringComparison.Ordinal));

    /// <summary>Adds a line.</summary>
    public void Take(string line)
    {
        if (line.StartsWith('@'))
        {
            var words = line[1..].Split(' ', 3);
            TakeMark(words[0], words.ElementAtOrDefault(1) ?? "", words.ElementAtOrDefault(2) ?? "");
        }
        else if (_part == Restore)
        {
            _console.Take(line);
        }
        else
        {
            Log = Log.Then(line);
            DiskFull ??= TellsOfFullDisk(line) ? line : null;
            Panic ??= line.Contains("] PANIC:  ", StringComparison.Ordinal) ? line : null;
            _tail.Enqueue(line);
            while (_tail.Count > LogTailLines)
            {
                _tail.Dequeue();
            }

            if (_part == Recover && line.IndexOf("restored log file \"", StringComparison.Ordinal) is > 0 and var at)
            {
                _progress?.Report(new OperationProgress($"Replaying {line[at..].Split('"')[1]}"));
            }
        }
    }

    private void TakeMark(string word, string part, string rest)
    {
        switch (word)
        {
            case "begin":
                _part = part;
                _begun[part] = Time(rest);
                _progress?.Report(new OperationProgress(Describe(part)));
                break;
            case "end":
                _ended[part] = Time(rest);
                _console.Finish();
                break;
            case "said":
                var text = _texts.TryGetValue(part, out var begun) ? begun : _texts[part] = new StringBuilder();
                if (text.Length < LongestText)
                {
                    text.Append(rest).Append('\n');
                    text.Append(text.Length < LongestText ? "" : "(further lines are left out)\n");
                }

                break;
            case "code":
                _exitCodes[part] = int.Parse(rest, CultureInfo.InvariantCulture);
                break;
            case "skip":
                _skips[part] = rest;
                break;
            case "warn":
                _messages?.Report(new OperationMessage(IsWarning: true, $"{part} {rest}"));
                break;
            case "progress":
                _progress?.Report(new OperationProgress($"{part} {rest}"));
                break;
            case "full":
                ReserveReached = long.Parse(part, CultureInfo.InvariantCulture);
                break;
            case Read:
                StopsRead++;
                break;
            case "kept":
                IsKept = true;
                break;
        }
    }

    private static string Describe(string part) => part switch
    {
        Restore => "Restoring",
        Recover => "Replaying",
        Commit => "Looking for the last commit",
        Data => "Checking the tables",
        Amcheck => "pg_amcheck",
        Zabbix => "Starting Zabbix",
        _ => "pg_checksums",
    };

    // Seconds since 1970 with nanoseconds. .NET keeps units of 100 ns.
    private static DateTimeOffset Time(string text)
    {
        var seconds = decimal.Parse(text, CultureInfo.InvariantCulture);
        return DateTimeOffset.UnixEpoch.AddTicks((long)(seconds * TimeSpan.TicksPerSecond));
    }
}
