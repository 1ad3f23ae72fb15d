using System.Text.Json;
using ZabbixDR.Engine.Checks.Readiness;
using ZabbixDR.Engine.Checks.Readiness.Backups;
using ZabbixDR.Engine.Checks.Readiness.Cluster;
using ZabbixDR.Engine.Checks.Readiness.Etcd;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Checks.Readiness;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;

namespace ZabbixDR.Engine.Tests.Observation;

/// <summary>What is true of the rules in each of many states. A seed makes the same state on each run.</summary>
[Trait("Category", "Slow")]
public sealed class RulePropertyTests
{
    private static readonly int s_seeds = Repeats.Of(regular: 100, extended: 1_000);
    private static readonly StateCheck[] s_checks =
        [new EtcdMajority(), new ClusterCandidate(), new ClusterSyncStandby(), new PageChecksums()];

    [Fact]
    public void The_order_of_nodes_changes_no_answer() => ForEachSeed((random, sample) =>
    {
        var all = sample.Readings;
        var shuffled = all with
        {
            Topology = all.Topology with { Nodes = Shuffled(all.Topology.Nodes), Sites = Shuffled(all.Topology.Sites) },
            Nodes = Shuffled(all.Nodes),
            Etcd = Shuffled(all.Etcd),
            Servers = Shuffled(all.Servers),
            Zabbix = Shuffled(all.Zabbix),
        };

        Assert.Equal(Answers(new(all)), Answers(new(shuffled)));

        T[] Shuffled<T>(IEnumerable<T> things) => [.. things.OrderBy(_ => random.Next())];
    });

    [Fact]
    public void An_unknown_fact_never_improves_a_verdict() => ForEachSeed((_, sample) =>
    {
        var good = Good(sample).ToHashSet();
        foreach (var (fact, blind) in WithOneUnknown(sample))
            Assert.Empty(Good(blind).Except(good).Select(verdict => $"{verdict} without {fact}"));
    });

    [Fact]
    public void What_is_not_healthy_has_a_command() => ForEachSeed((_, sample) =>
        Assert.True(ScenarioRules.Of(sample) is { IsHealthy: true } or { Next.Length: > 0 }));

    private static void ForEachSeed(Action<Random, SampleDeployment> test) => Assert.All(
        Enumerable.Range(0, s_seeds),
        seed =>
        {
            var random = new Random(seed);
            test(random, Draw(random));
        });

    private static SampleDeployment Draw(Random random)
    {
        var names = new SampleDeployment().Nodes.Select(node => node.Name).ToList();
        var sample = new SampleDeployment
        {
            Third = OneOf("A", "B", "C"),
            Leader = OneOf(A, B),
            Off = Some(),
            Stopped = Some(),
            Bare = Rarely() ? Some() : [],
            IsSplit = Rarely(),
            IsStandbySynchronous = !Rarely(),
            HasUnstartedVoter = Rarely(),
            RepairedOn = Rarely() ? OneOf("etcd-1", "etcd-2") : null,
            Lag = Rarely() ? 2 << 20 : 0,
            StandbyState = Rarely() ? OneOf("running", "starting") : "streaming",
            StandbyStatus = OneOf("", "", "", """ "tags": { "nofailover": true } """, """ "watchdog_failed": true """),
            Config = OneOf(
                "",
                """ "synchronous_mode": false """,
                """ "synchronous_mode_strict": true """,
                """ "failsafe_mode": true """,
                """ "pause": true """),
        };
        return Rarely() ? sample.WithoutSite(OneOf("A", "B")) : sample;

        string OneOf(params string[] values) => values[random.Next(values.Length)];

        bool Rarely() => random.Next(8) == 0;

        string[] Some() => [.. names.Where(_ => random.Next(20) == 0)];
    }

    private static IEnumerable<(string Fact, DeploymentState State)> WithOneUnknown(SampleDeployment sample)
    {
        var silence = SampleAnswers.Silence;
        foreach (var name in new[] { A, B })
        {
            yield return ($"SQL on {name}", sample.Where(name, one => one with { Facts = new(null, silence) }));
            yield return ($"packages of {name}", sample.Where(name, one => one with { Software = new(null, silence) }));
            yield return ($"ha_node on {name}", sample.Where(name, one => one with { HaNodes = new(null, silence) }));
            yield return ($"ports of {name}", sample.Where(name, one => one with { Listeners = new(null, silence) }));
            yield return (
                $"Patroni on {name}",
                sample.Where(name, one => one with { Patroni = PatroniView.Failed(one.Node, silence) }));
        }

        foreach (var node in sample.Nodes)
            yield return ($"units of {node}", sample.WhereNode(node.Name, one => one with { Services = [] }));
        yield return ("etcd's keys", WithEtcd(one => one with { Keys = new(null, silence) }));
        yield return ("etcd's members", WithEtcd(one => one with { Members = new(null, silence) }));
        yield return ("backups", sample.Where(all => all with { Backups = new(null, silence) }));

        DeploymentState WithEtcd(Func<EtcdReading, EtcdReading> change) =>
            sample.Where(all => all with { Etcd = [.. all.Etcd.Select(change)] });
    }

    private static IEnumerable<string> Good(DeploymentState state) =>
    [
        .. PredictSurvival.Of(state).Where(one => one.Status == CheckStatus.Pass).Select(one => one.Id),
        .. s_checks.Where(check => check.First(state).Status == CheckStatus.Pass).Select(check => check.Id),
        .. ScenarioRules.Of(state).IsHealthy ? ["healthy"] : Array.Empty<string>(),
    ];

    // A link is named after the order of its sites.
    private static string[] Answers(DeploymentState state) =>
    [
        JsonSerializer.Serialize(ScenarioRules.Of(state)),
        .. PredictSurvival.Of(state).Select(one => $"{one.Status} {one.Finding} {one.Remediation}").Order(),
        .. s_checks.Select(check => check.First(state)).Select(check => $"{check.Status} {check.Finding}"),
    ];
}
