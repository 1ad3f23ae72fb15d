namespace ZabbixDR.Help;

/// <summary>A property of an output type.</summary>
/// <param name="Type">The name of its type.</param>
/// <param name="Text">The description.</param>
public sealed record OutputProperty(string Name, string Type, Prose Text);
