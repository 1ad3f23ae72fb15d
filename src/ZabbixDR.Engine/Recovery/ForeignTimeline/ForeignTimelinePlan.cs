using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.Observation.History;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.ForeignTimeline;

/// <summary>
/// Plans the removal of foreign timelines from the archive: those of a second primary, or of a copy of the database. A
/// server that starts looks for the newest timeline in the archive, and does not start if that one is not its own.
/// </summary>
public static class ForeignTimelinePlan
{
    private const string Tried = "Looking for divergent timelines";

    /// <summary>Reads the archives and makes the plan. Changes nothing.</summary>
    /// <param name="request">The user's request.</param>
    /// <exception cref="DrException">
    /// <c>ForeignTimelineMissing</c>, <c>TimelineUnknown</c>, <c>TimelineInUse</c>, <c>PrimariesDisagree</c>,
    /// <c>TimelineNotProvenForeign</c>, <c>ArchiveOfAnotherDatabase</c>, <c>EtcdSplit</c>, <c>ServerReplaced</c>, and
    /// those of reading the repositories.
    /// </exception>
    public static Task<DrPlan> MakeAsync(
        DeploymentSession deployment, ForeignTimelineRequest request, CancellationToken cancellation) =>
        MakeAsync(deployment, request, RunIdentity.NewId(Clock.Now), cancellation);

    /// <summary>Makes the plan for a given run id.</summary>
    internal static async Task<DrPlan> MakeAsync(
        DeploymentSession deployment, ForeignTimelineRequest request, string run, CancellationToken cancellation)
    {
        // At the same time, since each waits for the nodes that are off.
        var repositories = ReadRepositories.RunAsync(deployment, null, ReadRepositories.DefaultTimeLimit, cancellation);
        var servers = FindServersAsync(deployment, cancellation);
        var reading = ReadNodeSettings.WithStateAsync(deployment, StateParts.Etcd, cancellation);
        await Task.WhenAll(repositories, servers, reading).ConfigureAwait(false);
        var facts = (await repositories.ConfigureAwait(false), await servers.ConfigureAwait(false));
        var state = await reading.ConfigureAwait(false);
        return Draft(deployment, state, facts, request, run).ToPlan(deployment, run, request);
    }

    /// <summary>Refuses a timeline that is not proven to be foreign, or lists the steps.</summary>
    internal static PlanDraft Draft(
        DeploymentSession deployment,
        DeploymentState state,
        (RepositoriesRead Read, List<(INode Node, string Data)> Servers) facts,
        ForeignTimelineRequest request,
        string run)
    {
        // With two etcd clusters, the only primary may be that of the abandoned one.
        state.RequireOneEtcdCluster(Tried);

        // The timeline of a primary that the topology lacks would look foreign.
        state.Drift.Require(new(Agreement.Leader));
        var (read, servers) = facts;
        if (read.Failures.Count > 0)
        {
            throw read.Failures[0];
        }

        RequireInService(read);
        var foreign = FindForeign(read, request.Timelines, deployment.PgBackRest.Stanza);
        var numbers = foreign.Select(timeline => timeline.Number).Distinct().ToList();
        var title = $"Remove timeline {string.Join(", ", numbers)} from the archive";
        if (servers.Count == 0)
        {
            throw TimelineUnknown(read.Cluster.Why);
        }

        var work = servers.FirstOrDefault(server => server.Node == read.Cluster.Primary?.Node, servers[0]);
        var steps = Steps(deployment, run, work, foreign, servers, NoOtherLeader(state));
        return new PlanDraft(title, [.. steps])
        {
            Loses = $"what was written on that timeline only; its WAL is copied aside{SetsOn(read, numbers)}",
            Observed =
            [
                new("timeline", read.Cluster.Primary?.Timeline.ToString(CultureInfo.InvariantCulture) ?? "no primary"),
                .. foreign.Select(one => new DrObservation("foreign", $"{one.Archive}/{one.History}")),
            ],
        };
    }

    /// <summary>The procedure: all steps, in order.</summary>
    internal static IEnumerable<DrPlanStep> Steps(
        DeploymentSession deployment,
        string run,
        (INode Node, string Data) work,
        IReadOnlyList<ArchivedTimeline> foreign,
        IReadOnlyList<(INode Node, string Data)> servers,
        params IEnumerable<DrPlanStep> verify)
    {
        var (node, user) = (work.Node, deployment.Topology.Postgres!.User);
        var aside = $"{work.Data}.foreign-{run}";
        return
        [
            // 1. Copy the timeline aside: nobody else has what was written there.
            .. foreign.Select(one => CopyTimeline.Plan(node, Command(one), user, one, aside, run)),

            // 2. Remove it from the archive, and from the servers that have fetched its history.
            .. verify,
            .. foreign.Select(one => RemoveTimeline.Plan(node, Command(one), user, one)),
            .. from number in foreign.Select(one => one.Number).Distinct()
               from server in servers
               select RemoveHistory.Plan(server.Node, $"{server.Data}/pg_wal", number),
        ];

        IReadOnlyList<string> Command(ArchivedTimeline timeline) =>
            deployment.PgBackRest.RepositoryCommand(node, timeline.Repository);
    }

