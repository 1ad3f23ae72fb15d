using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.PgBackRest.Repository;

/// <summary>The options with which pgBackRest reaches one repository, without the host's configuration file.</summary>
/// <param name="Variables">Options of the storage, without <c>repoN-</c>. They may be secret.</param>
/// <param name="Lines">Further lines of pgbackrest.conf.</param>
internal sealed record StorageOptions(IReadOnlyDictionary<string, Secret> Variables, IReadOnlyList<string> Lines)
{
    /// <summary>Whether an option, without <c>repoN-</c>, says where the storage is or how to log in.</summary>
    public static bool IsOfStorage(string option) =>
        option.Split('-') is ["type" or "path"] or ["s3" or "azure" or "gcs" or "sftp" or "storage", _, ..];

    /// <summary>Whether an option says how pgBackRest connects to any storage, or may run at all.</summary>
    public static bool IsGeneral(string option) => option is "allow-root" or "io-timeout" or "neutral-umask"
        || option.Split('-') is ["tls", "cipher", _] or ["sck" or "tcp", "keep", "alive", ..];

    /// <summary>The options that a user has given. A list has its values divided by colons, as in a variable.</summary>
    public static StorageOptions Of(IReadOnlyDictionary<string, Secret> given) => new(
        given.Where(one => !IsGeneral(one.Key)).ToDictionary(),
        [.. given.Where(one => IsGeneral(one.Key)).Select(one => $"{one.Key}={one.Value.Reveal()}")]);

    /// <summary>The options that archive-push uses for a repository.</summary>
    public static StorageOptions In(ConfigurationText text, string stanza, RepositorySettings repository)
    {
        var prefix = $"repo{repository.Number}-";
        var variables = new Dictionary<string, Secret> { ["path"] = new(repository.Path) };
        var lines = new List<string>();
        foreach (var (section, name, value) in text.Options)
        {
            var option = name.StartsWith(prefix, StringComparison.Ordinal) ? name[prefix.Length..] : "";
            if (section != text.SectionInEffect(stanza, "archive-push", name))
            {
                continue;
            }

            if (IsGeneral(name) || IsList(option))
            {
                lines.Add($"{name}={value}");
            }
            else if (IsOfStorage(option))
            {
                variables[option] = new(value);
            }
        }

        return new(variables, lines);
    }

    // pgBackRest splits the variable of such an option at each colon, also within a value (cfgParse in parse.c).
    private static bool IsList(string option) => option is "storage-tag" or "sftp-known-host" or "s3-process-cmd";
}
