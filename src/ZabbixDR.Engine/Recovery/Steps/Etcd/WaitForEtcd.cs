using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd;

/// <summary>
/// Waits until every member answers a linearizable read with the topology's login. Then verifies the users.
/// </summary>
internal sealed record WaitForEtcd : RunStep
{
    // An election takes about a second. A member with gigabytes of data first reads them, at the speed of its disk.
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(300);

    public required IReadOnlyList<string> Members { get; init; }
    public string? Users { get; init; }

    /// <summary>Plans the step for members whose users have not changed.</summary>
    public static WaitForEtcd Plan(IEnumerable<string> members) => new()
    {
        Id = "wait-etcd",
        What = "Wait until every member of etcd is healthy",
        Why = "Patroni needs a quorum. A successful login verifies that the users are back.",
        Commands = ["(etcd) authenticate, and a linearizable read at each member"],
        Idempotent = true,
        Proof = "Every member answers that read, and reports no alarm.",
        Undo = "Nothing to undo: the step only reads.",
        TimeLimit = s_limit,
        Members = [.. members],
    };

    /// <summary>Plans the step for members whose users come from a snapshot.</summary>
    /// <param name="members">The members' nodes.</param>
    /// <param name="authEnabled">Whether authentication must be on.</param>
    /// <param name="users">The users that must exist.</param>
    public static WaitForEtcd Plan(IEnumerable<string> members, bool authEnabled, IEnumerable<string> users)
    {
        var step = Plan(members);
        var wanted = Describe(authEnabled, users);
        return step with
        {
            Commands = [.. step.Commands, "(etcd) auth status, user list"],
            Proof = $"{step.Proof} The users are {wanted}.",
            Users = wanted,
        };
    }

    public override IEnumerable<string?> OtherNodes() => Members;

    public override IEnumerable<AwaitedService> Awaits() =>
        Members.Select(member => new AwaitedService(member, NodeRole.Etcd));

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var health = await ReadHealthAsync(cancellation).ConfigureAwait(false);
        return health.IsDone && await FindFencedAsync(cancellation).ConfigureAwait(false) is [var fenced, ..]
            ? StepState.NotDone($"etcd still lists {fenced.Node}, which is fenced")
            : health;
    }

    // A new cluster stays at version 3.0 until each member has answered (decideClusterVersion in etcd), and Patroni
    // cannot use it. So a fenced member is removed.
    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await Poll.UpTo(s_pause).UntilAsync(() => ReadHealthAsync(cancellation), health => health.IsDone, cancellation)
            .ConfigureAwait(false);
        foreach (var member in await FindFencedAsync(cancellation).ConfigureAwait(false))
        {
            await RemoveLostMember.Plan(member, RunNodes.Unfenced(Members)).In(Deployment, RunNodes)
                .DoAsync(messages, cancellation).ConfigureAwait(false);
        }
    }

    private async Task<List<EtcdMember>> FindFencedAsync(CancellationToken cancellation)
    {
        var left = RunNodes.Unfenced(Members);
        if (left.Count == Members.Count)
        {
            return [];
        }

        var view = await Deployment.Etcd.ViewAsync(left[0], null, cancellation).ConfigureAwait(false);
        var listed = view.Members.Value ?? throw view.Members.Unknown!;
        return [.. listed.Where(member => Members.Except(left).Contains(member.Node))];
    }

    private async Task<StepState> ReadHealthAsync(CancellationToken cancellation)
    {
        var looking = RunNodes.Unfenced(Members).Select(member => Deployment.Etcd.LookAsync(member, cancellation));
        var found = await Task.WhenAll(looking).ConfigureAwait(false);
        if (Array.Find(found, member => member.State != EtcdEndpointState.Healthy) is { } sick)
        {
            return StepState.NotDone($"{sick.Name} is {sick.State}: {sick.Reason}");
        }

        var leader = Array.Find(found, member => member.IsLeader is true)?.Name;
        var revision = found.Max(member => member.Revision);
        var users = await UsersAsync(cancellation).ConfigureAwait(false);
        return StepState.Done($"{found.Length} healthy, leader {leader}, revision {revision}{users}");
    }

    private async Task<string> UsersAsync(CancellationToken cancellation)
    {
        if (Users is null)
        {
            return "";
        }

        var found = await Deployment.Etcd
            .WithAsync(RunNodes.EtcdMember(Members[0]), etcd => EtcdUsers.ReadAsync(etcd, cancellation), cancellation)
            .ConfigureAwait(false);
        return found switch
        {
            null => "; the users could not be compared: the topology's login is not allowed to list them",
            var (enabled, names) when Describe(enabled, names) == Users => $"; users {Users}",
            var (enabled, names) => throw EtcdUsersDiffer(Describe(enabled, names)),
        };
    }

    private static string Describe(bool authEnabled, IEnumerable<string> users) =>
        $"{string.Join(", ", users.DefaultIfEmpty("none"))} (authentication {(authEnabled ? "on" : "off")})";

    /// <error>The restored etcd has different users than the snapshot.</error>
    private DrException EtcdUsersDiffer(string found) => DrException.Of(
        DrErrorKind.InvalidData,
        Members[0],
        "Comparing etcd's users with those of the snapshot",
        $"they are {found}, and must be {Users}",
        "Somebody may have changed them, or the restore went wrong: see etcdctl user list. "
            + "Patroni is still frozen. Correct them, and continue with Resume-DrRun.");
}
