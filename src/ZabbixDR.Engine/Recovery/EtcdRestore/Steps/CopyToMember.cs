namespace ZabbixDR.Engine.Recovery.EtcdRestore.Steps;

/// <summary>Copies the file from which a member is restored to that member, beside its data.</summary>
internal abstract record CopyToMember : NodeStep
{
    public required string Copy { get; init; }
    public required string User { get; init; }
    public required string Data { get; init; }

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        if (await NodeFiles.StatAsync(Seen, Copy, cancellation).ConfigureAwait(false) is null)
        {
            return StepState.NotDone("the copy does not exist");
        }

        var digest = await NodeFiles.Sha256Async(Seen, Copy, TimeLimit, cancellation).ConfigureAwait(false);
        var wanted = await SourceSha256Async(cancellation).ConfigureAwait(false);
        return digest == wanted
            ? StepState.Done($"SHA-256 {digest[..12]}…")
            : StepState.NotDone($"its SHA-256 is {digest}, and that of the source is {wanted}");
    }

    protected abstract Task<string> SourceSha256Async(CancellationToken cancellation);

    protected async Task WriteAsync(Stream content, CancellationToken cancellation)
    {
        await MakeDirectoryAsync(Data, User, cancellation).ConfigureAwait(false);
        content.Position = 0;
        var attributes = FileAttributesOnNode.Private;
        await NodeFiles.WriteAsync(Changed, Copy, content, content.Length, attributes, TimeLimit, cancellation)
            .ConfigureAwait(false);
    }
}
