using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Compatibility;

/// <summary>A plan file of any release: the plan as JSON or YAML, and then its approvals.</summary>
public sealed class SavedPlan
{
    private SavedPlan(string path, byte[] file)
    {
        // No line of a plan is this mark, so the first one ends the plan.
        var mark = file.AsSpan().IndexOf("\n---\n"u8);
        var content = mark < 0 ? file : file[..(mark + 1)];
        Path = path;
        Plan = YamlPlan.IsOne(content) ? FormerInputs.WithRequest(YamlPlan.Read(content)) : PlanFile.Parse(content);
        Approvals = PlanApproval.ReadAll(file[content.Length..]);
        Content = content is [.., (byte)'\n'] ? content : [.. content, (byte)'\n'];
    }

    /// <summary>The absolute path of the file.</summary>
    public string Path { get; }

    /// <summary>The plan.</summary>
    public DrPlan Plan { get; }

    /// <summary>The bytes of the plan, which an approval signs.</summary>
    internal byte[] Content { get; }

    /// <summary>The approvals, oldest first. They are not verified yet.</summary>
    internal IReadOnlyList<PlanApproval> Approvals { get; }

    /// <summary>Reads a plan file.</summary>
    /// <exception cref="DrException">
    /// <c>PlanFileInvalid</c>, <c>RunbookUnknown</c>, <c>PlanInputMissing</c>, and those of the file system.
    /// </exception>
    public static SavedPlan Read(string path) => PlanFile.Read(path, file => new SavedPlan(path, file));

    /// <summary>Writes the file again, with one more approval.</summary>
    internal void Add(PlanApproval approval) => PlanFile.Write(
        Path, [.. Content, .. Approvals.Append(approval).SelectMany(one => one.ToBytes())], replace: true);
}
