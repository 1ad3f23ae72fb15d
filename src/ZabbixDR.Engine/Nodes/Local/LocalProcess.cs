using System.ComponentModel;
using System.Diagnostics;
using ZabbixDR.Engine.Nodes.Processes;

namespace ZabbixDR.Engine.Nodes.Local;

internal sealed class LocalProcess : INodeProcess
{
    // Longer than the lifeline needs to send KILL.
    private static readonly TimeSpan s_lifelineLimit = TimeSpan.FromSeconds(7);
    private readonly Process _process;
    private int _aborted;

    public LocalProcess(Process process)
    {
        _process = process;
        Ended = WaitAsync();
    }

    public Stream Output => _process.StandardOutput.BaseStream;

    public Stream Error => _process.StandardError.BaseStream;

    public Stream Input => _process.StandardInput.BaseStream;

    public Task<ProcessEnd> Ended { get; }

    // The lifeline ends its command, as on any node. Killing the process tree instead would miss a program that is just
    // being started. A process without a lifeline (the caller uses its input) ends with its input, or is killed.
    public void Abort()
    {
        if (Interlocked.Exchange(ref _aborted, 1) == 0)
        {
            Try(() => _process.StandardInput.Close());
            _ = KillLaterAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (!Ended.IsCompleted)
        {
            Abort();
        }

        await Ended.ConfigureAwait(false);

        // Process.Dispose does not close streams that were used, and the lifeline waits for the end of its input.
        Try(() => _process.StandardInput.Close());
        _process.Dispose();
    }

    private async Task KillLaterAsync()
    {
        await ((Task)Ended).WaitAsync(s_lifelineLimit, Clock.Provider)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!Ended.IsCompleted)
        {
            Try(() => _process.Kill(entireProcessTree: true));
        }
    }

    // Ignores the error if the process has ended already, or belongs to another user.
    private static void Try(Action abort)
    {
        try
        {
            abort();
        }
        catch (Exception error)
            when (error is InvalidOperationException or Win32Exception or AggregateException or IOException)
        {
        }
    }

    private async Task<ProcessEnd> WaitAsync()
    {
        await _process.WaitForExitAsync().ConfigureAwait(false);
        return new ProcessEnd(_process.ExitCode, Signals.Behind(_process.ExitCode));
    }
}
