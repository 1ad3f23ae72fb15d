namespace ZabbixDR;

/// <summary>How a job on a host differs from the one that Install-DrSchedule would install.</summary>
public enum DrScheduleState
{
    /// <summary>It does not differ.</summary>
    Installed,

    /// <summary>It is not installed.</summary>
    Missing,

    /// <summary>Its files have different content. Install-DrSchedule -WhatIf shows which ones.</summary>
    Changed,

    /// <summary>Its timer is stopped, does not start with the host, or has no next run.</summary>
    Stopped,

    /// <summary>
    /// Its program is from an earlier version of the module or of the topology. It still runs, and Install-DrSchedule
    /// updates it.
    /// </summary>
    Outdated,

    /// <summary>
    /// It cannot run: PowerShell, the module, the topology file or a file of a secret is missing, or its PowerShell is
    /// too old for its module.
    /// </summary>
    Broken,
}
