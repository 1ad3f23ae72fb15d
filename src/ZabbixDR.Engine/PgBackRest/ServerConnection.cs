using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Output;

namespace ZabbixDR.Engine.PgBackRest;

/// <summary>The result of pgBackRest's own connection to a server on another host, over TLS or SSH.</summary>
/// <param name="Failure">Why a backup cannot use it; null if it can.</param>
/// <param name="IsPrimary">Whether it was found to be the primary.</param>
internal sealed partial record ServerConnection(ServerEntry Server, string? Failure, bool IsPrimary = false)
{
    /// <summary>The repository of a trial. Its error shows that the primary has passed.</summary>
    public const string NoRepository = "/dev/null/trial";

    /// <summary>Whether the connection has failed, and not only PostgreSQL behind it.</summary>
    public bool IsBroken => Failure is not null && !Failure.Contains("[DbConnectError]", StringComparison.Ordinal);

    /// <summary>Whether a text has pgBackRest's warning of such a connection.</summary>
    public static bool IsBrokenIn(string text) => Broken().IsMatch(text);

    /// <summary>Runs <see cref="PgBackRestCommands.TryServer"/>.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<ServerConnection> TryAsync(
        INode node, ObservingCommand trial, ServerEntry server, CancellationToken cancellation)
    {
        try
        {
            var result = await node.RunAsync(trial, cancellation).ConfigureAwait(false);
            return Parse(server, result.Output + result.Error);
        }
        catch (DrException failure) when (NodeErrors.IsCommandTimedOut(failure))
        {
            return new(server, $"{server.Host} did not answer in time");
        }
    }

    // dbGet in src/db/helper.c only warns of a server. check then ends as in src/command/check/check.c.
    internal static ServerConnection Parse(ServerEntry server, string log)
    {
        var lead = $"unable to check pg{server.Number}: ";
        var warning = log.Replace("unable to check pg-", "unable to check pg", StringComparison.Ordinal).Split('\n')
            .Select(line => ConsoleLine.Read(line)?.Text ?? "")
            .FirstOrDefault(text => text.StartsWith(lead, StringComparison.Ordinal));
        return BackupConsole.ErrorIn(log) switch
        {
            _ when warning is not null => new(server, PgBackRestText.Printable(warning[lead.Length..])),
            var error when error.Contains(NoRepository, StringComparison.Ordinal) => new(server, null, IsPrimary: true),
            var error when error.StartsWith("primary database not found", StringComparison.Ordinal) =>
                new(server, null),
            var error => new(server, PgBackRestText.Printable(error)),
        };
    }

    [GeneratedRegex(@"unable to check pg-?[0-9]+: \[(?!DbConnectError|FileMissingError)")]
    private static partial Regex Broken();
}
