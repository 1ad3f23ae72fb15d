using ZabbixDR.Engine.Nodes.Sudo;

namespace ZabbixDR.Engine.Etcd.Snapshots;

/// <summary>The copies of snapshots in a directory on a node.</summary>
internal static class SnapshotsOnNode
{
    private const int HashDigits = 64;

    // The size of a bbolt page is a multiple of this: the rest is the checksum (etcdutl's snapshot/v3_snapshot.go).
    private const int SizeUnit = 512;

    private const string StoredSum = """tail -c 32 -- "$file" | od -An -v -tx1 | tr -cd 0-9a-f""";

    // Prints one line per file: size, time, checksums and name. With verify, the checksums are the computed SHA-256 and
    // the one in the last 32 bytes. An unfinished copy has another extension.
    private const string Script =
        $"""
        [ -d "$1" ] || exit 0
        cd -- "$1" || exit 1
        for file in {SnapshotName.Prefix}*{SnapshotName.Extension}; do
            [ -f "$file" ] || continue
            sums=-
            if [ "$2" = verify ]; then
                sums=$(head -c -32 -- "$file" | sha256sum | cut -c 1-64)$({StoredSum})
            fi
            stat -c "%s/%Y/$sums/%n" -- "$file"
        done
        """;

    /// <summary>The commands that a read-only account may run.</summary>
    public static IEnumerable<ObservingQuestion> Questions(string directory) =>
        new[] { Command(directory, "list"), Command(directory, "verify") }
            .Select(command => new ObservingQuestion(command, new Dictionary<string, string>()));

    /// <summary>Lists the copies, the newest first; empty where there is no such directory.</summary>
    /// <param name="verify">
    /// True to have the node compute each file's checksum. It has to read all files for that.
    /// </param>
    /// <param name="members">The members' names.</param>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<IReadOnlyList<EtcdSnapshotFile>> ListAsync(
        INode node, string directory, bool verify, IReadOnlyList<string> members, CancellationToken cancellation)
    {
        var list = Command(directory, "list");
        var listed = await RunAsync(node, directory, list, members, cancellation).ConfigureAwait(false);
        if (!verify || listed.Count == 0)
        {
            return listed;
        }

        var check = Command(directory, "verify") with { TimeLimit = CopyToNode.TimeFor(listed.Sum(file => file.Size)) };
        return await RunAsync(node, directory, check, members, cancellation).ConfigureAwait(false);
    }

    private static async Task<IReadOnlyList<EtcdSnapshotFile>> RunAsync(
        INode node,
        string directory,
        ObservingCommand command,
        IReadOnlyList<string> members,
        CancellationToken cancellation)
    {
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        return [.. result.Lines.Select(line => Parse(node.Name, directory, line, members))
            .OrderByDescending(file => file.CreatedAt)];
    }

    private static EtcdSnapshotFile Parse(string node, string directory, string line, IReadOnlyList<string> members)
    {
        var fields = line.Split('/', 4);
        var size = long.Parse(fields[0], CultureInfo.InvariantCulture);
        var writtenAt = DateTimeOffset.FromUnixTimeSeconds(long.Parse(fields[1], CultureInfo.InvariantCulture));
        var (at, member) = SnapshotName.Read(fields[3], members);
        var file = new EtcdSnapshotFile
        {
            Node = node,
            Path = $"{directory.TrimEnd('/')}/{fields[3]}",
            Member = member,
            CreatedAt = at ?? writtenAt,
            Size = size,
        };
        return fields[2] == "-" ? file : Judge(file, size % SizeUnit, fields[2]);
    }

    private static EtcdSnapshotFile Judge(EtcdSnapshotFile file, long surplus, string sums) => surplus switch
    {
        0 => file with
        {
            Status = EtcdSnapshotStatus.ChecksumMissing,
            Reason = "It has no checksum at its end: its completeness cannot be verified.",
        },
        not SnapshotHash.ChecksumSize => file with
        {
            Status = EtcdSnapshotStatus.Truncated,
            Reason = "Its size does not match a database with a checksum: it is truncated. Do not restore from it.",
        },
        _ when sums[..HashDigits] == sums[HashDigits..] => file with { Status = EtcdSnapshotStatus.Valid },
        _ => file with
        {
            Status = EtcdSnapshotStatus.ChecksumMismatch,
            Reason = "Its content has changed since it was saved: the SHA-256 differs. Do not restore from it.",
        },
    };

    private static ObservingCommand Command(string directory, string work) =>
        new("sh", "-c", Script, "sh", directory, work)
        {
            User = "root",
            Title = $"{work} etcd snapshots in {directory}",
            Question = $"etcd-snapshots/{work}{directory}",
        };
}
