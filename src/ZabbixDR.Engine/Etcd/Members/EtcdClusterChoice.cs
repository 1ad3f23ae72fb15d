namespace ZabbixDR.Engine.Etcd.Members;

/// <summary>
/// Which etcd cluster is the deployment's. After a repair of the quorum, the members that it left out can meet again
/// as a second cluster with the same id, and with newer revisions. Only the members' lists tell the two apart. The
/// state and the client both choose by this rule.
/// </summary>
internal sealed class EtcdClusterChoice
{
    public EtcdClusterChoice(IEnumerable<MemberReport> members)
    {
        var serving = members.Where(member => QuorumRules.IsProvenBy(member.Endpoint))
            .OrderBy(member => member.Endpoint.Name, StringComparer.Ordinal).ToList();

        // A cluster that Patroni has never used does not count beside one that it has.
        IsUnused = serving.TrueForAll(member => member.IsUnused);
        serving = IsUnused ? serving : serving.FindAll(member => !member.IsUnused);
        var newest = serving.FindAll(member => !serving.Exists(other => HasReplaced(other, member)));
        var own = newest.FindAll(member => AreTogether(member, newest[0]));
        var second = serving.Where(member => own.TrueForAll(one => !AreTogether(one, member)));
        IsDisputed = own.Count < newest.Count;
        Own = [.. own.Select(member => member.Endpoint.Name)];
        Second = [.. second.Select(member => member.Endpoint.Name)];
    }

    /// <summary>The members of the deployment's cluster that prove its quorum.</summary>
    public IReadOnlyList<string> Own { get; }

    /// <summary>The members of a second cluster that has a quorum too.</summary>
    public IReadOnlyList<string> Second { get; }

    /// <summary>Whether the members' lists do not tell which of two clusters is the deployment's.</summary>
    public bool IsDisputed { get; }

    /// <summary>Whether no cluster with a quorum may have Patroni's keys, as on new hosts.</summary>
    public bool IsUnused { get; }

    // force-new-cluster drops the others from the survivor's list. They still list the survivor.
    private static bool HasReplaced(MemberReport survivor, MemberReport other) =>
        survivor.Endpoint.ClusterId == other.Endpoint.ClusterId
        && Lists(survivor, other) is false && Lists(other, survivor) is not false;

    private static bool AreTogether(MemberReport one, MemberReport other) =>
        one.Endpoint.ClusterId == other.Endpoint.ClusterId
        && Lists(one, other) is not false && Lists(other, one) is not false;

    private static bool? Lists(MemberReport one, MemberReport other) =>
        one.Members?.Any(member => member.Id == other.Endpoint.MemberId);
}

/// <summary>What the choice needs of one member.</summary>
/// <param name="Endpoint">Its state.</param>
/// <param name="Members">Its own list of members; null if that is not known.</param>
/// <param name="IsUnused">Whether it is known to lack Patroni's key initialize.</param>
internal sealed record MemberReport(EtcdEndpoint Endpoint, IReadOnlyList<EtcdMember>? Members, bool IsUnused);
