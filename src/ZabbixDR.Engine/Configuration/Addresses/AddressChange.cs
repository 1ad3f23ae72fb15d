using System.Text.Json.Nodes;
using ZabbixDR.Engine.Configuration.Compare;

namespace ZabbixDR.Engine.Configuration.Addresses;

/// <summary>Replaces whole addresses in settings. All are replaced in one pass, so two hosts may swap theirs.</summary>
/// <param name="Moves">The addresses.</param>
/// <param name="Admits">Whether a rule of pg_hba for the old network gets a copy for the new address.</param>
internal sealed partial record AddressChange(IReadOnlyList<AddressMove> Moves, bool Admits)
{
    /// <summary>The file in which Patroni keeps a copy of its dynamic configuration.</summary>
    public const string DynamicFile = "patroni.dynamic.json";

    public static AddressChange None { get; } = new([], Admits: false);

    /// <summary>Whether a second pass would change a result of the first.</summary>
    public bool ReusesAddresses() => Moves.Any(one => Moves.Any(other => other.IsOld(one.New)));

    /// <summary>The new content of a file. Each byte that is no part of an address stays, in any encoding.</summary>
    public byte[] Apply(string path, byte[] content) => UnixPath.Name(path) == DynamicFile
        ? Encoding.UTF8.GetBytes(ApplyToJson(Encoding.UTF8.GetString(content)))
        : Encoding.Latin1.GetBytes(
            string.Join('\n', Edit(Encoding.Latin1.GetString(content).Split('\n')).Select(line => line.After)));

    /// <summary>Patroni's dynamic configuration with the new addresses; the same text if it names no old one.</summary>
    public string ApplyToJson(string json) =>
        Parse(json) is var before && Edit(before, "") is var after && !JsonNode.DeepEquals(before, after)
            ? after!.ToJsonString()
            : json;

    /// <summary>The settings in Patroni's dynamic configuration, one a line.</summary>
    public static string LinesOf(string json)
    {
        return string.Join('\n', Leaves(Parse(json), ""));

        static IEnumerable<string> Leaves(JsonNode? node, string label) => node switch
        {
            JsonObject settings => settings.SelectMany(one => Leaves(one.Value, $"{one.Key}: ")),
            JsonArray list => list.SelectMany(one => Leaves(one, "- ")),
            _ => [$"{label}{node}"],
        };
    }

    /// <summary>Each line that changes, after "-", and what it becomes, after "+". Secrets are masked.</summary>
    public IEnumerable<string> Describe(string path, string text)
    {
        var lines = text.Split('\n');
        var isShown = SettingsText.IsShown(path, text);

        // A line that continues a command is recognized only by the lines before it.
        var continued = lines.Zip(SettingsText.Of(lines)).Where(one => one.Second.Trim() == SecretText.Mask)
            .Select(one => one.First).ToHashSet();
        return
            from line in Edit(lines)
            where line.Before != line.After
            from one in new[] { (Sign: '-', Text: line.Before), (Sign: '+', Text: (string?)line.After) }
            where one.Text is not null
            select SafeText.Of($"{one.Sign} {Show(one.Text.Trim(), !isShown || continued.Contains(line.Before!))}");

        string Show(string line, bool isHidden)
        {
            var masked = isHidden ? SecretText.Mask : SettingsText.Of([line])[0];
            var hidden = Words().Matches(line).Select(word => word.Value)
                .Where(word => Moves.Any(move => move.IsOld(word) || move.New == word))
                .Where(word => !masked.Contains(word, StringComparison.Ordinal));
            return string.Join(' ', hidden.Select(address => $"(with {address})").Prepend(masked));
        }
    }

    /// <summary>Whether a text has an old address, or a network only for that, outside its comments.</summary>
    public bool IsNamedIn(string text) => text.Split('\n').Where(line => !Comment().IsMatch(line))
        .SelectMany(line => Words().Matches(line)).Any(word => Moves.Any(move => move.IsOld(word.Value)))
        || OtherNetworks(text).Any();

    /// <summary>
    /// The rules that admitted an old address by its network, and that nothing replaces for the new one.
    /// </summary>
    public IEnumerable<(HbaRule Rule, AddressMove Move)> Unadmitted(string text)
    {
        var rules = text.Split('\n').Select(line => HbaRule.In(Replace(line))).OfType<HbaRule>().ToList();
        return rules.Where(rule => !rule.Rejects)
            .SelectMany(rule => LeftOut(rule, rules), (rule, move) => (rule, move));
    }

