using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Configuration.References;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Recovery.Steps.Hosts;

public sealed class OldUnitsTests
{
    [Theory]
    [InlineData("/etc/pgbouncer", "nftables pgbouncer vip", "iscsid expire wg@0")]
    [InlineData("/etc/patroni", "nftables vip", "iscsid pgbouncer expire wg@0")]
    public void A_service_is_started_if_the_archive_has_its_settings_and_else_named(
        string archived, string started, string named)
    {
        string[] enabled =
        [
            "getty@.service", "iscsid.service", "mnt-backup.mount", "patroni.service", "pgbouncer.service",
            "vip.service", "nftables.service", "expire.timer", "wg@0.service",
        ];
        var entries = new[] { archived, "/etc/systemd/system/mnt-backup.mount", "/etc/systemd/system/vip.service" }
            .Append("/etc/systemd/system/expire.timer")
            .Select(path => new ManifestEntry(path, default, 0, "0644", "root", "root", 0, 0, default, null, null));
        var old = new ManifestNode("pg-a", "A", [], true, [], [], [], [.. entries])
        {
            Facts = new NodeFacts("pg-a", "", enabled, [], [], []),
        };

        var units = OldUnits.Of(old, ["patroni.service"], new SimulatedDeployment(0).Session.Topology);

        Assert.Equal(["mnt-backup.mount"], units.Own);
        Assert.Equal(started, string.Join(' ', units.Services.Select(Path.GetFileNameWithoutExtension)));
        Assert.Equal(named, string.Join(' ', units.Others.Select(Path.GetFileNameWithoutExtension)));
    }

    [Theory]
    [InlineData(true, "postfix.service certbot-renew.timer")]
    [InlineData(false, "")]
    public void The_mail_server_and_the_renewal_timer_start_if_their_settings_are_restored(
        bool hostFiles, string started)
    {
        ConfigurationPath[] archived = [new("/etc/postfix/main.cf", true, ""), new("/etc/letsencrypt/live", true, "")];
        var old = new ManifestNode("pg-a", "A", [], true, [], [], [], [])
        {
            Facts = new NodeFacts("pg-a", "", ["certbot-renew.timer", "exim4.service", "postfix.service"], [], [], []),
            References = NodeReferences.None with { Paths = archived },
            Others = hostFiles ? new([], []) : null,
        };
        var topology = new SimulatedDeployment(0).Session.Topology;

        // The archive decides: it may be from before the topology had hostFiles.
        var units = OldUnits.Of(old, [], topology with { Configuration = new("/", null) { HostFiles = true } });

        Assert.Equal(started, string.Join(' ', units.Services));
    }

    [Fact]
    public void The_end_of_a_rebuild_names_the_administrators_timers_and_the_modules_jobs_on_another_host()
    {
        var topology = new SimulatedDeployment(0).Session.Topology;
        var entries = new[] { "/etc/systemd/system/sync.timer", $"/usr/local/libexec/zabbixdr-{topology.Name}.module" }
            .Select(path => new ManifestEntry(path, default, 0, "0644", "root", "root", 0, 0, default, null, null));
        var old = new ManifestNode("pg-a", "A", [], true, [], [], [], [.. entries])
        {
            Facts = new NodeFacts("pg-a", "", ["fstrim.timer", "sync.timer"], [], [], []),
        };

        var elsewhere = Assert.Single(JobsLeft.Of(old, topology, isHere: false));
        var here = Assert.Single(JobsLeft.Of(old with { Others = new([], []) }, topology, isHere: true));

        Assert.EndsWith("Run Install-DrSchedule on that host.", elsewhere, StringComparison.Ordinal);
        Assert.EndsWith(": systemctl enable --now sync.timer", here, StringComparison.Ordinal);
    }
}
