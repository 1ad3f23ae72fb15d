using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Recovery.EtcdRestore.Steps;

/// <summary>
/// Copies the first data of a fresh cluster to another member. All members must start with the same data.
/// </summary>
internal sealed record CopySeed : CopyToMember
{
    // The compacted and defragmented file has some hundred kilobytes, and more if there are many users.
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(10);

    private INode SourceNode => RunNodes.Observe(From);

    public required string From { get; init; }
    public required string Source { get; init; }

    public static CopySeed Plan(MemberToRestore from, MemberToRestore to) => new()
    {
        Id = $"copy-{to.Node.Name}",
        Node = to.Node.Name,
        What = $"Copy the new cluster's initial data from {from.Node.Name} to {to.CopyPath}",
        Why = "Members that start with different data cannot form one cluster.",
        Commands = [$"(write) {to.CopyPath}"],
        Preparatory = true,
        Idempotent = true,
        Proof = $"The file has the same SHA-256 as {from.CopyPath} on {from.Node.Name}.",
        Undo = "The run deletes the copy at the end. It is also safe to keep.",
        TimeLimit = s_limit,
        From = from.Node.Name,
        Source = from.CopyPath,
        Copy = to.CopyPath,
        Data = to.Config.DataDirectory,
        User = to.Config.User,
    };

    public override IEnumerable<string?> OtherNodes() => [From];

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        // The data has password hashes, so no file may be left on this machine.
        using var content = NamelessFile.Create(Path.GetTempPath());
        await NodeFiles.CopyToAsync(SourceNode, Source, content, TimeLimit, cancellation).ConfigureAwait(false);
        await WriteAsync(content, cancellation).ConfigureAwait(false);
    }

    protected override Task<string> SourceSha256Async(CancellationToken cancellation) =>
        NodeFiles.Sha256Async(SourceNode, Source, TimeLimit, cancellation);
}
