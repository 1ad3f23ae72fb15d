using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Recovery.EtcdRestore.Steps;

/// <summary>
/// Copies the first data of a fresh cluster to another member. All members must start with the same data.
/// </summary>
internal sealed record CopySeed : NodeStep
{
    // The compacted and defragmented file has some hundred kilobytes, and more if there are many users.
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(10);

    private INode SourceNode => RunNodes.Observe(From);

    public required string From { get; init; }
    public required string Source { get; init; }
    public required string Copy { get; init; }
    public required string Data { get; init; }
    public required string User { get; init; }

    public static CopySeed Plan(MemberToRestore from, MemberToRestore to) => new()
    {
        Id = $"copy-{to.Node.Name}",
        Node = to.Node.Name,
        What = $"Copy the new cluster's first data from {from.Node.Name} to {to.CopyPath}",
        Why = "Members that start with different data cannot form one cluster.",
        Commands = [$"(write) {to.CopyPath}"],
        Preparatory = true,
        Idempotent = true,
        Proof = $"The file has the same SHA-256 as {from.CopyPath} on {from.Node.Name}.",
        Undo = "The run deletes the copy at the end. It may also stay.",
        TimeLimit = s_limit,
        From = from.Node.Name,
        Source = from.CopyPath,
        Copy = to.CopyPath,
        Data = to.Config.DataDirectory,
        User = to.Config.User,
    };

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        if (await NodeFiles.StatAsync(Seen, Copy, cancellation).ConfigureAwait(false) is null)
        {
            return StepState.NotDone("the copy does not exist");
        }

        var digest = await NodeFiles.Sha256Async(Seen, Copy, s_limit, cancellation).ConfigureAwait(false);
        var wanted = await NodeFiles.Sha256Async(SourceNode, Source, s_limit, cancellation).ConfigureAwait(false);
        return digest == wanted
            ? StepState.Done($"SHA-256 {digest[..12]}…")
            : StepState.NotDone($"SHA-256 {digest[..12]}…, and on {From} {wanted[..12]}…");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await MakeDirectoryAsync(Data, User, cancellation).ConfigureAwait(false);

        // The data has password hashes: the temporary file is private, and is deleted when it is closed.
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.ReadWrite,
            Share = FileShare.None,
            Options = FileOptions.DeleteOnClose,
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        var passing = new FileStream(Path.Combine(Path.GetTempPath(), $"zabbixdr-{Guid.NewGuid():N}"), options);
        await using (passing.ConfigureAwait(false))
        {
            await NodeFiles.CopyToAsync(SourceNode, Source, passing, s_limit, cancellation).ConfigureAwait(false);
            passing.Position = 0;
            var attributes = FileAttributesOnNode.Private;
            await NodeFiles.WriteAsync(Changed, Copy, passing, passing.Length, attributes, s_limit, cancellation)
                .ConfigureAwait(false);
        }
    }
}
