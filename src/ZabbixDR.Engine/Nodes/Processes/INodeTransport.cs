namespace ZabbixDR.Engine.Nodes.Processes;

/// <summary>Starts programs on a node. Users, time limits and errors are the caller's task.</summary>
internal interface INodeTransport : IAsyncDisposable
{
    /// <summary>The user that programs run as.</summary>
    /// <exception cref="DrException">ssh_config, which may name the user, is invalid.</exception>
    string LoginUser { get; }

    /// <summary>What the login shell printed before the last program; empty if nothing, or without a login.</summary>
    string LoginOutput => "";

    /// <summary>Whether a program and its arguments are short enough to be started this way.</summary>
    bool Fits(IReadOnlyList<string> arguments) => ExecLimit.Allows(arguments);

    /// <summary>Does this machine's own work for a login, which must not count against a node's time limit.</summary>
    Task PrepareAsync(CancellationToken cancellation) => Task.CompletedTask;

    /// <summary>Sets what frees a channel when the node admits no further one.</summary>
    void WhenFull(Action makeRoom)
    {
    }

    /// <summary>Gives up the connection for commands if the host no longer acknowledges its packets.</summary>
    /// <exception cref="DrException"><c>NodeTimedOut</c>.</exception>
    Task ThrowIfSilentAsync() => Task.CompletedTask;

    /// <summary>Starts a program. Its standard input stays open until we close it or the connection ends.</summary>
    /// <param name="arguments">The program and its arguments.</param>
    /// <param name="use">What the channel is used for.</param>
    /// <param name="cancellation">Ends the wait for the connection.</param>
    Task<INodeProcess> StartAsync(IReadOnlyList<string> arguments, ChannelUse use, CancellationToken cancellation);
}
