using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Recovery.Steps.Etcd;

namespace ZabbixDR.Engine.Recovery.EtcdRestore.Steps;

/// <summary>Deletes the run's own files beside a member's data. The old data stays.</summary>
internal record DeleteWorkFiles : NodeStep
{
    protected UnitName Unit => new(Run, Step);

    public required string Copy { get; init; }
    public required string New { get; init; }
    public required string Run { get; init; }
    public required string Step { get; init; }

    public static DeleteWorkFiles Plan(MemberToRestore member) => new()
    {
        Id = $"clean-up-{member.Node.Name}",
        Node = member.Node.Name,
        What = $"Delete the snapshot's copy and {member.NewPath}, which is empty now",
        Why = $"They belong to this run. {member.AsidePath} stays: "
            + "delete it by hand once you no longer need to roll back.",
        Commands = [AsOwner.Remove(member.CopyPath, member.NewPath).Title!],
        Idempotent = true,
        Proof = "Neither exists.",
        Undo = "Nothing to undo.",
        TimeLimit = TimeSpan.FromMinutes(5),
        Copy = member.CopyPath,
        New = member.NewPath,
        Run = member.Run,
        Step = $"restore-{member.Node.Name}",
    };

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        // A run that died right after the restore has left the unit's output.
        if ((await NodeUnits.FindAsync(Seen, Unit, cancellation).ConfigureAwait(false)).State != UnitState.Absent)
        {
            return StepState.NotDone($"{Unit} exists");
        }

        var copy = await NodeFiles.StatAsync(Seen, Copy, cancellation).ConfigureAwait(false);
        var left = copy ?? await NodeFiles.StatAsync(Seen, New, cancellation).ConfigureAwait(false);
        return left is null
            ? StepState.Done("the run has left nothing there")
            : StepState.NotDone($"{left.Path} exists");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await NodeUnits.ForgetAsync(Changed, Unit, cancellation).ConfigureAwait(false);
        await Changed.RunAsync(AsOwner.Remove(Copy, New), cancellation).ConfigureAwait(false);
    }
}
