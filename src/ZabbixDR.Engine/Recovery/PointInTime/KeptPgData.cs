using ZabbixDR.Engine.Recovery.Steps.Files;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>Lists and removes the data directories that recoveries kept beside those in use.</summary>
public static class KeptPgData
{
    private static readonly TimeSpan s_measuring = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_removal = TimeSpan.FromHours(1);

    // A PostgreSQL server has its data directory as its working directory. Somebody may have started one on the old
    // data by hand, to read from it. In a container, the same path can be another directory.
    private const string InUseScript =
        """
        for cwd in /proc/[0-9]*/cwd; do
            p=${cwd%/cwd}
            case $(readlink -- "$cwd")/ in
            "$1"/*) if [ "$p/root$1" -ef "$1" ]; then echo "process ${p#/proc/}"; exit; fi ;;
            esac
        done
        """;

    /// <summary>Lists the kept data directories, by node and from the oldest to the newest.</summary>
    /// <param name="nodes">The nodes to search. Nodes without PostgreSQL are skipped.</param>
    /// <returns>The directories, and the errors of nodes and journals that could not be read.</returns>
    /// <exception cref="DrException"><c>SectionMissing</c>.</exception>
    public static async Task<(IReadOnlyList<PgKeptData> Kept, IReadOnlyList<DrException> Failures)> ListAsync(
        DeploymentSession deployment, IEnumerable<INode> nodes, CancellationToken cancellation)
    {
        _ = deployment.Postgres;
        var (found, failures) = (new List<(INode Node, string Path, string Run)>(), new List<DrException>());
        var servers = nodes.Where(node => node.Definition.Roles.Contains(NodeRole.Postgres));
        var outcomes = servers.ForEachAsync(
            (node, stop) => PathsAsync(deployment, node, stop), NodeFanOut.DefaultThrottleLimit, cancellation);
        await foreach (var outcome in outcomes.ConfigureAwait(false))
        {
            found.AddRange((outcome.Value ?? []).Select(one => (outcome.Node, one.Path, one.Run)));
            failures.AddRange(outcome.Failure is { } failure ? [failure] : []);
        }

        var (histories, unread) = await KnownRuns.ReadAsync(
            deployment, cancellation, choose: all => all.IntersectBy(found.Select(one => one.Run), run => run.Plan.Id))
            .ConfigureAwait(false);
        var runs = histories.ToDictionary(history => history.Plan.Id, StringComparer.Ordinal);
        var kept = await Task.WhenAll(found.Select(DescribeAsync)).ConfigureAwait(false);

        // A node that does not answer is reported once.
        failures.AddRange(unread.Where(one => failures.TrueForAll(other => other.Node != one.Node)));
        var sorted = kept.OrderBy(data => data.Node, StringComparer.Ordinal)
            .ThenBy(data => data.Run, StringComparer.Ordinal);
        return ([.. sorted], failures);

        async Task<PgKeptData> DescribeAsync((INode Node, string Path, string Run) one) => new()
        {
            Node = one.Node.Name,
            Path = one.Path,
            Run = one.Run,
            RunStatus = runs.GetValueOrDefault(one.Run)?.Describe().Status,
            KeptAt = RunIdentity.TimeOf(one.Run),
            Size = await SizeAsync(deployment, one.Node, one.Path, cancellation).ConfigureAwait(false),
            Needed = WhyNeeded(runs, one.Run, unread),
            HasLaterHistory = MayHaveLaterHistory(runs.GetValueOrDefault(one.Run), one.Path, one.Run)
                && !await IsCarriedAsync(one.Node, one.Path, cancellation).ConfigureAwait(false),
        };
    }

    /// <summary>Refuses data that a rollback needs, or whose history was neither carried over nor given up.</summary>
    /// <param name="data">The directory, as <see cref="ListAsync"/> returns it.</param>
    /// <param name="discardsHistory">Whether the user gives its history up.</param>
    /// <exception cref="DrException"><c>KeptDataNeeded</c>, <c>KeptDataHasHistory</c>.</exception>
    public static void RequireRemovable(PgKeptData data, bool discardsHistory)
    {
        if (data.Needed is not null || (data.HasLaterHistory && !discardsHistory))
        {
            throw data.Needed is { } why ? KeptDataNeeded(data, why) : KeptDataHasHistory(data);
        }
    }

    /// <summary>Removes a kept data directory that <see cref="RequireRemovable"/> accepts.</summary>
    /// <param name="data">The directory, as <see cref="ListAsync"/> returns it.</param>
    /// <exception cref="DrException">
    /// <c>KeptDataInUse</c>, <c>RunHoldsNode</c>, and those of <see cref="INode"/>.
    /// </exception>
    public static async Task RemoveAsync(
        DeploymentSession deployment, PgKeptData data, ChangePermit permit, CancellationToken cancellation)
    {
        var named = deployment.Nodes.Get(data.Node);
        var changing = await deployment.Nodes.ChangingAsync(named, permit, cancellation).ConfigureAwait(false);
        var node = await SharedNode.OfAsync(changing, cancellation).ConfigureAwait(false);
        var look = new ObservingCommand("sh", "-c", InUseScript, "sh", data.Path) { User = "root" };
        if ((await node.RunAsync(look, cancellation).ConfigureAwait(false)).Output.Trim() is { Length: > 0 } user)
        {
            throw KeptDataInUse(data, user);
        }

        var remove = AsOwner.Remove(data.Path) with { TimeLimit = s_removal };
        await node.RunAsync(remove, cancellation).ConfigureAwait(false);
    }

