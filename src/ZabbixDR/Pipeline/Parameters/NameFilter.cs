namespace ZabbixDR.Pipeline.Parameters;

/// <summary>Names and patterns that the user gave, as arguments or through the pipeline.</summary>
public sealed class NameFilter
{
    private readonly List<string> _names = [];

    /// <summary>True if the user gave no name. All objects are then selected.</summary>
    public bool IsEmpty => _names.Count == 0;

    /// <summary>The names without wildcards.</summary>
    public IReadOnlyCollection<string> Literals =>
        [.. _names.Where(name => !WildcardPattern.ContainsWildcardCharacters(name))];

    /// <summary>
    /// The test for names and patterns; null if none were given. A name also matches itself: those of Zabbix's items
    /// often have brackets, which a pattern takes for a range.
    /// </summary>
    internal static Func<string, bool>? Matcher(string[]? names)
    {
        if (names is null)
        {
            return null;
        }

        var patterns = Array.ConvertAll(names, Pattern);
        return text => names.Contains(text, StringComparer.OrdinalIgnoreCase) || patterns.Any(one => one.IsMatch(text));
    }

    /// <summary>A pattern that ignores case, and the culture: in Turkish, I is not the upper case of i.</summary>
    internal static WildcardPattern Pattern(string text) =>
        WildcardPattern.Get(text, WildcardOptions.IgnoreCase | WildcardOptions.CultureInvariant);

    /// <summary>Adds names.</summary>
    /// <param name="names">The names, or null.</param>
    public void Add(IEnumerable<string>? names) => _names.AddRange(names ?? []);

    /// <summary>
    /// The same as Choose for a command that changes something. If nothing is selected, patterns are
    /// missing names too.
    /// </summary>
    public IReadOnlyList<T> ChooseSome<T>(
        IReadOnlyCollection<T> things, Func<T, IEnumerable<string?>> namesOf, Action<string> tellMissing)
    {
        var chosen = Choose(things, namesOf, tellMissing);
        if (chosen.Count == 0)
        {
            tellMissing(string.Join(", ", _names));
        }

        return chosen;
    }

    /// <summary>Returns the selected objects in their own order, or all if the user gave no name.</summary>
    /// <param name="things">All objects.</param>
    /// <param name="namesOf">Returns the names of an object.</param>
    /// <param name="tellMissing">Is called with each name without wildcards that no object has.</param>
    public IReadOnlyList<T> Choose<T>(
        IReadOnlyCollection<T> things, Func<T, IEnumerable<string?>> namesOf, Action<string> tellMissing)
    {
        if (IsEmpty)
        {
            return [.. things];
        }

        var chosen = new HashSet<T>();
        foreach (var name in _names.Distinct(StringComparer.OrdinalIgnoreCase))
        {
            var pattern = Pattern(name);
            var found = things
                .Where(thing => namesOf(thing).Any(text => text is not null && pattern.IsMatch(text))).ToList();
            if (found.Count == 0 && !WildcardPattern.ContainsWildcardCharacters(name))
            {
                tellMissing(name);
            }

            chosen.UnionWith(found);
        }

        return [.. things.Where(chosen.Contains)];
    }
}
