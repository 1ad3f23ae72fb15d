using System.Runtime.CompilerServices;
using Renci.SshNet;
using Renci.SshNet.Common;
using ZabbixDR.Engine.Nodes.Processes;

namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>
/// A node behind SSH. One connection is for commands, each on its own channel. Another connection is for long streams.
/// Each connection is made when it is first needed. A hardened sshd admits so few channels that shells and database
/// sessions take them all. Commands then move on to further connections.
/// </summary>
internal sealed class SshTransport : INodeTransport
{
    private const int MostConnections = 4;

    // The startup files of a login may look up users and mount a home directory. Commands wait for them no longer than
    // this.
    private static readonly TimeSpan s_loginLimit = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan s_admissionPause = TimeSpan.FromMilliseconds(100);
    private readonly ForcedCommand _forced = new();
    private readonly Lazy<SshTarget> _target;
    private readonly ConditionalWeakTable<SshClient, SpareChannel> _spares = [];
    private readonly LoginPenalty _penalty = new();
    private readonly ReconnectingSshClient[] _commands;
    private readonly ReconnectingSshClient _bulk;
    private ReconnectingSshClient? _trial;
    private SshProcess? _last;
    private SshClient? _lastForCommands;
    private Action? _makeRoom;
    private int _current;
    private volatile bool _isPrepared;

    /// <summary>
    /// Creates the transport. ssh_config is read for the first command, and again after an error in it.
    /// </summary>
    public SshTransport(Func<SshTarget> target)
    {
        _target = new Lazy<SshTarget>(
            () => target() with { Greeted = () => Greetings++ }, LazyThreadSafetyMode.PublicationOnly);
        _commands =
            [.. Enumerable.Range(0, MostConnections).Select(_ => new ReconnectingSshClient(Target, _penalty))];
        _bulk = new ReconnectingSshClient(Target, _penalty);
    }

    public string LoginUser => _target.Value.User;

    public int Greetings { get; private set; }

    public string LoginOutput => LoginText.FirstLines(_last?.Preamble ?? "");

    /// <summary>The address and port that ssh_config leads to; null behind a jump host, or if it is invalid.</summary>
    public (string Address, int Port)? SshEndpoint => Hops is [var direct] ? (direct.Address, direct.Port) : null;

    /// <summary>The jump hosts and the node; none if ssh_config is invalid.</summary>
    public IReadOnlyList<SshTarget> Hops
    {
        get
        {
            try
            {
                return _target.Value.Hops;
            }
            catch (DrException)
            {
                return [];
            }
        }
    }

    /// <summary>Whether sshd has refused a channel. SSH.NET has a derived type for each other failure.</summary>
    public static bool IsChannelRefused(Exception? error) => error?.GetType() == typeof(SshException);

    private TimeSpan LoginLimit => new AnswerLimits(_target.Value.ConnectTimeout).Scale(s_loginLimit);

    public bool Fits(IReadOnlyList<string> arguments) => new StartLine(arguments).FitsInPacket;

    public void WhenFull(Action makeRoom) => _makeRoom = makeRoom;

    // A key that cannot be opened is reported by the login.
    public async Task PrepareAsync(CancellationToken cancellation)
    {
        foreach (var hop in _isPrepared ? [] : Hops.Where(hop => hop.Passphrase is not null))
        {
            await SshIdentities.OfAsync(hop, cancellation).ConfigureAwait(false);
        }

        _isPrepared = true;
    }

    public async Task ThrowIfSilentAsync()
    {
        if (_lastForCommands is { } client && IsSilent(_commands[_current].FirstHopOf(client)))
        {
            // Behind a jump host, the command's new connection finds out what has become of the node.
            if (await GiveUpAsync(_commands[_current], client).ConfigureAwait(false) is { DeadJumpHost: null } failure)
            {
                throw failure;
            }
        }
    }

