using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.SingleServer;

/// <summary>
/// Brings the WAL that a stopped server has not archived into a recovery. Without a standby, it is the only copy of the
/// last commits. PostgreSQL reads a segment from pg_wal when the archive lacks it.
/// </summary>
internal sealed record CarryWal : NodeStep
{
    private static readonly string s_script = NodeScript.Read("carry-wal.sh");

    private string? _result;

    public required string From { get; init; }
    public required string To { get; init; }
    public required string User { get; init; }
    public required string Mark { get; init; }

    /// <summary>The command that archives a complete segment; empty if the segments are only copied.</summary>
    public IReadOnlyList<string> Push { get; init; } = [];

    /// <summary>Archives the complete segments of the old data, and copies the others to a folder.</summary>
    public static CarryWal Save(ServerToRecover server, string folder, string user, IReadOnlyList<string> push) =>
        Plan(server, "save-wal", server.DataDirectory, folder, user) with
        {
            What = $"Save the WAL that is not archived, from {server.DataDirectory}/pg_wal",
            Why = "It is the only copy of the last commits.",
            Commands =
            [
                $"(each complete segment) {ShellQuoting.Quote(push)} SEGMENT",
                $"(each other segment) cp SEGMENT {folder}/pg_wal",
                ArchiveBypass.Command,
            ],
            Push = push,
        };

    /// <summary>Copies the saved segments into the restored data.</summary>
    public static CarryWal Add(ServerToRecover server, string folder, string data, string user) =>
        Plan(server, "add-wal", folder, data, user);

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await NodeFiles.StatAsync(Seen, Mark, cancellation, user: null).ConfigureAwait(false) is null
            ? StepState.NotDone($"the WAL is only in {From}/pg_wal")
            : StepState.Done(_result ?? $"{To}/pg_wal has the WAL that the archive lacks");

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await using var bypass = Begin(
            new([Node!]) { NeedsPush = true, Patience = ArchiveBypass.LongPatience }, messages);
        var carry = OwnerScript.Marking(Mark, To, User, s_script, [From, To, .. Push]);
        var printed = await Changed.RunAsync(carry with { Title = What, TimeLimit = TimeLimit }, cancellation)
            .ConfigureAwait(false);
        var files = printed.Lines.Select(line => line.Split(' ')).ToLookup(words => words[0], words => words[^1]);
        _result = $"WAL files: {files["archived"].Count()} archived, {files["copied"].Count()} copied";
        if (files["unread"].FirstOrDefault() is { } unread)
        {
            var text = $"{From}/pg_wal/{unread} cannot be read. If it has commits, the recovery ends before them.";
            messages?.Report(new OperationMessage(IsWarning: true, text));
        }
        else if (Push.Count > 0 && !files["archived"].Concat(files["copied"]).Any())
        {
            var text = $"{From}/pg_wal has no WAL. Commits after the last archived segment are lost.";
            messages?.Report(new OperationMessage(IsWarning: true, text));
        }
    }

    private static CarryWal Plan(ServerToRecover server, string name, string from, string to, string user) => new()
    {
        Id = $"{name}-{server.Node.Name}",
        Node = server.Node.Name,
        What = "Add the saved WAL to the restored data",
        Why = "PostgreSQL replays it after the last segment of the archive.",
        Commands = [$"cp {from}/pg_wal/* {to}/pg_wal"],
        Idempotent = true,
        Proof = $"{RunJournals.NodeFolder}/{server.Run}.{name} exists. It is written last.",
        Undo = "Nothing to undo: the old data is only read.",
        TimeLimit = TimeSpan.FromHours(6),
        From = from,
        To = to,
        User = user,
        Mark = $"{RunJournals.NodeFolder}/{server.Run}.{name}",
    };
}
