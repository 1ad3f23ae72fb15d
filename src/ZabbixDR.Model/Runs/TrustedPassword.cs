namespace ZabbixDR;

/// <summary>The password with which the last super admin logs in after a recovery.</summary>
public enum TrustedPassword
{
    /// <summary>The password that was valid just before the recovery.</summary>
    Current,

    /// <summary>The password that was valid at the recovery target.</summary>
    Recovered,
}
