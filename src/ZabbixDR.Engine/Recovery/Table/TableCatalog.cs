using ZabbixDR.Engine.Recovery.Copy;

namespace ZabbixDR.Engine.Recovery.Table;

/// <summary>Asks the catalog of production or of the copy about a table. It changes nothing.</summary>
/// <param name="node">The node of the server.</param>
/// <param name="ask">Runs a script with variables there, and returns its output.</param>
internal sealed class TableCatalog(INode node, Func<string, (string Name, string Value)[], Task<string>> ask)
{
    private static readonly string s_find = OwnerFunctions.BeforeWrite + Hypertables.Script
        + EmbeddedText.Read("find-table.sql")
        .Replace("@hypertable@", EmbeddedText.Read("find-hypertable.sql"), StringComparison.Ordinal)
        .Replace("@functions@", OwnerFunctions.Query, StringComparison.Ordinal);

    /// <summary>The catalog of production.</summary>
    public static TableCatalog Of(INode primary, PostgresSettings server, CancellationToken cancellation) =>
        new(primary, (script, variables) => new Psql(server) { Variables = variables }
            .WithScript("the search in the catalog", script).ReadAsync(primary, cancellation));

    /// <summary>The request, or the one for public if a table without a schema is only there.</summary>
    public async Task<TableRequest> LocateAsync(TableRequest request) =>
        request.InPublic is { } other
        && !await HasAsync(request, request.OldName).ConfigureAwait(false)
        && await HasAsync(other, other.OldName).ConfigureAwait(false)
            ? other
            : request;

    /// <summary>Verifies that the schema exists and that the table's name in production is free.</summary>
    /// <returns>The request, or the one for a table whose dot is a part of its name.</returns>
    /// <exception cref="DrException"><c>TableSchemaMissing</c>, <c>TableExists</c>.</exception>
    public async Task<TableRequest> RequirePlaceAsync(TableRequest request)
    {
        var whole = request.WithoutSchema;
        const string IsSchema = "to_regnamespace(quote_ident(:'name')) IS NOT NULL";
        if (!await IsTrueAsync(IsSchema, request.Schema).ConfigureAwait(false))
        {
            request = await HasAsync(whole, whole.OldName).ConfigureAwait(false)
                ? whole
                : throw TableErrors.TableSchemaMissing(node, request);
        }

        // A table has a type of its name too. An array type would make way for it.
        const string IsTaken = "to_regclass(:'name') IS NOT NULL "
            + "OR EXISTS (SELECT FROM pg_type WHERE oid = to_regtype(:'name') AND typelem = 0)";
        return await IsTrueAsync(IsTaken, request.Quote(request.Name)).ConfigureAwait(false)
            ? throw TableErrors.TableExists(node, request)
            : request;
    }

    /// <summary>Reads the facts about the table, and refuses one that cannot be restored alone.</summary>
    /// <returns>The facts; null if there is no such table.</returns>
    /// <exception cref="DrException"><c>TableUnfit</c>, <c>TableRunsFunctions</c>.</exception>
    public async Task<TableFacts?> FindAsync(TableRequest request)
    {
        var answer = await ask(
            s_find, [("table", request.Quote(request.OldName)), ("is_renamed", $"{request.IsRenamed}")])
            .ConfigureAwait(false);
        return (answer.Length == 0 ? null : JsonSerializer.Deserialize<TableFacts>(answer)) switch
        {
            { Problem: { } problem } => throw TableErrors.TableUnfit(node, request, problem),
            { Functions: [_, ..] functions } =>
                throw TableErrors.TableRunsFunctions(node, request, string.Join(", ", functions)),
            var facts => facts,
        };
    }

    private Task<bool> HasAsync(TableRequest request, string name) =>
        IsTrueAsync("to_regclass(:'name') IS NOT NULL", request.Quote(name));

    private async Task<bool> IsTrueAsync(string condition, string name) =>
        await ask($"SELECT {condition}", [("name", name)]).ConfigureAwait(false) == "t";
}
