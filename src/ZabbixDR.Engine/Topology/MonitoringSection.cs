namespace ZabbixDR.Engine.Topology;

/// <summary>Reads the section <c>monitoring</c>.</summary>
internal static class MonitoringSection
{
    private const int LongestName = 100;

    /// <summary>The name of the host in Zabbix that receives the results.</summary>
    public static string HostOf(DrTopology topology) => topology.Monitoring?.Zabbix?.Host
        ?? $"ZabbixDR {string.Concat(SafeName.From(topology.Name).Take(LongestName))}";

    public static MonitoringSettings? Read(YamlSection? section) => section is null
        ? null
        : section.Read<MonitoringSettings>() with { Zabbix = ReadZabbix(section.Section("zabbix")) };

    private static ZabbixReceiverSettings? ReadZabbix(YamlSection? section)
    {
        if (section?.Read<ZabbixReceiverSettings>() is not { } settings)
        {
            return null;
        }

        if ((settings.Psk is null) != (settings.PskIdentity is null))
        {
            section.Error("psk", "Set both monitoring.zabbix.pskIdentity and monitoring.zabbix.psk, or neither.");
        }

        string?[] files = [settings.CaFile, settings.CertFile, settings.KeyFile];
        if (files.Contains(null) && files.Any(file => file is not null))
        {
            section.Error("certFile", "Set all of monitoring.zabbix.caFile, certFile and keyFile, or none.");
        }

        if (settings is { Psk: not null, CertFile: not null })
        {
            section.Error("psk", "monitoring.zabbix has a pre-shared key and a certificate. Set only one of them.");
        }

        return settings;
    }
}
