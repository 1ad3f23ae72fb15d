using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Recovery.Steps.SingleServer;

/// <summary>
/// Gives a recovery the WAL that <see cref="SaveWal"/> has copied. PostgreSQL reads a segment from pg_wal when the
/// archive lacks it. Once the old data is overwritten, nothing can write to its open segment, which is archived then.
/// </summary>
internal sealed record AddSavedWal : CarryWal
{
    public static AddSavedWal Plan(
        ServerToRecover server, string saved, string data, string user, IReadOnlyList<string> push) => new()
        {
            Id = $"add-wal-{server.Node.Name}",
            Node = server.Node.Name,
            What = push.Count == 0 ? "Add the saved WAL to the restored data" : "Archive the saved WAL",
            Why = "It has the commits after the last segment of the archive.",
            Commands =
            [
                push.Count == 0
                    ? $"cp {saved}/pg_wal/* {data}/pg_wal"
                    : $"(each file in {saved}/pg_wal) {ShellQuoting.Quote(push)} FILE",
            ],
            Idempotent = true,
            Proof = $"{RunJournals.NodeFolder}/{server.Run}.wal-added exists. It is written last.",
            Undo = "Nothing to undo: the restored data is not in use yet.",
            TimeLimit = Limit,
            Saved = saved,
            Data = data,
            User = user,
            Mark = $"{RunJournals.NodeFolder}/{server.Run}.wal-added",
            Push = push,
        };

    /// <summary>The step that only archives, before there is restored data.</summary>
    public static AddSavedWal ToArchive(ServerToRecover server, string saved, string user, IReadOnlyList<string> push)
    {
        var mark = $"{RunJournals.NodeFolder}/{server.Run}.wal-archived";
        return Plan(server, saved, data: "", user, push) with
        {
            Id = $"archive-wal-{server.Node.Name}",
            Proof = $"{mark} exists. It is written last.",
            Undo = "Nothing to undo. If the old data is started again, it cannot archive its open segment.",
            Mark = mark,
        };
    }

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
        RunAsync("add-wal.sh", [Saved, Data], messages, cancellation);
}
