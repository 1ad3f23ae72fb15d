using ZabbixDR.Engine.Nodes.Processes;

namespace ZabbixDR.Engine.Nodes.Shells;

/// <summary>
/// Runs a node's observing commands in one shell for each user. Most of them take less time than an SSH channel, a
/// login shell and sudo need to start.
/// </summary>
internal sealed class SharedShells(INode node, INodeTransport transport) : IAsyncDisposable
{
    private readonly Dictionary<string, RemoteShell> _current = new(StringComparer.Ordinal);
    private readonly List<RemoteShell> _open = [];

    /// <summary>Runs a command to its end. Returns null if it must run alone instead.</summary>
    /// <exception cref="DrException">The node cannot be reached.</exception>
    public async Task<INodeProcess?> RunAsync(NodeCommand command, string? user, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        try
        {
            return await ShellOf(user).RunAsync(command, cancellation).ConfigureAwait(false);
        }
        catch (DrException lost) when (NodeErrors.IsConnectionLost(lost))
        {
            throw NodeErrors.ConnectionLost(node.Name, command, lost.InnerException);
        }
        catch (TimeoutException)
        {
            await transport.ThrowIfSilentAsync().ConfigureAwait(false);
            return null;
        }
    }

    /// <inheritdoc cref="INode.CloseShells"/>
    public void Close()
    {
        lock (_open)
        {
            _current.Clear();
        }

        Open().ForEach(shell => shell.Retire());
    }

    public void CloseIdle() => Open().ForEach(shell => shell.CloseIfIdle());

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(Open().Select(shell => shell.DisposeAsync().AsTask())).ConfigureAwait(false);

    private List<RemoteShell> Open()
    {
        lock (_open)
        {
            return [.. _open];
        }
    }

    // A shell that was refused is not asked for again: sudo logs each refusal.
    private RemoteShell ShellOf(string? user)
    {
        lock (_open)
        {
            if (!_current.TryGetValue(user ?? "", out var shell) || shell is { IsRetired: true, WasRefused: false })
            {
                _open.RemoveAll(one => one.HasEnded);
                _open.Add(_current[user ?? ""] = shell = new RemoteShell(node, user));
            }

            return shell;
        }
    }
}
