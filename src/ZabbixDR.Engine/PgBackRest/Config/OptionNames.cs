namespace ZabbixDR.Engine.PgBackRest.Config;

/// <summary>The names and scopes of pgBackRest's options (build/config.yaml).</summary>
internal static partial class OptionNames
{
    private static readonly string?[] s_repositoryUsers =
        [null, "backup", "expire", "archive-push", "archive-get", "restore"];

    /// <summary>The current name for a deprecated one, such as repo1-retention-full for retention-full.</summary>
    public static string Current(string name)
    {
        if (Numbered().Match(name) is not { Success: true } parts)
        {
            return name switch
            {
                "archive-queue-max" => "archive-push-queue-max",
                "hardlink" or "retention-full" or "retention-diff" or "retention-archive" or "retention-archive-type" =>
                    $"repo1-{name}",
                "backup-host" => "repo1-host",
                "backup-user" or "backup-cmd" or "backup-config" => $"repo1-host-{name["backup-".Length..]}",
                "backup-ssh-port" => "repo1-host-port",
                _ => name,
            };
        }

        var (number, rest) = (parts.Groups["number"].Value is [_, ..] own ? own : "1", parts.Groups["rest"].Value);
        return (parts.Groups["group"].Value, rest) switch
        {
            ("db", "path" or "port" or "socket-path" or "host") => $"pg{number}-{rest}",
            ("db", "user" or "cmd" or "config") => $"pg{number}-host-{rest}",
            ("db", "ssh-port") => $"pg{number}-host-port",
            ("db", _) or ("pg", "version-force") => name,
            ("repo", "s3-verify-ssl") => $"repo{number}-storage-verify-tls",
            (var group, _) => $"{group}{number}-{OfStorage().Replace(rest, "storage-$1")}",
        };
    }

    /// <summary>
    /// The commands for which an option must have the topology's value; null stands for those without a section of
    /// their own. Other options, such as process-max, may differ between commands on purpose.
    /// </summary>
    public static IReadOnlyList<string?> CommandsOf(string name) => name.Split('-', 2) switch
    {
        [['r', 'e', 'p', 'o', ..], var rest] when rest.StartsWith("retention-", StringComparison.Ordinal) =>
            ["expire", "backup"],
        [['r', 'e', 'p', 'o', ..], "bundle" or "block"] or ["start", "fast"] => ["backup"],
        [['r', 'e', 'p', 'o', ..], _] => s_repositoryUsers,
        [['p', 'g', ..], _] => [null, "backup"],
        ["archive", "async"] => ["archive-push"],
        _ => [null],
    };

    /// <summary>The sections in which pgBackRest looks for an option, in its order (src/config/parse.c).</summary>
    public static IEnumerable<string> SectionsOf(string name, string stanza, string? command)
    {
        string[] scopes = OfStanzaOnly().IsMatch(name) ? [stanza] : [stanza, ConfigurationText.Global];
        return command is null ? scopes : scopes.SelectMany(scope => new[] { $"{scope}:{command}", scope });
    }

    /// <summary>Whether an option takes several values, one on each line.</summary>
    public static bool IsList(string name) =>
        name is "exclude" or "db-include" or "db-exclude" or "annotation" or "recovery-option" or "tls-server-auth"
        || name.EndsWith("-map", StringComparison.Ordinal)
        || name.Split('-', 2) is [_, "sftp-known-host" or "storage-tag" or "s3-process-cmd"];

    [GeneratedRegex("^(?<group>repo|pg|db)(?<number>[0-9]*)-(?<rest>.+)$")]
    private static partial Regex Numbered();

    [GeneratedRegex("^(?:s3|azure)-(verify-tls|ca-file|ca-path|host|port)$")]
    private static partial Regex OfStorage();

    [GeneratedRegex("^pg[0-9]+-(?!host-(type|cert-file|key-file|ca-file|ca-path)$)")]
    private static partial Regex OfStanzaOnly();
}
