using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Runs.Prerequisites;
using ZabbixDR.Engine.Runs.Waits;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>A step that uses the server which the run itself starts on the restored data.</summary>
internal abstract record StandaloneServerStep : NodeStep
{
    private QueriedServer? _recovered;

    public required StandaloneServer Server { get; init; }

    /// <summary>The server, for SQL.</summary>
    protected QueriedServer Recovered => _recovered ??= new(Changed, Server.Reached, IsCopy: true);

    public override IEnumerable<Prerequisite> Needs() =>
        [
            new ProgramNeeded(Node!, Server.Settings.User, $"{Server.BinDirectory}/postgres"),
            new ProgramNeeded(Node!, Server.Settings.User, $"{Server.BinDirectory}/pg_controldata"),
        ];

    public override IEnumerable<AwaitedService> Awaits() => [];

    /// <summary>
    /// Waits until the server accepts connections. Starts it if a reboot of the node has stopped it: it then recovers
    /// from its own WAL to the same state.
    /// </summary>
    /// <exception cref="DrException"><c>ServerEnded</c>, and those of the node.</exception>
    protected async Task EnsureAsync(CancellationToken cancellation)
    {
        // At a later target, it may have other databases.
        _recovered = null;
        if (await Server.AnswersAtTargetAsync(Seen, cancellation).ConfigureAwait(false))
        {
            return;
        }

        var (reading, log) = await Server.LookAsync(Seen, cancellation).ConfigureAwait(false);
        if (log.RanOutOfSpace)
        {
            throw ServerEnded(reading.State, log);
        }

        if (reading.State == UnitState.Running && log.IsAtTarget)
        {
            return;
        }

        (reading, log) = await Server.RecoverAsync(Changed, Seen, _ => { }, cancellation).ConfigureAwait(false);
        if (!log.IsAtTarget)
        {
            throw ServerEnded(reading.State, log);
        }
    }

    /// <summary>Finds Zabbix's schema in the recovered database; null if there is none.</summary>
    protected Task<ZabbixSchema?> FindSchemaAsync(TimeSpan limit, CancellationToken cancellation) =>
        ZabbixSchema.FindAsync(
            statements => Server.AskAsync(Changed, Server.Settings.Database, limit, cancellation, statements));

    /// <summary>The error for a server that does not accept connections.</summary>
    protected DrException ServerEnded(UnitState state, RecoveryLog log) =>
        log.RanOutOfSpace ? PointInTimeErrors.CopyTooLarge(Node, What, Server.Leaves!) : ServerFailed(state, log);

    /// <error>PostgreSQL exited after it was started without Patroni.</error>
    private DrException ServerFailed(UnitState state, RecoveryLog log) => DrException.Of(
        DrErrorKind.Remote,
        Node,
        "Starting PostgreSQL outside the service",
        $"it exited ({state})" + (log.Fatal is { } fatal ? $": {fatal}" : ""),
        $"Its output is in /var/lib/zabbixdr/units/{Server.Unit}/output.").CausedBy(log.Cause);
}
