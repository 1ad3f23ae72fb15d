using System.Buffers.Binary;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>The databases beside Zabbix's. A recovery takes the whole instance back, and so them too.</summary>
/// <param name="Names">Their names; null if they could not be listed.</param>
internal sealed record OtherDatabases(IReadOnlyList<string>? Names) : ErrorCause
{
    private const uint FirstUserOid = 16384;
    private const int NameLength = 64;

    // Each instance has the database postgres. It matters only if somebody has made a table of their own there.
    private const string Query =
        "SELECT coalesce(json_agg(datname), '[]') FROM pg_database WHERE NOT datistemplate "
        + "AND (datname <> current_database() OR EXISTS ("
        + "SELECT FROM pg_class own WHERE oid >= 16384 AND relkind = 'r' AND relpersistence <> 't' AND NOT EXISTS ("
        + "SELECT FROM pg_depend WHERE classid = own.tableoid AND objid = own.oid AND deptype = 'e')))";

    public static OtherDatabases None { get; } = new([]);

    /// <summary>The words to append to a loss; empty if the instance has no other database.</summary>
    public string Describe() => Names switch
    {
        null => "; the same applies to any other database of this instance: they could not be listed",
        [] => "",
        _ => $"; the same applies to the other databases of this instance: {string.Join(", ", Names)}",
    };

    /// <exception cref="DrException"><c>OtherDatabasesAffected</c>.</exception>
    public void RequireConsent(bool undoesCommits, PointInTimeRequest request)
    {
        if (undoesCommits && Names?.Except(request.RolledBackDatabases ?? []).ToList() is [_, ..] unnamed)
        {
            throw OtherDatabasesAffected(unnamed, request with { RolledBackDatabases = Names }).CausedBy(this);
        }
    }

    /// <summary>How to get their later data, which stays in the archive of the timeline that is left.</summary>
    public IEnumerable<string> ToDo(int timeline) => Names is not [_, ..] ? [] :
    [
        $"These databases went back too: {string.Join(", ", Names)}. To get their later data, dump it from a copy of "
            + "the old state before its backups expire: "
            + $"Invoke-PgRestoreDrill -Latest -TargetTimeline {timeline} -Keep",
    ];

    public static async Task<OtherDatabases> ReadAsync(
        DeploymentSession deployment, RecoveryFacts facts, CancellationToken cancellation)
    {
        // The damage that is to be undone may be in the catalog, so no failure here prevents the recovery.
        var postgres = deployment.Topology.Postgres!;
        var answers = await Task.WhenAll(facts.Servers.Where(server => server.Status is not null).Select(
            server => DrException.TryAsync(() => Psql.OnCluster(postgres, Query).ReadAsync(server.Node, cancellation))))
            .ConfigureAwait(false);
        var names = answers.Select(answer => answer.Value).OfType<string>().ToList() is [_, ..] lists
            ? [.. lists.SelectMany(list => JsonSerializer.Deserialize<string[]>(list)!)]
            : await ReadFilesAsync(deployment, facts, cancellation).ConfigureAwait(false);
        var others = names?.Except([postgres.Database]).Select(name => SafeText.Of(name));
        return new(others?.Order(StringComparer.Ordinal).ToList());
    }

    /// <error>The recovery would also undo the commits of other databases in the instance.</error>
    private static DrException OtherDatabasesAffected(List<string> names, PointInTimeRequest accepting) =>
        DrException.Refusal(
            DrErrorKind.Precondition,
            null,
            "Planning the recovery",
            $"it would also undo all later commits in the other databases of this instance: {string.Join(", ", names)}",
            "Undo-ZabbixChange, Restore-ZabbixHost and Restore-PgTable leave them alone. To roll them back too: "
                + $"{accepting.Command()}");

    /// <summary>Searches the file of pg_database, whose rows begin with the OID and the name.</summary>
    private static string? NameIn(ReadOnlySpan<byte> catalog, uint oid)
    {
        for (var at = catalog.Length - sizeof(uint) - NameLength; at >= 0; at--)
        {
            if (BinaryPrimitives.ReadUInt32LittleEndian(catalog[at..]) == oid
                && catalog.Slice(at + sizeof(uint), NameLength).TrimEnd((byte)0) is { Length: > 0 } name
                && !name.Contains((byte)0))
            {
                return Encoding.UTF8.GetString(name);
            }
        }

        return null;
    }

    // The backup names its databases. One that is newer has a folder in the data directory, if that still exists.
    private static async Task<string[]?> ReadFilesAsync(
        DeploymentSession deployment, RecoveryFacts facts, CancellationToken cancellation)
    {
        var (backedUp, _) = await DrException.TryAsync(
            () => deployment.PgBackRest.DatabasesOfAsync(facts.Servers[0].Node, facts.Path.Set, cancellation))
            .ConfigureAwait(false);
        var names = backedUp?.ToDictionary(one => one.Oid, one => one.Name);
        foreach (var (node, _, data, _, _, _) in facts.Servers)
        {
            var (folders, _) = await DrException
                .TryAsync(() => NodeFiles.NamesAsync(node, $"{data}/base", cancellation))
                .ConfigureAwait(false);

            // pg_database has this file until somebody rewrites it with VACUUM FULL.
            var (catalog, _) = await DrException
                .TryAsync(() => NodeFiles.ReadAsync(node, $"{data}/global/1262", 16 << 20, cancellation))
                .ConfigureAwait(false);
            foreach (var folder in folders ?? [])
            {
                if (uint.TryParse(folder, CultureInfo.InvariantCulture, out var oid) && oid >= FirstUserOid)
                {
                    (names ??= []).TryAdd(oid, NameIn(catalog, oid) ?? $"the one with OID {oid}");
                }
            }
        }

        return names?.Values.Except([Psql.MaintenanceDatabase, "template0", "template1"]).ToArray();
    }
}
