using Renci.SshNet;

namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>
/// Opening a channel and starting its command take a round trip each. So the next channel of a connection is opened
/// while the previous command runs. Nothing runs on the node until a command takes that channel.
/// </summary>
internal sealed class SpareChannel(SshClient client)
{
    // An open channel keeps sshd from closing an unused connection (UnusedConnectionTimeout).
    private static readonly TimeSpan s_lifetime = TimeSpan.FromSeconds(30);

    private readonly object _gate = new();
    private Task<SshCommand>? _spare;
    private int _starting;
    private volatile bool _hasFailed;

    /// <summary>Starts a command, on the spare channel if there is one. Blocks until sshd has accepted it.</summary>
    public SshProcess Start(StartLine line)
    {
        Task<SshCommand>? spare;
        lock (_gate)
        {
            (spare, _spare) = (_spare, null);
            _starting++;
        }

        SshProcess? process = null;
        try
        {
            return process = SshProcess.Start(Take(spare) ?? SshProcess.Create(client), line);
        }
        finally
        {
            // A spare counts against MaxSessions, so it must not take the place of a command that waits. sshd logs each
            // refusal, so none follows one that has failed.
            lock (_gate)
            {
                if (--_starting == 0 && process is not null && !_hasFailed)
                {
                    _spare = Task.Factory.StartNew(
                        Open, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
                    _ = ExpireAsync(_spare);
                }
            }
        }
    }

    // sshd may have closed the channel meanwhile (ChannelTimeout).
    private static SshCommand? Take(Task<SshCommand>? spare)
    {
        var command = spare is { IsFaulted: false } ? spare.GetAwaiter().GetResult() : null;
        if (command is null || SshNetInternals.IsOpen(command))
        {
            return command;
        }

        command.Dispose();
        return null;
    }

    private SshCommand Open()
    {
        var command = SshProcess.Create(client);
        try
        {
            SshNetInternals.OpenChannel(command);
            return command;
        }
        catch
        {
            _hasFailed = true;
            command.Dispose();
            throw;
        }
    }

    private async Task ExpireAsync(Task<SshCommand> spare)
    {
        await ((Task)spare).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Clock.DelayAsync(s_lifetime, CancellationToken.None).ConfigureAwait(false);
        lock (_gate)
        {
            if (_spare != spare || spare.IsFaulted)
            {
                return;
            }

            _spare = null;
        }

        (await spare.ConfigureAwait(false)).Dispose();
    }
}