    public async Task<INodeProcess> StartAsync(
        IReadOnlyList<string> arguments, ChannelUse use, CancellationToken cancellation)
    {
        var own = use switch
        {
            ChannelUse.Bulk => _bulk,
            ChannelUse.NewConnection => await ReplaceTrialAsync(new(Target, _penalty)).ConfigureAwait(false),
            _ => null,
        };
        var clock = ElapsedTimer.StartNew();
        for (var (index, attempt) = (_current, 1); ; attempt++)
        {
            var line = own ?? _commands[index];
            var client = await ConnectAsync(line, cancellation).ConfigureAwait(false);
            if (own is null)
            {
                (_current, _lastForCommands) = (index, client);
            }

            try
            {
                var command = new StartLine(arguments) { IsBulk = use == ChannelUse.Bulk };
                var process = await StartAsync(line, client, command, cancellation).ConfigureAwait(false);
                await WaitForBeginAsync(process, cancellation).ConfigureAwait(false);
                await _forced.RequireExitCodesAsync(process, arguments, this, cancellation).ConfigureAwait(false);
                return process;
            }
            catch (SshOperationTimeoutException)
            {
                await line.LeaveAsync(client, cancellation).ConfigureAwait(false);
                throw;
            }
            catch (SshException refusal) when (IsChannelRefused(refusal) && clock.Elapsed < LoginLimit)
            {
                index = (index + 1) % MostConnections;
                if (attempt >= MostConnections)
                {
                    _makeRoom?.Invoke();
                }
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var line in _commands.Append(_bulk))
        {
            await line.DisposeAsync().ConfigureAwait(false);
        }

        if (_trial is not null)
        {
            await _trial.DisposeAsync().ConfigureAwait(false);
        }
    }

    internal SshTarget Target() => _target.Value;

    private async Task<ReconnectingSshClient> ReplaceTrialAsync(ReconnectingSshClient next)
    {
        if (Interlocked.Exchange(ref _trial, next) is { } previous)
        {
            await previous.DisposeAsync().ConfigureAwait(false);
        }

        return next;
    }

    // Nothing may be sent before the command has begun: the input may contain a password, and the startup files of the
    // login would read it.
    private async Task<INodeProcess> WaitForBeginAsync(SshProcess process, CancellationToken cancellation)
    {
        _last = process;
        try
        {
            if (await process.Begun.WaitAsync(LoginLimit, Clock.Provider, cancellation).ConfigureAwait(false))
            {
                return process;
            }

            // If the connection broke, the end is unknown. The caller reports that.
            var end = await process.Ended.WaitAsync(LoginLimit, Clock.Provider, cancellation).ConfigureAwait(false);
            return end is { ExitCode: null, Signal: null }
                ? process
                : throw SshErrors.LoginShellEnded(_target.Value, end, process.Preamble);
        }
        catch (TimeoutException error)
        {
            process.Abort();
            throw SshErrors.LoginShellHangs(_target.Value, LoginLimit, process.Preamble, error);
        }
        catch
        {
            process.Abort();
            throw;
        }
    }

    // A start needs up to two round trips, and SSH.NET blocks the calling thread meanwhile. With a thread of its
    // own, many nodes can be asked at once with few processors, and a node that does not answer costs only the caller's
    // waiting time.
    private async Task<SshProcess> StartAsync(
        ReconnectingSshClient line, SshClient client, StartLine command, CancellationToken cancellation)
    {
        var starting = Task.Factory.StartNew(
            () => StartWhenAdmitted(client, command, cancellation),
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        try
        {
            // A host that was connected when it lost its power is given up as soon as one that was not.
            await ((Task)starting.WaitAsync(SilentHost.Limit, Clock.Provider, cancellation))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!starting.IsCompleted && !cancellation.IsCancellationRequested && IsSilent(line.FirstHopOf(client)))
            {
                _ = AbandonAsync(line, client, starting);
                throw await GiveUpAsync(line, client).ConfigureAwait(false);
            }

            // SSH.NET itself opens no more than ten channels, and waits for a free one without asking sshd.
            if (!starting.IsCompleted && _commands.Contains(line) && !cancellation.IsCancellationRequested)
            {
                _makeRoom?.Invoke();
            }

            return await starting.WaitAsync(cancellation).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            _ = AbandonAsync(line, client, starting);
            throw;
        }
    }

    // After a loss of power, the kernel repeats its last packet at growing intervals, and sends nothing else. A host
    // that is back would pass for silent until the next one. So only a new connection may tell.
    private async Task<SshClient> ConnectAsync(ReconnectingSshClient line, CancellationToken cancellation)
    {
        var client = await line.ConnectedAsync(cancellation).ConfigureAwait(false);
        if (!IsSilent(line.FirstHopOf(client)))
        {
            return client;
        }

        await line.LeaveAsync(client, cancellation).ConfigureAwait(false);
        return await line.ConnectedAsync(cancellation).ConfigureAwait(false);
    }

    private bool IsSilent(SshClient client) =>
        _target.Value.ConnectTimeout == AccessSettings.DefaultConnectTimeout && SilenceLimit.IsUnanswered(client);

    private async Task<DrException> GiveUpAsync(ReconnectingSshClient line, SshClient client)
    {
        await line.LeaveAsync(client, CancellationToken.None).ConfigureAwait(false);
        var silent = Hops[0] with { ConnectTimeout = SilentHost.Limit };
        var failure = SshErrors.From(silent, new SshOperationTimeoutException());
        return silent.IsJump ? failure.BehindJumpHost(silent.Address) : failure;
    }

    // The caller has given up before SSH.NET: a host without power must not keep its connection for the next command.
    private static async Task AbandonAsync(ReconnectingSshClient line, SshClient client, Task<SshProcess> starting)
    {
        try
        {
            (await starting.ConfigureAwait(false)).Abort();
        }
        catch (SshOperationTimeoutException)
        {
            await line.LeaveAsync(client, CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception error) when (error is SshException or OperationCanceledException or ObjectDisposedException)
        {
            // Nobody waits for this command any more.
        }
    }

    // sshd refuses a channel while MaxSessions programs run on the connection, and counts one for a moment after its
    // channel is closed. So a short pause often saves a new login. No command was sent by then.
    private SshProcess StartWhenAdmitted(SshClient client, StartLine line, CancellationToken cancellation)
    {
        var clock = ElapsedTimer.StartNew();
        while (true)
        {
            try
            {
                return _spares.GetValue(client, one => new SpareChannel(one)).Start(line);
            }
            catch (SshException refusal)
                when (IsChannelRefused(refusal) && client.IsConnected && clock.Elapsed < 3 * s_admissionPause)
            {
                cancellation.WaitHandle.WaitOne(s_admissionPause);
                cancellation.ThrowIfCancellationRequested();
            }
        }
    }
}
