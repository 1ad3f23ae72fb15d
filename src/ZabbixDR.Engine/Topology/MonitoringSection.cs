namespace ZabbixDR.Engine.Topology;

/// <summary>Reads and writes section monitoring.</summary>
/// <param name="secret">Reads the place of a secret.</param>
/// <param name="absolute">Makes a path of this machine absolute.</param>
internal sealed class MonitoringSection(
    Func<YamlSection, string, SecretReference?> secret, Func<string?, string?> absolute)
{
    private const int LongestHostName = 128;
    private const int LongestName = 100;

    /// <summary>The name of the host in Zabbix that receives the results.</summary>
    public static string HostOf(DrTopology topology) => topology.Monitoring?.Zabbix?.Host
        ?? $"ZabbixDR {string.Concat(SafeName.From(topology.Name).Take(LongestName))}";

    public MonitoringSettings? Read(YamlSection? section)
    {
        if (section is null)
        {
            return null;
        }

        var settings = new MonitoringSettings
        {
            Zabbix = ReadZabbix(section.Section("zabbix")),
            Heartbeat = secret(section, "heartbeat"),
            Hook = section.Text("hook"),
            PrometheusFile = absolute(section.Text("prometheusFile")),
        };
        section.RejectOthers();
        return settings;
    }

    public static void Write(YamlWriter text, MonitoringSettings? settings)
    {
        if (settings is null)
        {
            return;
        }

        text.Section("monitoring", "Where the results of the scheduled checks are sent.", () =>
        {
            if (settings.Zabbix is { } zabbix)
            {
                text.Section("zabbix", null, () => Write(text, zabbix));
            }

            text.Secret("heartbeat", settings.Heartbeat);
            text.Value("hook", settings.Hook);
            text.File("prometheusFile", settings.PrometheusFile);
        });
    }

    private static void Write(YamlWriter text, ZabbixReceiverSettings zabbix)
    {
        text.Value("host", zabbix.Host);
        text.Value("group", zabbix.Group);
        text.Value("via", YamlSection.Dashed(zabbix.Via.ToString()));
        text.Value("port", zabbix.Port);
        text.Value("pskIdentity", zabbix.PskIdentity);
        text.Secret("psk", zabbix.Psk);
        text.File("caFile", zabbix.CaFile);
        text.File("certFile", zabbix.CertFile);
        text.File("keyFile", zabbix.KeyFile);
    }

    private ZabbixReceiverSettings? ReadZabbix(YamlSection? section)
    {
        if (section is null)
        {
            return null;
        }

        var defaults = new ZabbixReceiverSettings();
        var settings = new ZabbixReceiverSettings
        {
            Host = section.Text("host"),
            Group = section.Text("group") ?? defaults.Group,
            Via = section.Choice<AccessRoute>("via") ?? defaults.Via,
            Port = section.Integer("port", 1, 65535) ?? defaults.Port,
            PskIdentity = section.Text("pskIdentity"),
            Psk = secret(section, "psk"),
            CaFile = absolute(section.Text("caFile")),
            CertFile = absolute(section.Text("certFile")),
            KeyFile = absolute(section.Text("keyFile")),
        };
        section.RejectOthers();
        Check(settings, section);
        return settings;
    }

    private static void Check(ZabbixReceiverSettings settings, YamlSection section)
    {
        if (settings.Host is { } host && (!SafeName.Is($"_{host}", " ") || host != host.Trim()
            || host.Length > LongestHostName))
        {
            section.Error("host", "monitoring.zabbix.host must be a host name that Zabbix accepts: at most "
                + $"{LongestHostName} letters, digits, spaces, '.', '_' and '-'.");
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
    }
}