    // On a replaced server, the timeline in service would look foreign.
    private static void RequireInService(RepositoriesRead read)
    {
        if (read.Cluster.Primary is not { } primary)
        {
            return;
        }

        foreach (var content in read.Repositories)
        {
            var record = HistoryRecord.In(content.Backups, content.Repository);
            var path = content.ArchiveOf(primary.SystemIdentifier)?.Ways.GetValueOrDefault(primary.Timeline);
            if (path is not null && HistoryRecord.For(path, record) is null)
            {
                throw new ReplacedServer(primary.Node.Name, primary.Timeline, content.Repository, record!)
                    .ServerReplaced(Tried);
            }
        }
    }

    // Without a quorum, nobody can take the leader lock.
    private static IEnumerable<DrPlanStep> NoOtherLeader(DeploymentState state)
    {
        if (state is { Etcd.Healthy: [_, ..] voters, Keys: { } keys })
        {
            var step = VerifyNoOtherLeader.Plan(voters, state.Drift.Members.KnownNames);
            yield return step with { Timeline = keys.Timeline ?? 0, StopsPrimary = false };
        }
    }

    private static List<ArchivedTimeline> FindForeign(
        RepositoriesRead read, IReadOnlyList<int> wanted, string stanza)
    {
        var database = read.Cluster.SystemIdentifier;
        if (read.Repositories.FirstOrDefault(content => content.IsOfAnotherDatabase(database)) is { } other)
        {
            throw ArchiveOfAnotherDatabase(other.Repository);
        }

        var all = read.Repositories.SelectMany(content => ArchivedTimeline.In(content, stanza, database)).ToList();
        if (wanted.Count == 0)
        {
            var newest = read.Cluster.Primary?.Timeline ?? throw TimelineUnknown(read.Cluster.Why);
            var newer = all.FindAll(timeline => timeline.Number > newest);
            return newer.Count > 0
                ? newer
                : throw ForeignTimelineMissing($"none is newer than the primary's, which is {newest}");
        }

        foreach (var number in wanted)
        {
            ArchivedTimeline.RequireForeign(read.Cluster, number);
            if (!all.Exists(timeline => timeline.Number == number))
            {
                throw ForeignTimelineMissing($"no repository has timeline {number}");
            }

            var archives = read.Repositories.Select(content => content.ArchiveOf(database));
            var archive = archives.First(one => one?.Histories.Contains(number) is true)!;
            ArchivedTimeline.RequireForeign(read.Cluster, archive, number);
        }

        return all.FindAll(timeline => wanted.Contains(timeline.Number));
    }

    private static string SetsOn(RepositoriesRead read, List<int> timelines)
    {
        var labels =
            from content in read.Repositories
            from set in content.Backups
            where set.DatabaseId == content.ArchiveOf(read.Cluster.SystemIdentifier)?.DatabaseId
            where timelines.Contains(set.Timeline ?? 0)
            select set.Label;
        return labels.Any() ? $". These backup sets need it: {string.Join(", ", labels.Distinct())}" : "";
    }

    // A server that is off has its own copy of the history. Patroni rewinds it when it is back.
    private static async Task<List<(INode Node, string Data)>> FindServersAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        var servers = new List<(INode Node, string Data)>();
        var asking = deployment.Nodes.With(NodeRole.Postgres)
            .ForEachAsync(NodePlatform.ReadAsync, NodeFanOut.DefaultThrottleLimit, cancellation);
        await foreach (var outcome in asking.ConfigureAwait(false))
        {
            if (outcome.Value is { } platform)
            {
                var paths = new NodePaths(deployment.Topology, platform);
                servers.Add((outcome.Node, paths.PostgresDataDirectory!));
            }
            else if (!outcome.Failure!.MayBeOff)
            {
                throw outcome.Failure;
            }
        }

        return servers;
    }

    /// <error>The archive has no such divergent timeline.</error>
    private static DrException ForeignTimelineMissing(string why) => DrException.Of(
        DrErrorKind.NotFound, null, Tried, why, "There is nothing to remove.");

    /// <error>The repository has the WAL archive of another database.</error>
    private static DrException ArchiveOfAnotherDatabase(int repository) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        Tried,
        $"repository {repository} has the archive of another database, whose timelines are unrelated to this one's",
        "After a major upgrade, run Initialize-PgBackRestStanza -Upgrade and take a full backup.")
        .Advising(RepairCmdlets.InitializeStanza);

    /// <error>The database's timeline is unknown, so -Timeline must name the divergent one.</error>
    private static DrException TimelineUnknown(string why) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        Tried,
        $"the database's timeline is not known: {why}",
        "Name the divergent timeline with -Timeline. PostgreSQL's log on the right server names it: "
            + "'requested timeline N is not a child of this server's history'.");
}
