namespace ZabbixDR.Engine.Recovery.Copy;

/// <summary>A copy of the database as it was at some time, beside the service.</summary>
/// <param name="Node">The node of the copy.</param>
/// <param name="Server">Its connection settings.</param>
/// <param name="BinDirectory">The directory of PostgreSQL's programs.</param>
/// <param name="TimeLimit">The time limit for reading one table.</param>
internal sealed record DatabaseCopy(
    IChangingNode Node, PostgresSettings Server, string BinDirectory, TimeSpan TimeLimit)
{
    /// <summary>The role that reads; null for a superuser, who must plan no query on another role's tables.</summary>
    public string? Role { get; init; }

    /// <summary>Runs a script, and returns its output as it is. Clean it before a terminal sees it.</summary>
    public async Task<string> AskAsync(
        string script, CancellationToken cancellation, params (string Name, string Value)[] variables)
    {
        var ask = Script("the search in the copy", script) with { Variables = variables };
        var result = await ask.RunAsync(Node, cancellation).ConfigureAwait(false);
        return Encoding.UTF8.GetString(result.Bytes).TrimEnd('\n');
    }

    /// <summary>Copies rows into a stream, as text.</summary>
    /// <param name="source">A table, or a query in parentheses.</param>
    /// <param name="destination">The stream.</param>
    public Task ReadAsync(string source, Stream destination, CancellationToken cancellation)
    {
        var psql = Script("the query that reads the rows of the copy", $"COPY {source} TO STDOUT;\n");
        return Node.RunAsync(psql.ToObserving(), destination, cancellation);
    }

    private Psql Script(string title, string sql) => new Psql(Server) { Role = Role }.WithScript(title, sql, TimeLimit);
}
