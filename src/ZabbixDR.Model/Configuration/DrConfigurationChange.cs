namespace ZabbixDR;

/// <summary>How a path differs from the archive, or from the same path on the peer node (-Twin).</summary>
public enum DrConfigurationChange
{
    /// <summary>Both sides have it, with different content or attributes.</summary>
    Changed,

    /// <summary>The archive or the peer does not have it.</summary>
    Added,

    /// <summary>Only the archive or the peer has it.</summary>
    Removed,
}
