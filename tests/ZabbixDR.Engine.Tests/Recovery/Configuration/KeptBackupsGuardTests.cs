using System.Text.Json;
using ZabbixDR.Engine.Backups.Keeping;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.Recovery.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Recovery.Configuration;

public sealed class KeptBackupsGuardTests
{
    private const string Main = "/etc/pgbackrest/pgbackrest.conf";
    private const string Included = "/etc/pgbackrest/conf.d/a.conf";

    [Fact]
    public void Each_limit_is_lifted_where_it_is_set_and_all_else_stays()
    {
        var sources = new PgBackRestSources(
            Main,
            "# mine\n[global]\nrepo1-retention-full=30\nrepo1-retention-full-type=time\nrepo2-retention-full=2\n",
            [(Included, "[zabbix:expire]\nrepo1-retention-diff=3\n[other]\nrepo1-retention-diff=4\n")]);

        var edits = RetentionEdits.Of(sources, "zabbix", [RetentionFloor.OfAllSets(1)]);

        Assert.Equal(
            [
                (Main, "# mine\n[global]\nrepo1-retention-full=9999999\nrepo1-retention-full-type=count\n"
                    + "repo2-retention-full=2\n"),
                (Included, "[zabbix:expire]\nrepo1-retention-diff=9999999\n[other]\nrepo1-retention-diff=4\n"),
            ],
            edits);
        Assert.Empty(RetentionEdits.Of(new(Main, edits[0].Text, [edits[1]]), "zabbix", [RetentionFloor.OfAllSets(1)]));
    }

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(null, true, true)]
    [InlineData(null, false, false)]
    [InlineData(false, true, false)]
    public void A_rebuild_guards_a_repository_that_keeps_backups_or_has_kept_sets(
        bool? keep, bool hasKeptSets, bool isGuarded)
    {
        var node = new SimulatedDeployment(0).Session.Nodes.Get("pg-a");

        var step = GuardKeptBackups.Plan(Topology(keep), node, RestoredRetention.None, hasKeptSets ? [1] : []);

        Assert.Equal(isGuarded, step is not null);
        var toDo = step?.ToDo().Single().Text ?? "";
        Assert.Equal(isGuarded && keep is null, toDo.Contains("keep: true", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(Main, 1)]
    [InlineData("/etc/patroni/config.yml", 0)]
    public void A_restore_of_files_guards_only_after_a_file_of_pgBackRest(string path, int guards)
    {
        var node = new SimulatedDeployment(0).Session.Nodes.Get("pg-a");
        var files = new NodeToRestore(node, new("/a", ""), [new FolderToRestore("/etc", "/etc", [path])], 1, []);

        var steps = ConfigurationRestorePlan.Steps(Topology(keep: true), "run", [files], applies: false);

        Assert.Equal(guards, steps.SkipWhile(step => step is not PutFilesInPlace).OfType<GuardKeptBackups>().Count());
    }

    [Theory]
    [InlineData("full=4", 12, null, "full=12")]
    [InlineData("full=4", 4, "full=12", "full=12")]
    [InlineData("full=4 diff=2", null, "full=4", "full=4 diff=9999999")]
    [InlineData("full=4", 4, "", "full=9999999")]
    [InlineData("full=7 full-type=time", null, "full=30 full-type=time", "full=30 full-type=time")]
    [InlineData("full=7 full-type=time", 12, null, "full=9999999 full-type=count")]
    [InlineData("full=4 archive=1", 4, "full=4", "full=4")]
    [InlineData("full=4 diff=2 archive=1", 4, null, null)]
    [InlineData("full=4 diff=2 archive=1", null, "full=4 diff=2 archive=1", null)]
    [InlineData("full=12", 4, "full=4", null)]
    public void A_restored_retention_is_raised_to_that_of_the_topology_and_of_the_nodes(
        string restored, int? stated, string? onOtherNode, string? raised)
    {
        var topology = Topology(keep: null);
        topology = topology with
        {
            PgBackRest = topology.PgBackRest! with { RetentionFull = stated, RetentionDiff = null },
        };
        var (node, stanza) = (new SimulatedDeployment(0).Session.Nodes.Get("pg-a"), topology.PgBackRest.Stanza);
        string File(string limits) => $"[{stanza}]\npg1-path=/data\n" + string.Concat(
            limits.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(limit => $"repo1-retention-{limit}\n"));
        var sources = new PgBackRestSources(Main, File(restored), []);
        NodeRetention[] present =
            onOtherNode is null ? [] : [new("pg-b", stanza, ConfigurationText.Parse(File(onOtherNode)), [])];

        var retention = RestoredRetention.Of(topology, node.Definition, sources, present);
        var step = GuardKeptBackups.Plan(topology, node, retention);
        var stored = JsonSerializer.Deserialize<DrPlanStep>(
            JsonSerializer.Serialize<DrPlanStep?>(step, RunJson.Line), RunJson.Line) as GuardKeptBackups;

        var edits = RetentionEdits.Of(sources, stanza, stored?.Floors ?? []);
        Assert.Equal(raised is null ? [] : [(Main, File(raised))], edits);
        Assert.Equal(onOtherNode is null ? [1] : null, stored?.Unproven);
    }

    private static DrTopology Topology(bool? keep) =>
        SimulatedTopology.Of with { PgBackRest = SimulatedTopology.Of.PgBackRest! with { RetentionKeep = keep } };
}
