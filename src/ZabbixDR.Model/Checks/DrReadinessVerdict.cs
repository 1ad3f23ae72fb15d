namespace ZabbixDR;

/// <summary>Whether the deployment could be recovered now. Accepted findings do not count.</summary>
public enum DrReadinessVerdict
{
    /// <summary>No check has a finding.</summary>
    Ready,

    /// <summary>A recovery would work, but something should be improved.</summary>
    ReadyWithWarnings,

    /// <summary>At least one check fails.</summary>
    NotReady,

    /// <summary>No check fails, but at least one could not be done, or none applies.</summary>
    Unknown,
}
