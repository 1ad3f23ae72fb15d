using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Patroni.Promotion;

namespace ZabbixDR.Engine.Recovery.Steps.Patroni;

/// <summary>Waits until the primary has a synchronous standby again.</summary>
internal sealed record WaitForSyncStandby : RunStep
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);
    private long? _lag;

    public static WaitForSyncStandby Plan() => new()
    {
        Id = "wait-sync",
        What = "Wait until the primary has a synchronous standby",
        Why = "Until then, losing the primary means losing data.",
        Commands = ["(Patroni) GET /cluster"],
        Idempotent = true,
        Proof = "Patroni reports a running synchronous standby, or the standbys' tags and sites allow none.",
        Undo = "Nothing to undo: the step only reads.",
        // Patroni chooses it in its next loop after the replica has caught up.
        TimeLimit = TimeSpan.FromMinutes(30),
    };

    public override IEnumerable<DrTopologyNode> Misses(DrTopology topology, Func<DrTopologyNode, bool> isSilent)
    {
        var servers = topology.NodesWith(NodeRole.Postgres).ToList();
        return servers.Count(node => !isSilent(node)) < 2 ? servers.Where(isSilent) : [];
    }

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var cluster = await Deployment.Patroni.GetClusterAsync(cancellation).ConfigureAwait(false);
        _lag = cluster.Members.Where(member => !member.IsPrimary).Min(member => member.LagBytes);
        var found = Evaluate(cluster, keys: null);
        var knowsSites = cluster.Members.Any(
            one => Version.TryParse(one.PatroniVersion, out var version) && version.Major >= 5);
        if (found.IsDone || !knowsSites)
        {
            return found;
        }

        var state = await ReadDeployment
            .PartsAsync(Deployment, StateParts.Etcd, Deployment.Limits().Usual, cancellation).ConfigureAwait(false);
        return Evaluate(cluster, state.Keys);
    }

    internal static StepState Evaluate(PatroniCluster cluster, DcsKeys? keys)
    {
        var standby = cluster.Members.FirstOrDefault(member => cluster.SyncStandbys.Contains(member.Name)
            && member is { IsAnswering: true, State: PatroniState.Streaming or PatroniState.Running });
        var standbys = cluster.Members.Where(member => !member.IsPrimary).ToList();
        if (standbys.Count > 0 && standbys.TrueForAll(one => one.IsAnswering && !PromotionRules.CanBeSynchronous(one)))
        {
            return StepState.Done("the tags of each standby keep it from being synchronous");
        }

        if (standby is null && standbys.Count > 0 && standbys.TrueForAll(IsExcluded))
        {
            return StepState.Done($"{SynchronousSettings.CrossSite} allows no standby to be synchronous");
        }

        return standby is null
            ? StepState.NotDone("there is none")
            : StepState.Done($"{standby.Name} is a synchronous standby");

        // The site of a member is known only once it has its key.
        bool IsExcluded(PatroniMember one) => one.IsAnswering
            && keys is { Leader: { } leader } && keys.Members.Any(member => member.Name == one.Name)
            && !(PromotionRules.CanBeSynchronous(one) && new SynchronousSettings(keys).Allows(leader, one.Name));
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var least = long.MaxValue;
        await Poll.UpTo(s_pause).UntilAsync(IsChosenAsync, cancellation).ConfigureAwait(false);

        async Task<bool> IsChosenAsync()
        {
            if ((await LookAsync(cancellation).ConfigureAwait(false)).IsDone)
            {
                return true;
            }

            // The message counts as progress.
            if (_lag is { } lag && lag < least)
            {
                least = lag;
                messages?.Report(new OperationMessage(IsWarning: false, $"The standby is {lag} bytes behind."));
            }

            return false;
        }
    }
}
