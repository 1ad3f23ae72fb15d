namespace ZabbixDR.Engine.Runs.Prerequisites;

/// <summary>
/// A single server can read its configuration. It keeps running with a file that was edited wrongly, and then does not
/// come up after its next stop.
/// </summary>
internal sealed record ServerStartNeeded(string Node) : Prerequisite(Node)
{
    private const int Refused = 3;

    // The column error also has notes about lines that the server accepts. Only a line that it refuses has no type.
    private const string HbaErrors =
        "SELECT format('line %s of %s: %s', line_number, coalesce(to_jsonb(rules) ->> 'file_name', 'pg_hba.conf'), "
        + "coalesce(error, 'it is not valid')) FROM pg_hba_file_rules rules WHERE type IS NULL";

    private static readonly string s_script = NodeScript.Read("check-start.sh");

    public override async Task TryAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var (node, postgres) = (deployment.Nodes.Get(Node!), deployment.Topology.Postgres!);
        var paths = await deployment.SettingsOf(node, cancellation).PathsAsync().ConfigureAwait(false);
        var query = Psql.ForReading(Psql.OnCluster(postgres, HbaErrors).Arguments);
        string[] folders = [paths.PostgresBinDirectory!, paths.PostgresConfigDirectory!, paths.PostgresDataDirectory!];
        var check = new ObservingCommand("sh", ["-c", s_script, "zabbixdr", .. folders, Psql.Program, .. query])
        {
            User = postgres.User,
            Title = "a script that lets PostgreSQL read its configuration",
            AcceptedExitCodes = [0, Refused],
        };
        if (await node.RunAsync(check, cancellation).ConfigureAwait(false) is { ExitCode: Refused } refusal)
        {
            throw ServerCannotStart(string.Join("; ", refusal.Lines.Where(line => line.Length > 0)));
        }
    }

    /// <error>PostgreSQL would not come up after its stop, because of an error in its configuration.</error>
    private DrException ServerCannotStart(string finding) => DrException.Refusal(
        DrErrorKind.Precondition,
        Node,
        "Checking that PostgreSQL can start",
        finding,
        "Correct this, and run the command again. Compare-DrConfiguration shows how the files "
            + "differ from the configuration archive.");
}
