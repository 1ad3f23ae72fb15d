namespace ZabbixDR;

/// <summary>Whether a recovery objective would be met now.</summary>
public enum DrObjectiveStatus
{
    /// <summary>It would be met, according to measurements.</summary>
    Met,

    /// <summary>It would be missed, or could be, judging by the state or the settings alone.</summary>
    Missed,

    /// <summary>Nobody has measured it, or it could not be read. The evidence says why.</summary>
    Unknown,

    /// <summary>The topology has no such objective.</summary>
    NotSet,
}
