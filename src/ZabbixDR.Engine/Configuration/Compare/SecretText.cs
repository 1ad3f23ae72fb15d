namespace ZabbixDR.Engine.Configuration.Compare;

/// <summary>
/// Masks secrets in configuration files. It rather masks too much: everything after a word such as password, in every
/// syntax. That is not enough for a file: see <see cref="SettingsText"/>.
/// </summary>
internal static partial class SecretText
{
    private const string Pem = "-----BEGIN ";

    /// <summary>What is shown instead of a secret.</summary>
    public const string Mask = "********";

    /// <summary>
    /// Whether no line of a file is shown: it is named after a secret, or has a key or certificate in PEM format.
    /// </summary>
    public static bool IsHidden(string path, string text) =>
        SecretName().IsMatch(path[(path.LastIndexOf('/') + 1)..]) || text.Contains(Pem, StringComparison.Ordinal);

    /// <summary>Masks the lines of a file. The result has as many lines.</summary>
    public static IReadOnlyList<string> Of(IReadOnlyList<string> lines)
    {
        var masked = new string[lines.Count];

        // The indentation of a name whose value is on the lines below it; null if there is none.
        int? open = null;
        for (var index = 0; index < lines.Count; index++)
        {
            var line = lines[index];
            var indent = line.Length - line.TrimStart().Length;
            if (open is { } above && (line.Trim().Length == 0 || indent > above))
            {
                masked[index] = line[..indent] + (indent < line.Length ? Mask : "");
                continue;
            }

            masked[index] = Of(line);
            open = OpenValue().IsMatch(line) ? indent : null;
        }

        return masked;
    }

    /// <summary>A program's error as one short line. Its end stays: a traceback has the cause there.</summary>
    public static string Quote(string error)
    {
        var lines = SafeText.Of(error).Split('\n').Select(line => Of(Token().Replace(line, Mask)).Trim());
        var text = string.Join(' ', lines.Where(line => line.Length > 0));
        return text.Length <= 300 ? text : $"{text[..100]} ... {text[^200..]}";
    }

    private static string Of(string line)
    {
        var secret = Named().Match(line);
        var value = secret.Groups["value"];

        // A URL's password may contain a word such as "key=". A cut there would remove the @ by which it is recognized.
        var address = InAddress().Matches(line)
            .FirstOrDefault(match => match.Index < value.Index && value.Index <= match.Index + match.Length);
        var end = address?.Index ?? value.Index;
        var text = secret.Success && !PlainPath().IsMatch(value.Value) ? line[..end] + Mask : line;
        text = InAddress().Replace(text, Mask);
        text = BesideHost().Replace(text, Mask);
        text = AsOption().Replace(text, Mask);
        text = AfterUser().Replace(text, Mask);
        return Random().Replace(text, Mask);
    }

    // "passive" is a word of Zabbix and of FTP, and no secret.
    private const string Words = "(pass(?!iv)|pwd|psk|secret|token|credential|authorization|community|key)";

    [GeneratedRegex(
        @"(pass(?!iv)|pwd|psk|secret|token|credential|netrc|userlist|keytab|shadow)|(^|[._-])(key|id_[a-z0-9]+)$"
        + @"|\.(p12|pfx|jks|gpg|kdbx)$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex SecretName();

    // The word may be a part of a name, in quotes or brackets, and the separator any of the usual ones.
    [GeneratedRegex(
        "^.*?" + Words + @"[^\s:=,]*[\s:=,>]+(?<value>\S.*)$", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Named();

    // In YAML, and after a backslash, the value begins on the next line.
    [GeneratedRegex(
        Words + @"[^\s:=]*\s*[:=]\s*([|>][+-]?\d?)?\s*(#.*)?$|" + Words + @".*\\$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex OpenValue();

    // Random text may begin with a slash too.
    private const string Root = "/(etc|var|usr|opt|home|root|run|srv|tmp)/";

    // The path of a key file is no secret.
    [GeneratedRegex("^[\"']?" + Root + """[\w./@-]+["']?[,;]?\s*$""", RegexOptions.CultureInvariant)]
    private static partial Regex PlainPath();

    // The URL of a webhook is its secret, and so is a long word with digits, such as the token of a bot.
    [GeneratedRegex(@"(?<=://[^/?\s]+[/?])[^\s""']+|(?<=url: /)\S+|(?<![\w-])(?=[\w-]*\d)[\w-]{24,}(?![\w-]*\.\w)")]
    private static partial Regex Token();

    // SCHEME://USER:PASSWORD@HOST
    [GeneratedRegex(@"(?<=://[^/\s:@]*:)\S+(?=@)", RegexOptions.CultureInvariant)]
    private static partial Regex InAddress();

    // SCHEME://TOKEN@HOST/PATH?QUERY. In a list of URLs, the next scheme ends with a colon.
    [GeneratedRegex(@"(?<=://)[^/\s:@]+(?=@)|(?<=://[^/?#\s""']*[^/?#\s""':][/?#])[^\s""']+")]
    private static partial Regex BesideHost();

    // -u USER:PASSWORD, --user USER:PASSWORD, auth USER:PASSWORD, -p PASSWORD
    [GeneratedRegex(@"(?<=(^|\s)(-u|--user|auth)[\s=]*[^\s:]+:)\S+|(?<=\s-p\s*)\S+", RegexOptions.CultureInvariant)]
    private static partial Regex AsOption();

    // PgBouncer's "USER" "PASSWORD", createUser of snmptrapd, ETCDCTL_USER=USER:PASSWORD
    [GeneratedRegex("""(?<=^[;\s]*"[^"]*"\s+)".*|(?<=createUser\s).+|(?<=_USER=[^\s:]+:)\S+""")]
    private static partial Regex AfterUser();

    // Long text of letters and digits that no person has typed. An equals sign ends it: name=1 is a setting.
    [GeneratedRegex(
        @"(?<![\w./-])(?!" + Root + @")(?=[A-Za-z+/]*\d)(?=[\d+/]*[A-Za-z])[A-Za-z0-9+/]{20,}=*(?![\w.-])",
        RegexOptions.CultureInvariant)]
    private static partial Regex Random();
}
