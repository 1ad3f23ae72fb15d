using ZabbixDR.Engine.Etcd.Config;

namespace ZabbixDR.Engine.Tests.Etcd.Config;

/// <summary>The changed copy of etcd's configuration file.</summary>
public sealed class EtcdConfigFileTests
{
    [Theory]
    [InlineData("name: '1'\nmax-wals: 5", "name: '1'\nmax-wals: 5\nforce-new-cluster: true\n")]
    [InlineData("force-new-cluster: false\nmax-wals:\n", "max-wals: null\nforce-new-cluster: true\n")]
    [InlineData("force-new-cluster: no\nForce-New-Cluster: no\ndiscovery-srv: x\n", "force-new-cluster: true\n")]
    [InlineData("  a: &tls\n    b: [c]\n  d: *tls\n...\n", "a: &tls\n  b: [c]\nd: *tls\nforce-new-cluster: true\n")]
    [InlineData("{\"name\":\"1\", \"force-new-cluster\": false}", "{\"name\": \"1\", force-new-cluster: true}\n")]
    public void Only_the_named_settings_change(string text, string expected)
    {
        var changes = new Dictionary<string, string> { ["force-new-cluster"] = "true", ["discovery-srv"] = "" };

        Assert.Equal(expected, new EtcdConfigFile("etcd-1", "/etc/etcd.yml", text).With(changes));
    }
}
