namespace ZabbixDR;

/// <summary>Why a check could not examine a node. One such cause often explains many results.</summary>
public enum CheckCause
{
    /// <summary>The node does not answer over SSH.</summary>
    NodeUnreachable,

    /// <summary>The SSH login failed, because of the key, the password or the host key.</summary>
    LoginFailed,

    /// <summary>A connection to a service on the node got no answer.</summary>
    ServiceUnreachable,

    /// <summary>The operation was not tried, because a node that it needs does not answer.</summary>
    NotTried,
}