    /// <summary>The error for a path where no recovery kept data.</summary>
    /// <error>No recovery retained a data directory at this path.</error>
    public static DrException KeptDataUnknown(string node, string path) => DrException.Of(
        DrErrorKind.NotFound,
        node,
        $"Looking for the kept data {path}",
        "no recovery kept data there",
        "Get-PgKeptData lists the kept data.");

    private static async Task<IReadOnlyList<(string Path, string Run)>> PathsAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        var paths = await deployment.SettingsOf(node, cancellation).PathsAsync().ConfigureAwait(false);
        var user = deployment.Topology.Postgres!.User;
        var data = await ServerToRecover
            .FollowAsync(node, paths.PostgresDataDirectory!.TrimEnd('/'), user, cancellation).ConfigureAwait(false);
        return await KeptDirectories.ListAsync(node, data, cancellation).ConfigureAwait(false);
    }

    private static async Task<long?> SizeAsync(
        DeploymentSession deployment, INode node, string path, CancellationToken cancellation)
    {
        var owner = deployment.Topology.Postgres!.User;
        string[] arguments = ["-sx", "--block-size=1", "--", path];
        var du = new ObservingCommand("du", arguments) { User = owner, TimeLimit = s_measuring };
        var (said, _) = await DrException.TryAsync(() => node.RunAsync(du, cancellation)).ConfigureAwait(false);
        var size = said?.Output.Split('\t')[0];
        return long.TryParse(size, NumberStyles.None, CultureInfo.InvariantCulture, out var bytes) ? bytes : null;
    }

    /// <summary>What the journal says of the history. Without a journal, nothing shows that it was saved.</summary>
    internal static bool MayHaveLaterHistory(RunHistory? history, string path, string run) =>
        path.EndsWith($".before-{run}", StringComparison.Ordinal)
        && (history is null || (history.Plan.Request is RecoveryRequest request
            && request.LeavesLaterValues(history.Plan)
            && !PointInTimeFacts.Of(history.Describe()).Keys
                .Any(fact => fact is PointInTimeFacts.History or PointInTimeFacts.NoLaterValues)));

    // carry-history.sh writes this file.
    private static async Task<bool> IsCarriedAsync(INode node, string path, CancellationToken cancellation) =>
        (await DrException.TryAsync(() => NodeFiles.NamesAsync(node, path, cancellation)).ConfigureAwait(false))
        .Value?.Contains("zabbixdr.history-carried") is true;

    /// <summary>Why the data that a run kept is still needed; null if it is not.</summary>
    internal static string? WhyNeeded(
        IReadOnlyDictionary<string, RunHistory> runs, string run, IReadOnlyList<DrException> unread)
    {
        if (!runs.TryGetValue(run, out var history))
        {
            return unread.Count == 0
                ? null
                : $"the journal of run {run} was not found, and not every node could be read: {unread[0].Message}";
        }

        // The old data is back in place only after the undo run has ended.
        var last = history.UndoneBy is { } undo && runs.TryGetValue(undo, out var back) ? back : history;
        // An abandoned run may have left its server without other data, until a later run brings the service back.
        var hasMoved = history.Plan.Steps.OfType<MoveDataAside>().Any(history.HasBegun);
        var isOver = last.HasSucceeded || last.OvertakenBy is not null
            || (last.Status == DrRunStatus.Abandoned && !hasMoved);
        return isOver || history.PastReturn is not null
            ? null
            : $"run {last.Plan.Id} has not ended, and its rollback needs the data";
    }

    /// <error>The rollback of an unfinished run may still need the retained data directory.</error>
    private static DrException KeptDataNeeded(PgKeptData data, string why) => DrException.Of(
        DrErrorKind.Precondition,
        data.Node,
        $"Removing {data.Path}",
        why,
        "First finish the run and bring the service back up. Get-DrScenario shows the next command.");

    /// <error>The retained data directory has history and trends that were neither carried over nor given up.</error>
    private static DrException KeptDataHasHistory(PgKeptData data) => DrException.Refusal(
        DrErrorKind.Precondition,
        data.Node,
        $"Removing {data.Path}",
        "it may have the only copy of the history and trends from after the recovery's target",
        $"Carry them over first: Restore-ZabbixHistory {data.Node}:{data.Path}. Or give them up with -AcceptLoss.");

    /// <error>A process is using the retained data directory.</error>
    private static DrException KeptDataInUse(PgKeptData data, string user) => DrException.Of(
        DrErrorKind.Busy,
        data.Node,
        $"Removing {data.Path}",
        $"{user} is using it",
        "Stop that process first. If somebody started a PostgreSQL server on this data by hand, stop it with pg_ctl.");
}
