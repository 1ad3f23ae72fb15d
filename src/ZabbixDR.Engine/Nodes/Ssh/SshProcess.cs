using Renci.SshNet;
using Renci.SshNet.Common;
using ZabbixDR.Engine.Nodes.Processes;

namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>A command on a channel of an SSH connection.</summary>
internal sealed class SshProcess : INodeProcess
{
    // SSH.NET announces 2 GiB. sshd then keeps the unread data in a buffer that it moves for every 32 KiB, which makes
    // a stream many times slower. This is OpenSSH's default (channels.h, CHAN_SES_WINDOW_DEFAULT). SSH.NET renews it
    // when it is nearly used up. At a round trip of 40 ms, that allows 50 MB/s.
    private const uint Window = 2 * 1024 * 1024;
    private const string Forced = "zabbixdr: forced command\n";

    private readonly SshCommand _command;
    private readonly ChannelOutput _output;
    private readonly ChannelOutput _error;
    private int _disposed;

    private SshProcess(SshCommand command, StartLine line)
    {
        _command = command;

        // Output arrives before its reader is attached, and SSH.NET renews the window whether or not anyone reads. On a
        // busy machine, a whole stream would collect in memory meanwhile. Only the connection for streams may wait for
        // a reader: on the others, that reader may itself wait for another command.
        _output = new ChannelOutput(line.OutputMark, line.IsBulk ? (int)Window : int.MaxValue);
        _error = new ChannelOutput(line.ErrorMark);
        SshNetInternals.SetOutput(command, _output);
        SshNetInternals.SetError(command, _error);
        SshNetInternals.SetText(command, line.Text);

        // The task ends with the channel. Cancelling uses Abort, which does not wait for the program.
        Ended = EndAsync(command.ExecuteAsync(CancellationToken.None));
        Input = InputOf(command);
    }

    public Stream Output => _output;

    public Stream Error => _error;

    public Stream Input { get; }

    public Task<ProcessEnd> Ended { get; }

    /// <summary>
    /// Completes when the command begins. Nothing may be read or written before. The result is false if the login shell
    /// ended first.
    /// </summary>
    public Task<bool> Begun => _output.Begun;

    /// <summary>The text that the login shell printed before the command began.</summary>
    public string Preamble =>
        string.Join('\n', new[] { _output.Preamble, _error.Preamble }.Where(text => text.Length > 0))
            .Replace(Forced, "", StringComparison.Ordinal);

    /// <summary>Whether a forced command of sshd has started it.</summary>
    public bool IsWrapped => _output.Preamble.Contains(Forced, StringComparison.Ordinal);

    /// <summary>A command whose channel is not open yet, and whose line follows.</summary>
    public static SshCommand Create(SshClient client)
    {
        var command = client.CreateCommand("");
        SshNetInternals.SetWindow(command, Window);
        return command;
    }

    /// <summary>Sends a command line to the login shell.</summary>
    public static SshProcess Start(SshCommand command, StartLine line)
    {
        try
        {
            return new SshProcess(command, line);
        }
        catch
        {
            // The line may still arrive when the host answers again. It does not run on a closed channel.
            _ = Task.Run(command.Dispose);
            throw;
        }
    }

    // After Abort the channel ends, and the copy with it.
    public Task CopyOutputAsync(Stream destination, CancellationToken cancellation) => _output.HandOnAsync(destination);

    // Closing a channel waits for its end. If this is the thread of the connection, it would wait for itself.
    public void Abort()
    {
        if (Interlocked.Exchange(ref _disposed, 1) == 0)
        {
            _ = Task.Run(_command.Dispose);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) == 0)
        {
            _command.Dispose();
        }

        await Ended.ConfigureAwait(false);
    }

    // If this thread had to wait, a short command may have ended already. Then it needs no input.
    private static Stream InputOf(SshCommand command)
    {
        try
        {
            return SshNetInternals.CreateInput(command);
        }
        catch (InvalidOperationException)
        {
            return Stream.Null;
        }
    }

    private async Task<ProcessEnd> EndAsync(Task execution)
    {
        try
        {
            await execution.ConfigureAwait(false);
            return new ProcessEnd(_command.ExitStatus, _command.ExitSignal);
        }
        catch (Exception error) when (error is SshException or ObjectDisposedException or OperationCanceledException)
        {
            return new ProcessEnd(null, null);
        }
    }
}
