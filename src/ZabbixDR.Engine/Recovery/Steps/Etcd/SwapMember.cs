using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Recovery.Steps.Systemd;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd;

/// <summary>
/// Replaces the data in use by the restored data, with two renames within one directory. The old data is kept.
/// </summary>
internal sealed record SwapMember : NodeStep, IChangesEtcdMembers
{
    // The script can be repeated after a stop at any point: each rename is done only if its result is missing. Only
    // `member` is renamed, so the data directory keeps its owner and mode, and may be a mount point. The old data gets
    // a name of its own and is never overwritten.
    private const string Script =
        """
        set -eu
        unit=$1 data=$2 new=$3 aside=$4 mark=$5
        systemctl is-active --quiet "$unit" && { echo "$unit runs" >&2; exit 1; }
        [ -e "$new/complete" ] || { echo "$new is not complete" >&2; exit 1; }
        if [ -e "$new/member" ]; then
            if [ -e "$data/member" ]; then rename "$data/member" "$aside"; fi
            rename "$new/member" "$data/member"
        fi
        as_owner "$data" sync -- "$data"
        mark "$mark"
        """;

    public required string Unit { get; init; }
    public required string Data { get; init; }
    public required string New { get; init; }
    public required string Aside { get; init; }
    public required string Mark { get; init; }

    /// <summary>The copy of the snapshot, which an undo deletes.</summary>
    public required string Copy { get; init; }

    /// <summary>The WAL directory, which is swapped first; null if the WAL is with the data.</summary>
    public SeparateWal? Wal { get; init; }

    public static SwapMember Plan(MemberToRestore member)
    {
        var (data, aside) = ($"{member.Config.DataDirectory}/member", member.AsidePath);
        var wal = SeparateWal.Of(member.Config, member.Run);
        string[] ofWal = wal is null
            ? []
            : [$"mv {wal.Path} {wal.Aside}", $"mv {member.NewPath}/member/wal {wal.Path}"];
        var walBack = wal is null ? "" : $" && mv {wal.Path} {member.NewPath}/member/wal && mv {wal.Aside} {wal.Path}";
        return new SwapMember
        {
            Id = $"swap-{member.Node.Name}",
            Node = member.Node.Name,
            What = $"Keep the old data as {aside}, and put the restored data in place",
            Why = "Nothing is deleted. Both renames stay within one directory, "
                + "so they are instant and need no disk space.",
            Commands =
            [
                StopUnit.Command(member.Unit).ToString(),
                .. ofWal,
                $"mv {data} {aside}",
                $"mv {member.NewPath}/member {data}",
            ],
            Destructive = true,
            Idempotent = true,
            Proof = $"{member.SwapMark} exists. It is written last.",
            Undo = $"With {member.Unit} stopped: mv {data} {member.NewPath}/member && mv {aside} {data}{walBack}",
            TimeLimit = StopUnit.Limit + TimeSpan.FromMinutes(1),
            Unit = member.Unit,
            Data = member.Config.DataDirectory,
            New = member.NewPath,
            Aside = aside,
            Mark = member.SwapMark,
            Copy = member.CopyPath,
            Wal = wal,
        };
    }

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await NodeFiles.StatAsync(Seen, Mark, cancellation, user: null).ConfigureAwait(false) is null
            ? StepState.NotDone($"{Data}/member is the old data")
            : StepState.Done($"the old data, if there was any, is {Aside}");

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        // A reboot of the node may have started the service again.
        await Changed.RunAsync(StopUnit.Command(Unit), cancellation).ConfigureAwait(false);
        if (Wal is not null)
        {
            var first = AsOwner.Script(NodeScript.Read("swap-wal.sh"), Unit, Wal.User, New, Wal.Path, Wal.Aside);
            await Changed.RunAsync(first with { Title = $"Replace {Wal.Path}" }, cancellation).ConfigureAwait(false);
        }

        var script = AsOwner.Script(Script, Unit, Data, New, Aside, Mark) with { Title = What };
        await Changed.RunAsync(script, cancellation).ConfigureAwait(false);
    }
}
