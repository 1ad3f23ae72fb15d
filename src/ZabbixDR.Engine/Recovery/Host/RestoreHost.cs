using System.Text.Json;
using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Copy.Drill;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Host;

/// <summary>
/// Undoes the deletion of Zabbix hosts or templates, or the unlinking of a template: puts back the rows that the
/// transaction deleted for them, the links that it removed, and the values that Zabbix has deleted since.
/// </summary>
/// <remarks>
/// The copy is recovered to just before the commit of that transaction. All its changes are replayed by then, and count
/// for nothing. But each row that it deleted has its number (xmax), so the copy tells which rows they are.
/// </remarks>
public sealed class RestoreHost
{
    private const string ServerNotReloaded =
        "No Zabbix server could be told to read its configuration. It does so by itself, once in CacheUpdateFrequency. "
        + "If the host was deleted less than that time ago, restart the active Zabbix server. Otherwise, problems that "
        + "still exist may not be reported again.";

    // Nearly each restore writes to these. Only the copy tells the other tables.
    private static readonly string[] s_usualTables =
    [
        "hosts", "hosts_groups", "hosts_templates", "hstgrp", "group_prototype", "interface", "items", "triggers",
        "functions", "problem", "changelog", "housekeeper", "ids", "actions",
    ];

    private readonly DeploymentSession _deployment;
    private readonly INode _primary;
    private readonly ZabbixSchema _schema;
    private readonly HostMistake _mistake;
    private readonly RunDrill _drill;
    private readonly TimeSpan _preparation;

    private RestoreHost(
        DeploymentSession deployment, INode primary, ZabbixSchema schema, HostMistake mistake, RunDrill drill,
        TimeSpan preparation) =>
        (_deployment, _primary, _schema, _mistake, _drill, _preparation) =
            (deployment, primary, schema, mistake, drill, preparation);

    private PostgresSettings Server => _deployment.Topology.Postgres!;

    private string When => _mistake.Time is { } time ? $", at {time:u}" : "";

    /// <summary>The description for the confirmation prompt.</summary>
    public string Description =>
        $"""
        {_mistake.Action}
          as before: transaction {_mistake.Transaction}{When}
          from: {_drill.Set}, restored and recovered on {_drill.Node.Name}, in a temporary instance; removed afterwards
          into: database {Server.Database} on {_primary.Name}
          Zabbix and PostgreSQL keep running.
        """;

    /// <summary>Finds the transactions, and verifies that a node can make their copies. Changes nothing.</summary>
    /// <returns>A restore for each transaction, the newest first.</returns>
    /// <exception cref="DrException">
    /// <c>HostTablesRunFunctions</c>, <c>NothingToRestore</c>, those of <see cref="FindHostMistakes"/>,
    /// <see cref="FindPrimary"/> and <see cref="RunDrill.PrepareAsync"/>.
    /// </exception>
    public static async Task<IReadOnlyList<RestoreHost>> PrepareAsync(
        DeploymentSession deployment, HostRequest request, IProgress<OperationProgress>? progress,
        IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var clock = ElapsedTimer.StartNew();
        progress?.Report(new OperationProgress("Reading Zabbix's audit log"));
        var (primary, timeline, _, _) = await FindPrimary.RunAsync(deployment, cancellation).ConfigureAwait(false);
        var server = deployment.Topology.Postgres!;
        var schema = await FindSchemaAsync(primary, server, cancellation).ConfigureAwait(false);
        var wal = new HostsInWal(deployment, schema.Name, progress, messages);
        var find = new FindHostMistakes(primary, server, schema, wal, messages);
        var mistakes = request.Transaction is { } known
            ? [await find.ByTransactionAsync(known, request.Names, cancellation).ConfigureAwait(false)]
            : await find.ByNamesAsync(request.Names, cancellation).ConfigureAwait(false);
        await RequireSafeAsync(primary, server, schema, cancellation).ConfigureAwait(false);

        var restores = new List<RestoreHost>();
        foreach (var mistake in mistakes)
        {
            progress?.Report(new OperationProgress($"Finding transaction {mistake.Transaction} in the archive"));
            var copy = request.Copy with
            {
                Target = RecoveryTarget.ToTransaction(mistake.Transaction, exclusive: true),
                Near = mistake.Time,

                // A timeline that the cluster has left may have a transaction with this number too.
                Timeline = request.Copy.Timeline ?? timeline,
                Keep = true,
                Skipped = [PgDrillSubject.Amcheck, PgDrillSubject.Checksums],
            };
            var drill = await RunDrill.PrepareAsync(deployment, copy, cancellation).ConfigureAwait(false);

            // Without a time, neither the audit log nor a search has shown that it is the right kind of transaction.
            if (mistake.Time is null
                && await wal.LostNothingAsync(mistake.Transaction, drill.Script.Path, cancellation)
                    .ConfigureAwait(false))
            {
                throw HostErrors.NothingToRestore(mistake.Transaction);
            }

            restores.Add(new RestoreHost(deployment, primary, schema, mistake, drill, clock.Elapsed));
            clock.Restart();
        }

        return restores;
    }

