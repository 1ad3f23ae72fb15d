using System.Globalization;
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
/// Undoes the deletion of Zabbix hosts: puts back exactly the rows that the transaction deleted, and the values that
/// Zabbix has deleted since.
/// </summary>
/// <remarks>
/// The copy is recovered to just before the commit of that transaction. All its changes are replayed by then, and count
/// for nothing. But each row that it deleted has its number (xmax), so the copy tells which rows they are.
/// </remarks>
public sealed class RestoreHost
{
    private static readonly string s_findTransaction = OwnerFunctions.ReadWith("find-transaction.sql");
    private static readonly string s_findDeleted = Files.EmbeddedText.Read("find-deleted.sql");
    private static readonly string s_prepareValues = OwnerFunctions.ReadWith("prepare-values.sql");
    private static readonly string s_mergeValues = Files.EmbeddedText.Read("merge-values.sql");
    private static readonly string s_restoreDeleted = OwnerFunctions.ReadWith("restore-deleted.sql")
        + OwnerFunctions.ReadWith("restore-rights.sql") + Files.EmbeddedText.Read("finish-restore.sql");

    // No trigger runs then, and no foreign key deletes or changes other rows: the tables' owner can make both.
    private const string Start = "SET LOCAL session_replication_role = replica;\nSET LOCAL lock_timeout = '1min';\n";

    private const string ServerNotReloaded =
        "No Zabbix server could be told to read its configuration. It does so by itself, once in CacheUpdateFrequency. "
        + "If the host was deleted less than that time ago, restart the active Zabbix server. Otherwise, problems that "
        + "still exist may not be reported again.";

    private const string ValueTables =
        "SELECT relname FROM pg_class WHERE relnamespace = quote_ident(:'schema')::regnamespace "
        + "AND relkind IN ('r', 'p') AND NOT relispartition "
        + "AND relname IN ('history', 'history_uint', 'history_str', 'history_text', "
        + "'history_log', 'history_bin', 'trends', 'trends_uint')";

    private readonly DeploymentSession _deployment;
    private readonly INode _primary;
    private readonly ZabbixSchema _schema;
    private readonly string _transaction;
    private readonly string _hosts;
    private readonly RunDrill _drill;

    private RestoreHost(
        DeploymentSession deployment, INode primary, ZabbixSchema schema, uint transaction, string? hosts,
        RunDrill drill)
    {
        _deployment = deployment;
        _primary = primary;
        _schema = schema;
        _hosts = hosts is null ? $"the Zabbix hosts that transaction {transaction} deleted" : $"Zabbix host {hosts}";
        _transaction = transaction.ToString(CultureInfo.InvariantCulture);
        _drill = drill;
    }

    private PostgresSettings Server => _deployment.Topology.Postgres!;

    /// <summary>The description for the confirmation prompt.</summary>
    public string Description =>
        $"""
        Bring back {_hosts}, with items, triggers and values
          from: {_drill.Set}, restored and recovered on {_drill.Node.Name}, in a temporary instance; removed afterwards
          into: database {Server.Database} on {_primary.Name}
          Zabbix and PostgreSQL keep running.
        """;

    /// <summary>Finds the transaction, and verifies that a node can make the copy. Changes nothing.</summary>
    /// <exception cref="DrException">
    /// <c>DeletionUnknown</c>, those of <see cref="FindPrimary"/> and <see cref="RunDrill.PrepareAsync"/>.
    /// </exception>
    public static async Task<RestoreHost> PrepareAsync(
        DeploymentSession deployment, HostRequest request, CancellationToken cancellation)
    {
        var (primary, timeline, _, _) = await FindPrimary.RunAsync(deployment, cancellation).ConfigureAwait(false);
        var schema = await FindSchemaAsync(deployment, primary, cancellation).ConfigureAwait(false);
        var (transaction, hosts) = request.Transaction is { } known
            ? (known, null)
            : await FindTransactionAsync(deployment, primary, schema, request.Name!, cancellation)
                .ConfigureAwait(false);
        var copy = request.Copy with
        {
            Target = RecoveryTarget.ToTransaction(transaction, exclusive: true),

            // A timeline that the cluster has left may have a transaction with this number too.
            Timeline = timeline,
            Keep = true,
            Skipped = [PgDrillSubject.Amcheck, PgDrillSubject.Checksums],
        };
        var drill = await RunDrill.PrepareAsync(deployment, copy, cancellation).ConfigureAwait(false);
        return new RestoreHost(deployment, primary, schema, transaction, hosts, drill);
    }

