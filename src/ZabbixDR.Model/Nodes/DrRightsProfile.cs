namespace ZabbixDR;

/// <summary>The privileges of a login user on the nodes.</summary>
public enum DrRightsProfile
{
    /// <summary>
    /// Exactly what the Get- and Test- commands need, for monitoring and pipelines. This user cannot change anything.
    /// </summary>
    Observe,

    /// <summary>
    /// Everything. A user who can write files and run commands as postgres is equivalent to root on the nodes.
    /// </summary>
    Operate,
}
