using YamlDotNet.RepresentationModel;

namespace ZabbixDR.Engine.Topology;

/// <summary>A type of value in the topology file.</summary>
/// <param name="Title">Its name and range on the reference page.</param>
/// <param name="Schema">The members of its JSON schema, in the flow style of YAML, which needs fewer quotes.</param>
/// <param name="Read">Returns the value for the model. Reports a wrong value, and returns null for it.</param>
internal sealed partial record KeyType(string Title, string Schema, Func<YamlValue, object?> Read)
{
    /// <summary>Stands for a time that never comes.</summary>
    public const string Never = "never";

    public const string DateForm = "yyyy-MM-dd";

    private const int LongestHostName = 128;
    private const string OfText = "type: string";

    // The days of the week, the date and the time of day; the first two may be missing.
    private const string TimeForm =
        @"(never|([A-Z][a-z]{2}((\.\.|,)[A-Z][a-z]{2})* )?([0-9*.,/~-]+ )?[0-9*.,/]+(:[0-9*.,/]+){1,2})";

    private const string OfDuration = "anyOf: [{type: integer, minimum: 0}, {type: string, pattern: '^([0-9]+|"
        + "([0-9]+([.,][0-9]+)? *[A-Za-z]+ *)+|([0-9]+[.:])?[0-9]+:[0-9]{1,2}(:[0-9]{1,2}([.,][0-9]+)?)?)$'}]";

    private static readonly string[] s_truths = ["true", "false"];

    /// <summary>Explains the form of a value, where the title is not enough.</summary>
    public string? Note { get; init; }

    /// <summary>Converts a value of the model into the one that is written.</summary>
    public Func<YamlWriter, object, object> Written { get; init; } = (_, value) => value;

    public static KeyType Text { get; } = new("text", $"{OfText}, minLength: 1", value => value.Text());

    /// <summary>A name that becomes part of a path or an argument on a node.</summary>
    public static KeyType Name { get; } = NameWith("");

    // systemd.unit(5): the instance of a template follows an @.
    public static KeyType Unit { get; } = NameWith("@:\\");

    // For IPv6 addresses with a zone.
    public static KeyType Address { get; } = NameWith(":%[]");

    public static KeyType Port { get; } = Number(1, 65535);

    // The three spellings of YAML's core schema.
    public static KeyType Flag { get; } = Scalar("`true`, `false`", "type: boolean", (text, value) => text switch
    {
        "true" or "True" or "TRUE" => true,
        "false" or "False" or "FALSE" => false,
        _ => value.Wrong("one of true, false", Nearest.Hint(text, s_truths)),
    });

    public static KeyType Duration { get; } = Scalar("duration", OfDuration, ReadDuration) with
    {
        Note = "Number of seconds, numbers with units (30s, 15m, 1.5h, 1d6h, 2w), or [d.]hh:mm:ss.",
    };

    // The host that gets the time checks the rest of it.
    public static KeyType SystemdTime { get; } = Checked(
        "time",
        $"^{TimeForm}$",
        Time().IsMatch,
        "a time as systemd writes it (Sun 01:00, Mon..Sat 01:00, 02:00, *:30), or never") with
    {
        Note = "A time as in systemd.time(7), in the time zone of the host, such as Mon..Sat 01:00; or never.",
    };

    /// <summary>A day, which the model has as its last second in UTC.</summary>
    public static KeyType LastDay { get; } = Scalar(
        "date",
        $"{OfText}, pattern: '^[0-9]{{4}}-[0-9]{{2}}-[0-9]{{2}}$'",
        (text, value) => DateOnly.TryParseExact(text, DateForm, CultureInfo.InvariantCulture, default, out var day)
            ? new DateTimeOffset(day, new TimeOnly(23, 59, 59), TimeSpan.Zero)
            : value.Wrong("a date as year-month-day, such as 2030-12-31"));

    public static KeyType NodePath { get; } =
        Checked("node path", "^/", text => text.StartsWith('/'), "an absolute path on the node") with
        {
            Note = "Absolute path on the node.",
        };

    public static KeyType LocalPath { get; } = Scalar("local path", OfText, (text, value) => value.Absolute(text)) with
    {
        Note = "Path on the management host, relative to the folder of the topology file.",
        Written = (writer, path) => writer.Relative((string)path),
    };

    public static KeyType Secret { get; } =
        Scalar("secret", $"{OfText}, pattern: '^(env|file|vault):.'", ReadSecret) with
        {
            Note = "Place of a secret, never the secret itself: env:NAME, file:PATH or vault:NAME.",
            Written = (writer, secret) => secret is SecretReference { Source: SecretSource.File } file
                ? file with { Name = writer.Relative(file.Name) }
                : secret,
        };

    public static KeyType Url { get; } = Scalar("URL", $"{OfText}, format: uri", (text, value) =>
        Uri.IsWellFormedUriString(text, UriKind.Absolute)
            ? new Uri(text)
            : value.Wrong("an absolute URL, such as https://10.1.0.100"));

    public static KeyType MachineId { get; } = Checked(
        "32 hexadecimal digits",
        "^[0-9a-f]{32}$",
        text => text.Length == 32 && text.All(char.IsAsciiHexDigitLower),
        "the 32 hexadecimal digits in the node's /etc/machine-id");

