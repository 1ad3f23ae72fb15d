using ZabbixDR.Engine.Patroni.Promotion;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Observation;

/// <summary>Which server takes over from a lost primary, what is in the way, and what it costs.</summary>
/// <param name="Next">The server.</param>
/// <param name="Obstacles">Why Patroni would not promote it by itself, the hardest reason first.</param>
/// <param name="Loss">The commits that it lacks.</param>
internal sealed record FailoverCandidate(
    ServerReading Next, IReadOnlyList<PromotionObstacle> Obstacles, CommitLoss Loss)
{
    /// <summary>Why Zabbix could not work with its copy of the database; null if nothing is known against it.</summary>
    public string? Unfit { get; private init; }

    /// <summary>Why it is not known whether Zabbix could; null if a query there has shown it.</summary>
    public DrException? Unproven { get; private init; }

    /// <summary>The hardest obstacle that is known; null if there is none.</summary>
    public PromotionObstacle? Obstacle => Obstacles.FirstOrDefault(one => one.Kind != ObstacleKind.Unknown);

    /// <summary>The obstacle for which Invoke-DrFailover needs -Force; null if there is none.</summary>
    public PromotionObstacle? Forced => Obstacles.FirstOrDefault(one => one.Kind == ObstacleKind.Barred
        || (one.Kind == ObstacleKind.Overridable && !Loss.IsVouchedFor));

    public bool NeedsForce => Forced is not null;

    /// <summary>
    /// Finds the successor among the servers that are left; null if none is. Of two that Patroni may choose, the one
    /// that cannot serve counts.
    /// </summary>
    public static FailoverCandidate? Among(DeploymentState state, IReadOnlyCollection<ServerReading> left) => left
        .Select(server => Of(state, server, left))
        .OrderBy(one => one.Obstacles.Count > 0 ? one.Obstacles[0].Kind : (ObstacleKind?)null)
        .ThenBy(one => state.Leftovers.Servers.Any(other => one.LacksCommitsOf(other, state)))
        .ThenBy(one => one.Loss.IsPossible switch { false => 0, null => 1, true => 2 })
        .ThenByDescending(one => one.Loss.IsVouchedFor)
        .ThenByDescending(one => one.Unfit is not null || one.Unproven is not null)
        .ThenByDescending(one => state.Leftovers.Servers.Any(own => own.Name == one.Next.Name && own.RunsPatroni))
        .FirstOrDefault();

    /// <summary>Judges one of the servers that are left.</summary>
    public static FailoverCandidate Of(
        DeploymentState state, ServerReading server, IReadOnlyCollection<ServerReading> left)
    {
        var members = left.Select(state.MemberOf).OfType<PatroniMember>().ToList();
        var obstacles = state.MemberOf(server) is { } member
            ? new PromotionRules(state.Patroni!, state.Keys, members).Against(member)
            : [new(ObstacleKind.NotRunning, "its Patroni does not answer", $"Start Patroni on {server}.")];
        if (UnsupportedLayout.OfServer(server) is { } layout)
        {
            obstacles = [new(ObstacleKind.Faulty, layout.Reason, layout.Remedy)];
        }

        var primary = state.Primary?.Software;
        return new FailoverCandidate(server, obstacles, CommitLoss.Of(state, server, left))
        {
            Unfit = DatabaseSoftware.Against(server.Software, primary?.Value),
            Unproven = server.Software.Unknown ?? primary?.Unknown,
        };
    }

    /// <summary>Whether the measured WAL of another server has later commits.</summary>
    public bool LacksCommitsOf(ServerData other, DeploymentState state) =>
        state.Leftovers.Servers.FirstOrDefault(one => one.Name == Next.Name)?.Wal is { } own
        && other.Wal is { } theirs && !own.Covers(theirs) && theirs.Covers(own);

    public bool Has(ObstacleKind kind) => Obstacles.Any(obstacle => obstacle.Kind == kind);
}
