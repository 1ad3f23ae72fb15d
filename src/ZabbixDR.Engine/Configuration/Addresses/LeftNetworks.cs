namespace ZabbixDR.Engine.Configuration.Addresses;

/// <summary>The networks in pg_hba.conf and in other settings that a host leaves with its new address.</summary>
internal static partial class LeftNetworks
{
    /// <summary>
    /// The rules that admitted an old address by its network, and that nothing replaces for the new one.
    /// </summary>
    public static IEnumerable<(HbaRule Rule, AddressMove Move)> Unadmitted(this AddressChange change, string text)
    {
        var rules = text.Split('\n').Select(line => HbaRule.In(change.Replace(line))).OfType<HbaRule>().ToList();
        return rules.Where(rule => !rule.Rejects)
            .SelectMany(rule => change.LeftOut(rule, rules), (rule, move) => (rule, move));
    }

    /// <summary>The networks outside such rules that have an old address and not the new one, or that may.</summary>
    public static IEnumerable<string> OtherNetworks(this AddressChange change, string text) =>
        from line in text.Split('\n')
        where !AddressChange.IsComment(line) && HbaRule.In(line) is null
        from network in Network().Matches(change.Replace(line))
        let rule = HbaRule.In($"host all all {network.Value} trust")
        where change.Moves.Any(move => rule is null
            ? network.Value == "samenet" && move.IsClient
            : Loses(rule, move))
        select network.Value;

    /// <summary>The clients that a rule has lost, and that no other rule treats in the same way.</summary>
    /// <remarks>The first rule that matches counts. So a later one helps only if no reject comes before it.</remarks>
    public static IEnumerable<AddressMove> LeftOut(this AddressChange change, HbaRule rule, List<HbaRule> all) =>
        change.Moves.Where(move => move.IsClient && Loses(rule, move))
            .Where(move => !all.Where(other => other.Contains(move.New))
                .TakeWhile(other => !other.Rejects || all.IndexOf(other) < all.IndexOf(rule))
                .Any(other => other.Covers(rule)))
            .DistinctBy(move => move.New);

    private static bool Loses(HbaRule rule, AddressMove move) =>
        !rule.IsForOneHost && rule.Contains(move.Old) && !rule.Contains(move.New);

    [GeneratedRegex(@"(?<![\w.:])[\da-fA-F.:]+/\d+|\bsamenet\b")]
    private static partial Regex Network();
}
