namespace ZabbixDR.Engine.Configuration.References;

/// <summary>Who uses a path. The search takes them in this order.</summary>
internal enum PathUser
{
    /// <summary>A service of the node's roles, or the pooler.</summary>
    Role,

    /// <summary>A running load balancer.</summary>
    LoadBalancer,

    /// <summary>Any other service or job.</summary>
    Other,
}

/// <summary>A path that the search has reached.</summary>
/// <param name="Found">The path with its components.</param>
/// <param name="User">The first user that names it.</param>
/// <param name="IsInScript">Whether a script names it, which may work without it.</param>
internal sealed record UsedPath(FoundPath Found, PathUser User, bool IsInScript)
{
    /// <summary>Whether the settings or processes of a role or of the pooler have it.</summary>
    public bool IsVital => User == PathUser.Role && !IsInScript
        && Found.Mention.Use is not (PathUse.Key or PathUse.Passwords);
}
