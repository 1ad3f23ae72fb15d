using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace ZabbixDR.Engine.Tests.Backups.Keeping;

internal sealed class ModelSet(char type, DateTimeOffset stop, ModelSet? prior)
{
    /// <summary>pgBackRest escapes a quote with a backslash, and writes other characters as they are.</summary>
    public static JsonSerializerOptions AsPgBackRest { get; } =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public char Type => type;

    public DateTimeOffset Stop => stop;

    public ModelSet? Prior => prior;

    public string Label { get; } = (prior is null ? "" : $"{prior.Label[..16]}_")
        + stop.ToString("yyyyMMdd-HHmmss", CultureInfo.InvariantCulture) + type;

    public bool HasPageErrors { get; set; }

    public int DatabaseId { get; set; } = 2;

    public int Timeline { get; set; } = 5;

    /// <summary>The position of its end. Each timeline writes one byte in a second.</summary>
    public PgLsn Lsn => new(stop.ToUnixTimeSeconds());

    /// <summary>False if a recovery has taken it, or if it is outside the history in service.</summary>
    public bool Counts => !IsOutside && !Annotations.ContainsKey("zabbixdr-run");

    public bool IsOutside { get; set; }

    public SortedDictionary<string, string> Annotations { get; } = new(StringComparer.Ordinal);

    /// <summary>This set and all that it depends on.</summary>
    public IEnumerable<ModelSet> Chain => (prior?.Chain ?? []).Append(this);

    public JsonNode ToJson(JsonNode sample)
    {
        var set = sample.AsObject();
        set["label"] = Label;
        set["type"] = type switch { 'F' => "full", 'D' => "diff", _ => "incr" };
        set["prior"] = prior?.Label;
        set["error"] = HasPageErrors;
        set["database"]!["id"] = DatabaseId;
        set["archive"]!["start"] = $"{Timeline:X8}{stop.ToUnixTimeSeconds():X16}";
        set["lsn"]!["stop"] = $"{Lsn}";
        set["timestamp"] = new JsonObject
        {
            ["start"] = stop.ToUnixTimeSeconds() - 60,
            ["stop"] = stop.ToUnixTimeSeconds(),
        };
        if (Annotations.Count > 0)
        {
            set["annotation"] = JsonSerializer.SerializeToNode(Annotations);

            // pgBackRest sorts the keys.
            return new JsonObject(set.OrderBy(one => one.Key, StringComparer.Ordinal)
                .Select(one => KeyValuePair.Create(one.Key, one.Value?.DeepClone())));
        }

        return set;
    }

    public override string ToString() => Label;
}
