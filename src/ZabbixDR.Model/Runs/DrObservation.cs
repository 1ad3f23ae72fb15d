namespace ZabbixDR;

/// <summary>
/// A fact on which a plan is based. If the fact changes before the plan runs, the plan is no longer valid.
/// </summary>
/// <param name="Name">The name of the fact, such as <c>primary</c> or <c>etcd-1 data directory</c>.</param>
/// <param name="Value">The value.</param>
public sealed record DrObservation(string Name, string Value);
