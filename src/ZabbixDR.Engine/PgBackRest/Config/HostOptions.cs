namespace ZabbixDR.Engine.PgBackRest.Config;

/// <summary>
/// The options of a host for which the topology has no key, such as the address and the keys of Azure. Nothing could
/// write them again, so a new file takes them over.
/// </summary>
/// <param name="host">The text of the host's files.</param>
internal sealed partial class HostOptions(ConfigurationText host, string stanza)
{
    private bool HasOtherStanzas => host.Stanzas.Any(other => other.Length > 0 && other != stanza);

    /// <summary>
    /// Whether an install must leave a repo-type as it is. A topology may say posix for such a repository, and its path
    /// would then pass for a new, empty directory.
    /// </summary>
    public static bool IsProtectedType(string? type) => type is not (null or "posix" or "s3");

    /// <summary>The advice where the topology contradicts such a type.</summary>
    public static string TypeRemedy(string option, string type) =>
        $"Set type: {type} for this repository in the topology file. "
        + $"To move it to other storage instead, remove {option} from the node's file first.";

    /// <summary>The host's type of a repository, if it is protected and the topology has another; else null.</summary>
    public string? ContradictedType(RepositorySettings repository) => ValuesOf($"repo{repository.Number}-type")
        .FirstOrDefault(type => IsProtectedType(type) && type != repository.Type.OptionValue());

    /// <summary>The option that must name a repository's storage, if the host lacks it; else null.</summary>
    public string? MissingFor(RepositorySettings repository)
    {
        var name = repository.Type switch
        {
            RepositoryType.Azure => $"repo{repository.Number}-azure-container",
            RepositoryType.Gcs => $"repo{repository.Number}-gcs-bucket",
            RepositoryType.Sftp => $"repo{repository.Number}-sftp-host",
            _ => null,
        };
        return name is null || ValuesOf(name).Any() ? null : name;
    }

    /// <summary>Adds the host's own options to a file that has those of the topology.</summary>
    /// <param name="file">The new main file.</param>
    /// <param name="old">The old main file.</param>
    /// <param name="entries">All options of the topology.</param>
    public ConfigurationText CarryOver(ConfigurationText file, string old, IReadOnlyList<ConfigurationEntry> entries)
    {
        var main = ConfigurationText.Parse(old);
        foreach (var (section, name, value) in file.Options.Where(one => IsSharedRetention(one.Section, one.Name)))
        {
            file.Remove(section, name);

            // pgBackRest refuses an option that an included file has in the same section.
            if (host.Find(stanza, name) == main.Find(stanza, name))
            {
                file.Set(stanza, name, value);
            }
        }

        foreach (var (section, name, value) in main.Options)
        {
            if (Renumbered(section, name, entries) is { } current && IsOwn(section, current, entries))
            {
                file.Add(section, current, value);
            }
        }

        return file;
    }

    // Other stanzas inherit from [global], and another retention type there would turn their numbers into another unit.
    // So that retention stays, and the topology's goes into this stanza's section.
    private bool IsSharedRetention(string section, string name) => HasOtherStanzas
        && section.Split(':')[0] == ConfigurationText.Global && name.Contains("-retention-", StringComparison.Ordinal);

    // A repository host numbers the servers in the topology's order. An option follows its server, and goes with it.
    // An unknown address at the same number is taken for the same server.
    private string? Renumbered(string section, string name, IReadOnlyList<ConfigurationEntry> entries)
    {
        var (scope, server) = (section.Split(':')[0], name.Split('-')[0]);
        var (before, after) = (HostsIn(host), HostsIn(ConfigurationContent.Whole(entries)));
        var isOfStanza = scope == stanza || (scope == ConfigurationText.Global && !HasOtherStanzas);
        if (!isOfStanza || after.Values.All(one => one is null) || !before.TryGetValue(server, out var address))
        {
            return name;
        }

        if (after.Keys.OrderBy(one => one != server).FirstOrDefault(one => after[one] == address) is { } moved)
        {
            return moved + name[server.Length..];
        }

        return after.TryGetValue(server, out var successor) && before.ContainsValue(successor) ? null : name;
    }

    private Dictionary<string, string?> HostsIn(ConfigurationText text) => text.Options
        .Where(option => option.Section == stanza && option.Name.Split('-') is [['p', 'g', ..], "path"])
        .Select(option => option.Name.Split('-')[0]).Distinct()
        .ToDictionary(server => server, server => text.Find(stanza, $"{server}-host"));

    private IEnumerable<string> ValuesOf(string name) =>
        OptionNames.CommandsOf(name).Select(command => host.InEffect(stanza, command, name)).OfType<string>();

    private bool IsOwn(string section, string name, IReadOnlyList<ConfigurationEntry> entries)
    {
        var parts = section.Split(':', 2);
        if (parts[0] != stanza && parts[0] != ConfigurationText.Global)
        {
            // pgBackRest refuses an option outside of any section.
            return section.Length > 0;
        }

        string? Stated(string option) => entries.FirstOrDefault(entry => entry.Name == option)?.Value;
        return name.Split('-', 2) switch
        {
            [['r', 'e', 'p', 'o', ..] repository, var option] =>
                (!OfRepository().IsMatch(option) || IsSharedRetention(section, name))
                && StillApplies(repository, option, Stated),
            [['p', 'g', ..], "version-force"] => true,
            [['p', 'g', ..] server, var option] when Stated($"{server}-path") is not null =>
                option is not ("path" or "port" or "socket-path" or "host" or "host-user"),

            // A repository host gets all servers from the topology. A server names the others for backup-standby.
            [['p', 'g', ..], _] => (Stated("pg1-host") ?? Stated("pg2-host")) is null,

            // The topology has no key for the tuning of one command.
            _ => !General().IsMatch(name) || (parts is [_, var only] && !OptionNames.CommandsOf(name).Contains(only)),
        };
    }

    // Any option with its number would keep a removed repository alive, and repo-storage-host would send the requests
    // for a new store to the old one.
    private bool StillApplies(string repository, string option, Func<string, string?> stated)
    {
        var (type, endpoint) = (stated($"{repository}-type"), $"{repository}-s3-endpoint");
        var isHosted = stated($"{repository}-host") is not null;
        return option.Split('-')[0] switch
        {
            "host" => isHosted,
            "s3" or "azure" or "gcs" or "sftp" => option.StartsWith($"{type}-", StringComparison.Ordinal),
            "storage" when type == "s3" => option switch
            {
                "storage-port" or "storage-ca-file" or "storage-verify-tls" => false,
                "storage-host" => ValuesOf(endpoint).All(old => old == stated(endpoint)),
                _ => true,
            },
            "storage" => type is "azure" or "gcs" && !ValuesOf($"{repository}-type").Contains("s3"),
            _ => isHosted || type is not null,
        };
    }

    // These two patterns match the options that ConfigurationContent can write.
    [GeneratedRegex("^(type|path|host(-user)?|bundle|block|cipher-(type|pass)|retention-(full(-type)?|diff)"
        + "|s3-(endpoint|bucket|region|role|uri-style|key(-type|-secret)?))$")]
    private static partial Regex OfRepository();

    [GeneratedRegex("^(process-max|start-fast|delta|compress(-type|-level)?|archive-async"
        + "|(archive|io|protocol)-timeout|(log|lock|spool)-path|log-level-(console|file))$")]
    private static partial Regex General();
}
