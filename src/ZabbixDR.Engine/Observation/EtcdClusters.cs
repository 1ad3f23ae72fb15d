using ZabbixDR.Engine.Etcd.Members;

namespace ZabbixDR.Engine.Observation;

/// <summary>
/// Which etcd clusters there are, and which has a quorum: by each member's own list, alarms and state.
/// <see cref="EtcdClusterChoice"/> tells the deployment's cluster from a second one.
/// </summary>
internal sealed class EtcdClusters
{
    private readonly IReadOnlyList<EtcdReading> _all;
    private readonly List<EtcdReading> _own;

    /// <param name="members">The members of the topology, by name.</param>
    /// <param name="isDown">Whether the host of a member is off, or its unit is stopped.</param>
    public EtcdClusters(IReadOnlyList<EtcdReading> members, Predicate<string> isDown)
    {
        _all = members;
        var choice = new EtcdClusterChoice(members.Select(member =>
            new MemberReport(member.Endpoint, member.Members.Value, member.Keys.Value is { SystemIdentifier: null })));
        _own = [.. members.Where(member => choice.Own.Contains(member.Name))];
        SecondCluster = [.. members.Where(member => choice.Second.Contains(member.Name))];
        (IsDisputed, IsUnused) = (choice.IsDisputed, choice.IsUnused);

        var mayServe = members.Where(member => member.Endpoint.HasLeader is not false && !isDown(member.Name)).ToList();
        var mayHaveQuorum = members.Count == 0 || mayServe.Count * 2 > members.Count;
        Unconfirmed = [.. mayServe.Except(_own).Except(SecondCluster)];
        HasQuorum = _own.Count == 0 && mayHaveQuorum ? null : _own.Count > 0;
    }

    /// <summary>The topology's members.</summary>
    public IReadOnlyList<EtcdReading> All => _all;

    /// <summary>The members of the deployment's cluster that prove its quorum, learners included.</summary>
    public IReadOnlyList<EtcdReading> Own => _own;

    /// <inheritdoc cref="EtcdClusterChoice.IsUnused"/>
    public bool IsUnused { get; }

    /// <summary>Whether the deployment's cluster has a quorum; null if too many members could not be asked.</summary>
    public bool? HasQuorum { get; }

    /// <summary>The members that may be healthy: they are not known to be down, and did not prove a quorum.</summary>
    public IReadOnlyList<EtcdReading> Unconfirmed { get; }

    /// <summary>The members of a second cluster that has a quorum too.</summary>
    public IReadOnlyList<EtcdReading> SecondCluster { get; }

    /// <summary>Whether the members' lists do not tell which of two clusters is the deployment's.</summary>
    public bool IsDisputed { get; }

    /// <summary>The members of the deployment's cluster, as it lists them; null if no member shows its list.</summary>
    public IReadOnlyList<EtcdMember>? Members =>
        Authoritative.Select(member => member.Members.Value).FirstOrDefault(list => list is not null);

    /// <summary>The members whose word counts: those with the quorum, or else those with the newest log.</summary>
    public IEnumerable<EtcdReading> Authoritative =>
        (_own.Count > 0 ? _own : _all).OrderByDescending(member => member.Endpoint.RaftIndex);

    /// <summary>The nodes of the voters that have the quorum.</summary>
    public IReadOnlyList<string> Healthy =>
        [.. _own.Where(member => member.Endpoint.IsLearner is not true).Select(member => member.Name)];

    /// <summary>The number of voters, including those that never started or are not in the topology.</summary>
    public int? Voters => Members?.Count(member => !member.IsLearner);

    /// <summary>The names of the members that are not in the topology. A repair needs them fenced.</summary>
    public IEnumerable<string> UnknownMembers =>
        (Members ?? []).Where(one => one.Node is null).Select(QuorumRules.Show);

    /// <summary>The topology's members that the cluster does not list.</summary>
    public IReadOnlyList<EtcdReading> LeftOut => _own.Count > 0 && Members is { } listed
        ? [.. _all.Except(_own).Where(member => !listed.Any(one => one.Node == member.Name))]
        : [];

    /// <summary>Whether those that were left out could have a quorum of their own.</summary>
    public bool IsOldMajorityAway => LeftOut.Count * 2 > _all.Count;

    /// <summary>A member with an alarm. The whole cluster then refuses writes, and Patroni cannot act.</summary>
    public EtcdEndpoint? Alarmed => _own.Select(member => member.Endpoint).FirstOrDefault(one => one.Alarms.Count > 0);

    /// <summary>Whether the quorum is kept if only some nodes are left; null if the voters are not known.</summary>
    public bool? KeepsQuorum(Func<string, bool> isLeft) => Voters is { } all ? Healthy.Count(isLeft) * 2 > all : null;
}
