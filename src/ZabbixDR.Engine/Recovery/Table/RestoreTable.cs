using System.Text.Json;
using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Copy.Drill;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Table;

/// <summary>
/// Restores one table into the running database: from a copy of the database, which a restore drill makes beside the
/// service. Either the whole table is there afterwards, or nothing has changed.
/// </summary>
public sealed class RestoreTable
{
    // The server also writes the rows to its WAL. A hypertable has both twice, until it is converted.
    private const int RoomFactor = 2;

    // A foreign key needs a lock on the other table, and writers queue behind a lock that waits.
    private const string ShortWaits = "\nSET lock_timeout = '10s';\n";

    private const string PoliciesMissing =
        "The hypertable is back without compression, and without its jobs of TimescaleDB. Restart the active Zabbix "
        + "server: it sets up the compression of its tables again. Add your own policies again yourself.";

    private static readonly string s_convert = OwnerFunctions.ReadWith("convert-table.sql");
    private static readonly string s_finish = OwnerFunctions.ReadWith("finish-table.sql");
    private readonly DeploymentSession _deployment;
    private readonly TableRequest _request;
    private readonly INode _primary;
    private readonly RunDrill _drill;

    private RestoreTable(DeploymentSession deployment, TableRequest request, INode primary, RunDrill drill) =>
        (_deployment, _request, _primary, _drill) = (deployment, request, primary, drill);

    private PostgresSettings Server => _deployment.Topology.Postgres!;

    private string OrInPublic => _request.InPublic is null ? "" : " (in public, if the table was only there)";

    /// <summary>The question before it.</summary>
    public UserQuestion Question => new(
        $"Restore table {_request.Table} as it was at {_request.Copy.Target}", "Restore the table?")
    {
        Parts =
        [
            new("From", $"{_drill.Set}, restored on {_drill.Node.Name} as a temporary instance"),
            new("Into", $"database {Server.Database} on {_primary.Name}, as {_request.FullName}{OrInPublic}"),
            .. QuestionPart.Essentials(
                "nothing", "all other tables", PlanOutline.NoDowntime, "at any time: drop the restored table"),
        ],
    };

    /// <summary>
    /// Finds the primary and the backup set, and verifies that the name is free and that a node can make the copy. If
    /// production still has the table, it checks whether such a table can be restored. Changes nothing.
    /// </summary>
    /// <exception cref="DrException">
    /// <c>TableNameTooLong</c>, <c>TableSchemaMissing</c>, <c>TableExists</c>, <c>TableUnfit</c>,
    /// <c>TableRunsFunctions</c>, those of <see cref="FindPrimary"/> and <see cref="RunDrill.PrepareAsync"/>.
    /// </exception>
    public static async Task<RestoreTable> PrepareAsync(
        DeploymentSession deployment, TableRequest request, IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        if (request.TooLong is { } tooLong)
        {
            throw TableErrors.TableNameTooLong(tooLong);
        }

        var primary = (await FindPrimary.RunAsync(deployment, cancellation).ConfigureAwait(false)).Node;
        if (await FindSchemaAsync(deployment, primary, cancellation).ConfigureAwait(false) is { } schema)
        {
            request = request with { DefaultSchema = schema.Name };
        }

        var production = CatalogOf(deployment, primary, cancellation);
        request = await production.RequirePlaceAsync(request).ConfigureAwait(false);
        if (request.IsRenamed)
        {
            await CheckTodayAsync(production, request, messages).ConfigureAwait(false);
        }

        var copy = request.Copy with { Keep = true, Skipped = [PgDrillSubject.Amcheck, PgDrillSubject.Checksums] };
        var drill = await RunDrill.PrepareAsync(deployment, copy, cancellation).ConfigureAwait(false);
        return new RestoreTable(deployment, request, primary, drill);
    }

    /// <summary>Restores the table.</summary>
    /// <param name="permit">The user's confirmation.</param>
    /// <param name="progress">Receives the progress.</param>
    /// <param name="messages">Receives a warning for each foreign key that could not be restored.</param>
    /// <param name="cancellation">Ends it. The copy is removed, and production is not changed.</param>
    /// <exception cref="DrException">
    /// <c>RestoreDrillFailed</c>, <c>TableMissing</c>, <c>TableUnfit</c>, <c>TableRunsFunctions</c>,
    /// <c>TableRoomMissing</c>, <c>RowsMissing</c>, and those of <see cref="RunDrill.RunAsync"/>.
    /// </exception>
    public async Task<PgTableRestore> RunAsync(
        ChangePermit permit,
        IProgress<OperationProgress>? progress,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        var clock = ElapsedTimer.StartNew();
        var (drill, (name, read, written)) = await new TemporaryCopy(_deployment, _drill).UseAsync(
            permit, copy => LoadAsync(copy, permit, progress, messages, cancellation), progress, messages, cancellation)
            .ConfigureAwait(false);
        return new PgTableRestore
        {
            Table = name,
            Database = Server.Database,
            Node = _primary.Name,
            Target = drill.Target,
            ReachedTime = drill.ReachedTime,
            Set = drill.Set,
            CopyNode = drill.Node,
            RowsInCopy = read,
            Rows = written,
            Elapsed = clock.Elapsed,
        };
    }

