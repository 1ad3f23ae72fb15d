namespace ZabbixDR.Engine.PgBackRest.Config;

/// <summary>An option that pgbackrest.conf must have.</summary>
/// <param name="Key">The key of the topology file that it comes from.</param>
/// <param name="IsDefault">
/// True if the topology does not set it. A different value in the file is then accepted.
/// </param>
internal sealed record ConfigurationEntry(string Section, string Name, string Value, string Key, bool IsDefault)
{
    /// <summary>Whether pgBackRest uses this value if the option is not set.</summary>
    public bool IsImplied { get; init; }

    /// <inheritdoc cref="OptionNames.CommandsOf"/>
    public IReadOnlyList<string?> Commands => OptionNames.CommandsOf(Name);

    /// <summary>The value in effect in a file. Where commands differ, it is one that is not acceptable.</summary>
    public string? ValueIn(ConfigurationText text, string stanza) =>
        Commands.Select(command => text.InEffect(stanza, command, Name)).OrderBy(IsMetBy).First();

    /// <summary>Whether the file's value is acceptable.</summary>
    /// <param name="value">The value in the file; null if the option is not set.</param>
    public bool IsMetBy(string? value) => value is null ? IsImplied : IsDefault || Meaning(value) == Meaning(Value);

    /// <summary>Whether the value must not be shown.</summary>
    public bool IsSecret => PgBackRestFile.IsSecret(Name);

    // The generated ToString of a record would print the secret.
    public override string ToString() => $"[{Section}] {Name}={(IsSecret ? "(secret)" : Value)}";

    private string Meaning(string value) => !Name.EndsWith("-path", StringComparison.Ordinal)
        ? value
        : value[(value.StartsWith("/var/run/", StringComparison.Ordinal) ? "/var".Length : 0)..].TrimEnd('/');
}
