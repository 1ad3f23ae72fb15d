using System.Data.Common;

namespace ZabbixDR.Engine.Postgres;

/// <summary>The errors of PostgreSQL, by SQLSTATE (PostgreSQL's documentation, appendix A).</summary>
internal static class PostgresErrors
{
    /// <summary>The error id if nothing listens at the server's socket.</summary>
    public const string NotRunningId = nameof(PostgresNotRunning);

    /// <summary>The error id if the server is starting, stopping or recovering.</summary>
    public const string NotAcceptingId = nameof(PostgresNotAccepting);

    /// <summary>The error id if the server refuses the login.</summary>
    public const string LoginRefusedId = nameof(PostgresLoginRefused);

    /// <summary>The id of the error where the server lacks the database.</summary>
    public const string DatabaseMissingId = nameof(DatabaseMissing);

    /// <summary>Whether the session has ended, so that only a new one can tell the server's state.</summary>
    public static bool IsSessionLost(DrException failure) =>
        failure.Id is nameof(PostgresEndedConnection) or nameof(PostgresConnectionLost);

    /// <summary>The engine's error for an exception of the driver.</summary>
    /// <param name="node">The node of the server.</param>
    /// <param name="tried">What was tried, as a noun phrase.</param>
    /// <param name="error">The driver's exception.</param>
    public static DrException From(INode node, string tried, Exception error) => (error as DbException)?.SqlState switch
    {
        "3D000" => DatabaseMissing(node, tried, error),
        "57P03" => PostgresNotAccepting(node, tried, error),
        "57P01" or "57P02" => PostgresEndedConnection(node, tried, error).AfterConnecting(),
        "28000" or "28P01" => PostgresLoginRefused(node, tried, error),
        "42501" => PostgresPermissionDenied(node, tried, error),
        "53300" => PostgresConnectionsExhausted(node, tried, error),
        "57014" => PostgresTimedOut(node, tried, error),
        null when error.Message.Contains("authentication method is not allowed", StringComparison.Ordinal) =>
            PostgresLoginRefused(node, tried, error, "the server asks for a password"),
        null when error is TimeoutException || error.InnerException is TimeoutException =>
            PostgresTimedOut(node, tried, error),
        null => PostgresConnectionLost(node, tried, error).AfterConnecting(),
        _ => PostgresQueryFailed(node, tried, error),
    };

    /// <error>Nothing listens at PostgreSQL's socket.</error>
    public static DrException PostgresNotRunning(INode node, string socket, Exception cause) => DrException.Of(
        DrErrorKind.Unreachable, node.Name, $"Connecting to PostgreSQL at {socket}", "nothing listens at that socket",
        "Check that PostgreSQL runs there (Get-DrStatus shows its state). "
            + "Check postgres.socketDirectory and postgres.port in the topology file.",
        cause);

    /// <error>The database that the topology names does not exist.</error>
    private static DrException DatabaseMissing(INode node, string tried, Exception cause) => DrException.Of(
        DrErrorKind.NotFound, node.Name, tried, Answer(cause),
        "Correct postgres.database in the topology file, or restore the database.", cause);

    /// <error>PostgreSQL is starting, stopping or recovering, and accepts no connection.</error>
    private static DrException PostgresNotAccepting(INode node, string tried, Exception cause) => DrException.Of(
        DrErrorKind.Busy, node.Name, tried, Answer(cause),
        "The server is starting, stopping or recovering. Try again when it accepts connections. "
            + "Its log shows the progress.",
        cause);

    /// <error>PostgreSQL ended the connection, as at a stop, restart or demotion.</error>
    private static DrException PostgresEndedConnection(INode node, string tried, Exception cause) => DrException.Of(
        DrErrorKind.Unreachable, node.Name, tried, Answer(cause),
        "The server was stopped, restarted or demoted in the meantime. Check Get-DrStatus and try again.", cause);

    /// <error>PostgreSQL refused the login.</error>
    private static DrException PostgresLoginRefused(
        INode node, string tried, Exception cause, string? reason = null) => DrException.Of(
        DrErrorKind.Authentication, node.Name, tried, reason ?? Answer(cause),
        "pg_hba.conf needs the line \"local all postgres peer\" for the user in postgres.user, above any line "
            + "that asks for a password. Test-DrTopology prints the command that adds it. If you use "
            + "postgres.monitorUser, that user needs such a line too.",
        cause);

    /// <error>The database role lacks a privilege.</error>
    private static DrException PostgresPermissionDenied(INode node, string tried, Exception cause) => DrException.Of(
        DrErrorKind.Permission, node.Name, tried, Answer(cause),
        "postgres.user must be a superuser of the database server.", cause);

    /// <error>PostgreSQL has no free connection.</error>
    private static DrException PostgresConnectionsExhausted(INode node, string tried, Exception cause) =>
        DrException.Of(
            DrErrorKind.Busy, node.Name, tried, Answer(cause),
            "Check which clients hold the connections (pg_stat_activity), or raise max_connections.", cause);

    /// <error>PostgreSQL did not answer in time.</error>
    private static DrException PostgresTimedOut(INode node, string tried, Exception cause) => DrException.Of(
        DrErrorKind.Timeout, node.Name, tried, Answer(cause),
        "Check the node for hanging storage, a blocking lock or a high load.", cause);

    /// <error>The connection to PostgreSQL broke.</error>
    private static DrException PostgresConnectionLost(INode node, string tried, Exception cause) => DrException.Of(
        DrErrorKind.Unreachable, node.Name, tried, $"the connection broke ({Answer(cause)})",
        "Check that PostgreSQL and the host still run, and try again.", cause);

    /// <error>PostgreSQL answered a query with an error.</error>
    private static DrException PostgresQueryFailed(INode node, string tried, Exception cause) => DrException.Of(
        DrErrorKind.Remote, node.Name, tried, Answer(cause), "PostgreSQL's log on that node has more details.", cause);

    // The innermost exception has the reason. The driver's exceptions around it only say where it happened.
    private static string Answer(Exception error) => error.GetBaseException().Message;
}
