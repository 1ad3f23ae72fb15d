namespace ZabbixDR.Pipeline.Parameters;

/// <summary>
/// Names the types from which a parameter takes its value by property name. Many results have a Path or a Repository,
/// and PowerShell would take any of them: the kept data of a recovery would pass for a snapshot.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class PropertyOfAttribute : Attribute
{
    /// <param name="types">The types.</param>
    public PropertyOfAttribute(params Type[] types) => Types = types;

    /// <summary>The types.</summary>
    public IReadOnlyList<Type> Types { get; }
}
