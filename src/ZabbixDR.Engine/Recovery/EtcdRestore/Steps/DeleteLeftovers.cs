using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Recovery.Steps.Files;

namespace ZabbixDR.Engine.Recovery.EtcdRestore.Steps;

/// <summary>Stops what an undone restore still does beside a member's data, and deletes its files there.</summary>
internal sealed record DeleteLeftovers : DeleteWorkFiles
{
    public static DeleteLeftovers Plan(MemberToPutBack member, string undone)
    {
        var unit = new UnitName(undone, $"restore-{member.Node.Name}");
        return new DeleteLeftovers
        {
            Id = $"clear-{member.Node.Name}",
            Node = member.Node.Name,
            What = $"Delete the snapshot's copy and {member.NewPath}, which was never in use",
            Why = $"They belong to run {undone}. Its unit {unit} is stopped first if it is still running.",
            Commands = [$"systemctl stop {unit}.service", AsOwner.Remove(member.CopyPath, member.NewPath).Title!],
            Idempotent = true,
            Proof = "Neither exists.",
            Undo = "Nothing to undo: the original snapshot still exists.",
            TimeLimit = TimeSpan.FromMinutes(5),
            Run = undone,
            Step = $"restore-{member.Node.Name}",
            Copy = member.CopyPath,
            New = member.NewPath,
        };
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var reading = await NodeUnits.FindAsync(Seen, Unit, cancellation).ConfigureAwait(false);
        if (reading.State == UnitState.Running)
        {
            await NodeUnits.CancelAsync(Changed, Unit, cancellation).ConfigureAwait(false);
        }

        await base.DoAsync(messages, cancellation).ConfigureAwait(false);
    }
}