    private async Task<(string Name, long Read, long Written)> LoadAsync(
        DatabaseCopy database,
        ChangePermit permit,
        IProgress<OperationProgress>? progress,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        var catalog = new TableCatalog(
            database.Node, (script, variables) => database.AskAsync(script, cancellation, variables));
        var request = await catalog.LocateAsync(_request).ConfigureAwait(false);
        await CatalogOf(_deployment, _primary, cancellation).RequirePlaceAsync(request).ConfigureAwait(false);
        var facts = await catalog.FindAsync(request).ConfigureAwait(false)
            ?? throw TableErrors.TableMissing(database.Node, request);

        // Under another name the table is only for reading, and an ordinary one takes half the time and space.
        var conversion = request.IsRenamed ? null : facts.Conversion;
        await RequireRoomAsync(facts.Bytes * RoomFactor * (conversion is null ? 1 : 2), cancellation)
            .ConfigureAwait(false);
        var copy = new TableCopy(database, request);
        var table = await copy.PrepareAsync(facts, cancellation).ConfigureAwait(false);
        var name = request.Quote(request.Name);

        // A recovery run that begins meanwhile is refused.
        var primary = await SharedNode.OfAsync(
            await _deployment.Nodes.ChangingAsync(_primary, permit, cancellation).ConfigureAwait(false), cancellation)
            .ConfigureAwait(false);
        using var transaction = new CopyTransaction(database with { Role = table.Reader }, primary, Server, progress);
        var warnings = await transaction.RunAsync(FillAsync, cancellation).ConfigureAwait(false);
        progress?.Report(new OperationProgress("Checking the foreign keys"));
        var more = table.IsConnected
            ? await FinishAsync(primary, name, facts, table, cancellation).ConfigureAwait(false)
            : [];
        string[] policies = conversion is not null && facts.HasPolicies ? [PoliciesMissing] : [];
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
                await transaction.CopyAsync(table.Query ?? filled, filled, stop).ConfigureAwait(false);
            }

            progress?.Report(new OperationProgress("Building the indexes"));
            var indexes = await copy.DumpAsync(table.Tables, "post-data", stop).ConfigureAwait(false);
            await transaction.SendAsync($"{indexes}{ShortWaits}{Joined(table.Within)}", stop).ConfigureAwait(false);
            if (conversion is not null)
            {
                progress?.Report(new OperationProgress("Building the indexes, and moving the rows into chunks"));
                var variables = Variable("table", name) + Variable("statement", $"SELECT {conversion}");
                await transaction.SendAsync(variables + s_convert, stop).ConfigureAwait(false);
            }
        }
    }

    // What makes the table unfit may be the very mistake. Only the copy tells how it was at an earlier target.
    private static async Task CheckTodayAsync(
        TableCatalog production, TableRequest request, IProgress<OperationMessage>? messages)
    {
        try
        {
            await production.FindAsync(await production.LocateAsync(request).ConfigureAwait(false))
                .ConfigureAwait(false);
        }
        catch (DrException unfit) when (request.Copy.Target?.Kind != RecoveryTargetKind.Latest
            && unfit.Id is nameof(TableErrors.TableUnfit) or nameof(TableErrors.TableRunsFunctions))
        {
            var warning = "The restore will fail after the copy is made, unless the table was different at the target. "
                + unfit.Message;
            messages?.Report(new OperationMessage(IsWarning: true, warning));
        }
    }

    private static async Task<ZabbixSchema?> FindSchemaAsync(
        DeploymentSession deployment, INode primary, CancellationToken cancellation)
    {
        var session = await deployment.Postgres.OpenAsync(primary, null, cancellation).ConfigureAwait(false);
        await using (session.ConfigureAwait(false))
        {
            return await ZabbixSchema.FindAsync(session, cancellation).ConfigureAwait(false);
        }
    }

    private static TableCatalog CatalogOf(DeploymentSession deployment, INode primary, CancellationToken stop) =>
        new(primary, (script, variables) => new PsqlScript("the search in the catalog", script, variables)
            .ReadAsync(primary, deployment.Topology.Postgres!, stop));

    private static string Variable(string name, string value) =>
        $"SELECT {SqlText.Literal(value)} AS \"{name}\" \\gset\n";

    private async Task RequireRoomAsync(long needed, CancellationToken cancellation)
    {
        var place = await _deployment.Postgres.GetPlaceAsync(_primary, cancellation).ConfigureAwait(false);
        var rooms = await DiskSpace.ReadAsync(_primary, [place.DataDirectory], cancellation).ConfigureAwait(false);
        if (rooms[0].Free is { } free && free < needed)
        {
            throw TableErrors.TableRoomMissing(_primary, needed, free);
        }
    }

    // The table is there by now. What fails here is a warning.
    private async Task<IEnumerable<string>> FinishAsync(
        IChangingNode primary, string name, TableFacts facts, PreparedTable table, CancellationToken cancellation)
    {
        var text = s_finish.Replace("@statements@", Joined(table.Afterwards), StringComparison.Ordinal);
        var script = new PsqlScript(
            "the check of the table's foreign keys", text,
            ("table", name), ("tables", JsonSerializer.Serialize(facts.Partners.Append(name))))
        {
            TimeLimit = _request.Copy.TimeLimit,
        };
        try
        {
            return PsqlScript.Warnings(await script.RunAsync(primary, Server, cancellation).ConfigureAwait(false));
        }
        catch (DrException failure)
        {
            return [$"The table is there, but its rows were not checked against its foreign keys. {failure.Message}"];
        }
    }

    private static string Joined(IEnumerable<string> statements) =>
        string.Concat(statements.Select(statement => $"{statement};\n"));
}
