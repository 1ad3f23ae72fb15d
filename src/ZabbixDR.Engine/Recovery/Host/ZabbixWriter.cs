using System.Text.Json;
using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Copy.Drill;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Host;

/// <summary>Writes rows from a copy of the database to Zabbix's tables on the primary, while Zabbix runs.</summary>
/// <param name="Deployment">The deployment.</param>
/// <param name="Primary">The node of the primary.</param>
/// <param name="Timeline">Its timeline.</param>
/// <param name="Schema">Zabbix's schema there.</param>
internal sealed record ZabbixWriter(DeploymentSession Deployment, INode Primary, int Timeline, ZabbixSchema Schema)
{
    private const string ServerNotReloaded =
        "No Zabbix server could be told to read its configuration. It does so by itself, once in CacheUpdateFrequency. "
        + "If the host was deleted less than that time ago, restart the active Zabbix server. Otherwise, problems that "
        + "still exist may not be reported again.";

    public PostgresSettings Server => Deployment.Topology.Postgres!;

    /// <summary>Finds the primary and the schema. Changes nothing.</summary>
    /// <exception cref="DrException">
    /// <c>ZabbixTablesMissing</c>, <c>ZabbixVersionUnknown</c>, and those of <see cref="FindPrimary"/>.
    /// </exception>
    public static async Task<ZabbixWriter> FindAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var (primary, timeline, _, _) = await FindPrimary.RunAsync(deployment, cancellation).ConfigureAwait(false);
        var server = deployment.Topology.Postgres!;
        var schema = await ZabbixSchema.FindAsync(AskAsync).ConfigureAwait(false)
            ?? throw ZabbixContent.ZabbixTablesMissing(primary, server.Database);
        const string Instead = "Or use Restore-PgTable with -NewName, or Restore-PgPointInTime.";
        await ZabbixVersion.RequireKnownAsync(deployment.Postgres, primary, Instead, cancellation)
            .ConfigureAwait(false);
        return new ZabbixWriter(deployment, primary, timeline, schema);

        Task<string> AskAsync(string[] statements) =>
            new PsqlScript("the search for Zabbix's schema", string.Join(";\n", statements))
                .ReadAsync(primary, server, cancellation);
    }

    /// <summary>Refuses before a copy is made what the transaction checks again, while the tables are locked.</summary>
    /// <exception cref="DrException"><c>HostTablesRunFunctions</c>.</exception>
    public async Task RequireSafeAsync(CancellationToken cancellation)
    {
        const string Title = "the check of Zabbix's tables";
        var values = await new PsqlScript(Title, ValueTables.Script(Schema)).ReadAsync(Primary, Server, cancellation)
            .ConfigureAwait(false);
        var tables = TableKinds.Usual.Concat(ValueTables.Parse(values).Select(table => table.Name))
            .Select(table => $"{Schema.Quoted}.{table}");
        var script = OwnerFunctions.ChunkRefusal + OwnerFunctions.Script;
        var functions = await new PsqlScript(Title, script, ("tables", JsonSerializer.Serialize(tables)))
            .ReadAsync(Primary, Server, cancellation).ConfigureAwait(false);
        if (functions.Length > 0)
        {
            throw HostErrors.HostTablesRunFunctions(Primary, functions.ReplaceLineEndings(", "));
        }
    }

    /// <summary>Verifies that a node can make a copy from just before a commit, or from just after it.</summary>
    /// <exception cref="DrException">Those of <see cref="RunDrill.PrepareAsync"/>.</exception>
    public Task<RunDrill> PrepareCopyAsync(
        DrillRequest request, uint transaction, DateTimeOffset? time, bool isBefore, CancellationToken cancellation)
    {
        var copy = request with
        {
            Target = RecoveryTarget.ToTransaction(transaction, exclusive: isBefore),
            Near = time,

            // A timeline that the cluster has left may have a transaction with this number too.
            Timeline = request.Timeline ?? Timeline,
            Keep = true,
            Skipped = [PgDrillSubject.Amcheck, PgDrillSubject.Checksums],
        };
        return RunDrill.PrepareAsync(Deployment, copy, cancellation);
    }

    /// <summary>Makes the copy, and runs the transaction. All of it is written afterwards, or nothing.</summary>
    /// <exception cref="DrException">
    /// <c>ZabbixTablesMissing</c>, and those of <see cref="RunDrill.RunAsync"/> and <see cref="INode"/>.
    /// </exception>
    public async Task<(PgRestoreDrill Drill, HostTransaction.Result Result)> WriteAsync(
        RunDrill drill, Func<HostTransaction, CancellationToken, Task<HostTransaction.Result>> fill,
        ChangePermit permit, IProgress<OperationProgress>? progress, IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        // A server that still knows a host would take its old problems for reported. So it forgets the host first.
        var hasForgotten = await ReloadZabbixServer.RunAsync(Deployment, permit, cancellation).ConfigureAwait(false);
        var (made, result) = await new TemporaryCopy(Deployment, drill)
            .UseAsync(permit, LoadAsync, progress, messages, cancellation).ConfigureAwait(false);
        var isWatching = await ReloadZabbixServer.RunAsync(Deployment, permit, cancellation).ConfigureAwait(false);
        string[] unread = hasForgotten && isWatching ? [] : [ServerNotReloaded];
        foreach (var warning in result.Warnings.Concat(unread))
        {
            messages?.Report(new OperationMessage(IsWarning: true, warning));
        }

        return (made, result);

        async Task<HostTransaction.Result> LoadAsync(DatabaseCopy database)
        {
            var (copy, then, tables) = await OpenAsync(database, cancellation).ConfigureAwait(false);
            await WaitForHousekeeper.RunAsync(Deployment, progress, cancellation).ConfigureAwait(false);

            // A recovery run that begins meanwhile is refused.
            var changing = await Deployment.Nodes.ChangingAsync(Primary, permit, cancellation).ConfigureAwait(false);
            var primary = await SharedNode.OfAsync(changing, cancellation).ConfigureAwait(false);
            using var transaction = new CopyTransaction(copy, primary, Server, progress);
            var work = new HostTransaction(transaction, then, Schema, tables);
            HostTransaction.Result? filled = null;
            await transaction.RunAsync(
                async stop => filled = await fill(work, stop).ConfigureAwait(false), cancellation)
                .ConfigureAwait(false);
            return filled!;
        }
    }

    /// <summary>Lets the owner of Zabbix's tables search a copy, and finds the tables there.</summary>
    /// <exception cref="DrException"><c>ZabbixTablesMissing</c>.</exception>
    public async Task<(DatabaseCopy Copy, ZabbixSchema Schema, IReadOnlyList<ValueTable> ValueTables)> OpenAsync(
        DatabaseCopy database, CancellationToken cancellation)
    {
        // The schema may have had another name then.
        var schemas = await database.AskAsync(ZabbixSchema.Query, cancellation).ConfigureAwait(false);
        var then = ZabbixSchema.Parse(schemas.Split('\n')).FirstOrDefault(schema => schema.Oid == Schema.Oid);
        var copy = then?.Owner is { } owner
            ? database with { Role = owner }
            : throw ZabbixContent.ZabbixTablesMissing(database.Node, Server.Database);
        const string AllowTemporaryTables = "GRANT TEMPORARY ON DATABASE :\"DBNAME\" TO PUBLIC;\n";
        var tables = await database.AskAsync(AllowTemporaryTables + ValueTables.Script(then), cancellation)
            .ConfigureAwait(false);
        return (copy, then, ValueTables.Parse(tables));
    }
}
