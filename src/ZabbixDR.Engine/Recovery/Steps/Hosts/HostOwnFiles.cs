using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Recovery.Steps.Configuration;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>
/// A new host has names, sudo rules and package sources of its own. A rebuild adds those that it lacks, and replaces
/// none.
/// </summary>
internal static class HostOwnFiles
{
    public const string Hosts = "/etc/hosts";

    private static readonly PathPatterns s_own =
        new([Hosts, "/etc/sudoers.d", "/etc/apt", "/etc/yum.repos.d", "/etc/dnf"]);

    public static async Task<ArchivedNode> KeepAsync(
        DeploymentSession deployment, ArchivedNode archived, CancellationToken cancellation)
    {
        var node = deployment.Nodes.Get(archived.Files.Name);
        var old = archived.Files.Entries
            .Where(entry => entry.Type != ManifestEntryType.Directory && s_own.Include(entry.Path)).ToList();
        var live = await LiveConfiguration.StatAsync(node, old.Select(entry => entry.Path), cancellation)
            .ConfigureAwait(false);
        var own = old
            .Where(entry => live.TryGetValue(entry.Path, out var now) && (now.Sha256, now.Target) != Content(entry))
            .Select(entry => entry.Path).Except(archived.Move.InPlace).ToList();
        var move = archived.Move with { Edits = [.. archived.Move.Edits.ExceptBy(own, edit => edit.Path)] };
        if (own.Contains(Hosts))
        {
            var restored = await new RestoredFiles(deployment.Configuration, archived, node)
                .ReadAsync(Hosts, cancellation).ConfigureAwait(false);
            var now = await NodeFiles.ReadTextAsync(node, Hosts, cancellation).ConfigureAwait(false);
            move = move with { MissingNames = FindMissingNames(restored ?? "", now ?? "") };
        }

        return archived with { Kept = [.. archived.Kept, .. own], Own = own, Move = move };

        static (string?, string?) Content(ManifestEntry entry) => (entry.Sha256, entry.Target);
    }

    /// <summary>The lines of an old hosts file, with only the names that the new one lacks.</summary>
    public static IReadOnlyList<string> FindMissingNames(string old, string now)
    {
        var known = Entries(now).SelectMany(words => words[1..]).ToHashSet(StringComparer.OrdinalIgnoreCase);
        return
        [
            .. from words in Entries(old)
               let names = words[1..].Where(name => !known.Contains(name)).ToList()
               where names.Count > 0
               select SafeText.Of($"{words[0]} {string.Join(' ', names)}"),
        ];

        static IEnumerable<string[]> Entries(string text) => text.Split('\n')
            .Select(line => line.Split('#')[0].Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries))
            .Where(words => words.Length > 1);
    }
}
