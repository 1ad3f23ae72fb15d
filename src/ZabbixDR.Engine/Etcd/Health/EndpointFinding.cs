namespace ZabbixDR.Engine.Etcd.Health;

/// <summary>A member's state, and the failure that caused it.</summary>
/// <param name="Endpoint">The member.</param>
/// <param name="Failure">The failure; null where the member answered all calls.</param>
internal sealed record EndpointFinding(EtcdEndpoint Endpoint, DrException? Failure);
