using System.Text;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Nodes.Processes;
using ZabbixDR.Engine.Nodes.Streams;

namespace ZabbixDR.Engine.Nodes.Shells;

/// <summary>One shell on a node that runs many commands at once. Its end ends those that still run.</summary>
internal sealed class RemoteShell : IAsyncDisposable
{
    // sshd admits only MaxSessions channels. A shell that held one without work could keep other commands out.
    private static readonly TimeSpan s_idleLimit = TimeSpan.FromSeconds(1);
    private static readonly string s_functions = NodeScript.Read("shell-jobs.sh") + "\n";

    private readonly Stream _conversation;
    private readonly Dictionary<int, ShellJob> _jobs = [];
    private readonly TaskCompletionSource<bool> _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ITimer _idle;
    private readonly Task _reading;
    private Task _writing = Task.CompletedTask;
    private int _lastId;
    private bool _isRetired;

    /// <summary>Takes over a conversation with <see cref="Starter"/>.</summary>
    public RemoteShell(Stream conversation)
    {
        _conversation = conversation;
        var never = Timeout.InfiniteTimeSpan;
        _idle = Clock.Provider.CreateTimer(_ => CloseIfIdle(), null, never, never);
        _reading = ReadAsync();
    }

    public static ObservingCommand Starter { get; } =
        new("sh", "-c", NodeScript.Read("start-shell.sh")) { Title = "a shell" };

    /// <summary>False if it ended before it was ready, as when sudo allows no shell.</summary>
    public Task<bool> Ready => _ready.Task;

    /// <summary>Whether it takes no more commands.</summary>
    public bool IsRetired => Volatile.Read(ref _isRetired);

    /// <summary>Runs a command once the shell is ready. Returns null if the shell ended before the command.</summary>
    public async Task<INodeProcess?> RunAsync(NodeCommand command, CancellationToken cancellation)
    {
        var (job, id) = (new ShellJob(), Interlocked.Increment(ref _lastId));
        var request = ShellJob.Request(id, command);
        lock (_jobs)
        {
            if (_isRetired)
            {
                return null;
            }

            _jobs.Add(id, job);
            _writing = WriteAsync(_writing, request);
        }

        try
        {
            return await job.Ended.WaitAsync(cancellation).ConfigureAwait(false) is { ExitCode: null } ? null : job;
        }
        finally
        {
            lock (_jobs)
            {
                // Only the shell's end stops a command that was given up, so that end must come soon.
                _isRetired |= !job.Ended.IsCompleted;
                _jobs.Remove(id);
                _idle.Change(_isRetired ? TimeSpan.Zero : s_idleLimit, Timeout.InfiniteTimeSpan);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _conversation.DisposeAsync().ConfigureAwait(false);
        await _reading.ConfigureAwait(false);
        await _idle.DisposeAsync().ConfigureAwait(false);
    }

    private void CloseIfIdle()
    {
        lock (_jobs)
        {
            if (_jobs.Count > 0)
            {
                return;
            }

            _isRetired = true;
        }

        _conversation.Close();
    }

    private async Task WriteAsync(Task earlier, string text)
    {
        await earlier.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var writing = _conversation.WriteAsync(Encoding.UTF8.GetBytes(text)).AsTask();
        await writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!writing.IsCompletedSuccessfully)
        {
            _conversation.Close();
        }
    }

    // Why a shell has ended does not matter: its commands run again, each alone, and then have their own errors.
    private async Task ReadAsync()
    {
        using var lines = new LineStream(Take);
        await _conversation.CopyToAsync(lines).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _conversation.Close();
        lock (_jobs)
        {
            _isRetired = true;
            _ready.TrySetResult(false);
            foreach (var job in _jobs.Values)
            {
                job.Abort();
            }
        }
    }

    private void Take(string line)
    {
        lock (_jobs)
        {
            if (line == "ready" && !_ready.Task.IsCompleted)
            {
                _writing = WriteAsync(_writing, s_functions);
                _idle.Change(s_idleLimit, Timeout.InfiniteTimeSpan);
                _ready.SetResult(true);
            }
            else if (line.Split(':') is [var number, var kind, var text] && int.TryParse(number, out var id))
            {
                _jobs.GetValueOrDefault(id)?.Take(kind, text);
            }
            else if (_ready.Task.IsCompleted)
            {
                throw new FormatException("The lines of two jobs are mixed.");
            }
        }
    }
}
