namespace ZabbixDR.Engine.Configuration.References;

/// <summary>
/// A path that a line of a unit, a script or a configuration file names. One reader serves all their syntaxes: every
/// absolute path counts, and the name before it tells what it is for.
/// </summary>
/// <param name="Path">The absolute path. That of an include may have wildcards.</param>
/// <param name="Use">What the line does with it.</param>
/// <param name="File">The file with the line.</param>
internal sealed partial record PathMention(string Path, PathUse Use, string File)
{
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;

    /// <summary>Finds the paths in a line.</summary>
    /// <param name="file">The path of its file.</param>
    /// <param name="isScript">Whether the file has commands instead of settings.</param>
    public static IEnumerable<PathMention> In(string file, string line, bool isScript)
    {
        // Debian's Apache has this variable, and does not start without the folder of a log.
        line = Comment().Replace(line, "").Trim()
            .Replace("${APACHE_LOG_DIR}", "/var/log/apache2", StringComparison.Ordinal);
        if (!isScript && RelativeInclude().Match(line) is { Success: true } include)
        {
            yield return new PathMention($"{AsOwner.FolderOf(file)}/{include.Groups[1].Value}", PathUse.Include, file);
        }

        var usual = isScript || CommandLine().IsMatch(line) ? PathUse.Command : PathUse.Setting;
        foreach (var match in Word().Matches(line).Concat(WithBlanks().Matches(line)))
        {
            var path = match.Value.TrimEnd('/');
            var name = Name().Match(line, 0, match.Index).Groups[1].Value;
            if (path.Length == 0 || Elsewhere().IsMatch(name))
            {
                continue;
            }

            // Patroni starts this program there.
            path += name is "bin_dir" or "PATRONI_POSTGRESQL_BIN_DIR" ? "/postgres" : "";
            var use = name switch
            {
                "PATH" or "bin" or "sbin" when SearchPath().IsMatch(line) => PathUse.Links,
                _ when Sourcing().IsMatch(line[..match.Index]) => PathUse.Sourced,
                _ => UseOf(name, path) ?? usual,
            };
            var hasWildcard = path.Contains('*', StringComparison.Ordinal);
            if (use == PathUse.Include || !hasWildcard)
            {
                yield return new PathMention(path, use, file);
            }

            // The file may not exist yet, or its name may be computed.
            if (use is PathUse.Output or PathUse.Command || hasWildcard)
            {
                yield return new PathMention(AsOwner.FolderOf(path.Split('*')[0]), PathUse.Output, file);
            }
        }
    }

    private static PathUse? UseOf(string name, string path) => name switch
    {
        "data_dir" or "data_directory" or "PATRONI_POSTGRESQL_DATA_DIR" => PathUse.Data,
        _ when Storage().IsMatch(name) => PathUse.Links,
        _ when Included().IsMatch(name) => PathUse.Include,
        _ when Written().IsMatch(name) || DataFile().IsMatch(path) => PathUse.Output,
        _ => null,
    };

    [GeneratedRegex(@"^\s*(;|//).*|(^|\s)#.*")]
    private static partial Regex Comment();

    // PostgreSQL and nginx look beside the file that includes.
    [GeneratedRegex("""^include(?:_dir|_if_exists)?[\s=]+['"]?([\w.][\w./*@+-]*)""", Options)]
    private static partial Regex RelativeInclude();

    [GeneratedRegex(@"^(UserParameter|AllowKey|DenyKey|Alias)\s*=", Options)]
    private static partial Regex CommandLine();

    // systemd has prefixes, as in EnvironmentFile=-/etc/default/etcd. The path of a URL is none.
    [GeneratedRegex("""(?<=(^|[\s=:,;'"(\[<>|&`])[-+!@]{0,2})/(?!/)[\w./*@+~-]+""")]
    private static partial Regex Word();

    [GeneratedRegex("""(?<=['"=]|:\s)/[\w./@+-]+( [\w./@+-]+)+(?=['"]|$)""")]
    private static partial Regex WithBlanks();

    [GeneratedRegex("""([\w.-]*\w|>)[\s=:'"\[\]-]*$""", RegexOptions.RightToLeft)]
    private static partial Regex Name();

    // A repository may be on storage that hangs, and a folder made for it would hide a missing mount.
    [GeneratedRegex(@"(repo|pg)\d*[-_]path$", Options)]
    private static partial Regex Storage();

    [GeneratedRegex("""(^|[;&|({'"]|\b(then|do|else)\s)\s*(\.|source)\s+['"]?$""")]
    private static partial Regex Sourcing();

    [GeneratedRegex(@"\bPATH=")]
    private static partial Regex SearchPath();

    [GeneratedRegex(@"(repo|pg)\d*[-_](host-config.*|host-cmd)$|^(namespace|location|(?-i:[Pp]ath))$", Options)]
    private static partial Regex Elsewhere();

    [GeneratedRegex(
        "^include(_dir|_if_exists|Optional)?$|(config_dir|config[-_](include[-_])?path|ca[-_]path|crl_dir)$"
        + "|^(AlertScriptsPath|ExternalScripts|SS[LH](Cert|Key|CA)Location|EnvironmentFile)$",
        Options)]
    private static partial Regex Included();

    [GeneratedRegex(
        "^(>|(PATRONI_POSTGRESQL_)?pgpass|passfile|DBName|SNMPTrapperFile|PersistentBufferFile|append)$"
        + "|(log|pid|lock)[-_]?(file|outputs)?$",
        Options)]
    private static partial Regex Written();

    [GeneratedRegex(@"\.(log|pid|lock|db|sqlite3?|gz|tar|dump|tmp)$", Options)]
    private static partial Regex DataFile();
}
