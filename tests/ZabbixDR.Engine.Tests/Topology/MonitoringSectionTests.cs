using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Tests.Topology;

public sealed class MonitoringSectionTests
{
    [Theory]
    [InlineData("host: DR of prod", "host: DR/prod", "error: monitoring.zabbix.host must be a host name")]
    [InlineData("pskIdentity: dr, ", "", "error: Set both monitoring.zabbix.pskIdentity")]
    [InlineData("port: 10052", "certFile: a.pem", "error: Set all of monitoring.zabbix.caFile")]
    [InlineData("port: 10052", "caFile: a, certFile: b, keyFile: c", "error: monitoring.zabbix has a pre-shared key")]
    [InlineData("vault:heartbeat", "https://example.org/hush", "error: heartbeat must be the location of the secret")]
    [InlineData("name: zabbix-prod", "name: Zabbix Production", "warning: name cannot be a part of a systemd unit")]
    public void What_would_fail_later_is_reported_when_the_file_is_read(string right, string wrong, string told)
    {
        var text = TopologySamples.Whole.Replace(right, wrong, StringComparison.Ordinal);

        var findings = string.Join('\n', TopologyReader.Parse("/etc/zdr/zabbixdr.yaml", text).Diagnostics);

        Assert.Contains(told, findings, StringComparison.Ordinal);
        Assert.DoesNotContain("hush", findings, StringComparison.Ordinal);
    }
}
