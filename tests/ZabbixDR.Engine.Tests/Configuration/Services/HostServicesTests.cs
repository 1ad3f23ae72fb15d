using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Configuration.References;
using ZabbixDR.Engine.Configuration.Services;
using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Tests.Recovery;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Configuration.Services;

public sealed class HostServicesTests
{
    private const string Haproxy = "haproxy.service";
    private const string Keepalived = "keepalived.service";
    private const string Sample = "the hash of the package's haproxy.cfg";

    private static readonly DrTopology s_topology = SamplePlanning.Healthy.Topology;
    private static readonly UnseenNode s_node = new(new("lb", "A", "10.1.0.9", null, []));

    private static readonly ManifestNode s_good = Archived(
        [Haproxy, Keepalived], ("/etc/haproxy/haproxy.cfg", "own"), ("/etc/keepalived/keepalived.conf", "own"));

    // Debian's packages enable both units. Only HAProxy comes with a configuration file.
    private static readonly ManifestNode s_empty =
        Archived([Haproxy, Keepalived], ("/etc/haproxy/haproxy.cfg", Sample));

    private static readonly HostServices s_emptyHost = new([], [Sample], []);

    [Fact]
    public void The_archives_of_an_empty_host_do_not_replace_the_last_one_with_its_services()
    {
        var lost = s_empty with { Services = s_emptyHost with { Lost = [Haproxy, Keepalived] } };

        var choice = Choose(lost, lost, s_good with { Services = new([Haproxy, Keepalived], [], []) }, s_good);

        Assert.Equal(("2", true), (choice.Path, choice.IsFinal));
        Assert.Contains($"{Haproxy}, {Keepalived} of lb", choice.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void The_same_holds_among_the_archives_of_earlier_releases() =>
        Assert.Equal("1", Choose(s_empty, s_good).Path);

    [Fact]
    public void A_sample_configuration_in_an_archive_of_an_earlier_release_is_known_by_a_newer_one()
    {
        var lost = s_empty with { Services = s_emptyHost with { Lost = [Haproxy] } };

        Assert.Equal("2", Choose(lost, s_empty, Archived([Haproxy], ("/etc/haproxy/haproxy.cfg", "own"))).Path);
    }

    [Fact]
    public void A_service_that_was_replaced_under_an_earlier_release_is_not_lost()
    {
        var apache = Archived(["apache2.service"], ("/etc/zabbix/web/zabbix.conf.php", "own"));
        var nginx = Archived(["nginx.service"], ("/etc/zabbix/web/zabbix.conf.php", "own"));
        var history = new ServiceHistory(s_topology);
        history.BeginWith(nginx with { Services = new(["nginx.service"], [], []) });

        Assert.Empty(history.Consider("0", nginx).Concat(history.Consider("1", apache)));
    }

    [Fact]
    public void Beside_a_server_the_newest_archive_of_an_earlier_release_decides() => Assert.Equal(
        "0",
        Choose(Archived([]) with { Roles = [NodeRole.Postgres] }, s_good with { Roles = [NodeRole.Postgres] }).Path);

    [Fact]
    public void An_archive_that_could_not_read_the_services_accepts_no_loss()
    {
        var unread = Archived([]) with { Roles = [NodeRole.Postgres], Errors = ["systemctl did not answer"] };
        var good = s_good with { Roles = [NodeRole.Postgres], Services = new([Haproxy, Keepalived], [], []) };

        Assert.Equal("1", Choose(unread, good).Path);
    }

    [Fact]
    public void After_an_accepted_removal_the_older_archives_do_not_count()
    {
        var accepted = s_empty with { Services = s_emptyHost };

        Assert.Equal("0", Choose(accepted, s_good).Path);
        Assert.Empty(History(accepted, s_good).LostOn(s_emptyHost).Archived);
    }

    [Fact]
    public void A_package_with_its_sample_configuration_neither_hides_a_loss_nor_is_one()
    {
        Assert.Equal([Haproxy, Keepalived], History(s_good).LostOn(s_emptyHost).Archived);
        Assert.Empty(History(s_empty).LostOn(s_emptyHost).Archived);
    }

    [Fact]
    public void A_reported_loss_is_not_forgotten_when_the_older_archive_is_elsewhere()
    {
        var (archived, unarchived) =
            History(s_empty with { Services = s_emptyHost with { Lost = [Haproxy] } }).LostOn(s_emptyHost);

        Assert.Empty(archived);
        Assert.Equal([Haproxy], unarchived);
    }

    [Fact]
    public void A_frontend_needs_its_web_server_and_any_version_of_PHP()
    {
        var frontend = Archived(
            ["nginx.service", "php8.2-fpm.service", "zabbix-agent.service"],
            ("/etc/zabbix/web/zabbix.conf.php", "own"));

        Assert.Equal(["nginx.service"], History(frontend).LostOn(new(["php8.4-fpm.service"], [], [])).Archived);
    }

    [Fact]
    public void The_files_of_a_service_are_its_settings_and_what_they_name_and_not_those_of_a_role()
    {
        ConfigurationPath[] named =
        [
            new("/etc/ssl/lb.pem", true, $"{NodeReferences.NamedIn}/etc/haproxy/haproxy.cfg"),
            new("/etc/ssl/pg.pem", true, $"{NodeReferences.NamedIn}/etc/patroni/config.yml"),
        ];

        var paths = HostServices.PathsOf([Haproxy], s_good with { References = new(named, [], [], []) }, s_topology);

        string[] all = ["/etc/haproxy/maps/a", "/etc/ssl/lb.pem", "/etc/ssl/pg.pem", "/etc/keepalived/keepalived.conf"];
        Assert.Equal(all[..2], all.Where(paths.Include));
    }

    [RootFact]
    public async Task A_host_has_the_services_that_are_enabled_and_configured_and_its_own_daemons()
    {
        await using var here = new LocalConfiguration();
        var wants = Directory.CreateDirectory($"{here.Folder}/units/multi-user.target.wants").FullName;
        foreach (var (unit, text) in new[] { ("set", ""), ("unset", ""), ("relay", "Restart=always"), ("job", "") })
        {
            File.CreateSymbolicLink($"{wants}/{unit}.service", here.Write($"units/{unit}.service", text));
        }

        var settings = here.Write("settings/own.cfg", "x");
        List<AuxiliaryService> known =
        [
            new("se*.service") { Files = [$"{here.Folder}/settings/*.cfg"] },
            new("unset.service") { Files = [$"{here.Folder}/none/*.cfg"] },
            new("disabled.service") { Files = [settings] },
        ];
        var topology = here.Topology with { Nodes = [s_node.Definition] };
        await using var session = LocalConfiguration.Open(topology);

        var found = await HostServices
            .ReadAsync(session.Nodes.All[0], topology, ($"{here.Folder}/units", known), default);

        Assert.Equal(["set.service", "relay.service"], found.Units);
    }

    private static ManifestNode Archived(string[] enabled, params (string Path, string Hash)[] files)
    {
        var entries = files.Select(file => new ManifestEntry(
            file.Path, ManifestEntryType.File, 1, "0644", "root", "root", 0, 0, default, file.Hash, null));
        return new("lb", "A", [], true, [], [], [], [.. entries]) { Facts = new("lb", "", enabled, [], [], []) };
    }

    // The archives come newest first. The path of each is its index.
    private static ArchiveChoice Choose(params ManifestNode[] archives)
    {
        var choice = new ArchiveChoice(s_node, s_topology);
        for (var index = 0; index < archives.Length; index++)
        {
            var format = archives[index] is { Services: null, Errors: [] } ? 2 : 3;
            choice.Consider($"{index}", new ConfigurationManifest(format, "", "sample", default, [archives[index]]));
        }

        return choice;
    }

    private static ServiceHistory History(params ManifestNode[] archives)
    {
        var history = new ServiceHistory(s_topology);
        Array.ForEach(archives, archive => history.Consider("archive", archive));
        return history;
    }
}
