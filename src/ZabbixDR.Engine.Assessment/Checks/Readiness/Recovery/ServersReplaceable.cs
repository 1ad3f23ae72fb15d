using ZabbixDR.Engine.Recovery.Copy.Drill;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Checks.Readiness.Recovery;

/// <summary>
/// Each PostgreSQL node can recover beside the running service. Where it cannot, the service is down for the whole
/// restore. After the loss of a site, the node of the other site needs the space too.
/// </summary>
internal sealed class ServersReplaceable : Check<IReadOnlyList<NodeAnswer<DataDirectoryTrial>>>
{
    public override string Id => "recovery.data-directory";

    public override string Title => "Every PostgreSQL node can recover side by side with the running service";

    public override string Tries =>
        "Checks on each server that the data directory can be renamed, and that the newest usable set fits beside "
        + "it.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override StateParts Parts => StateParts.Backups | StateParts.ServerRoles | StateParts.Nodes;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, IReadOnlyList<NodeAnswer<DataDirectoryTrial>> facts, CheckThresholds limits)
    {
        if (Needed(state) is not { } needed)
        {
            return Unexamined.Repositories(state, "the size of the newest backup");
        }

        var expected = $"disk space for {ByteSize.ToText(needed)} beside a data directory that can be renamed";
        var silent = state.Servers.Select(server => state.Node(server.Name))
            .Where(node => node.State != NodeState.Reachable)
            .Select(node => Verdict.Unknown(node.Name, node.Reason!, "See Get-DrNode.")
                .Because(CheckCauses.Of(node.State), node.Name))
            .Select(check => check with { Expected = expected });
        return facts.Select(one => one.Value is { } trial ? OfServer(one.Node, expected, trial) : one.Unknown(expected))
            .Concat(silent);
    }

    protected override async Task<IReadOnlyList<NodeAnswer<DataDirectoryTrial>>> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var servers = context.Servers.Where(node => state.Node(node.Name).State == NodeState.Reachable);
        return Needed(state) is { } needed
            ? await context
                .ReadEachAsync(servers, (node, stop) => TryAsync(context.Deployment, node, needed, stop), cancellation)
                .ConfigureAwait(false)
            : [];
    }

    // Null if no set is known, and a repository could not be read.
    private static long? Needed(DeploymentState state) =>
        Repositories.UsableSets(state).MaxBy(set => set.StoppedAt) switch
        {
            { } newest => RecoverySpace.Of(newest),
            _ when Unexamined.Repositories(state, "").Any() => null,
            _ => 0,
        };

    private static async Task<DataDirectoryTrial> TryAsync(
        DeploymentSession deployment, INode node, long needed, CancellationToken cancellation)
    {
        try
        {
            var server = await ServerToRecover.LookAsync(deployment, node, "readiness", cancellation)
                .ConfigureAwait(false);
            server = await WalVolume.AddAsync(deployment, server, null, cancellation).ConfigureAwait(false);
            await server.RequireReplaceableAsync(needed, cancellation).ConfigureAwait(false);
            return new DataDirectoryTrial(new(server.DataDirectory), null);
        }
        catch (DrException failure)
        {
            var (drill, _) = await DrException.TryAsync(() => TestedRestore.ReadAsync(deployment, node, cancellation))
                .ConfigureAwait(false);
            return new DataDirectoryTrial(new(null, failure), drill?.Estimated);
        }
    }

    private static DrCheck OfServer(string node, string expected, DataDirectoryTrial trial)
    {
        var check = PlanRefusals.Evaluate(node, expected, trial.Directory);
        var time = trial.RestoreTime is { } estimated ? $", about {Ages.Text(estimated)}, based on the last drill" : "";
        return check.Status != CheckStatus.Fail ? check : check with
        {
            Status = CheckStatus.Warn,
            Finding = $"{check.Finding}. A recovery here needs -InPlace: the service is then down for the whole "
                + $"restore{time}",
        };
    }
}

/// <summary>The data directory or the refusal, and how long a restore takes by the node's last drill.</summary>
internal sealed record DataDirectoryTrial(Fact<string> Directory, TimeSpan? RestoreTime);
