using System.Text.Json.Nodes;

namespace ZabbixDR.Engine.Runs.Migrations;

/// <summary>
/// Converts the plans and journals of earlier releases to the current format, in memory. The stored bytes stay as they
/// are, because approvals sign them, and the release that wrote a journal may have to finish its run.
/// </summary>
internal static class Upgrade
{
    // A migration changes only what has the old form. Its mark is in the text of each line to which it can apply, so
    // most lines are parsed only once.
    private static readonly (string Mark, Action<JsonObject> Migrate)[] s_migrations =
    [
        ("\"inputs\"", TypeFirstFormat),
        ("\"JoinMember\"", AddSettingsToJoinMember),
        ("\"ForceNewCluster\"", AddSettingsToForceNewCluster),
        ("\"step\":\"archive-wal\"", AddArchivedTimeline),
        ("\"VerifyLastCommit\"", ReplaceVerifyLastCommit),
        ("\"RestoreBackupSet\"", AddSetToRestore),
    ];

    // Of two values for one key, a reviewer might read the first, and the module would use the last.
    private static readonly JsonDocumentOptions s_singleKeys = new() { AllowDuplicateProperties = false };

    /// <summary>The content of a plan file of any release, as a current plan.</summary>
    /// <exception cref="JsonException">It is not a plan.</exception>
    /// <exception cref="DrException"><c>RunbookUnknown</c>, <c>PlanInputMissing</c>.</exception>
    public static JsonNode? Plan(byte[] content)
    {
        // The reader of a stream skips the byte order mark of an editor.
        using var stream = new MemoryStream(content);
        var plan = YamlPlan.IsOne(content) ? YamlPlan.ToJson(content) : JsonNode.Parse(stream, null, s_singleKeys);
        return Migrated(new JsonObject { ["plan"] = plan })["plan"];
    }

    /// <summary>A line of a journal of any release, as a current line.</summary>
    /// <exception cref="JsonException">It is not JSON.</exception>
    public static string Line(string text) =>
        s_migrations.Any(migration => text.Contains(migration.Mark, StringComparison.Ordinal))
        && JsonNode.Parse(text, null, s_singleKeys) is JsonObject line
            ? Migrated(line).ToJsonString()
            : text;

    private static JsonObject Migrated(JsonObject line)
    {
        Array.ForEach(s_migrations, migration => migration.Migrate(line));
        return line;
    }

    // The first build of 0.1.0 had inputs in place of a request, and steps without a type. Later releases could store
    // the inputs beside the request, which has the same values.
    private static void TypeFirstFormat(JsonObject line)
    {
        if (line["plan"] is JsonObject plan && plan.Remove("inputs", out var inputs))
        {
            plan["request"] ??= new JsonObject { ["type"] = nameof(FirstFormatRequest), ["inputs"] = inputs };
            foreach (var step in Steps(line, type: "").Where(step => !step.ContainsKey("type")))
            {
                step.Insert(0, "type", nameof(FirstFormatStep));
            }
        }
    }

    // 0.1.0 started etcd only with variables.
    private static void AddSettingsToJoinMember(JsonObject line)
    {
        foreach (var step in Steps(line, "JoinMember"))
        {
            step["settings"] ??= Variables(
                $"{step["file"]}", $"initial-cluster-state={step["state"]}", $"initial-cluster={step["cluster"]}");
        }
    }

    private static void AddSettingsToForceNewCluster(JsonObject line)
    {
        foreach (var step in Steps(line, "ForceNewCluster"))
        {
            step["settings"] ??= Variables($"/run/{UnixPath.Stem($"{step["file"]}")}.env", "force-new-cluster=true");
        }
    }

    // Up to 1.3.0, only the name of the archived segment had the old primary's timeline.
    private static void AddArchivedTimeline(JsonObject line)
    {
        if ($"{line["step"]}" == "archive-wal" && $"{line["detail"]}" is { Length: > 8 } detail
            && int.TryParse(detail[..8], NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var timeline))
        {
            (line["facts"] ??= new JsonObject())["archived.timeline"] = $"{timeline}";
        }
    }

    // The acceptance test has taken over this step of 1.2.0. It finds the file in the folder of the saved WAL.
    private static void ReplaceVerifyLastCommit(JsonObject line)
    {
        foreach (var step in Steps(line, "VerifyLastCommit"))
        {
            step["type"] = "CheckRecoveredData";
            step["saved"] = step.Remove("file", out var file)
                ? AsOwner.FolderOf($"{file}")
                : throw new JsonException($"step {step["id"]} has no file");
        }
    }

    // Up to 1.3.0, only the command line of a restore had its set and its repository.
    private static void AddSetToRestore(JsonObject line)
    {
        foreach (var step in Steps(line, "RestoreBackupSet").Where(step => !step.ContainsKey("set")))
        {
            var options = (step["command"] as JsonArray ?? []).Select(word => $"{word}".Split('=', 2))
                .ToLookup(parts => parts[0], parts => parts[^1]);
            step["set"] = options["--set"].FirstOrDefault() ?? throw new JsonException($"step {step["id"]} has no set");
            step["repository"] = int.TryParse(options["--repo"].FirstOrDefault(), out var number) ? number : 1;
        }
    }

    private static IEnumerable<JsonObject> Steps(JsonObject line, string type) =>
        ((line["plan"] as JsonObject)?["steps"] as JsonArray ?? []).OfType<JsonObject>()
            .Where(step => $"{step["type"]}" == type);

    private static JsonObject Variables(string file, params JsonNode[] changes) =>
        new() { ["file"] = file, ["changes"] = new JsonArray(changes) };
}
