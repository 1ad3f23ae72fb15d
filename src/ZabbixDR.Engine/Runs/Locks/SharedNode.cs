namespace ZabbixDR.Engine.Runs.Locks;

/// <summary>
/// A node for work that may run beside other work, but not beside a recovery run, for example a backup. Each changing
/// command holds the node's lock shared while it runs, and does not start if a run holds the lock, unless the run has
/// stopped and advises it. A run that wants to take the lock meanwhile is refused.
/// </summary>
/// <remarks>
/// The lock is flock(2) on a file of the node. It ends with the command, even if the management host dies.
/// </remarks>
internal sealed class SharedNode : GuardedNode
{
    // The command itself may end with the same exit code. This word marks a refusal.
    private const string RefusedWord = "zabbixdr-held-by ";

    private const string Check =
        $$"""
        if [ -s "$0/lock" ] && ! {{LockAdvice.IsAdvised}}; then
            printf 'zabbixdr-held-by ' >&2; cat "$0/lock" >&2; exit 75
        fi
        """;

    // Only root can open the file: anyone who can open it could lock it, and block everybody else.
    private const string MakeLock = "umask 022; mkdir -p \"$0\"; umask 077; : >>\"$0/flock\"";

    private SharedNode(IChangingNode node, string? cmdlet)
        : base(node, Check, cmdlet ?? "")
    {
    }

    /// <summary>Wraps a node, and creates the lock file if no run has created it before.</summary>
    /// <param name="cmdlet">The cmdlet that does the work, if it is a repair that a run may advise.</param>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<SharedNode> OfAsync(
        IChangingNode node, CancellationToken cancellation, string? cmdlet = null)
    {
        var command = new ChangingCommand("sh", "-c", MakeLock, Folder)
        {
            User = "root",
            Title = "the creation of the lock file",
            IsPreparatory = true,
        };
        await node.RunAsync(command, cancellation).ConfigureAwait(false);
        return new SharedNode(node, cmdlet);
    }

    /// <summary>
    /// Throws if a run holds the node now, so that the user is not asked in vain. Each command checks it again.
    /// </summary>
    /// <param name="title">The planned work, for the error message.</param>
    /// <exception cref="DrException"><c>RunHoldsNode</c>, and those of <see cref="NodeFiles"/>.</exception>
    public static async Task DemandFreeAsync(INode node, string title, CancellationToken cancellation)
    {
        var owner = await NodeFiles.ReadTextAsync(node, $"{Folder}/lock", cancellation, user: null)
            .ConfigureAwait(false);
        if (!string.IsNullOrWhiteSpace(owner))
        {
            throw RunHoldsNode(node, title, owner);
        }
    }

    /// <exception cref="DrException"><c>RunHoldsNode</c>.</exception>
    protected override CommandResult Judge(ChangingCommand command, CommandResult result)
    {
        var at = result.Error.IndexOf(RefusedWord, StringComparison.Ordinal);
        if (result.ExitCode != Refused || (at < 0 && command.AcceptedExitCodes.Contains(Refused)))
        {
            return result;
        }

        var owner = at < 0 ? result.Error : result.Error[(at + RefusedWord.Length)..];
        throw RunHoldsNode(this, $"Running {command.Name}", owner);
    }

    /// <error>A recovery run holds the deployment's lock, so nothing was changed.</error>
    private static DrException RunHoldsNode(INode node, string title, string owner) => DrException.Refusal(
        DrErrorKind.Busy,
        node.Name,
        title,
        $"a recovery run holds the deployment's lock ({Describe(owner.Trim())})",
        LockErrors.WaitFor(RunOf(owner)));

    private static string? RunOf(string owner)
    {
        try
        {
            return LockOwner.Parse(owner.Trim()).Run;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static string Describe(string owner)
    {
        try
        {
            var (run, by, since) = LockOwner.Parse(owner);
            return string.Create(
                CultureInfo.InvariantCulture, $"{run}, of {by}, since {since.UtcDateTime:yyyy-MM-dd HH:mm:ss}Z");
        }
        catch (JsonException)
        {
            return owner;
        }
    }
}
