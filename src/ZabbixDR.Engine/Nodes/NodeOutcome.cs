namespace ZabbixDR.Engine.Nodes;

/// <summary>The answer or failure of one of several nodes.</summary>
/// <param name="Value">The answer; default if the node failed.</param>
/// <param name="Failure">The failure; null if the node answered.</param>
public sealed record NodeOutcome<T>(INode Node, T? Value, DrException? Failure);
