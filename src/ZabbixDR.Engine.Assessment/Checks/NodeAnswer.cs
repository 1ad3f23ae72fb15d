namespace ZabbixDR.Engine.Checks;

/// <summary>What one node answered, or why it did not.</summary>
internal sealed record NodeAnswer<T>(string Node, T? Value, DrException? Failure = null)
    where T : class
{
    /// <summary>The Error row of a node that did not answer.</summary>
    public DrCheck Unknown(string? expected) => Verdict.Unknown(Failure!, expected) with { Node = Node };
}
