namespace ZabbixDR.Engine.Topology;

/// <summary>Finds the site that a user has named.</summary>
public static class SiteNames
{
    /// <summary>The name as the topology writes it.</summary>
    /// <exception cref="DrException"><c>SiteUnknown</c>.</exception>
    public static string Require(DrTopology topology, string name) =>
        topology.Sites.FirstOrDefault(site => site.Name.Equals(name, StringComparison.OrdinalIgnoreCase))?.Name
        ?? throw SiteUnknown(topology, name);

    /// <error>The topology has no such site, or no node there.</error>
    public static DrException SiteUnknown(DrTopology topology, string name) => DrException.Of(
        DrErrorKind.NotFound,
        null,
        $"Looking for the site {name}",
        "the topology has no such site, or no node there",
        $"Use one of these sites: {string.Join(", ", topology.Sites.Select(site => site.Name))}.");
}
