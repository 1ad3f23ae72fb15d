namespace ZabbixDR.Engine.Recovery.Steps.History;

/// <summary>Reads the lines of carry-history.sql, and tells the user what they say.</summary>
/// <param name="onRestart">Is called when the script waits for a restart of the active Zabbix server.</param>
/// <param name="onSpace">Is called when the script waits for a check of the disk space.</param>
internal sealed class HistoryOutput(
    IProgress<OperationMessage>? messages, Action onRestart, Action<HistoryOutput.Space> onSpace)
{
    private const int Named = 3;

    private const string NotRestarted =
        "The active Zabbix server was not restarted. Until it is, triggers do not see the copied values, and the "
        + "trends of the last two hours may be missing some. Rerun Restore-ZabbixHistory to correct them.";

    private static readonly JsonSerializerOptions s_json = new(RunJson.Line) { PropertyNameCaseInsensitive = true };

    private readonly List<ZabbixUnpairedItem> _unpaired = [];

    /// <summary>The items that were not paired.</summary>
    public IReadOnlyList<ZabbixUnpairedItem> Unpaired => _unpaired;

    /// <summary>A pattern that matches no item, for which the script fails; null if there is none.</summary>
    public string? Unmatched { get; private set; }

    /// <summary>The last line; null until the script has ended.</summary>
    public Counts? Result { get; private set; }

    /// <summary>Takes a line.</summary>
    public void Take(string line)
    {
        switch (line.Split('|', 2))
        {
            case ["progress", var rest] when rest.Split('|', 2) is [var done, var text]:
                var isKnown = double.TryParse(done, CultureInfo.InvariantCulture, out var fraction);
                messages?.Report(OperationMessage.Of(new OperationProgress(text, isKnown ? fraction : null)));
                break;
            case ["unmatched", var pattern]:
                Unmatched = pattern;
                break;
            case ["partition", var name]:
                Warn($"The partition {name} was created after the recovery target, so it has been re-created.");
                break;
            case ["restart"]:
                onRestart();
                break;
            case ["space", var json]:
                onSpace(Read<Space>(json));
                break;
            case ["unpaired", var json]:
                _unpaired.Add(Read<ZabbixUnpairedItem>(json));
                break;
            case ["result", var json]:
                End(Read<Counts>(json));
                break;
        }
    }

    private static T Read<T>(string json) => JsonSerializer.Deserialize<T>(SafeText.OfJson(json), s_json)!;

    private void End(Counts counts)
    {
        Result = counts;
        if (_unpaired.FindAll(item => item.Reason != ZabbixUnpairedReason.Excluded) is [_, ..] left)
        {
            var names = NameList.Of(left.Select(item => $"/{item.Host}/{item.Key} ({item.Reason})"), Named);
            var advice = left.TrueForAll(item => item.Reason == ZabbixUnpairedReason.Deleted)
                ? ""
                : " If you create or rename such an item, run Restore-ZabbixHistory again.";
            Warn($"The values of these items were not copied: {names}. The result lists them in Unpaired.{advice}");
        }

        if (counts.NeedsRestart)
        {
            Warn(NotRestarted);
        }
    }

    private void Warn(string text) => messages?.Report(new OperationMessage(IsWarning: true, text));

    /// <summary>The bytes of the next slice (null before the first) and of the rest, and the rows so far.</summary>
    internal sealed record Space(long Rest, long? Slice = null, long Written = 0)
    {
        /// <summary>Before the first slice: the rest by table and day.</summary>
        public IReadOnlyList<MissingDay> Days { get; init; } = [];

        /// <summary>Before a slice of history: its earliest time. No earlier values follow.</summary>
        public long? Next { get; init; }
    }

    internal sealed record MissingDay(string Table, int Day, long Bytes);

    /// <summary>What the script has counted, and whether a Zabbix server goes on without the values.</summary>
    internal sealed record Counts(DateTimeOffset After, long Items, long Values, long Trends, bool NeedsRestart);
}
