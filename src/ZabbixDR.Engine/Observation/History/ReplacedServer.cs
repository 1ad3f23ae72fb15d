using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Observation.History;

/// <summary>A server whose history does not continue the one that a repository has in service.</summary>
/// <param name="Node">The server.</param>
/// <param name="Repository">The repository's number.</param>
/// <param name="Record">The repository's record.</param>
internal sealed record ReplacedServer(string Node, int Timeline, int Repository, HistoryRecord Record)
{
    public string Cause => $"repository {Repository} has {Record} in service, and {Node} is on "
        + $"{(Record.Path?.Timeline == Timeline ? "another " : "")}timeline {Timeline}. A recovery has replaced this "
        + "server, or it runs on older data, as after the revert of a virtual machine";

    public string Choices => $"If another server is in service, power {Node} off, and connect to that one. If {Node} "
        + $"is to stay in service with its present data, stop the other server, and run {TakeOver(Repository)}.";

    public static CmdletCall TakeOver(int repository) =>
        new CmdletCall("Invoke-PgBackRestBackup").On("Full").With("Repository", repository).With("TakeOver");

    /// <summary>The primary, if another server is in service.</summary>
    public static ReplacedServer? In(DeploymentState state) =>
        state is { Primary.Name: var node, Backups.Value: { PrimaryHistory: { } path } content }
            ? In(content, node, path)
            : null;

    public static ReplacedServer? In(StanzaContent content, string node, TimelinePath history) =>
    (
        from repository in content.Repositories
        let record = HistoryRecord.In(content.Backups, repository)
        where HistoryRecord.For(history, record) is null
        select new ReplacedServer(node, history.Timeline, repository, record)
    ).FirstOrDefault();

    /// <error>Another server is in service, so this one must not back up into its repository.</error>
    public DrException ServerReplaced(string tried) =>
        DrException.Refusal(DrErrorKind.Precondition, Node, tried, Cause, Choices);
}
