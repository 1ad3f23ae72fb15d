namespace ZabbixDR.Engine.Runs.Locks;

/// <summary>
/// A node that checks each changing command before it runs. Observing commands are not checked. Root holds the node's
/// lock shared while a changing command runs, whichever user the command runs as.
/// </summary>
internal abstract class GuardedNode : WrappedNode
{
    /// <summary>The module's own directory on a node.</summary>
    public const string Folder = "/var/lib/zabbixdr";

    /// <summary>The exit code of a refused command: EX_TEMPFAIL of sysexits.h.</summary>
    protected const int Refused = 75;

    // In seconds. Only a run that is taking the lock holds it exclusively, and only for a moment.
    private const int MostPatience = 10;

    // The command itself may end with the same exit code. This word marks a refusal.
    private const string BusyWord = "zabbixdr-busy ";

    // The command must not get the lock's file descriptor: it could keep the lock, or pass it on. So a root shell holds
    // the lock and waits. TERM goes to both, and must end the command first. `exit` prevents that the shell replaces
    // itself with the command.
    private const string Opening =
        """
        patience=$1 user=$2 argument=$3; shift 3
        [ -e "$0/flock" ] || { echo "$0/flock is not there any more" >&2; exit 75; }
        exec 9<"$0/flock"
        flock -s -w "$patience" 9 || { echo "zabbixdr-busy $(holder)" >&2; exit 75; }

        """;

    private const string End =
        """

        trap : HUP INT TERM
        as_user "$user" "$@"
        exit $?
        """;

    private readonly string _script;
    private readonly string _argument;

    /// <param name="check">
    /// The check, as a script for sh: <c>$0</c> is <see cref="Folder"/>, and <c>$argument</c> is the next parameter. It
    /// exits with <see cref="Refused"/> if the command must not run.
    /// </param>
    /// <param name="argument">The argument of the check.</param>
    protected GuardedNode(IChangingNode node, string check, string argument)
        : base(node)
    {
        _script = $"{AsOwner.UserFunction}{Holder}{Opening}{check}{End}";
        _argument = argument;
    }

    /// <summary>The shell function <c>holder</c>, which prints the process that holds the lock.</summary>
    public static string Holder { get; } = NodeScript.Read("lock-holder.sh") + "\n";

    protected sealed override async Task<CommandResult> ChangeAsync(
        ChangingCommand command, Func<ChangingCommand, Task<CommandResult>> run) =>
        Judge(command, RequireLocked(command, await run(Guarded(command)).ConfigureAwait(false)));

    /// <summary>Throws if the check refused the command. Otherwise returns the command's own result.</summary>
    protected abstract CommandResult Judge(ChangingCommand command, CommandResult result);

    // Only root can open the lock file, so root starts every command. A command without a user runs as root.
    private ChangingCommand Guarded(ChangingCommand command)
    {
        var patience = Patience(command).ToString(CultureInfo.InvariantCulture);
        string[] guard = ["-c", _script, Folder, patience, command.User ?? "root", _argument];
        return new ChangingCommand("sh", [.. guard, .. command.Words])
        {
            User = "root",
            OnBehalfOf = command.User,
            TimeLimit = command.TimeLimit,
            Input = command.Input,
            Use = command.Use,
            IsRepeatable = command.IsRepeatable,
            Environment = command.Environment,
            AcceptedExitCodes = [.. command.AcceptedExitCodes, Refused],
            Title = command.Name,
        };
    }

    // In seconds. It must end before the command's own time limit, so that the error can name the holder of the lock.
    private static int Patience(ChangingCommand command) =>
        Math.Clamp((int)(command.TimeLimit.TotalSeconds / 3), 1, MostPatience);

    private CommandResult RequireLocked(ChangingCommand command, CommandResult result)
    {
        var at = result.ExitCode == Refused ? result.Error.IndexOf(BusyWord, StringComparison.Ordinal) : -1;
        return at < 0 ? result : throw NodeLocked(command, result.Error[(at + BusyWord.Length)..].Trim());
    }

    /// <error>Another command held the node's lock for too long.</error>
    private DrException NodeLocked(ChangingCommand command, string holder)
    {
        var who = holder.Length == 0 ? "its holder has just ended" : $"it is held by {holder}";
        return DrException.Of(
            DrErrorKind.Busy,
            Definition.Name,
            $"Running {command.Name}",
            $"the node's lock was not free within {Patience(command)} s; {who}. The command did not run",
            "Wait until that command ends, or end its process. Then try again.");
    }
}
