using ZabbixDR.Engine.Nodes.Processes;
using ZabbixDR.Engine.Nodes.Shells;
using ZabbixDR.Engine.Nodes.Streams;
using ZabbixDR.Engine.Nodes.Sudo;

namespace ZabbixDR.Engine.Nodes;

/// <summary>A node over any transport. Users, time limits and errors work the same for all transports.</summary>
internal sealed class Node : IChangingNode, IAsyncDisposable
{
    internal const int OutputLimit = 64 * 1024 * 1024;

    private readonly INodeTransport _transport;
    private readonly AccessSettings _access;
    private readonly BecomePassword _becomePassword;
    private readonly string? _observer;
    private readonly SharedShells _shells;
    private volatile bool _needsTerminal;

    /// <summary>Creates the node without connecting to it.</summary>
    /// <param name="definition">The node's entry in the topology.</param>
    /// <param name="access">How commands run as another user.</param>
    /// <param name="transport">The transport to the node.</param>
    /// <param name="becomePassword">The password for sudo.</param>
    /// <param name="observer">The login user that may only observe; null if there is none.</param>
    public Node(
        DrTopologyNode definition, AccessSettings access, INodeTransport transport,
        BecomePassword becomePassword, string? observer = null)
    {
        _observer = observer;
        Definition = definition;
        _access = access;
        _transport = transport;
        _becomePassword = becomePassword;
        _shells = new SharedShells(this, transport);
        transport.WhenFull(_shells.CloseIdle);
    }

    public DrTopologyNode Definition { get; }

    public string LoginOutput => _transport.LoginOutput;

    public (string Address, int Port)? SshEndpoint =>
        _transport is Ssh.SshTransport ssh ? ssh.SshEndpoint : (Definition.Address, 22);

    public int Greetings => (_transport as Ssh.SshTransport)?.Greetings ?? 0;

    public AnswerLimits Limits => new(_access.ConnectTimeout);

    /// <inheritdoc cref="Ssh.SshTransport.Hops"/>
    public IReadOnlyList<Ssh.SshTarget> Hops => (_transport as Ssh.SshTransport)?.Hops ?? [];

    public PeerEvidence? Peers { get; set; }

    private string Name => Definition.Name;

    /// <inheritdoc cref="INodeTransport.PrepareAsync"/>
    public Task PrepareAsync(CancellationToken cancellation) => _transport.PrepareAsync(cancellation);

    public async Task<CommandResult> RunAsync(ObservingCommand command, CancellationToken cancellation)
    {
        if (!command.IsSteady || SharedReads.Current is not { } shared)
        {
            return await CaptureAsync(command, cancellation).ConfigureAwait(false);
        }

        // Each caller gets a copy: a result whose text was read has lost its bytes.
        var key = (this, command.User, $"{command}");
        var result = await shared.OnceAsync(key, stop => CaptureAsync(command, stop), cancellation)
            .ConfigureAwait(false);
        return result with { };
    }

    public Task<CommandResult> RunAsync(
        ObservingCommand command, Action<string> onLine, CancellationToken cancellation) =>
        ReadLinesAsync(command, onLine, cancellation);

    public Task<CommandResult> RunAsync(
        ObservingCommand command, Stream destination, CancellationToken cancellation)
    {
        // Copies have a connection of their own. After a reboot of the node, only the next copy finds it closed. That
        // copy is repeated, unless the destination may have a part of it.
        var hasBegun = false;
        return ExecuteAsync(command, ChannelUse.Bulk, CopyAsync, () => !hasBegun, cancellation);

        Task CopyAsync(INodeProcess process, CancellationToken stop)
        {
            hasBegun = true;
            return process.CopyOutputAsync(destination, stop);
        }
    }

    public Task<CommandResult> RunAsync(ChangingCommand command, CancellationToken cancellation) =>
        CaptureAsync(command, cancellation);

    public Task<CommandResult> RunAsync(
        ChangingCommand command, Action<string> onLine, CancellationToken cancellation) =>
        ReadLinesAsync(command, onLine, cancellation);

