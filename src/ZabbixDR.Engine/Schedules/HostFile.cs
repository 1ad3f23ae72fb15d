using System.Security.Cryptography;

namespace ZabbixDR.Engine.Schedules;

/// <summary>A file of the schedule on a host.</summary>
/// <param name="Text">The content that it should have; null if it should not exist.</param>
/// <param name="Job">The job that it belongs to; null for a program that all jobs of the host share.</param>
internal sealed record HostFile(string Path, string? Text, DrScheduledJob? Job = null)
{
    private const string ChecksumLabel = "# SHA-256 of the lines above: ";

    private const UnixFileMode ReadableByAll =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private const UnixFileMode ExecutableByAll =
        ReadableByAll | UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <summary>The content that it has; null if it does not exist.</summary>
    public string? Found { get; init; }

    /// <summary>Whether it is as it should be.</summary>
    public bool IsRight => Found == Text || (Job is null && Found is not null && WithChecksum(Found) == Text);

    /// <summary>
    /// Whether it is a program that nobody is known to have edited: its checksum is right, or it is of a release that
    /// wrote none.
    /// </summary>
    public bool IsUneditedProgram => Job is null && Found is not null
        && Found.LastIndexOf(ChecksumLabel, StringComparison.Ordinal) is var at
        && (at < 0 || WithChecksum(Found[..at]) == Found);

    /// <summary>A program with a last line that tells a later version whether somebody has edited it.</summary>
    public static string WithChecksum(string program) =>
        $"{program}{ChecksumLabel}{Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(program)))}\n";

    /// <summary>Root's, and readable by everybody: it holds no secret.</summary>
    public FileAttributesOnNode Attributes => new("root", "root", Job is null ? ExecutableByAll : ReadableByAll);
}
