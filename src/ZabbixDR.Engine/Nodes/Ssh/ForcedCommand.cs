namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>A ForceCommand of sshd that logs after the command may turn each failure into a success.</summary>
internal sealed class ForcedCommand
{
    private static readonly string[] s_trial = ["false"];

    private volatile bool _isTried;

    /// <summary>Tries a command that fails, once, if a process was started by such a wrapper.</summary>
    public async Task RequireExitCodesAsync(
        SshProcess process, IReadOnlyList<string> arguments, SshTransport transport, CancellationToken cancellation)
    {
        if (_isTried || !process.IsWrapped || ReferenceEquals(arguments, s_trial))
        {
            return;
        }

        try
        {
            var trial = await transport.StartAsync(s_trial, default, cancellation).ConfigureAwait(false);
            await using var ending = trial.ConfigureAwait(false);
            await trial.Input.DisposeAsync().ConfigureAwait(false);
            var (code, _) = await trial.Ended.WaitAsync(cancellation).ConfigureAwait(false);
            _isTried = code == 0 ? throw ExitCodeHidden(transport.Target().Node) : code is not null;
        }
        catch
        {
            process.Abort();
            throw;
        }
    }

    /// <error>A forced command of sshd does not pass exit codes on.</error>
    private static DrException ExitCodeHidden(string node) => DrException.Of(
        DrErrorKind.Precondition, node, "Checking the login",
        "sshd's forced command (ForceCommand, or command= of the key) reports a failed command as a success",
        "Make that script exit with the code of the original command, or exempt this account from it.");
}
