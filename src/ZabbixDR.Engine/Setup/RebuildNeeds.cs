using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Configuration.Packages;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Setup;

/// <summary>What a rebuild needs besides the files of the repository.</summary>
internal sealed class RebuildNeeds(DrTopology topology, SessionAccess session, Secret key)
{
    /// <summary>Whether a key in ~/.ssh or in the agent has just opened a host.</summary>
    public bool HasDefaultSshKey { get; init; }

    /// <summary>What the text of the topology names, and this machine lacks.</summary>
    public IEnumerable<string> OfThisMachine(string text)
    {
        foreach (var value in LocalValue.In(text).Where(value => !value.IsStore))
        {
            var file = value.Path is { } path
                ? TopologyBuilder.Absolute(path, Path.GetDirectoryName(topology.Path)!)
                : null;
            var missing = value.Text.Split(':', 2) switch
            {
                _ when File.Exists(file) => null,
                _ when value.Key == "access.knownHostsFile" => $"{file}, or Connect-DrDeployment -AcceptNewHostKey",
                _ when file is not null => $"{file}, with mode 0600",
                ["env", var name] when Environment.GetEnvironmentVariable(name) is [_, ..] => null,
                _ => value.Text,
            };
            if (missing is not null)
            {
                yield return $"{value.Key}: {missing}";
            }
        }

        if (topology.Access.IdentityFile is null && !HasDefaultSshKey && topology.Nodes.Any(node => !node.IsLocal))
        {
            yield return "access: an SSH key for the nodes, in ~/.ssh or in the agent";
        }

        if (topology.Hooks is not null)
        {
            yield return "hooks: the programs that they run";
        }
    }

    /// <summary>What each node needs, from the newest archive that has it: as text, and as an object.</summary>
    public async Task<(List<string> Texts, List<DrNewHost> Hosts)> OfHostsAsync(CancellationToken cancellation)
    {
        var nodes = new NodeSet(topology, session);
        await using var closing = nodes.ConfigureAwait(false);
        var archives = new ConfigurationArchives(topology, nodes, session.Secrets) { GivenKey = key };
        var found = new Dictionary<string, ManifestNode>(StringComparer.Ordinal);
        var all = archives.ReadAllAsync(archives.Directory(), cancellation);
        await foreach (var (_, manifest, _) in all.ConfigureAwait(false))
        {
            foreach (var old in (manifest?.Nodes ?? []).Where(node => node.Read))
            {
                found.TryAdd(old.Name, old);
            }

            if (topology.Nodes.All(node => found.ContainsKey(node.Name)))
            {
                break;
            }
        }

        var texts = topology.Nodes.GroupBy(node => Describe(found.GetValueOrDefault(node.Name)))
            .Select(same => $"{string.Join(", ", same.Select(node => $"{node} ({node.Address})"))}: {same.Key}");
        var hosts = topology.Nodes.Select(node => PackageList.Of(found.GetValueOrDefault(node.Name)).For(node.Name));
        return ([.. texts], [.. hosts]);
    }

    private static string Describe(ManifestNode? old)
    {
        var needs = HostNeed.Of(old).Where(need => need.Kind is HostNeed.Mount or HostNeed.Library)
            .Select(need => $"{need}");
        var list = PackageList.Of(old);
        string?[] parts = [old?.Facts?.System, .. list.Versions, .. list.Others, .. needs, .. list.Notes];
        return old is null ? "no archive has its files" : SafeText.Of(string.Join(", ", parts.OfType<string>()));
    }
}
