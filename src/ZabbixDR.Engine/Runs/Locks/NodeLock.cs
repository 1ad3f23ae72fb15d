namespace ZabbixDR.Engine.Runs.Locks;

/// <summary>
/// The part of the deployment's lock on one node. The file <c>fence</c> contains the highest fencing number so far, and
/// the file <c>lock</c> the holder, if there is one. Both are on disk, so that they survive a power failure of the node
/// and the loss of the management host.
/// </summary>
internal static class NodeLock
{
    /// <summary>The module's own directory on a node.</summary>
    public const string Folder = GuardedNode.Folder;

    private const int Held = 16;
    private const int FenceTooLow = 17;
    private const int Busy = 75;

    // Commands of runs (FencedNode) and of backups (SharedNode) hold the lock shared. They have this long to end.
    // Longer work of a run is in transient units.
    private const int PatienceSeconds = 30;

    private static readonly string s_takeScript = NodeScript.Read("take-lock.sh");

    private const string FreeScript =
        """
        set -eu
        cd "$0" || exit 0
        (umask 077; : >>flock)
        exec 9<flock
        flock -w 30 9 || { holder; exit 75; }
        if [ -s lock ] && ! grep -qF "\"run\":\"$1\"" lock; then cat lock; exit 16; fi
        rm -f lock; sync .
        """;

    /// <summary>Reads the lock.</summary>
    /// <exception cref="DrException"><c>LockUnreadable</c>, and those of <see cref="INode"/>.</exception>
    public static async Task<DrLock> ReadAsync(INode node, CancellationToken cancellation)
    {
        var files = await Task.WhenAll(
            NodeFiles.ReadTextAsync(node, $"{Folder}/fence", cancellation, user: null),
            NodeFiles.ReadTextAsync(node, $"{Folder}/lock", cancellation, user: null)).ConfigureAwait(false);
        var (fence, owner) = (files[0], files[1]);
        try
        {
            var number = string.IsNullOrWhiteSpace(fence) ? 0 : long.Parse(fence, CultureInfo.InvariantCulture);
            return string.IsNullOrWhiteSpace(owner)
                ? new DrLock { Node = node.Name, FencingNumber = number }
                : Describe(node, owner, number);
        }
        catch (Exception error) when (error is FormatException or OverflowException or JsonException)
        {
            throw LockUnreadable(node, error);
        }
    }

    /// <summary>
    /// Throws if a run holds the lock of one of these nodes. Nodes that do not answer are passed over.
    /// </summary>
    /// <exception cref="DrException"><c>LockHeld</c>.</exception>
    public static async Task RequireFreeAsync(IEnumerable<INode> nodes, CancellationToken cancellation)
    {
        var asking = nodes.Select(node => DrException.TryAsync(() => ReadAsync(node, cancellation)));
        var locks = await Task.WhenAll(asking).ConfigureAwait(false);
        if (locks.Select(one => one.Value).FirstOrDefault(one => one?.Run is not null) is { } held)
        {
            throw LockErrors.LockHeld(held);
        }
    }

    /// <summary>Takes the lock for a run. The run, or the run that it undoes, may hold the lock already.</summary>
    /// <exception cref="DrException">
    /// <c>LockHeld</c>, <c>FencingNumberTaken</c>, <c>NodeChangesNow</c>, and those of <see cref="INode"/>.
    /// </exception>
    public static async Task TakeAsync(
        IChangingNode node, string run, string? instead, long number, CancellationToken cancellation)
    {
        var owner = new LockOwner(run, RunIdentity.Operator, Clock.Now).ToJson();
        string[] arguments = [run, number.ToString(CultureInfo.InvariantCulture), owner, instead ?? ""];
        var result = await RunAsync(node, "the taking of the lock", s_takeScript, arguments, cancellation)
            .ConfigureAwait(false);
        if (result.ExitCode == FenceTooLow)
        {
            throw FencingNumberTaken(node, number, result.Output.Trim());
        }
    }

    /// <summary>Releases the lock if the run holds it.</summary>
    /// <exception cref="DrException">
    /// <c>LockHeld</c> by another run, <c>NodeChangesNow</c>, and those of <see cref="INode"/>.
    /// </exception>
    public static Task<CommandResult> ReleaseAsync(IChangingNode node, string run, CancellationToken cancellation) =>
        RunAsync(node, "the release of the lock", FreeScript, [run], cancellation);

    private static async Task<CommandResult> RunAsync(
        IChangingNode node, string title, string script, string[] arguments, CancellationToken cancellation)
    {
        var command = new ChangingCommand("sh", ["-c", GuardedNode.Holder + script, Folder, .. arguments])
        {
            User = "root",
            Title = title,
            TimeLimit = TimeSpan.FromSeconds(2 * PatienceSeconds),
            AcceptedExitCodes = [0, Held, FenceTooLow, Busy],
        };
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        return result.ExitCode switch
        {
            Held => throw LockErrors.LockHeld(Describe(node, result.Output, 0)),
            Busy => throw NodeChangesNow(node, result.Output.Trim()),
            _ => result,
        };
    }

    private static DrLock Describe(INode node, string json, long number)
    {
        var owner = LockOwner.Parse(json);
        return new DrLock
        {
            Node = node.Name,
            Run = owner.Run,
            Owner = owner.Owner,
            Since = owner.Since,
            FencingNumber = number,
        };
    }

    /// <error>Another run is taking the lock at the same time.</error>
    internal static DrException FencingNumberTaken(INode node, long number, string now) => DrException.Of(
        DrErrorKind.Busy,
        node.Name,
        LockErrors.Tried,
        $"the new fencing number is {number}, but the node already has {now}: another run is taking the lock",
        "Try again.");

    /// <error>A node has a fencing token that no run can have written.</error>
    internal static DrException FencingNumberImplausible(DrLock held, long next) => DrException.Of(
        DrErrorKind.InvalidData,
        held.Node,
        LockErrors.Tried,
        $"its fencing number is {held.FencingNumber}, but the other nodes have {next} at most: no run has written it",
        $"Check who can write there. Then correct the number on {held.Node}, as root: echo {next} >{Folder}/fence");

    /// <error>A command on the node, such as a backup, keeps the run from taking the lock.</error>
    private static DrException NodeChangesNow(INode node, string command)
    {
        var holder = command.Length == 0 ? "an unknown command" : command;
        return DrException.Refusal(
            DrErrorKind.Busy,
            node.Name,
            LockErrors.Tried,
            $"a command on the node holds the lock, and did not end within {PatienceSeconds} s: {holder}",
            "Wait until it ends. You can stop a backup in its own session (Ctrl+C), or a scheduled one with systemctl "
                + "stop, and start it again later.");
    }

    /// <error>The lock on a node has content that the module did not write.</error>
    private static DrException LockUnreadable(INode node, Exception cause) => DrException.Of(
        DrErrorKind.InvalidData,
        node.Name,
        $"Reading the lock in {Folder}",
        $"the module did not write this content ({cause.Message})",
        $"Find out who wrote it. To remove it: Remove-DrLock {node.Name} -Reason unreadable",
        cause);
}
