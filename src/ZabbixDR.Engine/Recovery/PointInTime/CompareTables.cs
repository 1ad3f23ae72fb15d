using System.Text.Json;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Postgres;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>Reads the tables of the recovered server and of the one in use, and compares them.</summary>
internal static class CompareTables
{
    private static readonly TimeSpan s_query = TimeSpan.FromMinutes(1);

    /// <summary>Describes the difference in lines for the user.</summary>
    /// <param name="recovered">The server on the recovered data.</param>
    /// <param name="host">Its node.</param>
    /// <param name="primary">The node of the server in use.</param>
    /// <param name="cancellation">Cancels the operation.</param>
    public static async Task<IReadOnlyList<string>> RunAsync(
        StandaloneServer recovered, IChangingNode host, IChangingNode primary, CancellationToken cancellation)
    {
        var unread = new List<string>();
        var then = await ReadAsync(host, recovered.Reached).ConfigureAwait(false);
        var now = await ReadAsync(primary, recovered.Settings).ConfigureAwait(false);
        return [.. TableDifference.Describe(then, now, recovered.Settings.Database), .. unread.Distinct()];

        async Task<IReadOnlyDictionary<string, string?>> ReadAsync(IChangingNode node, PostgresSettings server)
        {
            var names = await AskAsync(node, server, Psql.MaintenanceDatabase, TableDifference.DatabaseQuery)
                .ConfigureAwait(false);
            var tables = new Dictionary<string, string?>(StringComparer.Ordinal);
            foreach (var database in JsonSerializer.Deserialize<string[]>(names)!)
            {
                // It may accept no connections. That must not prevent a recovery.
                var (answer, failure) = await DrException.TryAsync(
                    () => AskAsync(node, server, database, TableDifference.Query)).ConfigureAwait(false);
                tables[database] = answer;
                unread.AddRange(failure is null ? [] : [$"not compared: database {database} ({failure.Finding})"]);
            }

            return tables;
        }

        async Task<string> AskAsync(IChangingNode node, PostgresSettings server, string database, string query)
        {
            var psql = Psql.Command(server.User, Psql.Arguments(server, database, query)) with { TimeLimit = s_query };
            return (await node.RunAsync(psql, cancellation).ConfigureAwait(false)).Output;
        }
    }
}
