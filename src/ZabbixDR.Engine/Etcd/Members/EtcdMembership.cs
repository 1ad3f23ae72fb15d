using ZabbixDR.Engine.Etcd.Health;
using ZabbixDR.Engine.Etcd.Snapshots;
using ZabbixDR.Engine.Etcd.Transport;

namespace ZabbixDR.Engine.Etcd.Members;

/// <summary>The list of etcd's members, and its changes through etcd's API. It changes nothing on the nodes.</summary>
public sealed class EtcdMembership
{
    private readonly IReadOnlyList<EtcdTarget> _targets;
    private readonly Func<string, EtcdTarget> _find;
    private readonly Func<CancellationToken, Task<EtcdSurvey>> _survey;

    internal EtcdMembership(
        IReadOnlyList<EtcdTarget> targets,
        Func<string, EtcdTarget> find,
        Func<CancellationToken, Task<EtcdSurvey>> survey)
    {
        _targets = targets;
        _find = find;
        _survey = survey;
    }

    /// <summary>Lists the cluster's members with their nodes.</summary>
    /// <param name="member">
    /// The member to ask, by its name or its endpoint's URL; null for the best one, or without a quorum the one with
    /// the most of the raft log.
    /// </param>
    /// <exception cref="DrException">
    /// <c>EtcdHasNoHealthyMember</c>, where none answers; those of <see cref="EtcdCluster.LookAsync"/> and of a
    /// connection to the member.
    /// </exception>
    public async Task<EtcdMemberList> ListAsync(string? member, CancellationToken cancellation)
    {
        if (member is not null)
        {
            return await ListAsync(_find(member), linearizable: false, cancellation).ConfigureAwait(false);
        }

        var survey = await _survey(cancellation).ConfigureAwait(false);
        var voice = survey.Best ?? survey.Freshest ?? throw survey.NoMember(
            "Choosing the etcd member to ask for the members",
            "Start the missing members (systemctl status etcd on their nodes).");
        return await ListAsync(_find(voice.Name), linearizable: survey.Best is not null, cancellation)
            .ConfigureAwait(false);
    }

    /// <summary>Checks whether a member can be removed. Changes nothing.</summary>
    /// <param name="member">The member, by its id, its name in etcd, or its node's name.</param>
    /// <exception cref="DrException">
    /// <c>EtcdMemberUnknown</c>, <c>EtcdRemovalCostsQuorum</c>, <c>EtcdHasNoHealthyMember</c>, and those of a
    /// connection to a member.
    /// </exception>
    public async Task<EtcdRemoval> PrepareRemovalAsync(string member, CancellationToken cancellation)
    {
        var (survey, list) = await SurveyAsync($"Preparing to remove the etcd member {member}", cancellation)
            .ConfigureAwait(false);
        var found = list.Find(member) ?? throw EtcdErrors.EtcdMemberUnknown(member, list.Members);
        var healthy = survey.Own.Where(endpoint => endpoint.State == EtcdEndpointState.Healthy).ToList();
        var ids = healthy.Select(endpoint => endpoint.MemberId!).ToList();
        if (!found.IsLearner && QuorumRules.AgainstRemoval(list.Members, ids, found) is { } reason)
        {
            throw EtcdErrors.EtcdRemovalCostsQuorum(found, reason);
        }

        var voice = SnapshotSourceChoice.Best(healthy.Where(endpoint => endpoint.MemberId != found.Id))!;
        return new EtcdRemoval(found, ids.Contains(found.Id), _find(voice.Name));
    }

    /// <summary>Checks whether members can be removed one after the other. Changes nothing.</summary>
    /// <param name="names">The members, each by its id, its name in etcd, or its node's name.</param>
    /// <exception cref="DrException">
    /// <c>EtcdVotersHealthy</c>, and those of <see cref="PrepareRemovalAsync"/>.
    /// </exception>
    public async Task<IReadOnlyList<EtcdMember>> RemovableAsync(
        IEnumerable<string> names, CancellationToken cancellation)
    {
        var removals = new Dictionary<string, EtcdRemoval>();
        foreach (var name in names)
        {
            var removal = await PrepareRemovalAsync(name, cancellation).ConfigureAwait(false);
            removals[removal.Member.Id] = removal;
        }

        var healthy = removals.Values.Where(removal => removal.IsHealthy && !removal.Member.IsLearner).ToList();
        return healthy.Count > 1
            ? throw EtcdErrors.EtcdVotersHealthy(healthy.Select(removal => removal.Member))
            : [.. removals.Values.Select(removal => removal.Member)];
    }

    /// <summary>Checks whether a node can be added. Changes nothing.</summary>
    /// <param name="node">The node's name in the topology.</param>
    /// <param name="peerUrl">
    /// The URL at which the other members reach it; null for its address with the others' scheme and port.
    /// </param>
    /// <exception cref="DrException">
    /// <c>EtcdMemberNotInTopology</c>, <c>EtcdMemberExists</c>, <c>EtcdHasNoHealthyMember</c>, and those of a
    /// connection to a member.
    /// </exception>
    public async Task<EtcdAddition> PrepareAdditionAsync(string node, Uri? peerUrl, CancellationToken cancellation)
    {
        var target = _find(node);
        var (survey, list) = await SurveyAsync($"Preparing to add {target.Name} to etcd", cancellation)
            .ConfigureAwait(false);
        var pattern = list.Members.SelectMany(member => member.PeerUrls).First(url => url.IsAbsoluteUri);
        var url = peerUrl ?? new UriBuilder(pattern.Scheme, target.Node.Address, pattern.Port).Uri;
        var present = list.Find(target.Name) ?? list.Members.FirstOrDefault(member => member.PeerUrls.Contains(url));

        if (present is { IsLearner: false })
        {
            throw EtcdErrors.EtcdMemberExists(target.Name, present);
        }

        // A follower forwards a promotion to the leader. If the leader refuses it for now, the follower only reports a
        // timeout (3.5.16).
        var leader = survey.Own.FirstOrDefault(
            endpoint => endpoint is { IsLeader: true, State: EtcdEndpointState.Healthy });
        var voice = _find((leader ?? survey.Best!).Name);
        return new EtcdAddition(
            target.Name,
            url,
            present is not null,
            voice,
            (connection, stop) => ListAsync(connection, linearizable: true, stop))
        {
            Note = LearnerPromotions.Note(survey.Endpoints.Select(endpoint => endpoint.Version)),
        };
    }

    private async Task<(EtcdSurvey Survey, EtcdMemberList List)> SurveyAsync(
        string tried, CancellationToken cancellation)
    {
        var survey = await _survey(cancellation).ConfigureAwait(false);
        survey.RequireUndisputed(tried);
        var voice = survey.Best ?? throw survey.NoMember(
            tried, "Membership changes need a quorum: start the missing members.");
        return (survey, await ListAsync(_find(voice.Name), linearizable: true, cancellation).ConfigureAwait(false));
    }

    private async Task<EtcdMemberList> ListAsync(
        EtcdTarget target, bool linearizable, CancellationToken cancellation)
    {
        using var connection = await EtcdConnection.ToAsync(target, cancellation).ConfigureAwait(false);
        return await ListAsync(connection, linearizable, cancellation).ConfigureAwait(false);
    }

    private async Task<EtcdMemberList> ListAsync(
        EtcdConnection connection, bool linearizable, CancellationToken cancellation)
    {
        var members = await connection.MembersAsync(linearizable, cancellation).ConfigureAwait(false);
        return EtcdMemberList.Of(members, [.. _targets.Select(one => one.Node)], connection.Target.Name);
    }
}
