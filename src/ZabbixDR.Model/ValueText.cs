using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace ZabbixDR;

/// <summary>Gives the lists and dictionaries of the model their values as text, instead of a type name.</summary>
internal static class ValueText
{
    /// <summary>For the getter of a list: <c>{ get => field.Listed(); init; }</c>.</summary>
    [return: NotNullIfNotNull(nameof(items))]
    public static IReadOnlyList<T>? Listed<T>(this IReadOnlyList<T>? items) =>
        items is null or ValueCollection<T> ? items : new ValueCollection<T>(items as IList<T> ?? [.. items]);

    /// <summary>
    /// For the setter of a dictionary: <c>{ get; init => field = value.Listed(); }</c>. A script may change an entry
    /// and pass the dictionary on, so each read must return the same one.
    /// </summary>
    [return: NotNullIfNotNull(nameof(entries))]
    public static IReadOnlyDictionary<string, T>? Listed<T>(this IReadOnlyDictionary<string, T>? entries) =>
        entries is null or ValueDictionary<T> ? entries : new ValueDictionary<T>(entries);

    /// <summary>The items or entries on one line.</summary>
    public static string Of(IEnumerable items)
    {
        var texts = items is IDictionary entries
            ? entries.Keys.Cast<object>().Select(key => $"{key}={Item(entries[key])}").ToList()
            : [.. items.Cast<object?>().Select(Item)];
        return string.Join(texts.Exists(text => text.Contains(',', StringComparison.Ordinal)) ? "; " : ", ", texts);
    }

    private static string Item(object? item) => item is IEnumerable inner and not string
        ? $"{{{Of(inner)}}}"
        : Convert.ToString(item, CultureInfo.InvariantCulture) ?? "";
}
