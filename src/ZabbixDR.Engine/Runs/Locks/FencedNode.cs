namespace ZabbixDR.Engine.Runs.Locks;

/// <summary>
/// A node that a run changes. Each changing command runs only while the node's fencing number is that of the run. The
/// command holds the node's lock shared, so that another run which takes over the lock waits for its end.
/// </summary>
internal sealed class FencedNode : GuardedNode
{
    /// <summary>The error id of a run that has lost the node to another run.</summary>
    public const string FencedOutId = nameof(RunFencedOut);

    private const string Mismatch = "the fencing number is ${now:-gone}, and this run's is $argument";

    private const string Check =
        $$"""
        now=''; read -r now <"$0/fence"
        [ "$now" = "$argument" ] || { echo "{{Mismatch}}" >&2; exit 75; }
        """;

    public FencedNode(IChangingNode node, long fence)
        : base(node, Check, fence.ToString(CultureInfo.InvariantCulture))
    {
    }

    protected override CommandResult Judge(ChangingCommand command, CommandResult result) =>
        result.ExitCode == Refused && !command.AcceptedExitCodes.Contains(Refused)
            ? throw RunFencedOut(command, result.Error.Trim())
            : result;

    /// <error>The node refused the run's command: another run took over, or the lock was removed.</error>
    private DrException RunFencedOut(ChangingCommand command, string error) => DrException.Of(
        DrErrorKind.Busy,
        Definition.Name,
        $"Running {command.Name}",
        $"{error}; the command did not run",
        "Another run has taken over this node, or the lock was removed: check Get-DrLock and Get-DrRun.");
}
