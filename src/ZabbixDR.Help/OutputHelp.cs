namespace ZabbixDR.Help;

/// <summary>A type that a cmdlet writes.</summary>
/// <param name="Type">The full name of the type.</param>
/// <param name="Text">The description.</param>
public sealed record OutputHelp(string Type, Prose Text, IReadOnlyList<OutputProperty> Properties);
