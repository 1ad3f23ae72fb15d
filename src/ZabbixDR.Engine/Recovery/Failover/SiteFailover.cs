using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Patroni.Promotion;
using ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;

namespace ZabbixDR.Engine.Recovery.Failover;

/// <summary>A failover that can succeed: what its steps are planned from.</summary>
/// <param name="Site">The site that is left.</param>
/// <param name="Left">Its servers that answer, the successor first.</param>
/// <param name="Voter">An etcd member that works, or will work once the quorum is repaired.</param>
/// <param name="Lost">The sites to fence with the hook.</param>
/// <param name="Off">The nodes that the operator has fenced.</param>
/// <param name="AreOthersOff">Whether all other servers are among them.</param>
/// <param name="Repair">etcd's members and their survivor; null if etcd has a quorum.</param>
internal sealed record SiteFailover(
    string Site,
    IReadOnlyList<SurvivingServer> Left,
    string Voter,
    IReadOnlyList<string> Lost,
    IReadOnlyList<INode> Off,
    bool AreOthersOff,
    QuorumToRepair? Repair)
{
    /// <summary>Whether the user accepts that a server is promoted that lacks commits, or that is barred.</summary>
    public bool IsForced { get; init; }

    /// <summary>Whether the successor is known to have every confirmed commit.</summary>
    public bool HasEveryCommit { get; init; }

    /// <inheritdoc cref="CommitLoss.IsVouchedFor"/>
    public bool IsVouchedFor { get; init; }

    /// <summary>Whether Patroni may have promoted it already, without commits that the old primary confirmed.</summary>
    public bool MayHaveLostCommits { get; init; }

    /// <summary>Whether the tags of the successor forbid its promotion.</summary>
    public bool IsBarred { get; init; }

    /// <summary>Whether Patroni is paused.</summary>
    public bool IsPaused { get; init; }

    /// <summary>Whether commits may wait for a standby that does not exist (synchronous_mode_strict).</summary>
    public bool MayBlockCommits { get; init; }

    /// <summary>Whether commits would wait for the standbys of a synchronous_standby_names set by hand.</summary>
    public bool NamesLostStandbys { get; init; }

    /// <summary>Whether Patroni's parameters_primary has such a setting.</summary>
    public bool NamesStandbysForPrimary { get; init; }

    /// <summary>Adds what the rules say of the successor.</summary>
    public SiteFailover With(DeploymentState state, FailoverCandidate next, IEnumerable<ServerReading> left)
    {
        // Without a quorum, no member has an entry in etcd.
        var standbys = left.Where(one => one != next.Next).Select(state.MemberOf).OfType<PatroniMember>()
            .Where(one => PromotionRules.IsRunning(one) && (one.Host is not null || state.Etcd.HasQuorum is false))
            .ToList();
        var (settings, primary) = (new SynchronousSettings(state.Keys), state.MemberName(next.Next));
        var hasStandby = standbys.Exists(
            one => PromotionRules.CanBeSynchronous(one) && settings.Allows(primary, one.Name));
        var areNamesMet = (settings.NamesForPrimary ?? next.Next.Facts.Value?.SynchronousStandbyNames) is { } names
            ? StandbyNames.Parse(names).AreMetBy(standbys.Select(one => one.Name))
            : standbys.Count > 0;
        var hasLed = state.Writers.Contains(next.Next)
            || string.Equals(state.Keys?.LastLeader, state.MemberName(next.Next), StringComparison.OrdinalIgnoreCase);
        var isAsynchronous = state.Patroni is { SynchronousMode: PatroniSynchronousMode.Off }
            || CommitLoss.OfSettings(state, next.Next).IsPossible is true;
        return this with
        {
            HasEveryCommit = next.Loss.IsPossible is false,
            IsVouchedFor = next.Loss.IsVouchedFor,
            MayHaveLostCommits = hasLed && isAsynchronous && state.Etcd.HasQuorum is true,
            IsBarred = next.Has(ObstacleKind.Barred),
            IsPaused = state.Patroni is { Paused: true },
            MayBlockCommits = !hasStandby && state.Patroni
                is not ({ SynchronousModeStrict: false } or { SynchronousMode: PatroniSynchronousMode.Off }),
            NamesLostStandbys = !areNamesMet && state.Patroni?.SynchronousMode is null or PatroniSynchronousMode.Off,
            NamesStandbysForPrimary = settings.NamesForPrimary is not null,
        };
    }
}
