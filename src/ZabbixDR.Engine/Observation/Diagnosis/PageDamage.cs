using System.Globalization;
using System.Text.RegularExpressions;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Observation.Diagnosis;

/// <summary>Which server has pages with a wrong checksum, and in which tables.</summary>
internal static partial class PageDamage
{
    private const int MostNamed = 10;
    private static readonly string s_query = EmbeddedText.Read("name-relation.sql");
    private static readonly TimeSpan s_logged = TimeSpan.FromDays(7);

    /// <summary>
    /// PostgreSQL counts a failure when a query reads the page, and the count outlives a repair. A full backup reads
    /// every page: so a later one without page errors clears the primary, and one with them accuses it.
    /// </summary>
    public static bool IsOn(DeploymentState state, ServerReading server)
    {
        var sets = SetsFrom(state, server);
        var isCounted = server.Facts.Value?.LastChecksumFailure is { } failed && !sets.Exists(
            set => set is { Type: PgBackRestBackupType.Full, HasPageErrors: not true } && set.StartedAt > failed);
        return isCounted || sets is [.., { HasPageErrors: true }];
    }

    /// <summary>A standby that follows, and on which no damage is known; null if there is none.</summary>
    public static ServerReading? FindUndamaged(DeploymentState state) => state.Servers.FirstOrDefault(
        server => server != state.Primary && state.IsFollowing(server) && !IsOn(state, server));

    /// <summary>What is known of the damage on a server.</summary>
    public static string Describe(DeploymentState state, ServerReading server, IReadOnlyList<string> relations)
    {
        var where = relations.Count > 0 ? NameList.Of(relations, MostNamed) : "a table that its log names";
        var found = SetsFrom(state, server) is [.., { HasPageErrors: true } set]
            ? $"the backup {set.Label} has found them"
            : $"{server.Facts.Value!.ChecksumFailures} checksum failures, the last at "
                + $"{server.Facts.Value.LastChecksumFailure:u}";
        return $"{server} has damaged pages in {where} ({found})";
    }

    /// <summary>Names the relations whose files the server's log or the newest backup report.</summary>
    /// <exception cref="DrException">Those of the server.</exception>
    public static async Task<IReadOnlyList<string>> NameAsync(
        DeploymentSession deployment, DeploymentState state, ServerReading server, CancellationToken cancellation)
    {
        var node = deployment.Nodes.Get(server.Name);
        var (logged, _) = await DrException.TryAsync(() => ReadLogAsync(state.Topology, node, cancellation))
            .ConfigureAwait(false);
        var (set, _) = SetsFrom(state, server) is [.., { HasPageErrors: true } newest]
            ? await DrException.TryAsync(() => deployment.PgBackRest.ReadSetAsync(node, newest, cancellation))
                .ConfigureAwait(false)
            : default;
        var files = (logged ?? []).Concat(set?.PageErrorFiles ?? []).Select(file => RelationFile().Match(file))
            .Where(file => file.Success).DistinctBy(file => file.Value).Take(MostNamed);
        var databases = await deployment.Postgres.GetDatabasesAsync(node, cancellation).ConfigureAwait(false);
        var names = new List<string>();
        foreach (var file in files)
        {
            var isOfDatabase = uint.TryParse(file.Groups["database"].Value, CultureInfo.InvariantCulture, out var oid);
            var database = isOfDatabase ? databases.GetValueOrDefault(oid) : null;
            names.Add(database is null ? $"file {file.Value}" : await NameAsync(database, file).ConfigureAwait(false));
        }

        return names;

        async Task<string> NameAsync(string database, Match file)
        {
            var session = await deployment.Postgres.OpenAsync(node, database, cancellation).ConfigureAwait(false);
            await using (session.ConfigureAwait(false))
            {
                string[] values = [$"0{file.Groups["space"].Value}", file.Groups["node"].Value];
                var rows = await session
                    .QueryAsync("Naming a relation", s_query, row => row.SafeString(0), cancellation, values)
                    .ConfigureAwait(false);
                return rows is [var name, ..] ? $"{name} of database {database}" : $"file {file.Value}";
            }
        }
    }

    // The sets of an earlier timeline were taken from another server, or from the data before a recovery.
    private static List<PgBackRestBackup> SetsFrom(DeploymentState state, ServerReading server) =>
        server.Name == state.Primary?.Name && server.Facts.Value is { Status: var status }
            ? [
                .. (state.Backups.Value?.BackupsOf(status.SystemIdentifier) ?? [])
                    .Where(set => set.Timeline == status.Timeline).OrderBy(set => set.StoppedAt),
            ]
            : [];

    private static async Task<List<string>> ReadLogAsync(DrTopology topology, INode node, CancellationToken stop)
    {
        if (topology.Postgres!.MonitorUser is not null)
        {
            return [];
        }

        var log = await ServiceLog.FindAsync(topology, node, NodeRole.Postgres, stop).ConfigureAwait(false);
        return [.. await log.FindLinesAsync(node, "invalid page in block", s_logged, stop).ConfigureAwait(false)];
    }

    [GeneratedRegex(@"(?:(?:base|pg_tblspc/(?<space>\d+)/[^/]+)/(?<database>\d+)|global)/(?<node>\d+)")]
    private static partial Regex RelationFile();
}
