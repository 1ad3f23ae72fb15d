namespace ZabbixDR.Engine.Zabbix;

/// <summary>
/// Queries Zabbix's tables with the privileges of their owner, in a transaction that is rolled back. Every member
/// throws the errors of <see cref="INode"/>.
/// </summary>
/// <param name="primary">The node of the primary. A standby cannot create the function that drops privileges.</param>
/// <param name="server">The connection settings.</param>
/// <param name="schema">Zabbix's schema.</param>
internal sealed class OwnerQuery(INode primary, PostgresSettings server, ZabbixSchema schema)
{
    private const string Search = "the search in Zabbix's tables";

    private static readonly string s_each = EmbeddedText.Read("run-each.sql");
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(10);

    /// <summary>Runs a query for JSON objects. In its text, <c>@schema</c> stands for Zabbix's schema.</summary>
    public static async Task<T[]> ReadAsync<T>(
        INode primary, PostgresSettings server, string query, CancellationToken cancellation)
    {
        var schema = await ZabbixSchema.RequireAsync(primary, server, cancellation).ConfigureAwait(false);
        var lines = await new OwnerQuery(primary, server, schema)
            .SelectAsync(query.Replace("@schema", schema.Quoted, StringComparison.Ordinal), cancellation)
            .ConfigureAwait(false);
        return [.. lines.Select(line => JsonSerializer.Deserialize<T>(line)!)];
    }

    /// <summary>Runs a query for one column of text, as the owner of the table of hosts.</summary>
    public Task<IReadOnlyList<string>> SelectAsync(string query, CancellationToken cancellation) =>
        RunAsync(Search, AsOwnerOfHosts(query), cancellation);

    /// <summary>
    /// Runs statements one after the other, and returns the value of each that has one. Each frees its locks, because
    /// the server has too few for the partitions of years.
    /// </summary>
    /// <param name="statements">A query for the statements.</param>
    /// <param name="isFirstEnough">Whether to stop at the first value.</param>
    public async Task<IReadOnlyList<string>> EachAsync(
        string statements, bool isFirstEnough, CancellationToken cancellation)
    {
        var lines = new List<string>();
        var body = s_each.Replace("@is_first_enough", $"{isFirstEnough}", StringComparison.Ordinal);
        await CallAsync(Search, AsOwnerOfHosts(statements), body, lines.Add, cancellation).ConfigureAwait(false);
        return lines;
    }

    /// <summary>Runs a query, and returns its lines.</summary>
    /// <param name="title">Its purpose, for messages.</param>
    /// <param name="preparation">A script that sets psql's variables <c>query</c> and <c>owner</c>.</param>
    public async Task<IReadOnlyList<string>> RunAsync(string title, string preparation, CancellationToken cancellation)
    {
        var lines = new List<string>();
        await RunAsync(title, preparation, lines.Add, cancellation).ConfigureAwait(false);
        return lines;
    }

    /// <summary>The same, and passes on each line as it arrives.</summary>
    public Task RunAsync(string title, string preparation, Action<string> onLine, CancellationToken cancellation) =>
        CallAsync(title, preparation, "BEGIN RETURN QUERY EXECUTE $1; END", onLine, cancellation);

    private static string AsOwnerOfHosts(string query) =>
        $"""
        SELECT {SqlText.Literal(query)} AS query, relowner::regrole AS owner
        FROM pg_class WHERE oid = format('%I.hosts', :'schema')::regclass \gset

        """;

    // Through standard input: a list of ids can be too long for an argument.
    private Task<CommandResult> CallAsync(
        string title, string preparation, string body, Action<string> onLine, CancellationToken cancellation)
    {
        var script = $"{schema.SetVariable}{preparation}SET lock_timeout = '1min'; SET jit = off;\n"
            + OwnerCall.Script(":owner", body, ":'query'");
        var psql = new Psql(server).WithScript(title, script, s_limit);
        return primary.RunAsync(psql.ToObserving(), onLine, cancellation);
    }
}
