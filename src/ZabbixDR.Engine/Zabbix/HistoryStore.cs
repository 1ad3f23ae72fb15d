namespace ZabbixDR.Engine.Zabbix;

/// <summary>A store outside PostgreSQL that alone gets the values of some types.</summary>
/// <param name="Name">The provider, without its options: those have a password.</param>
/// <param name="Types">The types of values, such as uint; none if the configuration does not limit them.</param>
internal sealed partial record HistoryStore(string Name, IReadOnlyList<string> Types)
{
    /// <summary>Whether it may get the numbers that a Zabbix server measures of itself.</summary>
    public bool HasNumbers => Types.Count == 0 || Types.Any(type => type is "uint" or "dbl" or ['$', ..]);

    /// <summary>The stores of HistoryProvider, which Zabbix 8.0 has, and of HistoryStorageURL.</summary>
    public static IEnumerable<HistoryStore> In(ZabbixServerFile file)
    {
        var providers =
            from value in file.AllSettings("HistoryProvider")
            let name = Provider().Match(value).Value
            where name is not ("" or "sql")
            select new HistoryStore(name, Split(ValueTypes().Match(value).Groups["types"].Value));
        return file.Setting("HistoryStorageURL") is [_, ..]
            ? providers.Append(new("elasticsearch", Split(file.Setting("HistoryStorageTypes") ?? "")))
            : providers;
    }

    public override string ToString() => Types.Count == 0 ? Name : $"{Name} ({string.Join(", ", Types)})";

    private static string[] Split(string types) =>
        types.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    [GeneratedRegex(@"^[\w${}]*")]
    private static partial Regex Provider();

    [GeneratedRegex("""[;,]\s*value_types\s*=\s*(?:"(?<types>[\w, ]*)"|(?<types>\w+))""")]
    private static partial Regex ValueTypes();
}