    /// <summary>Brings the hosts back. All of them are there afterwards, or nothing has changed.</summary>
    /// <param name="permit">The user's confirmation.</param>
    /// <param name="progress">Receives the progress.</param>
    /// <param name="messages">Receives warnings.</param>
    /// <param name="cancellation">Ends it. The copy is removed, and production is not changed.</param>
    /// <exception cref="DrException">
    /// <c>ZabbixTablesMissing</c>, and those of <see cref="RunDrill.RunAsync"/> and <see cref="INode"/>.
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
            Rows = restored.Rows,
            Values = restored.Values,
            Transaction = uint.Parse(_transaction, CultureInfo.InvariantCulture),
            Set = drill.Set,
            Node = _primary.Name,
            CopyNode = drill.Node,
            Elapsed = clock.Elapsed,
        };
    }

    private static async Task<ZabbixSchema> FindSchemaAsync(
        DeploymentSession deployment, INode primary, CancellationToken cancellation)
    {
        var server = deployment.Topology.Postgres!;
        return await ZabbixSchema.FindAsync(AskAsync).ConfigureAwait(false)
            ?? throw ZabbixContent.ZabbixTablesMissing(primary, server.Database);

        Task<string> AskAsync(string[] statements) =>
            new PsqlScript("the search for Zabbix's schema", string.Join(";\n", statements))
                .ReadAsync(primary, server, cancellation);
    }

    private static async Task<(uint Number, string? Hosts)> FindTransactionAsync(
        DeploymentSession deployment, INode primary, ZabbixSchema schema, string host, CancellationToken cancellation)
    {
        var find = new PsqlScript(
            "the search in Zabbix's audit log", schema.SetVariable + s_findTransaction, ("host", host));
        var found = await find.ReadAsync(primary, deployment.Topology.Postgres!, cancellation).ConfigureAwait(false);
        return found.Split(' ', 2) switch
        {
            ["exists", var taken] => throw HostErrors.HostExists(primary, host, SafeText.Of(taken)),
            [var number, var hosts] => (uint.Parse(number, CultureInfo.InvariantCulture), SafeText.Of(hosts)),
            _ => throw HostErrors.DeletionUnknown(primary, host),
        };
    }

    private async Task<Restored> LoadAsync(
        DatabaseCopy database, ChangePermit permit, IProgress<OperationProgress>? progress,
        CancellationToken cancellation)
    {
        // The schema may have had another name then.
        var schemas = await database.AskAsync(ZabbixSchema.Query, cancellation).ConfigureAwait(false);
        var then = ZabbixSchema.Parse(schemas.Split('\n')).FirstOrDefault(schema => schema.Oid == _schema.Oid);
        var copy = then?.Owner is { } owner
            ? database with { Role = owner }
            : throw ZabbixContent.ZabbixTablesMissing(database.Node, Server.Database);
        var deleted = await copy.AskAsync(then.SetVariable + s_findDeleted, cancellation, ("xid", _transaction))
            .ConfigureAwait(false);
        var tables = (await copy.AskAsync(then.SetVariable + ValueTables, cancellation).ConfigureAwait(false))
            .Split('\n');

        await WaitForHousekeeper.RunAsync(_deployment, progress, cancellation).ConfigureAwait(false);

        // A recovery run that begins meanwhile is refused.
        var primary = await SharedNode.OfAsync(
            await _deployment.Nodes.ChangingAsync(_primary, permit, cancellation).ConfigureAwait(false), cancellation)
            .ConfigureAwait(false);
        using var transaction = new CopyTransaction(copy, primary, Server, progress);
        await transaction.RunAsync(FillAsync, cancellation).ConfigureAwait(false);
        return JsonSerializer.Deserialize<Restored>(transaction.Answers[^1])! with { Values = transaction.RowsRead };

        // The values first: the configuration needs locks that Zabbix must not wait for long.
        async Task FillAsync(CancellationToken stop)
        {
            await transaction.SendAsync(Start + _schema.SetVariable, stop).ConfigureAwait(false);
            foreach (var table in tables)
            {
                await MergeValuesAsync(transaction, then.Quoted, table, stop).ConfigureAwait(false);
            }

            progress?.Report(new OperationProgress("Restoring the configuration of the hosts"));
            var restore = s_restoreDeleted.Replace("@xid@", _transaction, StringComparison.Ordinal);
            await transaction.SendAsync(ToTable(deleted) + restore, stop).ConfigureAwait(false);
        }
    }

    private async Task MergeValuesAsync(
        CopyTransaction transaction, string schema, string table, CancellationToken cancellation)
    {
        string[] key = table.StartsWith("history", StringComparison.Ordinal)
            ? ["itemid", "clock", "ns"]
            : ["itemid", "clock"];
        var isSame = string.Join(" AND ", key.Select(column => $"there.{column} = came.{column}"));
        var items = $"ARRAY(SELECT itemid FROM {schema}.items WHERE xmax = '{_transaction}')";
        await transaction.SendAsync(For(s_prepareValues), cancellation).ConfigureAwait(false);
        await transaction.CopyAsync(
            $"(SELECT * FROM {schema}.{table} WHERE itemid = ANY ({items}))", "came", cancellation)
            .ConfigureAwait(false);
        var merge = For(s_mergeValues).Replace("@same@", isSame, StringComparison.Ordinal);
        await transaction.SendAsync(merge, cancellation).ConfigureAwait(false);

        string For(string script) => script.Replace("@table@", table, StringComparison.Ordinal);
    }

    // One line for each table of the copy, as JSON. It has passwords and keys. A server may log each statement, but not
    // what COPY reads.
    private static string ToTable(string deleted)
    {
        var rows = deleted.Length == 0 ? "" : deleted.Replace("\\", "\\\\", StringComparison.Ordinal) + "\n";
        return
            $"""
            CREATE TEMP TABLE lines (number int GENERATED ALWAYS AS IDENTITY, line jsonb) ON COMMIT DROP;
            COPY lines (line) FROM STDIN;
            {rows}\.
            CREATE TEMP TABLE deleted ON COMMIT DROP AS
            SELECT number, line->>'Table' AS relname, line->'Rows' AS content,
                to_regclass(format('%I.%I', :'schema', line->>'Table')) AS relation
            FROM lines;

            """;
    }

    private sealed record Restored(IReadOnlyList<string> Hosts, long Rows, long Values, IReadOnlyList<string> Warnings);
}
