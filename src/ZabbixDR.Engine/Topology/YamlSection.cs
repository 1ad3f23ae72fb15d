using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace ZabbixDR.Engine.Topology;

/// <summary>
/// A mapping in the topology file. Its keys are read by name. At the end, keys that nobody has read are errors.
/// </summary>
internal sealed partial class YamlSection
{
    /// <summary>Stands for a time that never comes.</summary>
    public const string Never = "never";

    private const int ShownNames = 12;
    private static readonly string[] s_truths = ["true", "false"];
    private readonly string _path;
    private readonly string _pattern;
    private readonly YamlMappingNode _node;
    private readonly TopologyFindings _findings;
    private readonly HashSet<string> _asked = new(StringComparer.Ordinal);

    public YamlSection(YamlMappingNode root, TopologyFindings findings)
        : this("", "", root, findings)
    {
    }

    /// <param name="path">The path of the mapping.</param>
    /// <param name="pattern">The same path, with <c>*</c> for each name that the user chooses.</param>
    /// <param name="node">The mapping.</param>
    /// <param name="findings">Receives errors and warnings.</param>
    private YamlSection(string path, string pattern, YamlMappingNode node, TopologyFindings findings)
    {
        _path = path;
        _pattern = pattern;
        _node = node;
        _findings = findings;
    }

    public Mark Start => _node.Start;

    /// <summary>The path of the mapping.</summary>
    public string Path => _path;

    /// <summary>The names and sections of a mapping whose keys are names. Other values are errors.</summary>
    public IReadOnlyList<(string Name, YamlSection Section)> Named()
    {
        var named = new List<(string, YamlSection)>();
        _findings.Asked.Add(Join(_pattern, "*"));
        foreach (var (key, value) in _node.Children)
        {
            var name = (key as YamlScalarNode)?.Value ?? key.ToString();
            _asked.Add(name);
            if (!SafeName.Is(name))
            {
                _findings.Error(key.Start, () => $"{Join(Shortened(name))}: the key must be {SafeName.Form}."
                    + $" It becomes part of commands and paths. Try {SafeName.From(Shortened(name))}.");
            }
            else if (value is YamlMappingNode mapping)
            {
                named.Add((name, new YamlSection(Join(name), Join(_pattern, "*"), mapping, _findings)));
            }
            else
            {
                _findings.Error(value.Start, $"{Join(name)} must be a mapping: {name}: {{ … }}.");
            }
        }

        return named;
    }

    public YamlSection? Section(string key) => Child(key) switch
    {
        null => null,
        YamlMappingNode mapping => new YamlSection(Join(key), Join(_pattern, key), mapping, _findings),
        { } other => Wrong<YamlSection>(other, key, "a mapping"),
    };

    public YamlSection? RequiredSection(string key) => Required(key) ? Section(key) : null;

    public string? Text(string key) => Child(key) switch
    {
        null => null,
        YamlScalarNode { Style: ScalarStyle.Plain, Value: "" or "~" or "null" } empty =>
            Wrong<string>(empty, key, "a string, but it is empty"),
        YamlScalarNode { Value.Length: > 0 } scalar when !scalar.Value.Any(char.IsControl) => scalar.Value,
        { } other => Wrong<string>(other, key, "a single-line string"),
    };

    public string? RequiredText(string key) => Required(key) ? Text(key) : null;

    /// <summary>Reads a name that becomes part of a path or an argument on a node.</summary>
    /// <param name="others">Further characters to allow.</param>
    public string? Name(string key, string others = "")
    {
        var text = Text(key);
        if (text is null || SafeName.Is(text, others))
        {
            return text;
        }

        var more = others.Length > 0 ? $"; also allowed: {string.Join(' ', others.ToCharArray())}" : "";
        return Wrong<string>(Child(key)!, key, SafeName.Form + more);
    }

    public string? RequiredName(string key, string others = "") => Required(key) ? Name(key, others) : null;

