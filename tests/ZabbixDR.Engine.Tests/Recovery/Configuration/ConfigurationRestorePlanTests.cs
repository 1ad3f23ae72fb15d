using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Recovery.Configuration;

public sealed class ConfigurationRestorePlanTests
{
    [Theory]
    [InlineData("/etc/default/etcd", null)]
    [InlineData("/etc/ssh/ssh_host_ed25519_key", null)]
    [InlineData("/etc/shadow", "changed the archive")]
    [InlineData("/etc/fstab", "disks of the old host")]
    [InlineData("/etc/apt/auth.conf", "configuration.exclude")]
    public void What_a_backup_covers_is_restored_but_not_the_list_of_the_old_hosts_disks(string path, string? reason)
    {
        var session = new SimulatedDeployment(0).Session;

        var topology = session.Topology with
        {
            Configuration = new ConfigurationSettings("/archives", null) { Exclude = ["/etc/apt/auth.conf"] },
        };

        var obstacle = RestorablePaths.ObstacleOn(session.Nodes.Get("etcd-1"), topology)(path);

        Assert.Equal(reason is null, obstacle is null);
        Assert.Contains(reason ?? "", obstacle ?? "", StringComparison.Ordinal);
    }
}
