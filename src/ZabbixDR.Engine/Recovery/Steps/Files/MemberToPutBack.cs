using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Systemd;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.Files;

/// <summary>Where the data from before a restore is.</summary>
internal enum OldData
{
    /// <summary>In its original place.</summary>
    InPlace,

    /// <summary>Where the restore moved it.</summary>
    Aside,

    /// <summary>Nowhere: it was lost before the restore, or deleted since.</summary>
    Gone,
}

/// <summary>The state of an etcd member whose restore is to be undone.</summary>
/// <param name="Node">The member's node.</param>
/// <param name="Swap">The step of the restore that swaps the data. It knows the paths.</param>
/// <param name="CopyPath">The copy of the snapshot.</param>
/// <param name="Old">Where the old data is.</param>
/// <param name="IsRestored">Whether the restored data is in place, or the old data was moved away.</param>
/// <param name="IsUp">Whether etcd runs.</param>
/// <param name="WasStopped">Whether the restore may have stopped etcd.</param>
/// <param name="MayBeSwapped">
/// Whether the swap was started. Its command may still arrive at the node until the undo holds the lock.
/// </param>
internal sealed record MemberToPutBack(
    INode Node,
    SwapMember Swap,
    string CopyPath,
    OldData Old,
    bool IsRestored,
    bool IsUp,
    bool WasStopped,
    bool MayBeSwapped)
{
    // Prints for each path whether it exists.
    private const string Script = "for path; do if [ -e \"$path\" ]; then echo yes; else echo no; fi; done";

    public string Unit => Swap.Unit;

    public string Data => Swap.Data;

    public string AsidePath => Swap.Aside;

    public string NewPath => Swap.New;

    /// <summary>Whether old data must be put back, now or after the command of a started swap has arrived.</summary>
    public bool IsToPutBack => Old == OldData.Aside || (Old == OldData.InPlace && MayBeSwapped);

    /// <summary>The state, as the plan shows it.</summary>
    public string Found =>
        (IsUp ? "etcd runs" : "etcd is stopped") + (IsRestored ? ", the restored data is in place" : "") + $", {Where}";

    /// <summary>Where the old data is, in words.</summary>
    public string Where => Old switch
    {
        OldData.InPlace => $"the old data is in place, {Data}/member",
        OldData.Aside => $"the old data is {AsidePath}",
        _ => $"the old data is neither {AsidePath} nor {Data}/member",
    };

    /// <summary>A folder that the data of the member has: that of the raft log, unless this is elsewhere.</summary>
    public static string TypicalFolder(SwapMember swap) => swap.Wal is null ? "wal" : "snap";

    /// <summary>Reads the state of a member.</summary>
    public static async Task<MemberToPutBack> LookAsync(
        INode node, RunHistory run, SwapMember swap, CancellationToken cancellation)
    {
        var (data, restored) = ($"{swap.Data}/member", $"{swap.New}/member");
        string[] paths = [swap.Mark, $"{swap.Aside}/{TypicalFolder(swap)}", data, restored, $"{swap.New}/complete"];
        var look = new ObservingCommand("sh", ["-c", Script, "sh", .. paths]) { User = "root" };
        var seen = await node.RunAsync(look, cancellation).ConfigureAwait(false);
        bool[] there = [.. seen.Lines.Select(line => line == "yes")];
        var (marked, aside, member, waiting, complete) = (there[0], there[1], there[2], there[3], there[4]);

        // A restore without old data may stop after the swap and before its mark. Its folder is then complete and has
        // no member.
        var swapped = marked || (complete && !waiting)
            || run.Last(swap)?.Status is DrStepStatus.Done or DrStepStatus.AlreadyDone;
        var old = (aside, member && !swapped) switch
        {
            (true, _) => OldData.Aside,
            (_, true) => OldData.InPlace,
            _ => OldData.Gone,
        };
        return new MemberToPutBack(
            node,
            swap,
            swap.Copy,
            old,
            IsRestored: aside || swapped,
            IsUp: (await UnitReport.ReadAsync(node, swap.Unit, cancellation).ConfigureAwait(false)).IsUp,
            WasStopped: run.HasTouched<StopUnit>(swap.Node!),
            MayBeSwapped: run.HasTouched<SwapMember>(swap.Node!));
    }
}
