using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.Recovery.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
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

        var edits = RetentionEdits.Of(sources, "zabbix", [1]);

        Assert.Equal(
            [
                (Main, "# mine\n[global]\nrepo1-retention-full=9999999\nrepo1-retention-full-type=count\n"
                    + "repo2-retention-full=2\n"),
                (Included, "[zabbix:expire]\nrepo1-retention-diff=9999999\n[other]\nrepo1-retention-diff=4\n"),
            ],
            edits);
        Assert.Empty(RetentionEdits.Of(new(Main, edits[0].Text, [edits[1]]), "zabbix", [1]));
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

        var step = GuardKeptBackups.Plan(Topology(keep), node, hasKeptSets ? [1] : []);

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

    private static DrTopology Topology(bool? keep) =>
        SimulatedTopology.Of with { PgBackRest = SimulatedTopology.Of.PgBackRest! with { RetentionKeep = keep } };
}