    /// <summary>Brings the hosts back. All of them are there afterwards, or nothing has changed.</summary>
    /// <param name="permit">The user's confirmation.</param>
    /// <param name="progress">Receives the progress.</param>
    /// <param name="messages">Receives warnings.</param>
    /// <param name="cancellation">Ends it. The copy is removed, and production is not changed.</param>
    /// <exception cref="DrException">
    /// <c>ZabbixTablesMissing</c>, and those of <see cref="HostMistake.Choose"/>, <see cref="RunDrill.RunAsync"/> and
    /// <see cref="INode"/>.
    /// </exception>
    public async Task<ZabbixHostRestore> RunAsync(
        ChangePermit permit,
        IProgress<OperationProgress>? progress,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        var clock = ElapsedTimer.StartNew();

        // A server that still knows the host would take its old problems for reported. So it forgets the host first.
        var hasForgotten = await ReloadZabbixServer.RunAsync(_deployment, permit, cancellation).ConfigureAwait(false);
        var (drill, restored) = await new TemporaryCopy(_deployment, _drill).UseAsync(
            permit, copy => LoadAsync(copy, permit, progress, cancellation), progress, messages, cancellation)
            .ConfigureAwait(false);
        var isWatching = await ReloadZabbixServer.RunAsync(_deployment, permit, cancellation).ConfigureAwait(false);
        string[] unread = hasForgotten && isWatching ? [] : [ServerNotReloaded];
        foreach (var warning in restored.Warnings.Concat(unread))
        {
            messages?.Report(new OperationMessage(IsWarning: true, warning));
        }

        return new ZabbixHostRestore
        {
            Hosts = restored.Hosts,
            Relinked = restored.Relinked,
            Rows = restored.Rows,
            Values = restored.Values,
            Transaction = _mistake.Transaction,
            Set = drill.Set,
            Node = _primary.Name,
            CopyNode = drill.Node,
            Elapsed = _preparation + clock.Elapsed,
        };
    }

    private static async Task<ZabbixSchema> FindSchemaAsync(
        INode primary, PostgresSettings server, CancellationToken cancellation)
    {
        return await ZabbixSchema.FindAsync(AskAsync).ConfigureAwait(false)
            ?? throw ZabbixContent.ZabbixTablesMissing(primary, server.Database);

        Task<string> AskAsync(string[] statements) =>
            new PsqlScript("the search for Zabbix's schema", string.Join(";\n", statements))
                .ReadAsync(primary, server, cancellation);
    }

    // The transaction checks it again, while the tables are locked.
    private static async Task RequireSafeAsync(
        INode primary, PostgresSettings server, ZabbixSchema schema, CancellationToken cancellation)
    {
        const string Title = "the check of Zabbix's tables";
        var values = await new PsqlScript(Title, ValueTables.Script(schema)).ReadAsync(primary, server, cancellation)
            .ConfigureAwait(false);
        var tables = s_usualTables.Concat(ValueTables.Parse(values).Select(table => table.Name))
            .Select(table => $"{schema.Quoted}.{table}");
        var script = OwnerFunctions.ChunkRefusal + OwnerFunctions.Script;
        var functions = await new PsqlScript(Title, script, ("tables", JsonSerializer.Serialize(tables)))
            .ReadAsync(primary, server, cancellation).ConfigureAwait(false);
        if (functions.Length > 0)
        {
            throw HostErrors.HostTablesRunFunctions(primary, functions.ReplaceLineEndings(", "));
        }
    }

    private async Task<HostTransaction.Result> LoadAsync(
        DatabaseCopy database, ChangePermit permit, IProgress<OperationProgress>? progress,
        CancellationToken cancellation)
    {
        // The schema may have had another name then.
        var schemas = await database.AskAsync(ZabbixSchema.Query, cancellation).ConfigureAwait(false);
        var then = ZabbixSchema.Parse(schemas.Split('\n')).FirstOrDefault(schema => schema.Oid == _schema.Oid);
        var copy = then?.Owner is { } owner
            ? database with { Role = owner }
            : throw ZabbixContent.ZabbixTablesMissing(database.Node, Server.Database);
        const string AllowTemporaryTables = "GRANT TEMPORARY ON DATABASE :\"DBNAME\" TO PUBLIC;\n";
        var tables = ValueTables.Parse(
            await database.AskAsync(AllowTemporaryTables + ValueTables.Script(then), cancellation)
                .ConfigureAwait(false));

        await WaitForHousekeeper.RunAsync(_deployment, progress, cancellation).ConfigureAwait(false);

        // A recovery run that begins meanwhile is refused.
        var primary = await SharedNode.OfAsync(
            await _deployment.Nodes.ChangingAsync(_primary, permit, cancellation).ConfigureAwait(false), cancellation)
            .ConfigureAwait(false);
        using var transaction = new CopyTransaction(copy, primary, Server, progress);
        var work = new HostTransaction(transaction, _mistake, then, _schema);
        HostTransaction.Result? result = null;
        await transaction.RunAsync(
            async stop => result = await work.FillAsync(tables, progress, stop).ConfigureAwait(false), cancellation)
            .ConfigureAwait(false);
        return result!;
    }
}
