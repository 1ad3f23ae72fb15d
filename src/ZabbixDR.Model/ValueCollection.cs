using System.Collections.ObjectModel;

namespace ZabbixDR;

/// <summary>A list whose text is its items. Export-Csv writes the text of each property.</summary>
/// <typeparam name="T">The type of the items.</typeparam>
public sealed class ValueCollection<T> : ReadOnlyCollection<T>
{
    internal ValueCollection(IList<T> items)
        : base(items)
    {
    }

    /// <summary>The number of items, as an array has it. PowerShell would return the Length of each item.</summary>
    public int Length => Count;

    /// <summary>Copies the items to an array.</summary>
    public T[] ToArray() => [.. Items];

    /// <summary>The items, separated by commas, or by semicolons if one contains a comma.</summary>
    public override string ToString() => ValueText.Of(this);
}
