using ZabbixDR.Engine.Etcd.Members;

namespace ZabbixDR.Engine.Status;

/// <summary>What a service does now, in a few words.</summary>
internal static class ServiceText
{
    public static string Of(DeploymentState state, EtcdReading member) => member.Endpoint switch
    {
        { State: EtcdEndpointState.Unreachable } => "etcd does not answer",
        { State: EtcdEndpointState.Refused } => "access to etcd is denied",
        _ when state.Etcd.SecondCluster.Contains(member) => "member of a second cluster",
        _ when state.Etcd.LeftOut.Contains(member) => "not a member any more",
        { Alarms: [var alarm, ..] } => $"etcd has raised the alarm {alarm}",
        { IsLearner: true } => "learner",
        var endpoint when !QuorumRules.IsProvenBy(endpoint) => "no quorum",
        { IsLeader: true } => "leader",
        _ => "healthy",
    };

    /// <summary>The state of a member of Patroni.</summary>
    /// <param name="isSynchronous">Whether it can be promoted without losing data.</param>
    /// <param name="isFollowing">Whether it receives the primary's WAL.</param>
    public static string Of(PatroniMember member, bool isSynchronous, bool isFollowing)
    {
        if (!member.IsAnswering)
        {
            return "Patroni does not answer";
        }

        var state = member.State switch
        {
            PatroniState.Running when !member.IsPrimary && !isFollowing => ", not streaming",
            PatroniState.Running or PatroniState.Streaming => "",
            _ => $", {ToWords($"{member.State}")}",
        };
        var timeline = member.Timeline is { } number ? $", timeline {number}" : "";
        if (member.IsPrimary)
        {
            return $"primary{state}{timeline}";
        }

        var lag = member.LagBytes is > 0 and var bytes ? $", {ByteSize.ToText(bytes)} behind" : "";
        var role = isSynchronous ? "synchronous standby" : "standby";
        role = member.Role == PatroniRole.Leader ? "leader that accepts no writes" : role;
        return $"{role}{state}{timeline}{lag}";
    }

    /// <summary>The state of a single server; null if it is not known.</summary>
    public static string? Of(ServerReading server) => server switch
    {
        { Postgres.Unknown: not null } => null,
        { Postgres.IsStopped: true } => "PostgreSQL is stopped",
        { Postgres.Status: null } => "PostgreSQL accepts no connections",
        { Postgres.Status.IsInRecovery: true } => "PostgreSQL is in recovery",
        { Facts.Value.Senders: [_, ..] senders } =>
            $"PostgreSQL accepts writes, and streams to {string.Join(", ", senders.Select(one => one.Name))}",
        _ => "PostgreSQL accepts writes",
    };

    public static string Of(ZabbixHaNode server)
    {
        var age = server.Age < TimeSpan.Zero
            ? $"last report dated {Ages.Text(-server.Age)} in the future"
            : $"silent for {Ages.Text(server.Age)}";
        var silence = server.Status is ZabbixHaStatus.Active or ZabbixHaStatus.Standby && ZabbixRules.IsDown(server)
            ? $", {age}"
            : "";
        return $"{ToWords($"{server.Status}")}{silence}";
    }

    // InArchiveRecovery: in archive recovery.
    private static string ToWords(string name) =>
        string.Concat(name.Select((letter, at) => char.IsUpper(letter) && at > 0 ? $" {letter}" : $"{letter}"))
            .ToLowerInvariant();
}
