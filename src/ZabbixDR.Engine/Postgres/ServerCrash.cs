namespace ZabbixDR.Engine.Postgres;

/// <summary>The server in use has crashed under a command. A repeat could take the service down once more.</summary>
internal sealed partial record ServerCrash : ErrorCause
{
    /// <summary>Awaits a call of psql that has English messages, and reports a crash of the server as one.</summary>
    /// <exception cref="DrException"><c>ServerCrashed</c>, and those of the call.</exception>
    public static async Task<T> WatchAsync<T>(Task<T> call)
    {
        try
        {
            return await call.ConfigureAwait(false);
        }
        catch (DrException failure) when (IsShownBy(failure.ProgramError))
        {
            throw ServerCrashed(failure);
        }
    }

    // No network lies between psql and the server. So a connection that is lost without an orderly last message shows
    // that a process has died, and PostgreSQL then ends all others. Only the last line is surely that of this psql.
    internal static bool IsShownBy(string error) =>
        error.TrimEnd().EndsWith("connection to server was lost", StringComparison.Ordinal) && !Ended().IsMatch(error);

    /// <error>PostgreSQL crashed while the command was writing to the database in use.</error>
    private static DrException ServerCrashed(DrException failure) => DrException.Of(
        DrErrorKind.Remote,
        failure.Node,
        "Writing to the database in use",
        $"PostgreSQL crashed, and ended all sessions, also those of Zabbix. {Panic().Match(failure.ProgramError)}",
        "Do not repeat the command while the cause is unknown. PostgreSQL's log names the process and its statement. "
            + "Get-DrScenario shows whether the service is back.",
        failure).CausedBy(new ServerCrash());

    [GeneratedRegex("FATAL: (?!.*postmaster exit)|due to immediate shutdown")]
    private static partial Regex Ended();

    [GeneratedRegex("PANIC: .*")]
    private static partial Regex Panic();
}
