namespace ZabbixDR.Engine.Recovery;

/// <summary>A site or node that a plan assumes to be lost while it is still there.</summary>
internal static class AssumedLoss
{
    /// <summary>Whether a node is lost with a site or node of that name.</summary>
    public static bool IsLost(DrTopologyNode node, string lost) => node.Site == lost || node.Name == lost;

    /// <summary>A lost site or node, as a message names it.</summary>
    public static string Describe(DrTopology topology, string lost) =>
        topology.Sites.Any(site => site.Name == lost) ? $"site {lost}" : lost;
}
