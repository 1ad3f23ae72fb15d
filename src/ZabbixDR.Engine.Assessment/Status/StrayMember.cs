namespace ZabbixDR.Engine.Status;

/// <summary>etcd lists a member that can never take part: it missed a restore, or its return was cut off.</summary>
internal static class StrayMember
{
    public static ScenarioDraft? Judge(Situation now)
    {
        var state = now.State;
        var listed = state.Etcd.HasQuorum is true ? state.Etcd.Members ?? [] : [];
        var (member, cause) = listed.Where(one => one.Node is not null && !state.Etcd.Healthy.Contains(one.Node))
            .Select(one => (one, Cause: FindCause(state, one))).FirstOrDefault(found => found.Cause is not null);

        // A learner has no name before its first start, and its peer URL need not have the topology's address.
        if (cause is null && state.Etcd.LeftOut.Count > 0
            && listed.FirstOrDefault(one => one is { Node: null, IsLearner: true, IsStarted: false }) is { } unnamed)
        {
            (member, cause) = (unnamed, "it is a learner, and was never started");
        }

        var place = member?.Node ?? string.Join(", ", member?.PeerUrls ?? []);
        var title = $"etcd on {place} cannot join";
        return member is null ? null : now.Scenario(title, IfYouWait.NoRecovery, "nothing") with
        {
            Cause = cause,
            Next = new CmdletCall("Remove-EtcdMember").On(member.Node ?? member.Id),
            Note = "The next command adds it again, with a copy of the others' data. Its own data is moved aside.",
        };
    }

    private static string? FindCause(DeploymentState state, EtcdMember member)
    {
        var (node, own) = (member.Node!, state.Etcd.All.First(one => one.Name == member.Node).Endpoint);
        if (member.IsLearner)
        {
            // etcd allows one learner, so this one keeps every other member from returning.
            var isDown = !state.Answers(node) || state.Node(node).Service(NodeRole.Etcd) is { IsDown: true };
            return isDown || state.Etcd.LeftOut.Count > 0 ? "it is a learner, and was never promoted" : null;
        }

        if (!state.Has(node, NodeRole.Etcd))
        {
            return null;
        }

        // A member publishes its client URLs once it has joined. One with other data never gets that far.
        var isOther = own.ClusterId is { } id
            ? id != state.Etcd.Own[0].Endpoint.ClusterId
            : member.ClientUrls.Count == 0 && member.IsStarted
                && state.Node(node).Service(NodeRole.Etcd) is { IsStopped: false, Error.Value.Line: var line }
                && line.Contains("mismatch", StringComparison.Ordinal);
        return isOther ? "its data belongs to another cluster, such as the one from before a restore" : null;
    }
}
