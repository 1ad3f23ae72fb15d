using System.Security.Cryptography;
using ZabbixDR.Engine.Recovery.Steps.Etcd;

namespace ZabbixDR.Engine.Recovery.EtcdRestore.Steps;

/// <summary>Copies a snapshot file to a member, beside its data.</summary>
internal sealed record CopySnapshot : CopyToMember
{
    // Ten minutes, and one second per megabyte. A slower connection is not fit for a recovery.
    private static readonly TimeSpan s_least = TimeSpan.FromMinutes(10);

    public required string File { get; init; }
    public required string Sha256 { get; init; }

    public static CopySnapshot Plan(MemberToRestore member, SnapshotToRestore snapshot) => new()
    {
        Id = $"copy-{member.Node.Name}",
        Node = member.Node.Name,
        What = $"Copy the snapshot ({ByteSize.ToText(snapshot.Size)}) to {member.CopyPath}",
        Why = "The restore tool reads it from the member's own disk.",
        Commands = [$"(write) {member.CopyPath}"],
        Preparatory = true,
        Idempotent = true,
        Proof = $"The copy's SHA-256 is {snapshot.Sha256}.",
        Undo = "The run deletes the copy at the end. It is also safe to keep.",
        TimeLimit = s_least + TimeSpan.FromSeconds(snapshot.Size >> 20),
        File = snapshot.Path,
        Sha256 = snapshot.Sha256,
        Copy = member.CopyPath,
        User = member.Config.User,
        Data = member.Config.DataDirectory,
    };

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        FileStream content;
        try
        {
            content = new FileStream(File, FileMode.Open, FileAccess.Read, FileShare.Read);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw SnapshotNotHere(error.Message, error);
        }

        await using (content.ConfigureAwait(false))
        {
            // The file may have been replaced, or the run may be resumed on a machine with another file of this name.
            var hash = await SHA256.HashDataAsync(content, cancellation).ConfigureAwait(false);
            var digest = Convert.ToHexStringLower(hash);
            if (digest != Sha256)
            {
                throw SnapshotNotHere($"its SHA-256 is {digest}, and the plan's is {Sha256}", null);
            }

            await WriteAsync(content, cancellation).ConfigureAwait(false);
        }
    }

    protected override Task<string> SourceSha256Async(CancellationToken cancellation) => Task.FromResult(Sha256);

    /// <error>The management host does not have the snapshot that the run was planned with.</error>
    private DrException SnapshotNotHere(string why, Exception? cause) => DrException.Of(
        DrErrorKind.NotFound,
        Node,
        $"Copying the snapshot {File}",
        why,
        "Put the file that the run was planned with there, on the management host.",
        cause);
}
