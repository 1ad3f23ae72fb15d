namespace ZabbixDR.Engine.Postgres;

/// <summary>
/// A call of psql on a node, as the user that owns the server. It serves changes, and scripts with psql's own commands:
/// the sessions of <see cref="PostgresClient"/> are read-only. Running it throws the errors of <see cref="INode"/>.
/// </summary>
/// <param name="Server">The server and the database.</param>
/// <param name="Statements">They become arguments, which every user of the node can read.</param>
internal sealed partial record Psql(PostgresSettings Server, params string[] Statements)
{
    public const string Program = "psql";

    /// <summary>
    /// The database for what concerns the whole cluster. Every cluster has it, and Zabbix's may be the one that was
    /// lost.
    /// </summary>
    public const string MaintenanceDatabase = "postgres";

    private const string ReadWrite = "default_transaction_read_only=off";
    private const string ReadOnly = "default_transaction_read_only=on";

    // The module has time limits of its own. A server refuses a login with a setting that it does not know.
    private static readonly (int Since, string Setting)[] s_settings =
    [
        (0, ReadWrite), (0, "statement_timeout=0"), (0, "lock_timeout=0"),
        (14, "idle_session_timeout=0"), (17, "transaction_timeout=0"),
    ];

    /// <summary>The role that logs in; null for the superuser.</summary>
    public string? Role { get; init; }

    public (string Name, string Value)[] Variables { get; init; } = [];

    public string? Title { get; init; }

    public TimeSpan TimeLimit { get; init; } = TimeSpan.FromSeconds(30);

    public bool NeverAsksForPassword { get; init; }

    /// <summary>With these, psql prints only results and stops at the first error. Plans and jobs store them.</summary>
    public string[] Arguments =>
    [
        NeverAsksForPassword ? "-XAtqw" : "-XAtq", "-v", "ON_ERROR_STOP=1",
        "-h", Server.SocketDirectory, "-p", $"{Server.Port}", "-d", Connection(Server, Server.Database),
        .. Each("-c", Statements), .. Each("-U", Role),
        .. Each("-v", Variables.Select(variable => $"{variable.Name}={variable.Value}")),
    ];

    /// <summary>The short command that a person types, without the module's session settings.</summary>
    public string[] ByHand => [.. ShortLogin, .. Statements is [] ? [Server.Database] : Each("-c", Statements)];

    /// <summary>The same for a person's script, which appends a query and reads its rows.</summary>
    public string[] ByHandForRows => [.. ShortLogin, "-d", Server.Database, "-XAtc"];

    /// <summary>For a plan: without the settings of the session, which would hide the statements.</summary>
    public string Shown => $"(psql) {string.Join("; ", Statements)}";

    private string? Script { get; init; }

    private string[] ShortLogin =>
    [
        Program, .. Each("-h", new[] { Server.SocketDirectory }.Except(["/var/run/postgresql", "/run/postgresql"])),
        "-p", $"{Server.Port}", .. Each("-U", Role),
    ];

    /// <summary>Statements in the <see cref="MaintenanceDatabase"/>.</summary>
    public static Psql OnCluster(PostgresSettings server, params string[] statements) =>
        new(server with { Database = MaintenanceDatabase }, statements);

    /// <summary>The command for the arguments in a plan.</summary>
    public static ChangingCommand Stored(string user, IEnumerable<string> arguments) =>
        new(Program, [.. arguments]) { User = user };

    /// <summary>The same for a query.</summary>
    public static ObservingCommand StoredQuery(string user, IEnumerable<string> arguments) =>
        new(Program, ForReading([.. arguments])) { User = user };

    /// <summary>
    /// An observing command passes no lock, and is repeated after a lost connection. So the server must refuse its
    /// writes.
    /// </summary>
    public static string[] ForReading(string[] arguments) =>
    [
        .. arguments.Select((word, index) => arguments.ElementAtOrDefault(index - 1) == "-d"
            ? word.Replace(ReadWrite, ReadOnly, StringComparison.Ordinal)
            : word),
    ];

    /// <summary>The arguments for another program's login. libpq-login.py depends on their order.</summary>
    public static string[] ArgumentsOf(PsqlLogin login, string query) =>
    [
        "-XAtqw", .. login.Host is null ? [] : new[] { $"--host={login.Host}" },
        .. login.User is null ? [] : new[] { $"--username={login.User}" }, $"--port={login.Port}",
        "-d", $"{login.Connection} connect_timeout={LoginResult.TimeoutSeconds}", "-c", query,
    ];

    /// <summary>The connection string for a database, for the -d of PostgreSQL's programs.</summary>
    public static string Connection(PostgresSettings postgres, string database)
    {
        var known = s_settings.Where(one => one.Since == 0 || postgres.Version >= one.Since).Select(one => one.Setting);
        return $"dbname='{Escape(database)}' options='{Escape(SessionSettings.With(known))}'";
    }

    /// <summary>The connection string for the topology's database, with the server's socket.</summary>
    public static string Address(PostgresSettings postgres) =>
        $"host='{Escape(postgres.SocketDirectory)}' port={postgres.Port} {Connection(postgres, postgres.Database)}";

    /// <summary>The warnings and errors that did not end a script.</summary>
    public static IEnumerable<string> Warnings(CommandResult result) =>
        Complaint().Matches(result.Error).Select(match => match.Groups["text"].Value);

    /// <summary>Sends a script through standard input, so it may be long and have secrets. Default: 5 min.</summary>
    public Psql WithScript(string title, string script, TimeSpan? limit = null) =>
        this with { Title = title, Script = script, TimeLimit = limit ?? TimeSpan.FromMinutes(5) };

    public ObservingCommand ToObserving() => (ObservingCommand)Complete(StoredQuery(Server.User, Arguments));

    public ChangingCommand ToChanging() => (ChangingCommand)Complete(new ChangingCommand(Program, Arguments));

    /// <summary>The changing command, as the arguments of a shell script that runs it.</summary>
    public ChangingCommand Through(string script) =>
        (ChangingCommand)Complete(new ChangingCommand("sh", ["-c", script, "sh", Program, .. Arguments]));

    /// <summary>Runs a call that only reads, and returns its trimmed output.</summary>
    public async Task<string> ReadAsync(INode node, CancellationToken cancellation) =>
        (await node.RunAsync(ToObserving(), cancellation).ConfigureAwait(false)).Output.Trim();

    public Task<CommandResult> RunAsync(IChangingNode node, CancellationToken cancellation) =>
        node.RunAsync(ToChanging(), cancellation);

    /// <summary>The command, quoted for a shell, without its script.</summary>
    public override string ToString() => ShellQuoting.Quote([Program, .. Arguments]);

    // Debian's /usr/bin/psql is a Perl script, which takes five times as long to start as the program that it runs.
    private NodeCommand Complete(NodeCommand command) => command with
    {
        SearchedFirst = PlatformLayout.Debian.PostgresBinDirectory(Server.Version),
        User = Server.User,
        Title = Title,
        TimeLimit = TimeLimit,
        Input = Script is null ? null : new MemoryStream(Encoding.UTF8.GetBytes(Script)),
    };

    private static IEnumerable<string> Each(string option, params IEnumerable<string?> values) =>
        values.OfType<string>().SelectMany(value => new[] { option, value });

    private static string Escape(string value) =>
        value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("'", "\\'", StringComparison.Ordinal);

    // With the details that follow an error.
    [GeneratedRegex(@"(WARNING|ERROR|DETAIL): +(?<text>.+)")]
    private static partial Regex Complaint();
}
