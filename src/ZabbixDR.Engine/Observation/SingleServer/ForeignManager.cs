namespace ZabbixDR.Engine.Observation.SingleServer;

/// <summary>
/// A high-availability program that manages PostgreSQL's data. It would answer a stop with a failover, or start the
/// old data beside the recovered one. So such a server is never treated as a single server.
/// </summary>
/// <param name="Program">Patroni, repmgr, pg_auto_failover or Pacemaker.</param>
/// <param name="Evidence">The file that shows it.</param>
internal sealed record ForeignManager(string Program, string Evidence)
{
    private const string Pacemaker = "Pacemaker";
    private const string PacemakerFile = "/var/lib/pacemaker/cib/cib.xml";

    // The agents of ClusterLabs and of PAF, and a unit that Pacemaker runs as a systemd or service resource.
    private const string PacemakerResource = "<primitive [^>]*type=\"(pgsql|pgsqlms|postgresql[^\"]*)\"";

    private static readonly string s_script = NodeScript.Read("find-manager.sh");

    public UnsupportedLayout Layout => new(
        $"{Program} manages this PostgreSQL server, as {Evidence} shows",
        Program == "Patroni"
            ? "Describe the whole cluster instead: New-DrTopology discovers it. If that program was permanently "
                + "removed, delete that file."
            : $"ZabbixDR does not support {Program}, which would interfere with a recovery. If it was "
                + "permanently removed, delete its settings from that file.");

    /// <summary>Looks for a manager in the node's files; null if there is none.</summary>
    /// <param name="node">The server's node.</param>
    /// <param name="data">The data directory.</param>
    /// <param name="config">The directory of postgresql.conf.</param>
    /// <param name="user">The user that owns the server.</param>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<ForeignManager?> FindAsync(
        INode node, string data, string config, string user, CancellationToken cancellation)
    {
        var search = new ObservingCommand("sh", "-c", s_script, "zabbixdr", data, config)
        {
            IsQuick = true,
            User = user,
            Title = "a script that looks for a program that manages PostgreSQL",
        };
        var printed = await node.RunAsync(search, cancellation).ConfigureAwait(false);
        return SafeText.Of(printed.Output.Trim()).Split(' ', 2) switch
        {
            [var program, var file] => new(program, file),
            [Pacemaker] when await IsResourceAsync(node, cancellation).ConfigureAwait(false) =>
                new(Pacemaker, PacemakerFile),
            _ => null,
        };
    }

    /// <summary>The error that refuses the server.</summary>
    public DrException Refusal(string node) => ServerManagedElsewhere(node, Layout);

    // grep ends with 2 if Pacemaker is installed, but was never started.
    private static async Task<bool> IsResourceAsync(INode node, CancellationToken cancellation)
    {
        var search = new ObservingCommand("grep", "-qsE", PacemakerResource, PacemakerFile)
        {
            User = "hacluster",
            AcceptedExitCodes = [0, 1, 2],
        };
        return (await node.RunAsync(search, cancellation).ConfigureAwait(false)).ExitCode == 0;
    }

    /// <error>A high-availability program manages the server that the topology declares as a single server.</error>
    private static DrException ServerManagedElsewhere(string node, UnsupportedLayout layout) => DrException.Refusal(
        DrErrorKind.Precondition,
        node,
        "Verifying that PostgreSQL is a single server",
        layout.Reason,
        layout.Remedy);
}
