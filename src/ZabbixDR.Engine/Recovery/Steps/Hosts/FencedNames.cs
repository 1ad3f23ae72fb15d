namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>Resolves -Fenced for the commands that continue a run.</summary>
public static class FencedNames
{
    /// <summary>The nodes of these sites and names, once they are proven to be off.</summary>
    /// <exception cref="DrException"><c>FencedUnknown</c>, <c>FencedNodeAnswers</c>.</exception>
    public static async Task<IReadOnlyList<string>> RequireOffAsync(
        DeploymentSession deployment, IReadOnlyCollection<string> fenced, CancellationToken cancellation)
    {
        var nodes = await FencedNodes.RequireOffAsync(deployment, fenced, cancellation).ConfigureAwait(false);
        return [.. nodes.Select(node => node.Name)];
    }
}
