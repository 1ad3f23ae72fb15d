namespace ZabbixDR.Engine.Etcd.Members;

/// <summary>The effect of a change of the members on the quorum.</summary>
internal static class QuorumRules
{
    /// <summary>
    /// Why a member cannot be removed; null where it can. A majority of the remaining voters must be healthy. etcd's
    /// own check (server.go, mayRemoveMember) only requires that a member is connected.
    /// </summary>
    /// <param name="members">All members.</param>
    /// <param name="healthy">The ids of the members that answered a linearizable read.</param>
    /// <param name="removed">The member to remove.</param>
    public static string? AgainstRemoval(
        IReadOnlyList<EtcdMember> members, IReadOnlyCollection<string> healthy, EtcdMember removed)
    {
        var left = members.Where(member => !member.IsLearner && member.Id != removed.Id).ToList();
        var well = left.Count(member => healthy.Contains(member.Id));
        var needed = (left.Count / 2) + 1;
        if (left.Count == 0)
        {
            return "it is the last voter";
        }

        if (well >= needed)
        {
            return null;
        }

        var states = left.Select(
            member => $"{Show(member)} {(healthy.Contains(member.Id) ? "healthy" : "not healthy")}");
        return $"{needed} of the {left.Count} remaining voters must be healthy ({string.Join(", ", states)})";
    }

    /// <summary>
    /// Whether a member proves that there is a quorum: it answered a linearizable read, even if it has an alarm.
    /// </summary>
    public static bool IsProvenBy(EtcdEndpoint member) =>
        member.State == EtcdEndpointState.Healthy || member.Latency is not null;

    /// <summary>A member's name for the user.</summary>
    public static string Show(EtcdMember member) => member.Name ?? member.Node ?? member.Id;
}
