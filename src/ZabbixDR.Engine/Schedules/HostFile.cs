using ZabbixDR.Engine.Nodes.Files;

namespace ZabbixDR.Engine.Schedules;

/// <summary>A file of the schedule on a host.</summary>
/// <param name="Path">Its path.</param>
/// <param name="Text">The content that it should have; null if it should not exist.</param>
/// <param name="Job">The job that it belongs to; null for a program that all jobs of the host share.</param>
internal sealed record HostFile(string Path, string? Text, DrScheduledJob? Job = null)
{
    private const UnixFileMode ReadableByAll =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private const UnixFileMode ExecutableByAll =
        ReadableByAll | UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <summary>The content that it has; null if it does not exist.</summary>
    public string? Found { get; init; }

    /// <summary>Whether it is as it should be.</summary>
    public bool IsRight => Found == Text;

    /// <summary>Root's, and readable by everybody: it holds no secret.</summary>
    public FileAttributesOnNode Attributes => new("root", "root", Job is null ? ExecutableByAll : ReadableByAll);
}
