namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>A hop of ProxyJump: <c>[user@]host[:port]</c> or <c>ssh://[user@]host[:port]</c>.</summary>
/// <param name="Host">The host, without brackets.</param>
/// <param name="User">The user; null if not given.</param>
/// <param name="Port">The port; null if not given.</param>
internal sealed partial record SshJump(string Host, string? User, int? Port)
{
    /// <summary>Parses a hop; null if the text is not valid.</summary>
    public static SshJump? Parse(string text)
    {
        var parts = Form().Match(text);
        if (!parts.Success)
        {
            return null;
        }

        var host = parts.Groups["v6"].Success ? parts.Groups["v6"] : parts.Groups["host"];
        var user = parts.Groups["user"].Success ? parts.Groups["user"].Value : null;
        if (!parts.Groups["port"].Success)
        {
            return new SshJump(host.Value, user, null);
        }

        var digits = parts.Groups["port"].ValueSpan;
        return int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            && port is >= 1 and <= 65535
            ? new SshJump(host.Value, user, port)
            : null;
    }

    // A host cannot begin with a hyphen. OpenSSH refuses it too (ssh.c, valid_hostname).
    [GeneratedRegex(
        @"^(?:ssh://)?(?:(?<user>.+)@)?"
        + @"(?:\[(?<v6>[^\]\s]+)\]|(?<host>[^-:/\[\]@\s][^:/\[\]@\s]*))"
        + @"(?::(?<port>[0-9]+))?/?$")]
    private static partial Regex Form();
}
