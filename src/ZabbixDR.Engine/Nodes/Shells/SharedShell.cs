using ZabbixDR.Engine.Nodes.Processes;

namespace ZabbixDR.Engine.Nodes.Shells;

/// <summary>
/// Runs one user's observing commands on a node in one shell, for as long as the <see cref="SharedReads"/> last. Most
/// of them take less time than an SSH channel, a login shell and sudo need to start.
/// </summary>
internal sealed class SharedShell(INode node, string? user) : IAsyncDisposable
{
    private readonly CancellationTokenSource _end = new();
    private readonly List<RemoteShell> _shells = [];
    private Task<RemoteShell?>? _current;

    /// <summary>Runs a command to its end. Returns null if it must run alone instead.</summary>
    /// <exception cref="DrException">The node cannot be reached.</exception>
    public async Task<INodeProcess?> RunAsync(NodeCommand command, CancellationToken cancellation) =>
        await Current().WaitAsync(cancellation).ConfigureAwait(false) is { } shell
            ? await shell.RunAsync(command, cancellation).ConfigureAwait(false)
            : null;

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync().ConfigureAwait(false);
        await (_current ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(_shells.Select(shell => shell.DisposeAsync().AsTask())).ConfigureAwait(false);
    }

    // A shell that was refused is not asked for again: sudo logs each refusal.
    private Task<RemoteShell?> Current()
    {
        lock (_shells)
        {
            if (_end.IsCancellationRequested)
            {
                return Task.FromResult<RemoteShell?>(null);
            }

            var isOver = _current is null or { IsFaulted: true }
                or { IsCompletedSuccessfully: true, Result.IsRetired: true };
            return isOver ? _current = Task.Run(StartAsync) : _current!;
        }
    }

    private async Task<RemoteShell?> StartAsync()
    {
        try
        {
            var conversation = await node.ConverseAsync(RemoteShell.Starter with { User = user }, _end.Token)
                .ConfigureAwait(false);
            var shell = new RemoteShell(conversation);
            _shells.Add(shell);
            return await shell.Ready.WaitAsync(_end.Token).ConfigureAwait(false) ? shell : null;
        }
        catch (Exception error)
            when (error is DrException lost ? NodeErrors.IsConnectionLost(lost) : error is OperationCanceledException)
        {
            return null;
        }
    }
}
