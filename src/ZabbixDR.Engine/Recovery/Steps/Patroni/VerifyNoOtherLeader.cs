using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Patroni;

namespace ZabbixDR.Engine.Recovery.Steps.Patroni;

/// <summary>
/// A run stops and verifies only the servers of the topology. Another member that has joined since the plan was made
/// would take over with the old data. So the run asks Patroni's own keys, and stops if they have such a member.
/// </summary>
internal sealed record VerifyNoOtherLeader : RunStep
{
    /// <summary>The members of etcd to ask. The first answer counts.</summary>
    public required IReadOnlyList<string> Voters { get; init; }

    /// <summary>The names that the run's servers have in Patroni.</summary>
    public required IReadOnlyList<string> Members { get; init; }

    /// <summary>The timeline in Patroni's history when the plan was made; 0 if it had none.</summary>
    public int Timeline { get; init; }

    /// <summary>Whether the run leaves the cluster without a leader, so that a standby would take over.</summary>
    public bool StopsPrimary { get; init; }

    /// <summary>The server whose data the run replaces; null if there is none.</summary>
    public string? Recovered { get; init; }

    public static VerifyNoOtherLeader Plan(IEnumerable<string> voters, IEnumerable<string> members) => new()
    {
        Id = "verify-no-other-leader",
        What = "Verify that no member outside the topology is the Patroni leader",
        Why = "The run controls only the servers of the topology. Any other member could be the primary.",
        Commands = ["(etcd) read Patroni's keys leader, members and history"],
        Preparatory = true,
        Idempotent = true,
        Proof = "These keys name no other member that is the leader, or that could take over.",
        Undo = "Nothing to undo: the step only reads.",
        TimeLimit = TimeSpan.FromMinutes(2),
        Voters = [.. voters],
        Members = [.. members],
        StopsPrimary = true,
    };

    public override IEnumerable<string?> OtherNodes() => [Recovered, .. Voters];

    public override bool GuardsPrimary() => true;

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var folder = DcsKeys.Folder(Deployment.Patroni.Settings);
        DrException? failure = null;
        foreach (var voter in Voters.Select(RunNodes.EtcdMember).Distinct())
        {
            (var values, failure) = await DrException.TryAsync(() => Deployment.Etcd.WithAsync(
                voter, etcd => EtcdKeys.ReadFolderAsync(etcd, folder, cancellation, linearizable: true), cancellation))
                .ConfigureAwait(false);
            if (values is not null)
            {
                return Evaluate(DcsKeys.Parse(values));
            }
        }

        throw failure!;
    }

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
        Task.CompletedTask;

    /// <exception cref="DrException"><c>OtherMemberLeads</c>, <c>OtherMemberMayLead</c>.</exception>
    internal StepState Evaluate(DcsKeys keys)
    {
        // A member that has led and was stopped again has left a timeline with the number of the recovered one.
        string?[] leaders = [keys.Leader, keys.Timeline > Timeline ? keys.LastPromoted : null];
        if (Array.Find(leaders, IsOther) is { } leader)
        {
            throw OtherMemberLeads(leader);
        }

        return keys.Members.FirstOrDefault(one => StopsPrimary && !one.NoFailover && IsOther(one.Name)) is { } standby
            ? throw OtherMemberMayLead(standby)
            : StepState.Done($"the leader is {keys.Leader ?? "nobody"}, and no other member can take over");

        bool IsOther(string? name) => name is not null && !Members.Contains(name, StringComparer.OrdinalIgnoreCase);
    }

    /// <error>A member of Patroni that is not in the topology has become the primary during a run.</error>
    private DrException OtherMemberLeads(string member) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        What,
        $"{member} has become the primary, and the run knows only {string.Join(", ", Members)}",
        $"It has the newest data now. Add {member} to the topology file, and run Connect-DrDeployment again. "
            + "Abandon this run, because it can be neither resumed nor undone. "
            + (Recovered is null ? "Then follow Get-DrScenario." : $"Then recover again with -Node {Recovered}."))
        .EndingRun();

    /// <error>A member of Patroni that is not in the topology has joined during a run, and could take over.</error>
    private DrException OtherMemberMayLead(DcsMember member) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        What,
        $"Patroni has the member {member}, and the run knows only {string.Join(", ", Members)}",
        $"Stop Patroni on {member.Name}, and resume the run once its key has expired (ttl, 30 s by default). "
            + "Add it to the topology file afterwards, and start it again.");
}
