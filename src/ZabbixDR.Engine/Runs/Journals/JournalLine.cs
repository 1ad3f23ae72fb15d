using System.Text.Json.Serialization;
using ZabbixDR.Engine.Runs.Migrations;

namespace ZabbixDR.Engine.Runs.Journals;

/// <summary>
/// A line of a run's journal: one JSON object. It contains no secret, because steps have no secret arguments.
/// </summary>
internal sealed record JournalLine
{
    /// <summary>The fact behind <see cref="WhyRunEnded"/>. As a fact, earlier versions can read it.</summary>
    public const string EndedFact = "ended";

    /// <summary>The fact with the operator's reason, in the line that abandons a run.</summary>
    public const string AbandonedFact = "abandoned";

    /// <summary>The fact with the nodes that a resumed run leaves out, in the line that takes the lock.</summary>
    public const string FencedFact = "fenced";

    /// <summary>The fact with the id of a step that a resumed run skips, in the line that takes the lock.</summary>
    public const string SkippedFact = "skipped";

    /// <summary>The fact with the error's id, in the line of a failed step.</summary>
    public const string ErrorFact = "error";

    /// <summary>The run's id.</summary>
    public required string Run { get; init; }

    /// <summary>The line's number, from 1. It is used to merge the copies from several nodes.</summary>
    public required int Number { get; init; }

    /// <summary>The time in UTC, by the clock of the operator's machine.</summary>
    public required DateTimeOffset At { get; init; }

    public required JournalEvent Event { get; init; }

    /// <summary>The operator: user and host.</summary>
    public required string Operator { get; init; }

    /// <summary>The step's id; null for an event of the whole run.</summary>
    public string? Step { get; init; }

    /// <summary>The step's status after the event.</summary>
    public DrStepStatus? Status { get; init; }

    /// <summary>The observed state, or the failure.</summary>
    public string? Detail { get; init; }

    /// <summary>Observed values by name; null if there are none.</summary>
    public IReadOnlyDictionary<string, string>? Facts { get; init; }

    /// <summary>The step's duration.</summary>
    public TimeSpan? Elapsed { get; init; }

    /// <summary>The run's fencing number.</summary>
    public long? Fence { get; init; }

    /// <summary>The run's final status.</summary>
    public DrRunStatus? Outcome { get; init; }

    /// <summary>The plan; only in the first line.</summary>
    public DrPlan? Plan { get; init; }

    /// <summary>In the line that closes a run: why it can only be abandoned; null if it can continue.</summary>
    [JsonIgnore]
    public string? WhyRunEnded => Outcome == DrRunStatus.Failed ? Facts?.GetValueOrDefault(EndedFact) : null;

    /// <summary>The text that the line was read from; null for a new line.</summary>
    [JsonIgnore]
    public string? Text { get; private init; }

    /// <summary>The line as JSON, without a line break.</summary>
    public string ToJson() => JsonSerializer.Serialize(this, RunJson.Line);

    /// <summary>
    /// Parses a journal. An incomplete line is ignored: the event that it announces has not happened yet.
    /// </summary>
    /// <param name="text">The journal.</param>
    /// <param name="known">The lines of other copies, by their text. They are shared, and not parsed again.</param>
    /// <exception cref="InvalidDataException">A line before the last one is not a journal line.</exception>
    public static IReadOnlyList<JournalLine> ReadAll(string text, IDictionary<string, JournalLine>? known = null)
    {
        known ??= new Dictionary<string, JournalLine>();
        var lines = text.Split('\n');
        var read = new List<JournalLine>();
        for (var index = 0; index < lines.Length - 1; index++)
        {
            try
            {
                if (!known.TryGetValue(lines[index], out var line))
                {
                    line = JsonSerializer.Deserialize<JournalLine>(Upgrade.Line(lines[index]), RunJson.Line)
                        ?? throw new JsonException("it is null");
                    known[lines[index]] = line = line with { Text = lines[index] };
                }

                read.Add(line);
            }
            catch (JsonException) when (index == lines.Length - 2 || IsCutShort(lines[index]))
            {
            }
            catch (JsonException error)
            {
                throw new InvalidDataException($"line {index + 1} is not a journal line ({error.Message})", error);
            }
        }

        return read;
    }

    // A write to a full disk leaves the start of a line, and later lines follow it. Other damage stays an error.
    private static bool IsCutShort(string line)
    {
        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(line), isFinalBlock: false, default);
        try
        {
            return line.Length == 0 || (line[0] == '{' && reader.Read() && !reader.TrySkip());
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