    /// <summary>The networks outside such rules that have an old address and not the new one, or that may.</summary>
    public IEnumerable<string> OtherNetworks(string text) =>
        from line in text.Split('\n')
        where !Comment().IsMatch(line) && HbaRule.In(line) is null
        from network in Network().Matches(Replace(line))
        let rule = HbaRule.In($"host all all {network.Value} trust")
        where Moves.Any(move => rule is null
            ? network.Value == "samenet" && move.IsClient
            : !rule.IsForOneHost && rule.Contains(move.Old) && !rule.Contains(move.New))
        select network.Value;

    // The first rule that matches counts. So a later one helps only if no reject comes before it.
    private IEnumerable<AddressMove> LeftOut(HbaRule rule, List<HbaRule> all) => Moves
        .Where(move => move.IsClient && !rule.IsForOneHost && rule.Contains(move.Old) && !rule.Contains(move.New))
        .Where(move => !all.Where(other => other.Contains(move.New))
            .TakeWhile(other => !other.Rejects || all.IndexOf(other) < all.IndexOf(rule))
            .Any(other => other.Covers(rule)))
        .DistinctBy(move => move.New);

    // A rule that rejects is copied too: the new address must get the privileges of the old one, and no more.
    private IEnumerable<(string? Before, string After)> Edit(string[] lines)
    {
        var replaced = lines.Select(Replace).ToList();
        var rules = replaced.ConvertAll(line => Admits ? HbaRule.In(line) : null);
        var all = rules.OfType<HbaRule>().ToList();
        foreach (var (before, after, rule) in lines.Zip(replaced, rules))
        {
            foreach (var move in rule is null || after.TrimEnd().EndsWith('\\') ? [] : LeftOut(rule, all))
            {
                yield return (null, rule!.For(move.New));
            }

            yield return (before, after);
        }
    }

    private JsonNode? Edit(JsonNode? node, string label) => node switch
    {
        JsonObject settings =>
            new JsonObject(settings.Select(one => KeyValuePair.Create(one.Key, Edit(one.Value, $"{one.Key}: ")))),
        JsonArray list when list.All(IsText) =>
            new JsonArray([.. Edit([.. list.Select(one => $"{one}")]).Select(line => (JsonNode)line.After)]),
        JsonArray list => new JsonArray([.. list.Select(one => Edit(one, label))]),
        _ when IsText(node) => Replace($"{label}{node}")[Replace(label).Length..],
        _ => node?.DeepClone(),
    };

    // A member or a monitored host may be named after its address. It must keep that name, and a password its value.
    private string Replace(string line)
    {
        if (Moves.Count == 0 || Comment().IsMatch(line) || HbaRule.In(line) is { IsForOneHost: false })
        {
            return line;
        }

        return Words().Replace(line, word =>
            Moves.FirstOrDefault(move => move.IsOld(word.Value)) is { } move && !NoAddress().IsMatch(line[..word.Index])
                ? move.New
                : word.Value);
    }

    private static bool IsText(JsonNode? node) => node?.GetValueKind() == JsonValueKind.String;

    private static JsonNode? Parse(string json)
    {
        try
        {
            return JsonNode.Parse(json);
        }
        catch (JsonException)
        {
            // Patroni ignores a damaged copy too.
            return null;
        }
    }

    // An IPv6 address, or a word with dots. One in a path is a file's name, and one before "=http" an etcd member's.
    [GeneratedRegex(
        @"(?<![\w.:-])(?>[\da-fA-F]{0,4}(?::[\da-fA-F]{0,4}){2,7})(?![\w.])"
        + @"|(?<![\w.-]|[^/]/)(?>[\w-]+(?:\.[\w-]+)+)(?!=https?:)")]
    private static partial Regex Words();

    [GeneratedRegex(@"(?<![\w.:])[\da-fA-F.:]+/\d+|\bsamenet\b")]
    private static partial Regex Network();

    [GeneratedRegex(@"^\s*(#|;|//)")]
    private static partial Regex Comment();

    [GeneratedRegex(
        """(^\s*(name|Hostname|HANodeName)|(ETCD_|PATRONI_|--)name|password|passwd|secret|PSKIdentity)"""
        + """["'\]]*(\s*[=:]\s*|\s+)[^\s,@]*$"""
        + @"|^\s*(replicatefrom|trigger-value|synchronous_standby_names)\s*[=:]",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex NoAddress();
}
