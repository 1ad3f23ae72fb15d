using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Targets.Transactions;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo;

/// <summary>Writes rows from a copy of the database to Zabbix's tables on the primary, while Zabbix runs.</summary>
/// <param name="Primary">The node of the primary.</param>
/// <param name="Lsn">Its position in the WAL when it was found.</param>
/// <param name="Schema">Zabbix's schema there.</param>
internal sealed record ZabbixWriter(
    DeploymentSession Deployment, INode Primary, int Timeline, PgLsn Lsn, ZabbixSchema Schema)
{
    public ZabbixTables Tables => new(Server.Database, Schema.Name);

    public PostgresSettings Server => Deployment.Topology.Postgres!;

    /// <summary>Finds the primary and the schema. Changes nothing.</summary>
    /// <exception cref="DrException">
    /// <c>ZabbixTablesMissing</c>, <c>ZabbixVersionUnknown</c>, and those of <see cref="FindPrimary"/>.
    /// </exception>
    public static async Task<ZabbixWriter> FindAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var (primary, timeline, lsn, _) = await FindPrimary.ForWriteAsync(deployment, cancellation)
            .ConfigureAwait(false);
        var server = deployment.Topology.Postgres!;
        var schema = await ZabbixSchema.RequireAsync(primary, server, cancellation).ConfigureAwait(false);
        const string Instead = "Or use Restore-PgTable with -NewName, or Restore-PgPointInTime.";
        await ZabbixVersion.RequireKnownAsync(deployment.Postgres, primary, Instead, cancellation)
            .ConfigureAwait(false);
        return new ZabbixWriter(deployment, primary, timeline, lsn, schema);
    }

    /// <summary>Refuses before a copy is made what the transaction checks again, while the tables are locked.</summary>
    /// <exception cref="DrException"><c>HostTablesRunFunctions</c>.</exception>
    public async Task RequireSafeAsync(CancellationToken cancellation)
    {
        const string Title = "the check of Zabbix's tables";
        var values = await ReadValueTablesAsync(cancellation).ConfigureAwait(false);
        var tables = TableKinds.Usual.Concat(values.Select(table => table.Name))
            .Select(table => $"{Schema.Quoted}.{table}");
        var script = OwnerFunctions.ChunkRefusal + OwnerFunctions.Script;
        var functions = await new Psql(Server) { Variables = [("tables", JsonSerializer.Serialize(tables))] }
            .WithScript(Title, script).ReadAsync(Primary, cancellation).ConfigureAwait(false);
        if (functions.Length > 0)
        {
            throw HostErrors.HostTablesRunFunctions(Primary, functions.ReplaceLineEndings(", "));
        }
    }

    public Task<IReadOnlyList<ValueTable>> ReadValueTablesAsync(CancellationToken cancellation) =>
        ValueTables.ReadAsync(Primary, Server, Schema, cancellation);

    /// <summary>Runs a query for one column of text, as the owner of the tables.</summary>
    public Task<IReadOnlyList<string>> SelectAsync(string query, CancellationToken cancellation) =>
        new OwnerQuery(Primary, Server, Schema).SelectAsync(query, cancellation);

    /// <summary>Makes a transaction on the primary. A recovery run that begins during it is refused.</summary>
    public async Task<CopyTransaction> OpenAsync(
        TimeSpan timeLimit, Operation operation, CancellationToken cancellation) =>
        new(await ShareAsync(operation, cancellation).ConfigureAwait(false), Server, timeLimit, operation.Progress);

    /// <summary>The primary's node for changes. A recovery run that begins during one of them is refused.</summary>
    public async Task<IChangingNode> ShareAsync(Operation operation, CancellationToken cancellation)
    {
        var node = await Deployment.Nodes.UntrackedAsync(Primary, operation.Permit, cancellation).ConfigureAwait(false);
        return await SharedNode.OfAsync(node, cancellation).ConfigureAwait(false);
    }
}
