namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>
/// Maps the files of relations to their names with the catalogs of a server. The catalog of a database is read when it
/// is first needed.
/// </summary>
/// <param name="databases">
/// The server's databases, by OID; empty if no server answers, and then no file has a name.
/// </param>
/// <param name="read">Reads the relations of a database.</param>
/// <param name="older">
/// The catalogs of a server at an earlier point in time, for files without a name here; null for none.
/// </param>
internal sealed class RelationNames(
    IReadOnlyDictionary<uint, string> databases,
    Func<string, CancellationToken, Task<IReadOnlyList<PgRelation>>> read,
    RelationNames? older = null)
{
    // PG_PUBLIC_NAMESPACE (pg_namespace.dat).
    private const uint PublicSchema = 2200;

    private readonly HashSet<uint> _read = [];
    private readonly Dictionary<(uint Database, uint Oid), string> _schemas = [];
    private readonly Dictionary<RelationFile, PgRelation> _byFile = [];
    private readonly Dictionary<(uint Database, uint Schema, string Name), PgRelation> _byName = [];
    private readonly Dictionary<(uint Database, uint Oid), PgRelation> _byOid = [];

    /// <summary>Opens the catalogs of a node's server.</summary>
    /// <param name="client">The PostgreSQL client.</param>
    /// <param name="older">The catalogs of a server at an earlier point in time; null for none.</param>
    /// <param name="messages">Receives a warning if a catalog cannot be read.</param>
    public static async Task<RelationNames> OpenAsync(
        PostgresClient client, INode node, RelationNames? older, IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        return new RelationNames(
            await OrNothingAsync(() => client.GetDatabasesAsync(node, cancellation), new Dictionary<uint, string>())
                .ConfigureAwait(false),
            (database, token) => OrNothingAsync(() => RelationCatalog.ReadAsync(client, node, database, token), []),
            older);

        async Task<T> OrNothingAsync<T>(Func<Task<T>> ask, T nothing)
            where T : class
        {
            var (answer, failure) = await DrException.TryAsync(ask).ConfigureAwait(false);
            if (failure is not null)
            {
                messages?.Report(new OperationMessage(
                    IsWarning: true, $"Relations are shown with file numbers instead of names: {failure.Message}"));
            }

            return answer ?? nothing;
        }
    }

    /// <summary>
    /// Opens the catalogs of the instance that a drill kept. A missing instance is an error, because the user asked for
    /// its names.
    /// </summary>
    /// <exception cref="DrException"><c>InstanceNotKept</c>, and those of <see cref="PostgresClient"/>.</exception>
    public static async Task<RelationNames> OfAsync(
        PgRestoreDrill drill, PostgresSettings settings, NodeSet nodes, CancellationToken cancellation)
    {
        var node = drill.KeptDirectory is null ? throw InstanceNotKept(drill) : nodes.Get(drill.Node);
        var socket = StandaloneServer.FolderOf(drill.Id);
        var client = new PostgresClient(settings with { SocketDirectory = socket, MonitorUser = null });
        return new RelationNames(
            await client.GetDatabasesAsync(node, cancellation).ConfigureAwait(false),
            (database, token) => RelationCatalog.ReadAsync(client, node, database, token));
    }

    /// <summary>The name of the file's database; its OID if the database does not exist any more.</summary>
    public string Database(RelationFile file) =>
        databases.GetValueOrDefault(file.Database) ?? older?.Database(file) ?? $"{file.Database}";

    /// <summary>Reads the catalogs that contain the names of these files.</summary>
    public async Task PrepareAsync(IReadOnlyList<RelationFile> files, CancellationToken cancellation)
    {
        foreach (var database in files.Where(file => !file.IsInitial).Select(file => file.Database))
        {
            if (_read.Add(database) && databases.TryGetValue(database, out var name))
            {
                foreach (var relation in await read(name, cancellation).ConfigureAwait(false))
                {
                    _byFile[new RelationFile(relation.Tablespace, database, relation.FileNode)] = relation;
                    _byOid[(database, relation.Oid)] = relation;
                    _byName[(database, relation.SchemaOid, relation.Name)] = relation;
                    _schemas[(database, relation.SchemaOid)] = relation.Schema;
                }
            }
        }

        if (older is not null)
        {
            await older.PrepareAsync(files, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>The present files of some relations of a database; none if no server answers.</summary>
    public async Task<List<RelationFile>> FilesAsync(string database, uint[] oids, CancellationToken cancellation)
    {
        var own = databases.FirstOrDefault(one => one.Value == database).Key;
        await PrepareAsync([new(0, own, uint.MaxValue)], cancellation).ConfigureAwait(false);
        return [.. _byFile.Keys.Where(file => file.Database == own && oids.Contains(_byFile[file].Oid))];
    }

    /// <summary>
    /// The relation that has the file now, or had it at the earlier point in time; null if there is none.
    /// </summary>
    public PgRelation? Find(RelationFile file) => _byFile.GetValueOrDefault(file) ?? older?.Find(file);

    /// <summary>The relation that has the OID now, or had it at the earlier point in time; null if none.</summary>
    public PgRelation? Find(uint database, uint oid) =>
        _byOid.GetValueOrDefault((database, oid)) ?? older?.Find(database, oid);

    /// <summary>The table that has this name now; null if there is none.</summary>
    public PgRelation? Find(uint database, uint schema, string name) =>
        _byName.GetValueOrDefault((database, schema, name));

    /// <summary>The name of a schema; its OID if it has no relation any more.</summary>
    public string Schema(uint database, uint oid) =>
        _schemas.GetValueOrDefault((database, oid), oid == PublicSchema ? "public" : $"{oid}");

    /// <summary>The topmost parent of a table, or the table itself; null if the OID is no table's.</summary>
    public PgRelation? Root(uint database, uint oid)
    {
        // Two catalogs of different times could form a circle.
        const int Deepest = 32;
        var table = Find(database, oid) is { Kind: 'r' or 'p' } found ? found : null;
        for (var level = 0; level < Deepest && table is { Parent: not 0 }; level++)
        {
            table = Find(database, table.Parent);
        }

        return table;
    }

    /// <error>The drill in -NamesFrom ran without -Keep.</error>
    private static DrException InstanceNotKept(PgRestoreDrill drill) => DrException.Of(
        DrErrorKind.InvalidInput,
        drill.Node,
        $"Reading relation names from the drill {drill.Id}",
        "its instance was not kept",
        "Run Invoke-PgRestoreDrill with -Keep, and with a target before the transactions that you search for.");
}