    public async Task<Stream> ConverseAsync(ObservingCommand command, CancellationToken cancellation)
    {
        Announce(command);
        var invocation = Invocation.Of(command, BecomeFor(command, cancellation), isConversation: true);
        INodeProcess? process = null;
        for (var isLast = false; process is null; isLast = true)
        {
            try
            {
                process = await StartAsync(command, invocation, ChannelUse.Command, cancellation).ConfigureAwait(false);
            }
            catch (Exception error) when (error is not DrException and not OperationCanceledException)
            {
                // Only a new connection shows whether the host is off, or has restarted, or is slow.
                if (isLast || Ssh.SshTransport.IsChannelRefused(error))
                {
                    throw NodeErrors.ConnectionLost(Name, command, error);
                }
            }
        }

        var conversation = new ProcessStream(process, (end, error) => Judge(command, end, error));
        try
        {
            // If the program ended early, the reason follows when its end is read.
            await ProcessPipes.TryWriteAsync(process, invocation.Opening, cancellation).ConfigureAwait(false);
            return conversation;
        }
        catch
        {
            await conversation.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    public Task WriteFileAsync(
        string path, Stream content, long length, FileAttributesOnNode attributes,
        TimeSpan timeLimit, CancellationToken cancellation) =>
        CaptureAsync(AtomicFile.Write(path, content, length, attributes) with { TimeLimit = timeLimit }, cancellation);

    public void CloseShells() => _shells.Close();

    public async ValueTask DisposeAsync()
    {
        await _shells.DisposeAsync().ConfigureAwait(false);
        await _transport.DisposeAsync().ConfigureAwait(false);
    }

    private async Task<CommandResult> CaptureAsync(NodeCommand command, CancellationToken cancellation)
    {
        var captured = new CapturedOutput();
        var use = ShellJob.Suits(command) ? ChannelUse.Query : command.Use;
        var result = await ExecuteAsync(command, use, ReadAsync, StartAgain, cancellation).ConfigureAwait(false);
        return new CommandResult(result.ExitCode, captured, result.Error);

        Task ReadAsync(INodeProcess process, CancellationToken stop) =>
            BoundedCopyAsync(command, process.Output, captured, stop);

        bool StartAgain()
        {
            captured.Clear();
            return true;
        }
    }

    private Task<CommandResult> ReadLinesAsync(
        NodeCommand command, Action<string> onLine, CancellationToken cancellation)
    {
        var given = 0;
        return ExecuteAsync(command, ChannelUse.Command, ReadAsync, () => given == 0, cancellation);

        async Task ReadAsync(INodeProcess process, CancellationToken stop)
        {
            using var lines = new LineStream(
                line =>
                {
                    given++;
                    onLine(line);
                },
                () => NodeErrors.OutputTooLarge(Name, command, OutputLimit));
            await process.Output.CopyToAsync(lines, stop).ConfigureAwait(false);
            lines.End();
        }
    }

    /// <summary>
    /// Runs a command within its time limit. A firewall may have dropped an idle connection, or the host may have
    /// restarted, and only the next command notices. An observing command then runs once more on a new connection,
    /// unless the caller already has a part of its output. A changing command does not: its effect is unknown by then.
    /// </summary>
    /// <param name="use">What the channel is used for.</param>
    /// <param name="drain">Reads the output.</param>
    /// <param name="startAgain">Discards the output so far. Returns false if that is not possible.</param>
    private async Task<CommandResult> ExecuteAsync(
        NodeCommand command, ChannelUse use, Func<INodeProcess, CancellationToken, Task> drain,
        Func<bool> startAgain, CancellationToken cancellation)
    {
        await PrepareAsync(cancellation).ConfigureAwait(false);
        Announce(command);
        command = command with { TimeLimit = Limits.Scale(command.TimeLimit) };
        using var limit = Clock.Limit(command.TimeLimit, cancellation);
        var start = command.Input is { CanSeek: true } input ? input.Position : 0;
        var (hadTerminal, canRewind) = (_needsTerminal, command.Input is null or { CanSeek: true });
        try
        {
            try
            {
                return await AttemptAsync(command, use, drain, limit.Token).ConfigureAwait(false);
            }
            catch (DrException lost)
                when (command is ObservingCommand && canRewind && NodeErrors.IsConnectionLost(lost) && startAgain())
            {
                _ = command.Input?.Seek(start, SeekOrigin.Begin);
                return await AttemptAsync(command, use, drain, limit.Token).ConfigureAwait(false);
            }
            catch (DrException refused) when (!hadTerminal && canRewind && NodeErrors.IsTerminalMissing(refused))
            {
                // sudo did not run the command. Later commands of the session get a terminal from the start.
                _needsTerminal = true;
                _ = command.Input?.Seek(start, SeekOrigin.Begin);
                return await AttemptAsync(command, use, drain, limit.Token).ConfigureAwait(false);
            }
        }
        catch (Exception error) when (limit.IsCancellationRequested && error is not DrException)
        {
            cancellation.ThrowIfCancellationRequested();
            throw NodeErrors.CommandTimedOut(Name, command, error);
        }
    }

    private async Task<CommandResult> AttemptAsync(
        NodeCommand command, ChannelUse use, Func<INodeProcess, CancellationToken, Task> drain,
        CancellationToken limit)
    {
        try
        {
            var become = BecomeFor(command, limit);
            var invocation = Invocation.Of(command, become, isConversation: false, _needsTerminal);

            // The sudo rules for observers allow no shell.
            var shared = use == ChannelUse.Query && become?.ObservingProgram is null
                ? await _shells.RunAsync(command, become?.User, limit).ConfigureAwait(false)
                : null;
            var process = shared ?? await StartAsync(command, invocation, use, limit).ConfigureAwait(false);
            await using (process.ConfigureAwait(false))
            {
                // The reads below block in the transport. Only closing the channel ends them at once.
                using var abort = limit.Register(process.Abort);
                var error = new MemoryStream();
                await Task.WhenAll(
                    ProcessPipes.OrAbortAsync(drain(process, limit), process),
                    ProcessPipes.OrAbortAsync(ProcessPipes.KeepTailAsync(process.Error, error, limit), process),
                    ProcessPipes.FeedUntilEndAsync(process, invocation.Opening, command.Input, limit))
                    .ConfigureAwait(false);
                var end = await process.Ended.WaitAsync(limit).ConfigureAwait(false);
                limit.ThrowIfCancellationRequested();
                return Judge(command, end, ProcessPipes.Tail(error));
            }
        }
        catch (Exception error)
            when (!limit.IsCancellationRequested && error is not DrException and not OperationCanceledException)
        {
            throw NodeErrors.ConnectionLost(Name, command, error);
        }
    }

    private async Task<INodeProcess> StartAsync(
        NodeCommand command, Invocation invocation, ChannelUse use, CancellationToken cancellation)
    {
        try
        {
            return _transport.Fits(invocation.Vector)
                ? await _transport.StartAsync(invocation.Vector, use, cancellation).ConfigureAwait(false)
                : throw NodeErrors.CommandTooLong(Name, command);
        }
        catch (DrException failure) when (failure.DeadJumpHost is not null && Peers is not null
            && command is not ObservingCommand { IsForPeer: true })
        {
            throw await Peers.AddToAsync(this, failure, cancellation).ConfigureAwait(false);
        }
    }

    private void Announce(NodeCommand command)
    {
        if (NodeEvents.Log.IsEnabled())
        {
            NodeEvents.Log.CommandSent(command.Name, Name);
        }
    }

    private CommandResult Judge(NodeCommand command, ProcessEnd end, string error)
    {
        if (end.ExitCode is { } code && command.AcceptedExitCodes.Contains(code)
            && !NodeErrors.IsSudoRefusal(command, end, error))
        {
            return new CommandResult(code, "", error);
        }

        var failure = NodeErrors.From(Name, command, end, error, _transport.LoginUser);
        var needsOperate = _transport.LoginUser == _observer && command is not ObservingCommand { Question: not null };
        throw needsOperate ? NodeErrors.AsOfObserver(failure) : failure;
    }

    private RunAs? BecomeFor(NodeCommand command, CancellationToken cancellation)
    {
        if (command.User is not { } user || user == _transport.LoginUser)
        {
            return null;
        }

        if (_access.BecomeMethod != BecomeMethod.Sudo)
        {
            throw NodeErrors.BecomeImpossible(Name, command, user, _transport.LoginUser);
        }

        return new RunAs(user, _becomePassword.Read(cancellation))
        {
            ObservingProgram = _transport.LoginUser == _observer ? ObservingProgram.PathFor(_observer) : null,
        };
    }

    private async Task BoundedCopyAsync(
        NodeCommand command, Stream source, CapturedOutput captured, CancellationToken cancellation)
    {
        int read;
        while ((read = await source.ReadAsync(captured.Room, cancellation).ConfigureAwait(false)) > 0)
        {
            captured.Take(read);
            if (captured.Length > OutputLimit)
            {
                throw NodeErrors.OutputTooLarge(Name, command, OutputLimit);
            }
        }
    }
}
