using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Runs.Approval;

/// <summary>A plan file: the plan, and then its approvals.</summary>
public sealed class SavedPlan
{
    private SavedPlan(string path, byte[] file)
    {
        // No line of a plan is this mark, so the first one ends the plan.
        var mark = file.AsSpan().IndexOf("\n---\n"u8);
        var content = mark < 0 ? file : file[..(mark + 1)];
        Path = path;
        Plan = PlanFile.Parse(content);
        Approvals = PlanApproval.ReadAll(file[content.Length..]);
        Content = content is [.., (byte)'\n'] ? content : [.. content, (byte)'\n'];
    }

    /// <summary>The absolute path of the file.</summary>
    public string Path { get; }

    public DrPlan Plan { get; }

    /// <summary>The bytes of the plan, which an approval signs.</summary>
    internal byte[] Content { get; }

    /// <summary>The approvals, oldest first. They are not verified yet.</summary>
    internal IReadOnlyList<PlanApproval> Approvals { get; }

    /// <exception cref="DrException">
    /// <c>PlanFileInvalid</c>, <c>RunbookUnknown</c>, <c>PlanInputMissing</c>, and those of the file system.
    /// </exception>
    public static SavedPlan Read(string path) => PlanFile.Read(path, file => new SavedPlan(path, file));

    /// <summary>Writes the file again, with one more approval.</summary>
    internal void Add(PlanApproval approval) => PlanFile.Write(
        Path, [.. Content, .. Approvals.Append(approval).SelectMany(one => one.ToBytes())], replace: true);
}
