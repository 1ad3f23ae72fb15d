using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>
/// The recovered server or the one in use, for the queries of a step. A superuser reads only the catalog. Other tables
/// are read as their owner, whose functions may run. An instance looks up the databases and that owner only once.
/// </summary>
/// <param name="Node">The server's node.</param>
/// <param name="Settings">How the server is reached.</param>
/// <param name="IsCopy">Whether it is a <see cref="StandaloneServer"/>, where each role can log in.</param>
internal sealed record QueriedServer(INode Node, PostgresSettings Settings, bool IsCopy = false)
{
    // A limit of -2 marks a database that is being dropped.
    private const string Databases =
        "SELECT json_agg(datname ORDER BY datname) FROM pg_database WHERE NOT datistemplate AND datconnlimit <> -2";

    // A transaction that the recovery has left out keeps its locks. So may one that hangs on the server in use.
    private const string ShortWaits = "SET lock_timeout = '1s'; SET statement_timeout = '1min'; SET jit = off;\n";

    // With the query on Zabbix's tables, these fit into the three connections that are reserved for superusers.
    private const int DatabasesAtOnce = 2;

    private static readonly string s_body = EmbeddedText.Read("run-parts.sql");

    private Task<string[]?>? _databases;
    private Task<ZabbixSchema?>? _schema;

    /// <summary>
    /// Does work whose failure must not prevent a recovery. Only a lost node or a lost lock is still an error.
    /// </summary>
    public static async Task<(T? Value, string? Failure)> TryAsync<T>(Func<Task<T>> work)
        where T : class?
    {
        var (value, failure) = await DrException.TryAsync(work).ConfigureAwait(false);
        return failure is { IsAway: true } or { Kind: DrErrorKind.Busy }
            ? throw failure
            : (value, failure?.Finding);
    }

    public async Task<IReadOnlyList<string>> ListDatabasesAsync(CancellationToken cancellation) =>
        await Once(ref _databases, () => ReadAsync<string[]>(Psql.MaintenanceDatabase, Databases, cancellation))
            .ConfigureAwait(false) ?? [];

    /// <summary>Does work in each database, as <see cref="TryAsync"/> does. Some may accept no connections.</summary>
    /// <exception cref="DrException">The databases cannot be listed.</exception>
    public async Task<IReadOnlyList<(string Database, T? Value, string? Failure)>> TryInEachAsync<T>(
        Func<string, Task<T>> work, CancellationToken cancellation)
        where T : class?
    {
        var answers = new List<(string, T?, string?)>();
        foreach (var some in (await ListDatabasesAsync(cancellation).ConfigureAwait(false)).Chunk(DatabasesAtOnce))
        {
            var tried = await Task.WhenAll(some.Select(name => TryAsync(() => work(name)))).ConfigureAwait(false);
            answers.AddRange(some.Zip(tried, (name, answer) => (name, answer.Value, answer.Failure)));
        }

        return answers;
    }

    /// <summary>Runs SQL on the catalog that returns JSON; null for no answer.</summary>
    public async Task<T?> ReadAsync<T>(string database, string query, CancellationToken cancellation)
        where T : class =>
        Parse<T>(await Call(database, query).ReadAsync(Node, cancellation).ConfigureAwait(false));

    /// <summary>Runs named statements on Zabbix's tables.</summary>
    /// <param name="parts">A query for the names and the statements. Each statement returns one JSON value.</param>
    /// <param name="given">Their data, which they find as JSON in the setting zabbixdr.given.</param>
    /// <exception cref="DrException"><c>ZabbixTablesMissing</c>, and those of psql.</exception>
    public async Task<PartResults<T>> OnZabbixAsync<T>(string parts, object? given, CancellationToken cancellation)
    {
        var owner = await FindZabbixOwnerAsync(cancellation).ConfigureAwait(false);
        return await AsOwnerAsync<T>(owner, parts, given, cancellation).ConfigureAwait(false);
    }

    /// <exception cref="DrException"><c>ZabbixTablesMissing</c>, and those of psql.</exception>
    public async Task<TableOwner> FindZabbixOwnerAsync(CancellationToken cancellation)
    {
        var database = Settings.Database;
        var schema = await Once(ref _schema, () => ZabbixSchema.FindAsync(AskAsync)).ConfigureAwait(false);
        return schema is { Owner: { } owner }
            ? new(database, owner, schema.Oid)
            : throw ZabbixContent.ZabbixTablesMissing(Node, database);

        Task<string> AskAsync(string[] statements) =>
            Call(database, string.Join(";\n", statements)).ReadAsync(Node, cancellation);
    }

    /// <summary>Runs named queries as a role.</summary>
    public async Task<PartResults<T>> AsOwnerAsync<T>(
        TableOwner owner, string parts, object? given, CancellationToken cancellation) =>
        ParseParts<T>(await Call(owner, parts, given).ReadAsync(Node, cancellation).ConfigureAwait(false));

    public Psql Call(TableOwner owner, string parts, object? given)
    {
        var settings = $"""
            SET zabbixdr.schema = {owner.Schema};
            SET zabbixdr.parts = {SqlText.Literal(parts)};
            SET zabbixdr.given = {SqlText.Literal(JsonSerializer.Serialize(given))};
            """;
        var script = IsCopy
            ? $"DO {SqlText.Literal(s_body)};\nSHOW zabbixdr.answer;"
            : OwnerCall.Script(
                SqlText.Identifier(owner.Role), $"BEGIN {s_body}; RETURN NEXT current_setting('zabbixdr.answer'); END");
        return Call(owner.Database, $"{settings}\n{script}") with { Role = IsCopy ? owner.Role : null };
    }

    public Psql Call(string database, string sql) => new Psql(Settings with { Database = database })
        .WithScript($"a query in database {database}", $"{ShortWaits}{sql}\n");

    public PartResults<T> ParseParts<T>(string answer) =>
        Parse<PartResults<T>>(answer) ?? throw QueryAnswerUnreadable();

    private static Task<T> Once<T>(ref Task<T>? known, Func<Task<T>> read) =>
        known is { IsFaulted: false, IsCanceled: false } ? known : known = read();

    private T? Parse<T>(string answer)
        where T : class
    {
        try
        {
            return answer.Length == 0 ? null : JsonSerializer.Deserialize<T>(answer);
        }
        catch (JsonException)
        {
            throw QueryAnswerUnreadable();
        }
    }

    /// <error>A query that a recovery ran returned a result in an unexpected format.</error>
    private DrException QueryAnswerUnreadable() => DrException.Of(
        DrErrorKind.InvalidData,
        Node.Name,
        "Reading the result of a query",
        "it has an unexpected format",
        "Check whether the tables are those of a supported version of Zabbix.");
}

/// <summary>The role that statements run as.</summary>
/// <param name="Schema">The OID of the schema in which names are looked up. Default: pg_catalog alone.</param>
internal sealed record TableOwner(string Database, string Role, uint Schema = 11);

/// <summary>The results of named statements.</summary>
/// <param name="Found">The values, by name.</param>
/// <param name="Failed">The error of each statement that failed.</param>
internal sealed record PartResults<T>(T Found, IReadOnlyDictionary<string, string> Failed)
{
    /// <summary>The statements that failed because one of their tables is locked.</summary>
    public IReadOnlyList<string> Locked { get; init; } = [];

    /// <summary>Each failure, with its name.</summary>
    public IEnumerable<string> ListFailures(params IEnumerable<string> except) =>
        Failed.ExceptBy(except, part => part.Key).Select(part => $"{part.Key} ({part.Value})");
}