    public int? Integer(string key, int least, int most)
    {
        if (Text(key) is not { } text)
        {
            return null;
        }

        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value)
            && value >= least && value <= most
            ? value
            : Wrong<int?>(Child(key)!, key, least == most ? $"{least}" : $"a whole number from {least} to {most}");
    }

    public int? RequiredInteger(string key, int least, int most) => Required(key) ? Integer(key, least, most) : null;

    public T? Choice<T>(string key)
        where T : struct, Enum => Text(key) is { } text ? ParseChoice<T>(Child(key)!, key, text) : null;

    public IReadOnlyList<T> RequiredChoices<T>(string key)
        where T : struct, Enum
    {
        switch (Child(key))
        {
            case null:
                Required(key);
                return [];
            case YamlSequenceNode sequence:
                return [.. sequence.Children.Select(Parse).OfType<T>()];
            case { } other:
                Wrong<string>(other, key, $"a list: [{Choices<T>()}]");
                return [];
        }

        T? Parse(YamlNode item) => ParseChoice<T>(item, key, (item as YamlScalarNode)?.Value ?? "");
    }

    /// <summary>Reads a list of texts; null if there is none.</summary>
    public IReadOnlyList<string>? Texts(string key) => Child(key) switch
    {
        null => null,
        YamlSequenceNode list when list.Children.All(child => child is YamlScalarNode { Value.Length: > 0 }) =>
            [.. list.Children.Select(child => ((YamlScalarNode)child).Value!)],
        var other => Wrong<IReadOnlyList<string>>(other, key, "a list of strings: [one, two]"),
    };

    public TimeSpan? Duration(string key)
    {
        if (Text(key) is not { } text)
        {
            return null;
        }

        var (duration, why) = DurationText.Read(text);
        return duration ?? Wrong<TimeSpan?>(
            Child(key)!, key, $"a duration, such as {DurationText.Examples}, or a number of seconds ({why})");
    }

    /// <summary>Reads a duration of whole seconds, from one to <paramref name="most"/>.</summary>
    public TimeSpan? Seconds(string key, int most) => Duration(key) switch
    {
        null => null,
        { TotalSeconds: var seconds } duration when seconds >= 1 && seconds <= most && double.IsInteger(seconds) =>
            duration,
        _ => Wrong<TimeSpan?>(Child(key)!, key, $"a duration of 1 to {most} whole seconds"),
    };

    /// <summary>
    /// Reads a time of systemd.time(7), or <see cref="Never"/>. The host that gets the time checks the rest of it.
    /// </summary>
    public string? Calendar(string key)
    {
        const string Form = "a time as systemd writes it (Sun 01:00, Mon..Sat 01:00, 02:00, *:30), or never";
        var text = Text(key);
        return text is null or Never || Time().IsMatch(text) ? text : Wrong<string>(Child(key)!, key, Form);
    }

    /// <summary>Reads a path on a node. It must be absolute.</summary>
    public string? NodePath(string key)
    {
        var text = Text(key);
        return text is null || text.StartsWith('/')
            ? text
            : Wrong<string>(Child(key)!, key, "an absolute path on the node");
    }

    public string? RequiredNodePath(string key) => Required(key) ? NodePath(key) : null;

    /// <summary>Reads a word that must be in a list.</summary>
    public string? Word(string key, IReadOnlyList<string> words)
    {
        var text = Text(key);
        return text is null || words.Contains(text)
            ? text
            : Wrong<string>(Child(key)!, key, $"one of {string.Join(", ", words)}", Nearest.Hint(text, words));
    }

    public string? RequiredWord(string key, IReadOnlyList<string> words) => Required(key) ? Word(key, words) : null;

    /// <summary>Reads true or false, in the three spellings of YAML's core schema.</summary>
    public bool? Flag(string key) => Text(key) switch
    {
        null => null,
        "true" or "True" or "TRUE" => true,
        "false" or "False" or "FALSE" => false,
        var other => Wrong<bool?>(Child(key)!, key, "one of true, false", Nearest.Hint(other, s_truths)),
    };

    public void Error(string key, Func<string> message) => _findings.Error(Child(key)?.Start ?? Start, message);

    public void Error(string key, string message) => _findings.Error(Child(key)?.Start ?? Start, message);

    /// <summary>Reports an error at a key that the mapping has, not at its value.</summary>
    public void KeyError(string key, Func<string> message) =>
        _findings.Error(_node.Children.Keys.First(one => (one as YamlScalarNode)?.Value == key).Start, message);

    public void Warning(string key, string message, bool isUnavoidable = false) =>
        _findings.Warning(Child(key)?.Start ?? Start, message, isUnavoidable);

    /// <summary>Reports every key that nobody has read.</summary>
    public void RejectOthers()
    {
        foreach (var key in _node.Children.Keys)
        {
            var name = (key as YamlScalarNode)?.Value ?? key.ToString();
            if (!_asked.Contains(name))
            {
                _findings.Error(key.Start, () => $"{Join(Shortened(name))} is not known.{Nearest.Hint(name, _asked)}"
                    + $" Known here: {Listed(_asked.Order(StringComparer.Ordinal))}.");
            }
        }
    }

    /// <summary>Joins names. If there are too many, only their number is given for the rest.</summary>
    public static string Listed(IEnumerable<string> names) => NameList.Of(names.Select(Shortened), ShownNames);

    private static string Choices<T>()
        where T : struct, Enum => string.Join(", ", Enum.GetNames<T>().Select(Dashed));

    /// <summary>The name of an enum member in the file: <c>zabbix-server</c> for ZabbixServer.</summary>
    public static string Dashed(string name) => string.Concat(name.Select((letter, index) =>
        $"{(char.IsUpper(letter) && index > 0 ? "-" : "")}{char.ToLowerInvariant(letter)}"));

    private T? ParseChoice<T>(YamlNode at, string key, string text)
        where T : struct, Enum
    {
        foreach (var value in Enum.GetValues<T>())
        {
            if (Dashed(value.ToString()) == text)
            {
                return value;
            }
        }

        return Wrong<T?>(at, key, $"one of {Choices<T>()}", Nearest.Hint(text, Enum.GetNames<T>().Select(Dashed)));
    }

    private YamlNode? Child(string key)
    {
        _asked.Add(key);
        _findings.Asked.Add(Join(_pattern, key));
        return _node.Children.TryGetValue(new YamlScalarNode(key), out var child) ? child : null;
    }

    private bool Required(string key)
    {
        var there = Child(key) is not null;
        if (!there)
        {
            _findings.Error(Start, $"{Join(key)} is missing.");
        }

        return there;
    }

    private T? Wrong<T>(YamlNode at, string key, string wanted, string hint = "")
    {
        _findings.Error(at.Start, $"{Join(key)} must be {wanted}.{hint}");
        return default;
    }

    private static string Shortened(string name) => name.Length <= 64 ? name : name[..64] + "…";

    private string Join(string key) => Join(_path, key);

    private static string Join(string path, string key) => path.Length == 0 ? key : $"{path}.{key}";

    // The days of the week, the date and the time of day; the first two may be missing.
    [GeneratedRegex(@"\A([A-Z][a-z]{2}((\.\.|,)[A-Z][a-z]{2})* )?([0-9*.,/~-]+ )?[0-9*.,/]+(:[0-9*.,/]+){1,2}\z")]
    private static partial Regex Time();
}