    public static KeyType ZabbixHostName { get; } = Checked(
        $"text of at most {LongestHostName} characters",
        $"^[A-Za-z0-9._-]([A-Za-z0-9._ -]{{0,{LongestHostName - 2}}}[A-Za-z0-9._-])?$",
        text => SafeName.Is($"_{text}", " ") && text == text.Trim() && text.Length <= LongestHostName,
        $"a host name that Zabbix accepts: at most {LongestHostName} letters, digits, spaces, '.', '_' and '-'");

    public static KeyType Texts { get; } = new("list", $"type: array, items: {{{Text.Schema}}}", value =>
        value.Node is YamlSequenceNode list && list.All(item => item is YamlScalarNode { Value.Length: > 0 })
            ? list.Select(item => ((YamlScalarNode)item).Value!).ToList()
            : value.Wrong("a list of strings: [one, two]"));

    /// <summary>A name that may have further characters.</summary>
    public static KeyType NameWith(string others) => Checked(
        "name",
        null,
        text => SafeName.Is(text, others),
        SafeName.Form + (others.Length > 0 ? $"; also allowed: {string.Join(' ', others.ToCharArray())}" : ""));

    /// <summary>A path on the management host, or a word that stands for no file.</summary>
    public static KeyType LocalPathOr(string word) =>
        LocalPath with { Read = value => value.Text() is { } text ? PathOr(word, text, value) : null };

    public static KeyType Number(int least, int most)
    {
        var (title, wanted, range) = least == most
            ? ($"{least}", $"{least}", $"enum: [{least}]")
            : ($"{least} to {most}", $"a whole number from {least} to {most}", $"minimum: {least}, maximum: {most}");
        return Scalar(title, $"type: integer, {range}", (text, value) =>
            int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && number >= least && number <= most
                ? number
                : value.Wrong(wanted));
    }

    /// <summary>A duration of whole seconds, from one to <paramref name="most"/>.</summary>
    public static KeyType Seconds(int most) => Duration with
    {
        Read = value => Duration.Read(value) switch
        {
            TimeSpan { TotalSeconds: var seconds } when seconds < 1 || seconds > most || !double.IsInteger(seconds) =>
                value.Wrong($"a duration of 1 to {most} whole seconds"),
            var duration => duration,
        },
        Written = (_, duration) => (int)((TimeSpan)duration).TotalSeconds,
    };

    public static KeyType OneOf<T>()
        where T : struct, Enum => OneOf<T>(Enum.GetValues<T>());

    public static KeyType OneOf<T>(IReadOnlyList<T> choices)
        where T : notnull => Scalar(
            string.Join(", ", WordsOf(choices).Select(word => $"`{word}`")),
            $"{OfText}, enum: [{string.Join(", ", WordsOf(choices).Select(word => $"'{word}'"))}]",
            (text, value) => Choose(choices, text, value));

    public static KeyType ListOf<T>()
        where T : struct, Enum
    {
        var (choices, one) = (Enum.GetValues<T>(), OneOf<T>());
        return new($"list of {one.Title}", $"type: array, items: {{{one.Schema}}}", value =>
            value.Node is YamlSequenceNode list
                ? list.Select(item => Item(value with { Node = item })).OfType<T>().ToList()
                : value.Wrong($"a list: [{string.Join(", ", WordsOf(choices))}]"));

        object? Item(YamlValue item) => Choose(choices, (item.Node as YamlScalarNode)?.Value ?? "", item);
    }

    private static KeyType Scalar(string title, string schema, Func<string, YamlValue, object?> parse) =>
        new(title, schema, value => value.Text() is { } text ? parse(text, value) : null);

    private static KeyType Checked(string title, string? pattern, Func<string, bool> isValid, string wanted) => Scalar(
        title,
        pattern is null ? OfText : $"{OfText}, pattern: '{pattern}'",
        (text, value) => isValid(text) ? text : value.Wrong(wanted));

    private static string PathOr(string word, string text, YamlValue value) =>
        text == word ? word : value.Absolute(text);

    private static List<string> WordsOf<T>(IReadOnlyList<T> choices)
        where T : notnull => [.. choices.Select(choice => YamlWriter.TextOf(choice))];

    private static object? Choose<T>(IReadOnlyList<T> choices, string text, YamlValue value)
        where T : notnull
    {
        var words = WordsOf(choices);
        return words.IndexOf(text) is var index and >= 0
            ? choices[index]
            : value.Wrong($"one of {string.Join(", ", words)}", Nearest.Hint(text, words));
    }

    private static object? ReadDuration(string text, YamlValue value)
    {
        var (duration, why) = DurationText.Read(text);
        return duration ?? value.Wrong($"a duration, such as {DurationText.Examples}, or a number of seconds ({why})");
    }

    // The message does not contain the value, which may be the secret itself.
    private static object? ReadSecret(string text, YamlValue value) => text.Split(':', 2) switch
    {
        ["env", var name] => new SecretReference(SecretSource.Env, name),
        ["file", var path] => new SecretReference(SecretSource.File, value.Absolute(path)),
        ["vault", var name] => new SecretReference(SecretSource.Vault, name),
        _ => (value with { Path = value.Path.Split('.')[^1] })
            .Wrong("the location of the secret, not its value: env:NAME, file:PATH or vault:NAME"),
    };

    [GeneratedRegex($@"\A{TimeForm}\z")]
    private static partial Regex Time();
}
