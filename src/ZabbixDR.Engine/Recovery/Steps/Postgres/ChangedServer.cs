namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>The recovered server, for SQL that writes. That runs under the run's lock, and is never repeated.</summary>
internal sealed class ChangedServer(QueriedServer copy)
{
    private readonly IChangingNode _node = (IChangingNode)copy.Node;

    /// <summary>Runs SQL as a superuser, who must touch only the catalog and sequences.</summary>
    public Task<CommandResult> WriteAsync(string database, string sql, CancellationToken cancellation) =>
        copy.Call(database, sql).RunAsync(_node, cancellation);

    /// <inheritdoc cref="QueriedServer.OnZabbixAsync"/>
    public async Task<PartResults<T>> OnZabbixAsync<T>(string parts, object? given, CancellationToken cancellation)
    {
        var owner = await copy.FindZabbixOwnerAsync(cancellation).ConfigureAwait(false);
        return await AsOwnerAsync<T>(owner, parts, given, cancellation).ConfigureAwait(false);
    }

    public async Task<PartResults<T>> AsOwnerAsync<T>(
        TableOwner owner, string parts, object? given, CancellationToken cancellation)
    {
        var result = await copy.Call(owner, parts, given).RunAsync(_node, cancellation).ConfigureAwait(false);
        return copy.ParseParts<T>(result.Output.Trim());
    }
}
