using ZabbixDR.Engine.PgBackRest.Restore;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Prerequisites;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.SingleServer;

/// <summary>Archives the complete segments of the old data, and copies the open one out of it.</summary>
internal sealed record SaveWal : CarryWal
{
    public required string Bin { get; init; }
    public required string Set { get; init; }
    public required int Repository { get; init; }

    /// <summary>The system identifier of the backup set; null if the plan does not name it.</summary>
    public string? Database { get; init; }

    /// <summary>The timeline that the user has named.</summary>
    public int? Timeline { get; init; }

    /// <summary>The segment from which the plan gives this WAL up, because the archive has another history.</summary>
    public string? GivenUpFrom { get; init; }

    /// <summary>The folder with the WAL, if pg_wal is known to be a link, or to have been one.</summary>
    public string? Wal { get; init; }

    public static SaveWal Plan(
        ServerToRecover server, string saved, string user, IReadOnlyList<string> push, PgBackRestBackup set) => new()
        {
            Id = $"save-wal-{server.Node.Name}",
            Node = server.Node.Name,
            What = $"Save the WAL that is not archived, from {SafeText.Of(FolderOf(server))}",
            Why = "It is the only copy of the last commits.",
            Commands =
            [
                $"(each complete segment) {ShellQuoting.Quote(push)} SEGMENT",
                $"(each other segment) cp SEGMENT {saved}/pg_wal",
                ArchiveBypass.Command,
            ],
            Idempotent = true,
            Proof = $"{RunJournals.NodeFolder}/{server.Run}.wal-saved exists. It is written last.",
            Undo = "Nothing to undo: the old data is only read.",
            TimeLimit = Limit,
            Saved = saved,
            Data = server.DataDirectory,
            User = user,
            Mark = $"{RunJournals.NodeFolder}/{server.Run}.wal-saved",
            Push = push,
            Bin = server.BinDirectory,
            Set = set.Label,
            Repository = set.Repository,
            Database = set.SystemIdentifier,
            Wal = server.Wal?.Path,
        };

    public override IEnumerable<Prerequisite> Needs() =>
        [new ProgramNeeded(Node!, User, $"{Bin}/pg_waldump"), new WalFormatNeeded(Node!)];

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var wal = Wal ?? await FindWalAsync(cancellation).ConfigureAwait(false);
        string[] arguments = [Data, wal, Saved, Bin, Database ?? "", $"{Timeline}", GivenUpFrom ?? ""];
        var files = await RunAsync("save-wal.sh", arguments, messages, cancellation).ConfigureAwait(false);
        if (files["unread"].FirstOrDefault() is { } unread)
        {
            var text = $"{wal}/{unread} is damaged or cannot be read. No recovery can get past it.";
            messages?.Report(new OperationMessage(IsWarning: true, text));
        }
        else if (files.Count == 0)
        {
            var text = $"{wal} has no WAL. Commits after the last archived segment are lost.";
            messages?.Report(new OperationMessage(IsWarning: true, text));
        }
    }

    private static string FolderOf(ServerToRecover server) => server.Wal?.Path ?? $"{server.DataDirectory}/pg_wal";

    // WAL on a disk of its own survives the disk of the data, but the link to it does not. The backup knows the link.
    private async Task<string> FindWalAsync(CancellationToken cancellation)
    {
        var usual = $"{Data}/pg_wal";
        var (found, _) = await DrException.TryAsync(() => NodeFiles.StatAsync(Seen, usual, cancellation))
            .ConfigureAwait(false);
        if (found is not null)
        {
            return usual;
        }

        var links = await SetLinks.ReadAsync(Deployment.PgBackRest.On(Seen), Seen, Repository, Set, cancellation)
            .ConfigureAwait(false);
        return links.Wal is ['/', ..] destination ? destination : usual;
    }
}
