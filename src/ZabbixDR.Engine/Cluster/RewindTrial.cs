using System.Text.RegularExpressions;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Patroni.Documents;
using ZabbixDR.Engine.Postgres;

namespace ZabbixDR.Engine.Cluster;

/// <summary>Tries what Patroni needs to rewind a server from another one (patroni/postgresql/rewind.py).</summary>
internal static partial class RewindTrial
{
    // Data checksums and Patroni's wal_log_hints are the same on all members. pg_rewind's manual lists the functions.
    private const string Query =
        """
        SELECT 'on' IN (current_setting('data_checksums'), current_setting('wal_log_hints')),
            bool_and(has_function_privilege(name, 'EXECUTE'))
        FROM unnest(ARRAY['pg_ls_dir(text,bool,bool)', 'pg_stat_file(text,bool)', 'pg_read_binary_file(text)',
            'pg_read_binary_file(text,int8,int8,bool)']) name
        """;

    private static readonly string[] s_options =
    [
        "password", "sslmode", "sslcert", "sslkey", "sslrootcert", "sslcrl", "sslcrldir", "gssencmode",
        "channel_binding",
    ];

    /// <summary>Why Patroni cannot rewind a server; null if it can. Changes nothing.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="node">The server that would be rewound.</param>
    /// <param name="source">The running member that it would be rewound from.</param>
    /// <param name="cancellation">Cancels the operation.</param>
    /// <exception cref="DrException"><c>RewindUntried</c>, and those of Patroni and of the node.</exception>
    public static async Task<string?> FindObstacleAsync(
        DeploymentSession deployment, INode node, PatroniMember source, CancellationToken cancellation)
    {
        var own = await PatroniOnNode.ReadAsync(deployment.Topology, node, cancellation).ConfigureAwait(false)
            ?? throw RewindUntried(node, "Patroni's configuration file was not found");
        var shared = await deployment.Patroni.GetConfigurationAsync(node, cancellation).ConfigureAwait(false);
        var isUsed = own.Text("postgresql", "use_pg_rewind") ?? shared["postgresql"]?["use_pg_rewind"]?.ToString();
        if (!PatroniWords.IsTrue(isUsed))
        {
            return "use_pg_rewind is off";
        }

        var login = Login(deployment.Topology.Postgres!, own, source);
        var answer = await node.RunAsync(login, cancellation).ConfigureAwait(false);
        var failure = $"the rewind login to {source.Name} fails: {answer.Error.Trim().Split('\n')[0]}";
        return answer.Output.Trim().Split('|') switch
        {
            ["t", "t"] => null,
            ["f", _] => "the database has neither data checksums nor wal_log_hints",
            [_, "f"] => "the rewind user may not execute pg_ls_dir, pg_stat_file and pg_read_binary_file",
            _ => Refusal().IsMatch(failure) ? failure : throw RewindUntried(node, failure),
        };
    }

    private static ObservingCommand Login(PostgresSettings postgres, PatroniOnNode own, PatroniMember source)
    {
        // Variables such as PATRONI_REWIND_USERNAME come first.
        string? Of(string user, string key) =>
            own.Text(user, key) ?? own.Text("postgresql", "authentication", user, key);
        var user = Of("rewind", "username") is null ? "superuser" : "rewind";
        var variables = s_options.Where(key => Of(user, key) is { Length: > 0 }).ToDictionary(
            key => $"PG{key.Replace("_", "", StringComparison.Ordinal).ToUpperInvariant()}",
            key => new Secret(Of(user, key)!.Split('\n')[0]));
        var database = own.Text("postgresql", "database") ?? Psql.MaintenanceDatabase;
        return new ObservingCommand(
            "psql", "-XAtqw", $"--host={source.Host}", $"--port={source.Port}",
            $"--username={Of(user, "username") ?? postgres.User}",
            "-d", $"{Psql.Connection(postgres, database)} connect_timeout=10", "-c", Query)
        {
            User = postgres.User,
            Environment = variables,
            AcceptedExitCodes = [0, 2],
            Title = $"the rewind login to {source.Name}",
        };
    }

    // Anything else may pass, such as a timeout or too many clients.
    [GeneratedRegex("pg_hba|authentication failed|no password supplied|FATAL: .*(not exist|not permitted|denied)")]
    private static partial Regex Refusal();

    /// <error>The login for pg_rewind could not be tested.</error>
    private static DrException RewindUntried(INode node, string why) => DrException.Of(
        DrErrorKind.Remote,
        node.Name,
        "Trying the rewind login",
        why,
        "Check Patroni's configuration on that node, and its connection to the other servers.");
}
