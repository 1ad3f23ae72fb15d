using Renci.SshNet;

namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>A connection to a host. It is made for the first command, and again after it was lost.</summary>
internal sealed class ReconnectingSshClient : IAsyncDisposable
{
    private readonly Func<SshTarget> _target;
    private readonly LoginPenalty _penalty;
    private readonly SemaphoreSlim _connecting = new(1, 1);
    private readonly List<SshConnection> _left = [];
    private SshConnection? _connection;
    private volatile DrException? _failure;

    public ReconnectingSshClient(Func<SshTarget> target, LoginPenalty penalty) =>
        (_target, _penalty) = (target, penalty);

    /// <summary>The connected client.</summary>
    /// <exception cref="DrException">One of <see cref="SshErrors"/>.</exception>
    public async Task<SshClient> ConnectedAsync(CancellationToken cancellation)
    {
        var earlier = _failure;
        await _connecting.WaitAsync(cancellation).ConfigureAwait(false);
        try
        {
            if (_connection is not { Client.IsConnected: true })
            {
                // Commands that waited for the same attempt share its failure. A dead host costs one time limit.
                if (_failure is { } shared && shared != earlier)
                {
                    throw shared;
                }

                _connection?.Dispose();
                _connection = null;
                _connection = await OpenAsync(cancellation).ConfigureAwait(false);
            }

            return _connection.Client;
        }
        catch (DrException failure)
            when (failure.Kind is DrErrorKind.Unreachable or DrErrorKind.Timeout or DrErrorKind.Authentication)
        {
            _failure = failure;
            throw;
        }
        finally
        {
            _connecting.Release();
        }
    }

    /// <summary>
    /// Abandons a connection on which the host did not answer in time, so that the next command gets a new one. A host
    /// that lost its power does not close its connections. After its restart, the old connection stays silent until the
    /// kernel repeats what it had sent, up to two minutes later. Running commands keep the old connection, since the
    /// host may only be slow.
    /// </summary>
    /// <param name="client">The client of that connection.</param>
    /// <param name="cancellation">Ends the wait for another command that is connecting.</param>
    public async Task LeaveAsync(SshClient client, CancellationToken cancellation)
    {
        await _connecting.WaitAsync(cancellation).ConfigureAwait(false);
        if (_connection?.Client == client)
        {
            _left.Add(_connection);
            _connection = null;
        }

        _connecting.Release();
    }

    /// <inheritdoc cref="SshConnection.FirstHop"/>
    public SshClient FirstHopOf(SshClient client) =>
        _connection is { } current && current.Client == client ? current.FirstHop : client;

    public async ValueTask DisposeAsync()
    {
        await _connecting.WaitAsync().ConfigureAwait(false);
        _connection?.Dispose();
        _connection = null;
        _left.ForEach(connection => connection.Dispose());
        _connecting.Dispose();
    }

    private async Task<SshConnection> OpenAsync(CancellationToken cancellation)
    {
        if (_penalty.StandingRefusal is { } standing)
        {
            throw standing;
        }

        try
        {
            return await SshConnection.OpenAsync(_target(), cancellation).ConfigureAwait(false);
        }
        catch (DrException refusal) when (SshErrors.IsLoginRefused(refusal))
        {
            _penalty.Add(refusal);
            throw;
        }
    }
}
