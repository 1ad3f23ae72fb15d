namespace ZabbixDR;

/// <summary>The status of a check. Only <see cref="Pass"/> means that everything is as required.</summary>
public enum CheckStatus
{
    /// <summary>Everything is as required.</summary>
    Pass,

    /// <summary>It works now, but something should be improved.</summary>
    Warn,

    /// <summary>Something is not as required: a recovery would fail, or lose more than is allowed.</summary>
    Fail,

    /// <summary>Not known: the check could not be done. The finding says why.</summary>
    Error,

    /// <summary>The check does not apply to this deployment. The finding says why.</summary>
    Skipped,
}
