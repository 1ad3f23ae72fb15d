namespace ZabbixDR.Engine.Configuration.Packages;

/// <summary>A file that defines package sources or module streams, or a public key.</summary>
/// <param name="Content">The lines that are in effect, without credentials. For a key, the file in Base64.</param>
/// <param name="IsKey">Whether it is a key.</param>
/// <param name="HadLogin">Whether credentials were removed.</param>
internal sealed partial record PackageSource(string Path, string Content, bool IsKey, bool HadLogin)
{
    /// <summary>Reads Base64 and a path.</summary>
    public static PackageSource Parse(string line)
    {
        var words = line.Split(' ', 2);
        if (!Settings().IsMatch(words[1]))
        {
            return new(words[1], words[0], IsKey: true, HadLogin: false);
        }

        var text = SafeText.Of(Encoding.UTF8.GetString(Convert.FromBase64String(words[0]))).Replace('\t', ' ');
        text = DisabledSection().Replace(Comment().Replace(text, ""), "").Trim();
        var open = Token().Replace(Login().Replace(text, ""), "REMOVED");
        return new(words[1], open, IsKey: false, HadLogin: open != text);
    }

    /// <summary>The shell command that writes it. An existing file is kept with a tilde after its name.</summary>
    public string Command() =>
        (IsKey ? $"echo {Quote(Content)} | base64 -d" : $"printf '%s\\n' {Quote(Content.Split('\n'))}")
        + $" | install -bD -m 644 /dev/stdin {Quote(Path)}";

    private static string Quote(params string[] words) => ShellQuoting.Quote(words.Select(SafeText.Of));

    [GeneratedRegex(@"\.(list|sources|repo|module)$|^/etc/apt/(preferences|mirrors)")]
    private static partial Regex Settings();

    // A new host does not have the old one's installation medium.
    [GeneratedRegex(@"^ *(#|deb.* cdrom:).*\n?| +#.*", RegexOptions.Multiline)]
    private static partial Regex Comment();

    [GeneratedRegex(@"(?mi)^\[.*(?=(\n(?!\[).*)*\nenabled *= *(0|false|no)\b)(\n(?!\[).*)*\n?")]
    private static partial Regex DisabledSection();

    [GeneratedRegex(@"(?<=://)[^/\s]*@|^ *(proxy_)?(username|password) *=.*\n?", RegexOptions.Multiline)]
    private static partial Regex Login();

    // Some vendors put a customer's token into the query or the path of the URL.
    [GeneratedRegex(@"(?i)(?<=[?&]\w*(token|key|auth|pass|secret|sig)\w*=)[^&\s]+|(?<=://\S+/)(?=\w*\d)\w{16,}(?=/)")]
    private static partial Regex Token();
}
