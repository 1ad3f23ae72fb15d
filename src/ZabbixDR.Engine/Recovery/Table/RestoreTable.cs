using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Copy.Space;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Table;

/// <summary>
/// Restores one table into the running database: from a temporary copy of the database beside the
/// service. Either the whole table is there afterwards, or nothing has changed.
/// </summary>
public sealed class RestoreTable
{
    private readonly DeploymentSession _deployment;
    private readonly TableRequest _request;
    private readonly INode _primary;
    private readonly TemporaryCopy _copy;
    private readonly CopyPlan _plan;

    private RestoreTable(TableRequest request, TemporaryCopy copy, CopyPlan plan) =>
        (_deployment, _request, _primary, _copy, _plan) = (copy.Deployment, request, copy.Primary, copy, plan);

    private PostgresSettings Server => _deployment.Topology.Postgres!;

    private string OrInPublic => _request.InPublic is null ? "" : " (in public, if the table was only there)";

    /// <summary>The question before it.</summary>
    public UserQuestion Question => new(
        $"Restore table {_request.Table} as of {_request.Copy.Target}", "Restore the table?")
    {
        Parts =
        [
            .. TemporaryCopy.Describe(_plan),
            new("Into", $"database {Server.Database} on {_primary.Name}, as {_request.FullName}{OrInPublic}"),
            DiskGuard.NotCheckedYet("the table"),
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
    /// <c>TableRunsFunctions</c>, those of <see cref="FindPrimary"/> and <see cref="TemporaryCopy"/>.
    /// </exception>
    public static async Task<RestoreTable> PrepareAsync(
        DeploymentSession deployment, TableRequest request, IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        if (request.TooLong is { } tooLong)
        {
            throw TableErrors.TableNameTooLong(tooLong);
        }

        var primary = (await FindPrimary.ForWriteAsync(deployment, cancellation).ConfigureAwait(false)).Node;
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

        var options = request.Copy;
        var search = new RecoverySearch(options.Target!, options.Set, options.Repository, options.Timeline)
        {
            IsForCopy = true,
        };
        var (windows, path) = await PathSelection.RequireAsync(deployment, search, isArchiving: false, cancellation)
            .ConfigureAwait(false);

        // Only the copy tells the table's schema.
        var reader = new CopyReader($"relname = {SqlText.Literal(request.OldName)}");
        CopyStop[] stops = [new(path, path.TargetFor(search.Target))];
        var copy = new TemporaryCopy(deployment, primary, options, windows, reader, stops);
        return new RestoreTable(request, copy, await copy.PlanAsync(cancellation).ConfigureAwait(false));
    }

    /// <summary>Restores the table.</summary>
    /// <param name="messages">Receives a warning for each foreign key that could not be restored.</param>
    /// <param name="cancellation">Ends it. The copy is removed, and production is not changed.</param>
    /// <exception cref="DrException">
    /// <c>RestoreDrillFailed</c>, <c>TableMissing</c>, <c>TableUnfit</c>, <c>TableRunsFunctions</c>,
    /// <c>TableRoomMissing</c>, <c>RowsMissing</c>, and those of <see cref="TemporaryCopy"/>.
    /// </exception>
    public async Task<PgTableRestore> RunAsync(
        ChangePermit permit,
        IProgress<OperationProgress>? progress,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        var clock = ElapsedTimer.StartNew();
        PgTableRestore? result = null;
        await _copy.UseAsync(_plan, RestoreAsync, new Operation(permit, progress, messages), cancellation)
            .ConfigureAwait(false);
        return result! with { Elapsed = clock.Elapsed };

        async Task RestoreAsync(RecoveredCopy copy)
        {
            var (name, read, written) = await LoadAsync(copy.Database, permit, progress, messages, cancellation)
                .ConfigureAwait(false);
            result = new PgTableRestore
            {
                Table = name,
                Database = Server.Database,
                Node = _primary.Name,
                Target = copy.Stops[0].Target,
                ReachedTime = copy.ReachedTime,
                Set = copy.Plan.Path.Set.Label,
                CopyNode = copy.Database.Node.Name,
                RowsInCopy = read,
                Rows = written,
                Elapsed = clock.Elapsed,
            };
        }
    }

    private async Task<(string Name, long Read, long Written)> LoadAsync(
        DatabaseCopy database,
        ChangePermit permit,
        IProgress<OperationProgress>? progress,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        var production = CatalogOf(_deployment, _primary, cancellation);
        var load = await TableLoad.FindAsync(database, production, _request, cancellation).ConfigureAwait(false);
        var demands = await DiskGuard.For(_deployment, _primary, [], load.Tablespaces, messages)
            .MeasureAsync(load.Need, cancellation).ConfigureAwait(false);
        if (DiskGuard.Lacking(demands) is [_, ..] lacking)
        {
            throw TableErrors.TableRoomMissing(lacking);
        }

        // A recovery run that begins meanwhile is refused.
        var primary = await SharedNode.OfAsync(
            await _deployment.Nodes.ChangingAsync(_primary, permit, cancellation).ConfigureAwait(false), cancellation)
            .ConfigureAwait(false);
        return await load.RunAsync(primary, Server, progress, messages, cancellation).ConfigureAwait(false);
    }

    // What makes the table unfit may be the very mistake. Only the copy tells how it was at an earlier target.
    internal static async Task CheckTodayAsync(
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
        TableCatalog.Of(primary, deployment.Topology.Postgres!, stop);
}
