namespace ZabbixDR.Engine.Observation.Storage;

/// <summary>What a path on a node is stored on.</summary>
/// <param name="Type">The type of its file system.</param>
/// <param name="Source">What is mounted: a device, or the share of a file server.</param>
/// <param name="Parts">The file system and the disks below it. Two paths with a common part fail together.</param>
internal sealed record StorageDevice(string Type, string Source, IReadOnlyList<string> Parts)
{
    private static readonly string s_script = NodeScript.Read("storage-devices.sh");

    /// <summary>The host of a network file system; null for any other file system.</summary>
    public string? FileServer => Type switch
    {
        "cifs" or "smb3" => Source.TrimStart('/').Split('/')[0],
        "nfs" or "nfs4" or "ceph" or "lustre" or "fuse.glusterfs" or "fuse.sshfs" =>
            Source[..Math.Max(0, Source.LastIndexOf(':'))].Split('@')[^1].Trim('[', ']'),
        _ => null,
    };

    /// <param name="paths">Absolute paths. They need not exist.</param>
    /// <param name="user">The user who can follow links in these paths; null for the login user.</param>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<IReadOnlyList<StorageDevice>> ReadAsync(
        INode node, IEnumerable<string> paths, string? user, CancellationToken cancellation)
    {
        var command = new ObservingCommand("sh", ["-c", s_script, "zabbixdr", .. paths])
        {
            IsQuick = true,
            User = user,
            Title = "a script that prints the devices of some paths",
        };
        return [.. (await node.RunAsync(command, cancellation).ConfigureAwait(false)).Lines.Select(Parse)];
    }

    /// <summary>Reads a line of storage-devices.sh.</summary>
    public static StorageDevice Parse(string line)
    {
        var fields = SafeText.Of(line).Split(' ');
        return new(fields[0], fields[1], fields[2..]);
    }
}
