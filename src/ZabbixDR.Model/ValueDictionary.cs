namespace ZabbixDR;

/// <summary>A dictionary whose text is its entries. Export-Csv writes the text of each property.</summary>
/// <typeparam name="T">The type of the values.</typeparam>
public sealed class ValueDictionary<T> : Dictionary<string, T>
{
    internal ValueDictionary()
    {
    }

    internal ValueDictionary(IReadOnlyDictionary<string, T> entries)
        : base(entries, (entries as Dictionary<string, T>)?.Comparer)
    {
    }

    /// <summary>The entries as key=value, separated as the items of a list.</summary>
    public override string ToString() => ValueText.Of(this);
}
