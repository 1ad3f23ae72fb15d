using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Postgres;

/// <summary>A new connection through libpq on a node, made as another program would make it.</summary>
/// <param name="Account">The system account of that program.</param>
/// <param name="Host">The server's address or socket directory; null for libpq's default.</param>
/// <param name="Port">The server's port.</param>
/// <param name="User">The database user; null for libpq's default.</param>
/// <param name="Connection">Further parameters, as a connection string. It must contain no secret.</param>
internal sealed record PsqlLogin(string Account, string? Host, int Port, string? User, string Connection)
{
    /// <summary>The variable for the password of the client key. libpq itself has none.</summary>
    public const string KeyPassword = "PGSSLPASSWORD";

    private const string WithKeyPassword =
        $"""printf '[key]\nsslpassword=%s\n' "${KeyPassword}" | PGSERVICEFILE=/dev/stdin PGSERVICE=key "$@" """;

    /// <summary>libpq's variables, such as PGPASSWORD.</summary>
    public IReadOnlyDictionary<string, Secret> Variables { get; init; } = new Dictionary<string, Secret>();

    /// <summary>Logs in, and runs one query.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public async Task<LoginResult> TryAsync(INode node, string query, CancellationToken cancellation)
    {
        string?[] options = [Host is null ? null : $"--host={Host}", User is null ? null : $"--username={User}"];
        string[] words =
        [
            .. Variables.ContainsKey(KeyPassword) ? new[] { "sh", "-c", WithKeyPassword, "zabbixdr" } : [],
            "psql", "-XAtqw", .. options.OfType<string>(), $"--port={Port}",
            "-d", $"{Connection} connect_timeout={LoginResult.TimeoutSeconds}", "-c", query,
        ];
        var command = new ObservingCommand(words[0], words[1..])
        {
            User = Account,
            Environment = Variables,
            AcceptedExitCodes = [0, 1, 2],
            Title = $"a login to PostgreSQL at {Host ?? "its socket"}",
        };
        var answer = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        return answer.ExitCode == 0
            ? new LoginResult(LoginOutcome.Accepted, answer.Output.Trim())
            : LoginResult.OfError(answer.Error);
    }
}
