namespace ZabbixDR.Engine.Postgres;

/// <summary>
/// The state of a PostgreSQL server. A server counts as stopped only with proof: nothing listens at its socket, and no
/// process works on its data. If the query failed for another reason, the state is unknown, and its properties throw
/// that failure. So no step relies on a server that only seemed to be stopped.
/// </summary>
internal sealed class ServerState
{
    private static readonly TimeSpan s_settling = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);

    private readonly PostgresStatus? _status;
    private readonly bool _isStopped;
    private readonly string _evidence;

    private ServerState(
        PostgresStatus? status, bool isStopped, string evidence, DrException? failure, bool isUnknown = false) =>
        (_status, _isStopped, _evidence, Failure, Unknown) =
            (status, isStopped, evidence, failure, isUnknown ? failure : null);

    /// <summary>Why the server did not answer, whether its state is known or not; null if it answered.</summary>
    public DrException? Failure { get; }

    /// <summary>Why the server's state is unknown; null if it is known.</summary>
    public DrException? Unknown { get; }

    /// <summary>The state that the server reports; null if it is stopped or accepts no connections yet.</summary>
    /// <exception cref="DrException">The state is unknown.</exception>
    public PostgresStatus? Status => Unknown is null ? _status : throw Unknown;

    /// <summary>As <see cref="Status"/>, but null if the state is unknown: for a reading that must go on.</summary>
    public PostgresStatus? Answer => _status;

    /// <summary>Whether it accepts writes.</summary>
    /// <exception cref="DrException">The state is unknown.</exception>
    public bool IsWritable => Status is { IsInRecovery: false };

    /// <summary>Whether it is proven to be stopped.</summary>
    /// <exception cref="DrException">The state is unknown.</exception>
    public bool IsStopped => Unknown is null ? _isStopped : throw Unknown;

    /// <summary>Whether it is starting, stopping or recovering, and accepts no connections.</summary>
    public bool IsStarting => Failure?.Id == PostgresErrors.NotAcceptingId;

    /// <summary>The state as a clause for messages.</summary>
    public string Evidence => Unknown is null ? _evidence : $"is unknown: {Unknown.Finding}";

    /// <summary>The state of a server that has answered.</summary>
    public static ServerState Of(PostgresStatus status) =>
        new(status, isStopped: false, status.IsInRecovery ? "takes no writes" : "takes writes", failure: null);

    /// <summary>The state of a server whose query has failed.</summary>
    public static ServerState Of(DrException failure) => failure.Id switch
    {
        PostgresErrors.NotRunningId => new(null, isStopped: true, "is stopped", failure),
        PostgresErrors.NotAcceptingId =>
            new(null, isStopped: false, $"accepts no connection yet ({failure.Finding})", failure),
        _ => new(null, isStopped: false, "", failure, isUnknown: true),
    };

    /// <summary>Queries the server on the node.</summary>
    public static async Task<ServerState> ReadAsync(PostgresClient postgres, INode node, CancellationToken cancellation)
    {
        var (status, failure) = await DrException.TryAsync(() => postgres.GetStatusAsync(node, cancellation))
            .ConfigureAwait(false);
        return failure is null ? Of(status!) : Of(failure);
    }

    /// <summary>
    /// Queries the server on the node. It counts as stopped only if no process works on its data either, because the
    /// socket may be elsewhere. A server that starts or ends has processes without a socket for a moment.
    /// </summary>
    /// <param name="postgres">The PostgreSQL client.</param>
    /// <param name="dataDirectory">The server's data directory.</param>
    /// <exception cref="DrException">Those of <see cref="INode"/>: its processes cannot be listed.</exception>
    public static async Task<ServerState> ReadAsync(
        PostgresClient postgres, INode node, string dataDirectory, CancellationToken cancellation)
    {
        var last = await ReadWithProcessesAsync().ConfigureAwait(false);
        if (last.Processes.Count > 0)
        {
            last = await Poll.UpTo(s_pause).For(s_settling)
                .UntilAsync(ReadWithProcessesAsync, read => read.Processes.Count == 0, cancellation)
                .ConfigureAwait(false);
        }

        return last.Processes.Count == 0
            ? last.State
            : new(null, isStopped: false, "", ServerHidden(node, dataDirectory, last.Processes), isUnknown: true);

        async Task<(ServerState State, IReadOnlyList<string> Processes)> ReadWithProcessesAsync()
        {
            var state = await ReadAsync(postgres, node, cancellation).ConfigureAwait(false);
            return state is { Unknown: null, IsStopped: true }
                ? (state, await ServerProcesses.ListAsync(node, dataDirectory, cancellation).ConfigureAwait(false))
                : (state, []);
        }
    }

    /// <error>PostgreSQL is running on the data directory, but not at the socket in the topology.</error>
    private static DrException ServerHidden(
        INode node, string dataDirectory, IReadOnlyList<string> processes) =>
        DrException.Of(
            DrErrorKind.Precondition,
            node.Name,
            "Checking whether PostgreSQL is running",
            "nothing listens at the socket in the topology, "
                + $"but {processes.Count} PostgreSQL processes are using {dataDirectory}, such as {processes[0]}",
            "Correct postgres.socketDirectory and postgres.port in the topology file. "
                + "If the server has crashed, wait until its processes have exited, or terminate them.");
}
