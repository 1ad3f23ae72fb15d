namespace ZabbixDR;

/// <summary>
/// A type of resource in Zabbix's audit log, with Zabbix's number (CAudit.php). Later versions may add more.
/// </summary>
public enum ZabbixAuditResource
{
    /// <summary>A user.</summary>
    User = 0,

    /// <summary>A media type.</summary>
    MediaType = 3,

    /// <summary>A host.</summary>
    Host = 4,

    /// <summary>An action.</summary>
    Action = 5,

    /// <summary>A graph.</summary>
    Graph = 6,

    /// <summary>A user group.</summary>
    UserGroup = 11,

    /// <summary>A trigger.</summary>
    Trigger = 13,

    /// <summary>A host group.</summary>
    HostGroup = 14,

    /// <summary>An item.</summary>
    Item = 15,

    /// <summary>An image.</summary>
    Image = 16,

    /// <summary>A value map.</summary>
    ValueMap = 17,

    /// <summary>A service.</summary>
    Service = 18,

    /// <summary>A map.</summary>
    Map = 19,

    /// <summary>A web scenario.</summary>
    WebScenario = 22,

    /// <summary>A network discovery rule.</summary>
    DiscoveryRule = 23,

    /// <summary>A script.</summary>
    Script = 25,

    /// <summary>A proxy.</summary>
    Proxy = 26,

    /// <summary>A maintenance period.</summary>
    Maintenance = 27,

    /// <summary>A regular expression.</summary>
    RegularExpression = 28,

    /// <summary>A global macro.</summary>
    Macro = 29,

    /// <summary>A template.</summary>
    Template = 30,

    /// <summary>A trigger prototype.</summary>
    TriggerPrototype = 31,

    /// <summary>An icon mapping.</summary>
    IconMapping = 32,

    /// <summary>A dashboard.</summary>
    Dashboard = 33,

    /// <summary>An event correlation.</summary>
    EventCorrelation = 34,

    /// <summary>A graph prototype.</summary>
    GraphPrototype = 35,

    /// <summary>An item prototype.</summary>
    ItemPrototype = 36,

    /// <summary>A host prototype.</summary>
    HostPrototype = 37,

    /// <summary>The autoregistration settings.</summary>
    Autoregistration = 38,

    /// <summary>A frontend module.</summary>
    Module = 39,

    /// <summary>The general settings.</summary>
    Settings = 40,

    /// <summary>The housekeeping settings.</summary>
    Housekeeping = 41,

    /// <summary>The authentication settings.</summary>
    Authentication = 42,

    /// <summary>A template dashboard.</summary>
    TemplateDashboard = 43,

    /// <summary>A user role.</summary>
    UserRole = 44,

    /// <summary>An API token.</summary>
    ApiToken = 45,

    /// <summary>A scheduled report.</summary>
    ScheduledReport = 46,

    /// <summary>A high availability node.</summary>
    HaNode = 47,

    /// <summary>An SLA.</summary>
    Sla = 48,

    /// <summary>A user directory.</summary>
    UserDirectory = 49,

    /// <summary>A template group.</summary>
    TemplateGroup = 50,

    /// <summary>A connector.</summary>
    Connector = 51,

    /// <summary>A low-level discovery rule.</summary>
    LldRule = 52,

    /// <summary>Values of items.</summary>
    History = 53,

    /// <summary>A method of multi-factor authentication.</summary>
    MfaMethod = 54,

    /// <summary>A proxy group.</summary>
    ProxyGroup = 55,

    /// <summary>A prototype of a low-level discovery rule.</summary>
    LldRulePrototype = 56,

    /// <summary>A user's mobile device.</summary>
    Device = 57,
}
