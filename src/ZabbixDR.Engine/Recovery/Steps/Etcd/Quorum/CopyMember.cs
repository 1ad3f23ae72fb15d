using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Recovery.Steps.Systemd;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;

/// <summary>Copies the data of a stopped member, as a transient unit.</summary>
internal sealed record CopyMember : UnitStep
{
    // The rename comes last: a copy with the final name is complete and on disk.
    private const string Script =
        $$"""
        set -eu
        unit=$1 from=$2 to=$3
        {{StopUnit.RequireStopped}}
        remove "$to.part"
        as_owner "${to%/*}" cp -a --reflink=auto -- "$from" "$to.part"
        as_owner "${to%/*}" sync -f -- "$to.part"
        rename "$to.part" "$to"
        as_owner "${to%/*}" sync -- "${to%/*}"
        """;

    public required string Unit { get; init; }
    public required string From { get; init; }
    public required string To { get; init; }

    public static CopyMember Plan(MemberToRejoin member, long size) =>
        Plan(member, size, member.MemberPath, member.AsidePath);

    /// <summary>Plans the copy of a WAL directory of its own; null if the WAL is with the data.</summary>
    public static CopyMember? PlanWal(MemberToRejoin member) => member.Wal is not { } wal
        ? null
        : Plan(member, 0, wal.Path, wal.Aside) with
        {
            Id = $"copy-wal-{member.Node.Name}",
            What = $"Copy the survivor's WAL to {wal.Aside}",
        };

    private static CopyMember Plan(MemberToRejoin member, long size, string from, string to)
    {
        return new CopyMember
        {
            Id = $"copy-{member.Node.Name}",
            Node = member.Node.Name,
            What = $"Copy the survivor's data ({ByteSize.ToText(size)}) to {to}",
            Why = "It is the only copy of the newest data, and the next step changes its list of members.",
            Commands = [$"cp -a --reflink=auto {from} {to}.part", $"mv {to}.part {to}"],
            Idempotent = true,
            Proof = $"{to} exists. The copy gets that name once it is complete and on disk.",
            Undo = "The copy can be left in place.",
            TimeLimit = TimeSpan.FromMinutes(10) + TimeSpan.FromSeconds(size >> 20),
            Run = member.Run,
            Unit = member.Unit,
            From = from,
            To = to,
        };
    }

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        if (!await IsThereAsync(cancellation).ConfigureAwait(false))
        {
            return StepState.NotDone($"{To} does not exist");
        }

        var reading = await NodeUnits.FindAsync(Seen, WorkUnit, cancellation).ConfigureAwait(false);
        return reading.State == UnitState.Absent
            ? StepState.Done($"{To} exists")
            : StepState.NotDone($"{To} exists, and so do the files of its unit");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        if (await IsThereAsync(cancellation).ConfigureAwait(false))
        {
            var reading = await NodeUnits.FindAsync(Seen, WorkUnit, cancellation).ConfigureAwait(false);
            if (reading.State != UnitState.Running)
            {
                await ForgetAsync(cancellation).ConfigureAwait(false);
                return;
            }
        }

        var arguments = AsOwner.Arguments(Script, Unit, From, To);
        var request = new UnitRequest(WorkUnit, "sh", arguments);
        var (end, said) = await FollowAsync(request, cancellation).ConfigureAwait(false);
        await ForgetAsync(cancellation).ConfigureAwait(false);
        if (!end.Succeeded)
        {
            throw MemberNotCopied(said);
        }
    }

    private async Task<bool> IsThereAsync(CancellationToken cancellation) =>
        await NodeFiles.StatAsync(Seen, To, cancellation).ConfigureAwait(false) is not null;

    /// <error>The data of the surviving etcd member could not be copied.</error>
    private DrException MemberNotCopied(string said) => DrException.Of(
        DrErrorKind.Remote,
        Node,
        What,
        said,
        "The data itself was only read. Free up disk space, or find out why the data cannot be read.");
}
