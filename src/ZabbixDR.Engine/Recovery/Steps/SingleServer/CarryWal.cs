using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.SingleServer;

/// <summary>
/// Copies or archives the WAL that a stopped server has not archived. Without a standby, it is the only copy of the
/// last commits.
/// </summary>
internal abstract record CarryWal : NodeStep
{
    protected static readonly TimeSpan Limit = TimeSpan.FromHours(6);

    private string? _result;

    /// <summary>The folder beside the data directory that has the saved files.</summary>
    public required string Saved { get; init; }
    public required string Data { get; init; }
    public required string User { get; init; }
    public required string Mark { get; init; }

    /// <summary>The command that archives a file; empty if the files are only copied.</summary>
    public required IReadOnlyList<string> Push { get; init; }

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await NodeFiles.StatAsync(Seen, Mark, cancellation, user: null).ConfigureAwait(false) is null
            ? StepState.NotDone("the WAL is not copied yet")
            : StepState.Done(_result ?? "the WAL is copied");

    /// <returns>The names that the script has printed, by what it did with each file.</returns>
    protected async Task<ILookup<string, string>> RunAsync(
        string script, string[] arguments, IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await using var bypass = Begin(
            new([Node!]) { NeedsPush = true, Patience = ArchiveBypass.LongPatience }, messages);
        var carry = OwnerScript.Marking(Mark, Saved, User, NodeScript.Read(script), [.. arguments, .. Push]);
        var printed = await Changed.RunAsync(carry with { Title = What, TimeLimit = TimeLimit }, cancellation)
            .ConfigureAwait(false);
        var files = printed.Lines.Where(line => line.Length > 0).Select(line => line.Split(' '))
            .ToLookup(words => words[0], words => words[^1]);
        _result = files.Contains("kept")
            ? $"{Saved} has the WAL that an earlier attempt saved"
            : $"WAL files: {files["archived"].Count()} archived, {files["copied"].Count()} copied";
        if (files["unpushed"].ToList() is [_, ..] unpushed)
        {
            messages?.Report(new OperationMessage(
                IsWarning: true,
                $"Not every repository has accepted {NameList.Of(unpushed, 3)}. The recovery does not depend on that, "
                    + "but the older backups there may not be recoverable past that point."));
        }

        if (files["unlinked"].FirstOrDefault() is { } unlinked)
        {
            messages?.Report(new OperationMessage(
                IsWarning: true,
                $"The WAL in pg_wal from {unlinked} on does not continue the archive, so it was not archived. "
                    + "It was reset, or the server has run on older data. The recovery cannot replay its commits."));
        }

        return files;
    }
}
