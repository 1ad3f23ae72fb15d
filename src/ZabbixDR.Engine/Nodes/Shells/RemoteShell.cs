using System.Security.Cryptography;
using ZabbixDR.Engine.Nodes.Processes;

namespace ZabbixDR.Engine.Nodes.Shells;

/// <summary>One shell on a node that runs many commands at once. Its end ends those that still run.</summary>
internal sealed class RemoteShell : IAsyncDisposable
{
    // Half of a pipe. If the queue's pipe were full, the first shell would wait for a command that hangs.
    private const int QueueSize = 32 * 1024;

    // It outlasts most steps on other nodes, so that an outage does not begin with new shells. But a question may wait
    // for the user for hours, and no shell of root's stays open for that.
    private static readonly TimeSpan s_idleLimit = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan s_stall = TimeSpan.FromSeconds(0.5);
    private static readonly string s_functions = NodeScript.Read("shell-jobs.sh");
    private static readonly ObservingCommand s_starter =
        new("sh", "-c", NodeScript.Read("start-shell.sh")) { Title = "a shell" };

    private readonly Dictionary<int, ShellJob> _jobs = [];
    private readonly Queue<int> _queuedSizes = [];
    private readonly TaskCompletionSource<bool> _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _end = new();
    private readonly ShellOutput _output;
    private readonly ITimer _idle;
    private readonly Task _serving;
    private Stream _conversation = Stream.Null;
    private Task _writing = Task.CompletedTask;
    private int _lastId;
    private volatile int _answered;
    private volatile bool _isStalled;
    private volatile bool _isRetired;

    /// <summary>Starts the shell as a user; null for the login user.</summary>
    public RemoteShell(INode node, string? user)
    {
        var never = Timeout.InfiniteTimeSpan;
        _output = new ShellOutput(Take);
        _idle = Clock.Provider.CreateTimer(_ => CloseIfIdle(), null, never, never);
        _serving = Task.Run(() => ServeAsync(node, user));
    }

    /// <summary>Whether it ended by itself before it was ready, as when sudo allows no shell.</summary>
    public bool WasRefused { get; private set; }

    /// <summary>Whether it takes no more commands.</summary>
    public bool IsRetired => _isRetired;

    public bool HasEnded => _serving.IsCompleted;

    /// <summary>Runs a command once the shell is ready. Returns null if the shell ended before the command.</summary>
    /// <exception cref="DrException">The node could not be reached to start the shell.</exception>
    /// <exception cref="TimeoutException">The shell does not acknowledge the command.</exception>
    public async Task<INodeProcess?> RunAsync(NodeCommand command, CancellationToken cancellation)
    {
        var (job, id) = (new ShellJob(), Interlocked.Increment(ref _lastId));
        lock (_jobs)
        {
            if (_isRetired && !_ready.Task.IsFaulted)
            {
                return null;
            }

            _jobs.Add(id, job);
        }

        try
        {
            return await _ready.Task.WaitAsync(cancellation).ConfigureAwait(false)
                ? await RunAsync(command, id, job, cancellation).ConfigureAwait(false)
                : null;
        }
        finally
        {
            lock (_jobs)
            {
                _jobs.Remove(id);
                _idle.Change(s_idleLimit, Timeout.InfiniteTimeSpan);
            }

            // Only the shell's end stops a command that was given up, so that end must come soon.
            if (_isRetired || !job.Ended.IsCompleted)
            {
                Retire();
            }
        }
    }

    /// <summary>Lets it end with the last of its running commands.</summary>
    public void Retire()
    {
        _isRetired = true;
        CloseIfIdle();
    }

