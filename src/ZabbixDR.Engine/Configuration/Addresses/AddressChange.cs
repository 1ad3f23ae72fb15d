namespace ZabbixDR.Engine.Configuration.Addresses;

/// <summary>Replaces whole addresses in settings. All are replaced in one pass, so two hosts may swap theirs.</summary>
/// <param name="Moves">The addresses.</param>
/// <param name="Admits">Whether a rule of pg_hba for the old network gets a copy for the new address.</param>
internal sealed partial record AddressChange(IReadOnlyList<AddressMove> Moves, bool Admits)
{
    public static AddressChange None { get; } = new([], Admits: false);

    /// <summary>Whether a second pass would change a result of the first.</summary>
    public bool ReusesAddresses() => Moves.Any(one => Moves.Any(other => other.IsOld(one.New)));

    /// <summary>The new content of a file. Each byte that is no part of an address stays, in any encoding.</summary>
    public byte[] Apply(string path, byte[] content) => UnixPath.Name(path) == AddressesInJson.DynamicFile
        ? Encoding.UTF8.GetBytes(this.ApplyToJson(Encoding.UTF8.GetString(content)))
        : Encoding.Latin1.GetBytes(
            string.Join('\n', Edit(Encoding.Latin1.GetString(content).Split('\n')).Select(line => line.After)));

    /// <summary>Whether a text has an old address, or a network only for that, outside its comments.</summary>
    public bool IsNamedIn(string text) => text.Split('\n').Where(line => !IsComment(line))
        .SelectMany(AddressesIn).Any(word => Moves.Any(move => move.IsOld(word)))
        || this.OtherNetworks(text).Any();

    /// <summary>Each line before and after the change. A rule that is added has no line before.</summary>
    /// <remarks>A rule that rejects is copied too: the new address gets the old one's privileges, no more.</remarks>
    public IEnumerable<(string? Before, string After)> Edit(string[] lines)
    {
        var replaced = lines.Select(Replace).ToList();
        var rules = replaced.ConvertAll(line => Admits ? HbaRule.In(line) : null);
        var all = rules.OfType<HbaRule>().ToList();
        foreach (var (before, after, rule) in lines.Zip(replaced, rules))
        {
            foreach (var move in rule is null || after.TrimEnd().EndsWith('\\') ? [] : this.LeftOut(rule, all))
            {
                yield return (null, rule!.For(move.New));
            }

            yield return (before, after);
        }
    }

    /// <summary>A line with the new addresses.</summary>
    /// <remarks>A member or a host that is named after its address keeps that name, and a password its value.</remarks>
    public string Replace(string line)
    {
        if (Moves.Count == 0 || IsComment(line) || HbaRule.In(line) is { IsForOneHost: false })
        {
            return line;
        }

        return Words().Replace(line, word =>
            Moves.FirstOrDefault(move => move.IsOld(word.Value)) is { } move && !NoAddress().IsMatch(line[..word.Index])
                ? move.New
                : word.Value);
    }

    /// <summary>The words of a line that may be addresses.</summary>
    public static IEnumerable<string> AddressesIn(string line) => Words().Matches(line).Select(word => word.Value);

    public static bool IsComment(string line) => Comment().IsMatch(line);

    // An IPv6 address, or a word with dots. One in a path is a file's name, and one before "=http" an etcd member's.
    [GeneratedRegex(
        @"(?<![\w.:-])(?>[\da-fA-F]{0,4}(?::[\da-fA-F]{0,4}){2,7})(?![\w.])"
        + @"|(?<![\w.-]|[^/]/)(?>[\w-]+(?:\.[\w-]+)+)(?!=https?:)")]
    private static partial Regex Words();

    [GeneratedRegex(@"^\s*(#|;|//)")]
    private static partial Regex Comment();

    [GeneratedRegex(
        """(^\s*(name|Hostname|HANodeName)|(ETCD_|PATRONI_|--)name|password|passwd|secret|PSKIdentity)"""
        + """["'\]]*(\s*[=:]\s*|\s+)[^\s,@]*$"""
        + @"|^\s*(replicatefrom|trigger-value|synchronous_standby_names)\s*[=:]",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex NoAddress();
}
