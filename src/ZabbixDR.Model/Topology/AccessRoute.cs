namespace ZabbixDR;

/// <summary>The route to a service on a node.</summary>
public enum AccessRoute
{
    /// <summary>A connection from the management host to the address of the node.</summary>
    Direct,

    /// <summary>A connection through SSH to the node, and from there to the address of the service.</summary>
    Ssh,
}
