using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Copy.Space;

namespace ZabbixDR.Engine.Recovery.Table;

/// <summary>Loads a table from a copy of the database into production, in one transaction.</summary>
internal sealed class TableLoad(DatabaseCopy database, TableRequest request, TableFacts facts)
{
    // A foreign key needs a lock on the other table, and writers queue behind a lock that waits.
    private const string ShortWaits = "\nSET lock_timeout = '10s';\n";

    private const string PoliciesMissing =
        "The hypertable is back without compression, and without its TimescaleDB jobs. Restart the active Zabbix "
        + "server: it sets up the compression of its tables again. Re-create your own policies manually.";

    private static readonly string s_convert = OwnerFunctions.ReadWith("convert-table.sql");
    private static readonly string s_finish = OwnerFunctions.ReadWith("finish-table.sql");

    /// <summary>The rows also go into the WAL. A hypertable has both twice until it is converted.</summary>
    public DiskNeed Need => Conversion is null ? new(facts.Bytes, facts.Bytes) : new(2 * facts.Bytes, 2 * facts.Bytes);

    public IReadOnlyList<string> Tablespaces => facts.Tablespaces;

    // Under another name the table is only for reading, and an ordinary one takes half the time and space.
    private string? Conversion => request.IsRenamed ? null : facts.Conversion;

    private string Name => request.Quote(request.Name);

    /// <summary>Finds the table in the copy, and verifies that its name is free in production.</summary>
    /// <exception cref="DrException"><c>TableMissing</c>, and those of <see cref="TableCatalog"/>.</exception>
    public static async Task<TableLoad> FindAsync(
        DatabaseCopy database, TableCatalog production, TableRequest request, CancellationToken cancellation)
    {
        var catalog = new TableCatalog(
            database.Node, (script, variables) => database.AskAsync(script, cancellation, variables));
        request = await catalog.LocateAsync(request).ConfigureAwait(false);
        await production.RequirePlaceAsync(request).ConfigureAwait(false);
        var facts = await catalog.FindAsync(request).ConfigureAwait(false)
            ?? throw TableErrors.TableMissing(database.Node, request);
        return new TableLoad(database, request, facts);
    }

    /// <returns>The table's name in production, the rows that the copy has sent, and those that arrived.</returns>
    /// <exception cref="DrException">Those of <see cref="CopyTransaction.RunAsync"/>.</exception>
    public async Task<(string Name, long Read, long Written)> RunAsync(
        IChangingNode primary,
        PostgresSettings server,
        IProgress<OperationProgress>? progress,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        var copy = new TableCopy(database, request);
        var table = await copy.PrepareAsync(facts, cancellation).ConfigureAwait(false);
        var source = database with { Role = table.Reader };
        using var transaction = new CopyTransaction(primary, server, database.TimeLimit, progress);
        var warnings = await transaction.RunAsync(FillAsync, cancellation).ConfigureAwait(false);
        progress?.Report(new OperationProgress("Checking the foreign keys"));
        var more = table.IsConnected
            ? await FinishAsync(primary, server, table, cancellation).ConfigureAwait(false)
            : [];
        string[] policies = Conversion is not null && facts.HasPolicies ? [PoliciesMissing] : [];
        foreach (var warning in warnings.Concat(more).Concat(policies))
        {
            messages?.Report(new OperationMessage(IsWarning: true, warning));
        }

        return (request.FullName, transaction.RowsRead, transaction.RowsWritten);

        async Task FillAsync(CancellationToken stop)
        {
            // Under the name of a function or type of the copy, production may have another one.
            var tables = await copy.DumpAsync(table.Tables, "pre-data", stop).ConfigureAwait(false);
            var names = Variable("tables", JsonSerializer.Serialize(table.Tables));
            await transaction.SendAsync($"{tables}\n{names}{OwnerFunctions.Refusal}", stop).ConfigureAwait(false);
            foreach (var filled in table.Filled)
            {
                await transaction.CopyAsync(rows => source.ReadAsync(table.Query ?? filled, rows, stop), filled, stop)
                    .ConfigureAwait(false);
            }

            progress?.Report(new OperationProgress("Building the indexes"));
            var indexes = await copy.DumpAsync(table.Tables, "post-data", stop).ConfigureAwait(false);
            await transaction.SendAsync($"{indexes}{ShortWaits}{Joined(table.Within)}", stop).ConfigureAwait(false);
            if (Conversion is not null)
            {
                progress?.Report(new OperationProgress("Building the indexes, and moving the rows into chunks"));
                var variables = Variable("table", Name) + Variable("statement", $"SELECT {Conversion}");
                await transaction.SendAsync(variables + s_convert, stop).ConfigureAwait(false);
            }
        }
    }

    // The table is there by now. What fails here is a warning.
    private async Task<IEnumerable<string>> FinishAsync(
        IChangingNode primary, PostgresSettings server, PreparedTable table, CancellationToken cancellation)
    {
        var text = s_finish.Replace("@statements@", Joined(table.Afterwards), StringComparison.Ordinal);
        var tables = JsonSerializer.Serialize(facts.Partners.Append(Name));
        var script = new Psql(server) { Variables = [("table", Name), ("tables", tables)] }
            .WithScript("the check of the table's foreign keys", text, request.Copy.TimeLimit);
        try
        {
            var check = ServerCrash.WatchAsync(script.RunAsync(primary, cancellation));
            return Psql.Warnings(await check.ConfigureAwait(false));
        }
        catch (DrException failure)
        {
            return [$"The table is there, but its rows were not checked against its foreign keys. {failure.Message}"];
        }
    }

    private static string Variable(string name, string value) =>
        $"SELECT {SqlText.Literal(value)} AS \"{name}\" \\gset\n";

    private static string Joined(IEnumerable<string> statements) =>
        string.Concat(statements.Select(statement => $"{statement};\n"));
}
