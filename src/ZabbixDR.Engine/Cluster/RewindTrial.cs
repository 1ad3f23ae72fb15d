using ZabbixDR.Engine.Patroni.Documents;

namespace ZabbixDR.Engine.Cluster;

/// <summary>Tries what Patroni needs to rewind a server from another one (patroni/postgresql/rewind.py).</summary>
internal static class RewindTrial
{
    // Data checksums and Patroni's wal_log_hints are the same on all members. pg_rewind's manual lists the functions.
    private const string Query =
        """
        SELECT 'on' IN (current_setting('data_checksums'), current_setting('wal_log_hints')),
            bool_and(has_function_privilege(name, 'EXECUTE'))
        FROM unnest(ARRAY['pg_ls_dir(text,bool,bool)', 'pg_stat_file(text,bool)', 'pg_read_binary_file(text)',
            'pg_read_binary_file(text,int8,int8,bool)']) name
        """;

    /// <summary>Why Patroni cannot rewind a server; null if it can. Changes nothing.</summary>
    /// <param name="node">The server that would be rewound.</param>
    /// <param name="source">The running member that it would be rewound from.</param>
    /// <exception cref="DrException"><c>RewindUntried</c>, and those of Patroni and of the node.</exception>
    public static async Task<string?> FindObstacleAsync(
        DeploymentSession deployment, INode node, PatroniMember source, CancellationToken cancellation)
    {
        var own = await deployment.SettingsOf(node, cancellation).PatroniAsync().ConfigureAwait(false)
            ?? throw RewindUntried(node, "Patroni's configuration file was not found");
        var shared = await deployment.Patroni.GetConfigurationAsync(node, cancellation).ConfigureAwait(false);
        var isUsed = own.Text("postgresql", "use_pg_rewind") ?? shared["postgresql"]?["use_pg_rewind"]?.ToString();
        if (!PatroniWords.IsTrue(isUsed))
        {
            return "use_pg_rewind is off";
        }

        var postgres = deployment.Topology.Postgres!;
        var user = PatroniLogins.Setting(own, "rewind", "username") is null ? "superuser" : "rewind";
        var address = new DatabaseAddress(source.Host ?? source.Name, source.Port ?? postgres.Port);
        var result = await PatroniLogins.Of(own, user, address, PatroniLogins.Database(postgres, own))
            .TryAsync(node, Query, cancellation).ConfigureAwait(false);
        var failure = $"the rewind login to {source.Name} fails: {result.Text}";
        return result.Text.Split('|') switch
        {
            ["t", "t"] => null,
            ["f", _] => "the database has neither data checksums nor wal_log_hints",
            [_, "f"] => "the rewind user lacks EXECUTE on pg_ls_dir, pg_stat_file and pg_read_binary_file",
            _ => result.Outcome == LoginOutcome.Refused ? failure : throw RewindUntried(node, failure),
        };
    }

    /// <error>The login for pg_rewind could not be tested.</error>
    private static DrException RewindUntried(INode node, string why) => DrException.Of(
        DrErrorKind.Remote,
        node.Name,
        "Testing the rewind login",
        why,
        "Check Patroni's configuration on that node, and its connection to the other servers.");
}
