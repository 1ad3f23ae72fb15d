namespace ZabbixDR.Engine.Zabbix;

/// <summary>A version of PostgreSQL or TimescaleDB on which a Zabbix server does not start.</summary>
/// <param name="Software">PostgreSQL or TimescaleDB.</param>
/// <param name="Limit">The newest or the oldest supported version.</param>
/// <param name="IsTooNew">Whether it is above the limit.</param>
/// <param name="CanBeAllowed">Whether AllowUnsupportedDBVersions=1 lets the server start.</param>
internal sealed record RefusedVersion(string Software, string Version, string Limit, bool IsTooNew, bool CanBeAllowed)
{
    private const string Allow = "set AllowUnsupportedDBVersions=1 in the Zabbix server's configuration";

    public string Finding =>
        $"Zabbix refuses {Software} {Version}: it supports {(IsTooNew ? $"up to {Limit}" : $"{Limit} and later")}";

    public string Remedy => (IsTooNew, CanBeAllowed) switch
    {
        (true, _) => $"Upgrade Zabbix to a release that supports it, or {Allow}. A new major version also upgrades "
            + "the schema: see zabbix-upgrade.md.",
        (_, true) => $"Upgrade {Software}, or {Allow}.",
        _ => $"Upgrade {Software}. AllowUnsupportedDBVersions does not help with a version that is so old.",
    };
}