    public void CloseIfIdle()
    {
        lock (_jobs)
        {
            if (_jobs.Count == 0)
            {
                _isRetired = true;
                _ = _end.CancelAsync();
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync().ConfigureAwait(false);
        await _serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task<INodeProcess?> RunAsync(
        NodeCommand command, int id, ShellJob job, CancellationToken cancellation)
    {
        var isQueued = command is ObservingCommand { IsQuick: true } && TryQueue(ShellJob.Request(id, command, true));
        if (!isQueued)
        {
            Send(ShellJob.Request(id, command, false));
        }

        // A host that has lost its power closes nothing. Without the receipt, that would look like a slow command.
        await job.Received.WaitAsync(SilentHost.Limit, Clock.Provider, cancellation).ConfigureAwait(false);

        // Even a quick command hangs on dead storage. Then it and those behind it start again, each at once.
        for (var seen = -1; isQueued && !job.Ended.IsCompleted && seen != _answered && !_isStalled;)
        {
            seen = _answered;
            await ((Task)job.Ended.WaitAsync(s_stall, Clock.Provider, cancellation))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellation.ThrowIfCancellationRequested();
        }

        if (isQueued && !job.Ended.IsCompleted)
        {
            _isStalled = true;
            job.Abort();
            return await RunAsync(command, cancellation).ConfigureAwait(false);
        }

        var pause = Heartbeat.Interval;
        using var heartbeat = Clock.Provider.CreateTimer(_ => Send("\n"), null, pause, pause);
        return await job.Ended.WaitAsync(cancellation).ConfigureAwait(false) is { ExitCode: null } ? null : job;
    }

    private async Task ServeAsync(INode node, string? user)
    {
        var reading = ReadAsync(node, user);
        await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_jobs)
        {
            // Commands that wait for a connection share its failure. After any other end, they run again, each alone,
            // and then have their own errors.
            if (reading.Exception?.InnerException is DrException failure
                && (_conversation == Stream.Null || NodeErrors.IsConnectionLost(failure)))
            {
                _ready.TrySetException(failure);
            }

            WasRefused = _ready.TrySetResult(false) && !_end.IsCancellationRequested;
            _isRetired = true;
            foreach (var job in _jobs.Values)
            {
                job.Abort();
            }
        }

        await _idle.DisposeAsync().ConfigureAwait(false);
        await _output.DisposeAsync().ConfigureAwait(false);
        _conversation.Close();
    }

    private async Task ReadAsync(INode node, string? user)
    {
        _conversation = await node.ConverseAsync(s_starter with { User = user }, _end.Token).ConfigureAwait(false);
        using var closing = _end.Token.Register(_conversation.Close);
        await _conversation.CopyToAsync(_output, _end.Token).ConfigureAwait(false);
    }

    private bool TryQueue(string request)
    {
        var size = Encoding.UTF8.GetByteCount(request);
        lock (_jobs)
        {
            if (_isStalled || _queuedSizes.Sum() + size > QueueSize)
            {
                return false;
            }

            _queuedSizes.Enqueue(size);
            Send(request);
            return true;
        }
    }

    private void Send(string text)
    {
        lock (_jobs)
        {
            _writing = WriteAsync(_writing, text);
        }
    }

    private async Task WriteAsync(Task earlier, string text)
    {
        await earlier.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var writing = _conversation.WriteAsync(Encoding.UTF8.GetBytes(text)).AsTask();
        await writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!writing.IsCompletedSuccessfully)
        {
            await _end.CancelAsync().ConfigureAwait(false);
        }
    }

    private void Take(string line)
    {
        lock (_jobs)
        {
            if (line == "ready" && !_ready.Task.IsCompleted)
            {
                var mark = RandomNumberGenerator.GetHexString(32);
                var functions = ShellQuoting.Variables(("mark", mark)) + s_functions;
                _output.Mark = Encoding.ASCII.GetBytes(mark);
                Send($"functions={ShellQuoting.Quote([functions])}; eval \"$functions\"; begin \"$1\"\n");
                _ready.SetResult(true);
            }
            else if (line.Split(':') is [var number, var kind, var text] && int.TryParse(number, out var id))
            {
                if (kind == "q" && _queuedSizes.TryDequeue(out _))
                {
                    (_answered, _isStalled) = (_answered + 1, false);
                }

                var part = kind == "q" ? _output.TakeUnmarked() : Convert.FromBase64String(text);
                _jobs.GetValueOrDefault(id)?.Take(part, isLast: kind != "o");
            }
            else if (_ready.Task.IsCompleted)
            {
                throw new FormatException("The lines of two jobs are mixed.");
            }
        }
    }
}
