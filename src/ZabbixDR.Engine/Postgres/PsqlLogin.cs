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

    /// <summary>Takes libpq's variables out of a unit's.</summary>
    public static Dictionary<string, Secret> OfLibpq(IReadOnlyDictionary<string, string> variables) => variables
        .Where(one => one.Key is ['P', 'G', ..] && one.Key.All(letter => char.IsAsciiLetter(letter) || letter == '_'))
        .ToDictionary(one => one.Key, one => new Secret(one.Value.Split('\n')[0]));

    /// <summary>The same login, which takes no password from a variable or a file.</summary>
    public PsqlLogin WithoutPassword() => this with { Connection = $"{Connection} password='' passfile=/nonexistent" };

    /// <summary>The same login, which also accepts a standby.</summary>
    public PsqlLogin ToAnyServer() => this with { Connection = $"{Connection} target_session_attrs=any" };

    /// <summary>Logs in, and runs one query.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public async Task<LoginResult> TryAsync(INode node, string query, CancellationToken cancellation)
    {
        try
        {
            return await RunAsync(node, [Psql.Program], query, cancellation).ConfigureAwait(false);
        }
        catch (DrException failure) when (NodeErrors.IsProgramMissing(failure))
        {
            string[] standIn = ["python3", "-ISc", NodeScript.Read("libpq-login.py")];
            return await RunAsync(node, standIn, query, cancellation).ConfigureAwait(false);
        }
    }

    private async Task<LoginResult> RunAsync(INode node, string[] client, string query, CancellationToken cancellation)
    {
        string[] words =
        [
            .. Variables.ContainsKey(KeyPassword) ? new[] { "sh", "-c", WithKeyPassword, "zabbixdr" } : [],
            .. client, .. Psql.ForReading(Psql.ArgumentsOf(this, query)),
        ];

        // A pooler lets a query wait for minutes while it cannot log in to its server.
        var command = new ObservingCommand(words[0], words[1..])
        {
            User = Account,
            Environment = Variables,
            AcceptedExitCodes = [0, 1, 2],
            TimeLimit = TimeSpan.FromSeconds(20),
            Title = $"a login to PostgreSQL at {Host ?? "its socket"}",
        };
        try
        {
            var answer = await node.RunAsync(command, cancellation).ConfigureAwait(false);
            return answer.ExitCode == 0
                ? new LoginResult(LoginOutcome.Accepted, answer.Output.Trim())
                : LoginResult.OfError(answer.Error);
        }
        catch (DrException failure) when (failure.Id == nameof(NodeErrors.CommandTimedOut))
        {
            var limit = node.Limits.Scale(command.TimeLimit);
            return new LoginResult(LoginOutcome.Unreachable, $"no answer within {Ages.Text(limit)}");
        }
    }
}
