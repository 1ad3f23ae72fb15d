namespace ZabbixDR;

/// <summary>An action in Zabbix's audit log, with Zabbix's number (CAudit.php). Later versions may add more.</summary>
public enum ZabbixAuditAction
{
    /// <summary>The resource was added.</summary>
    Add = 0,

    /// <summary>The resource was updated.</summary>
    Update = 1,

    /// <summary>The resource was deleted.</summary>
    Delete = 2,

    /// <summary>The user logged out.</summary>
    Logout = 4,

    /// <summary>A script was executed.</summary>
    Execute = 7,

    /// <summary>The user logged in.</summary>
    Login = 8,

    /// <summary>A login failed.</summary>
    FailedLogin = 9,

    /// <summary>The history and trends of an item were cleared.</summary>
    HistoryClear = 10,

    /// <summary>The configuration of a proxy was refreshed.</summary>
    ConfigurationRefresh = 11,

    /// <summary>Values were pushed through the API.</summary>
    Push = 12,
}
