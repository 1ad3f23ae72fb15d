namespace ZabbixDR.Engine.Configuration.Compare;

/// <summary>
/// Decides what is shown of a file. A command can have a secret in any argument, and a script's own settings can give
/// it any name. So only the plain settings of known services are shown, whose secrets <see cref="SecretText"/> knows by
/// their names.
/// </summary>
internal static partial class SettingsText
{
    /// <summary>Whether a file has the settings of a known service.</summary>
    public static bool IsShown(string path, string text) =>
        !text.StartsWith("#!", StringComparison.Ordinal) && !SecretText.IsHidden(path, text)
        && (ServiceFile().IsMatch(path) || (Yaml().IsMatch(path) && PatroniSection().IsMatch(text)));

    /// <summary>Masks the lines of such a file. The result has as many lines.</summary>
    public static IReadOnlyList<string> Of(IReadOnlyList<string> lines)
    {
        var masked = SecretText.Of(lines).ToArray();

        // The column of a name whose value may continue on the lines below it; null if there is none.
        int? open = null;
        for (var index = 0; index < lines.Count; index++)
        {
            var line = lines[index];
            var indent = line.Length - line.TrimStart().Length;
            if (indent == line.Length)
            {
                continue;
            }

            if (indent > open || (index > 0 && lines[index - 1].TrimEnd().EndsWith('\\')))
            {
                masked[index] = line[..indent] + SecretText.Mask;
                continue;
            }

            masked[index] = Of(masked[index].TrimEnd());
            open = YamlValue().Match(line) is { Success: true } value ? value.Groups["start"].Length : null;
        }

        return masked;
    }

    private static string Of(string line)
    {
        var start = Start().Match(line).Value;
        var rest = line[start.Length..];
        if (Structure().IsMatch(rest))
        {
            return line;
        }

        var name = Name().Match(rest).Value;
        var value = Comment().Replace(rest[name.Length..], "");
        return start + (name, value) switch
        {
            ("", _) => SecretText.Mask,
            _ when FreeText().IsMatch(name) => name + Label().Match(value).Value + SecretText.Mask,
            _ when PlainValue().IsMatch(value) => name + value,
            _ => name + SecretText.Mask,
        };
    }

    [GeneratedRegex(
        @"/(zabbix_(server|proxy|agentd|agent2)(\.conf|(\.conf)?\.d/.+\.conf)"
        + @"|(postgresql(\.\w+)?|pg_hba|pg_ident|pgbackrest|sysctl)\.conf|pgbouncer\.ini|patroni\.dynamic\.json"
        + @"|(postgres|pgsql|pgbackrest)[^/]*/(.+/)?conf\.d/[^/]+\.conf|sysctl\.d/[^/]+\.conf"
        + @"|etcd(\.conf|\.env)?(\.ya?ml)?|patroni/[^/]+\.ya?ml"
        + @"|systemd/system/.+\.(service|timer|conf))\z")]
    private static partial Regex ServiceFile();

    [GeneratedRegex(@"\.ya?ml\z")]
    private static partial Regex Yaml();

    [GeneratedRegex("^(scope|restapi):", RegexOptions.Multiline)]
    private static partial Regex PatroniSection();

    // A comment is treated like a setting, which it often was.
    [GeneratedRegex(@"^[\s#;]*(- +)?")]
    private static partial Regex Start();

    // Nothing, the header of a section, or a rule of pg_hba.conf without options.
    [GeneratedRegex(@"^(\[[\w:.-]+\]|(local|host\w*)(\s+[\w.:/,+@""-]+){3,5})?$")]
    private static partial Regex Structure();

    [GeneratedRegex(@"^[\w.-]+(\s*=\s*|:(\s+|$))")]
    private static partial Regex Name();

    [GeneratedRegex(@"\s+#[^'""]*$")]
    private static partial Regex Comment();

    // Even one word of these is the user's own text. Zabbix's HostMetadata admits a host to autoregistration.
    [GeneratedRegex(@"^(UserParameter|Alias|AllowKey|DenyKey|HostMetadata|\w+Item|Environment)\s*=")]
    private static partial Regex FreeText();

    // The key of a UserParameter, or the name of a variable.
    [GeneratedRegex(@"^([\w.-]+(\[\*\])?,|""?[A-Z_]+=(?!=|$))")]
    private static partial Regex Label();

    // One word, or a list of them. A command with arguments is neither.
    [GeneratedRegex(@"^\S*(?:(?<=,) \S+)*$")]
    private static partial Regex PlainValue();

    [GeneratedRegex(@"^(?<start>\s*(- +)?)[\w.-]+:\s+[^\s#&]")]
    private static partial Regex YamlValue();
}
