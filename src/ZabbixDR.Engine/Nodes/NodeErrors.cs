using ZabbixDR.Engine.Nodes.Processes;
using ZabbixDR.Engine.Nodes.Sudo;

namespace ZabbixDR.Engine.Nodes;

/// <summary>Errors of commands on a node that was reached.</summary>
internal static partial class NodeErrors
{
    private const int ProgramNotExecutable = 126;
    private const int ProgramNotFound = 127;

    // Messages of sudo that do not begin with its name (plugins/sudoers/logging.c).
    private static readonly string[] s_refusals =
        ["Sorry, user ", " is not in the sudoers file", " is not allowed to run sudo on "];

    // sudoers(5), requiretty.
    private const string TerminalDemand = "must have a tty";

    /// <summary>The error for a result that the command does not accept.</summary>
    public static DrException From(string node, NodeCommand command, ProcessEnd end, string error, string loginUser)
    {
        var tail = error.Trim();
        return end switch
        {
            { ExitCode: null, Signal: null } => ConnectionLost(node, command, null),
            _ when tail.EndsWith("Argument list too long", StringComparison.Ordinal)
                && (end.ExitCode == ProgramNotExecutable || IsSudoRefusal(command, end, tail)) =>
                CommandTooLong(node, command),
            _ when IsSudoRefusal(command, end, tail) => SudoRefusal(node, command, tail, loginUser),
            { ExitCode: ProgramNotFound or ProgramNotExecutable } => ProgramMissing(node, command, tail),
            _ => CommandFailed(node, command, end, tail),
        };
    }

    /// <summary>True if sudo did not run the command. Then exit code 1 is not an answer of the command.</summary>
    public static bool IsSudoRefusal(NodeCommand command, ProcessEnd end, string error) =>
        command.User is not null && end.ExitCode == 1 && IsFromSudo(error.Trim());

    /// <summary>True if sudo did not run the command because it had no terminal.</summary>
    public static bool IsTerminalMissing(DrException failure) => failure.Id == nameof(SudoNeedsTerminal);

    /// <summary>For a command that the profile Observe is not meant to run. No sudo rule should allow it.</summary>
    public static DrException AsOfObserver(DrException failure) => failure.Id == nameof(BecomeRefused)
        ? failure.WithOnly("This needs the profile Operate. Connect with its topology file, which has no "
            + "postgres.monitorUser.")
        : failure;

    /// <summary>True if sudo has refused the login user.</summary>
    public static bool IsBecomeRefused(DrException failure) => failure.Id == nameof(BecomeRefused);

    /// <summary>A refusal of sudo, for a command that has no topology file in which to name a password.</summary>
    public static DrException AsBeforeTopology(DrException failure, AccessSettings access)
    {
        const string Root = "The login user must be allowed to run any command with sudo. Or log in as root.";
        const string Place = "~/.zabbixdr-sudo";
        var protect = OperatingSystem.IsWindows() ? "" : $"chmod 600 (Convert-Path {Place}); ";
        var remedy = access.BecomePassword is { } given
            ? $"Check the login user's password in {given}. {Root}"
            : $"{Root} If sudo asks for a password, store it with the next line, and repeat the command with "
                + $"-BecomePassword file:{Place}\n"
                + $"$null = New-Item {Place} -Force; {protect}Read-Host Password -MaskInput | Set-Content {Place}";
        return failure.WithOnly(remedy);
    }

    /// <summary>True if the node lacks sudo. That says nothing about the program that sudo was to run.</summary>
    public static bool IsSudoMissing(DrException failure) =>
        failure.Id == nameof(ProgramMissing) && MissingIn(failure.ProgramError ?? "") == "sudo";

    /// <summary>True if the node lacks a program of the command itself.</summary>
    public static bool IsProgramMissing(DrException failure) =>
        failure.Id == nameof(ProgramMissing) && !IsSudoMissing(failure);

    /// <summary>True for the exceptions that, raised for one node, must not end the work on the others.</summary>
    public static bool IsUnexpected(Exception error) =>
        IsOfParser(error) || error is ArgumentException or IndexOutOfRangeException or KeyNotFoundException
            or NullReferenceException or InvalidCastException || error.GetType() == typeof(InvalidOperationException);

    /// <summary>Only a parser's error proves that an answer is malformed. Any other one is the module's own.</summary>
    public static DrException Unexpected(string? node, Exception cause) =>
        IsOfParser(cause) ? AnswerUnreadable(node, cause) : DrException.InternalError(node, cause);

    private static bool IsOfParser(Exception error) => error is FormatException or OverflowException or JsonException;

    /// <error>The output of a program on a node does not have the expected form.</error>
    public static DrException AnswerUnreadable(string? node, Exception cause) => DrException.Of(
        DrErrorKind.InvalidData,
        node,
        "Reading an answer",
        $"it does not have the expected form ({cause.Message})",
        "Check the programs on that node, such as df and psql, and who controls it.",
        cause);

    /// <error>A command on a node did not finish within its time limit.</error>
    public static DrException CommandTimedOut(string node, NodeCommand command, Exception cause) => DrException.Of(
        DrErrorKind.Timeout,
        node,
        Running(command),
        $"it did not finish within {command.TimeLimit.TotalSeconds:0.#} s",
        "Check on the node what it is waiting for: hung storage, a lock, or a service that does not answer.",
        cause);

    /// <error>The connection to a node broke before the result of a command was known.</error>
    public static DrException ConnectionLost(string node, NodeCommand command, Exception? cause)
    {
        var lost = DrException.Of(
            DrErrorKind.Unreachable,
            node,
            Running(command),
            $"the connection broke before the result was known{(cause is null ? "" : $" ({cause.Message})")}",
            "Check that the host is up. If so, see whether sshd's ChannelTimeout or a firewall closes idle sessions. "
            + "It is not known how far the command got.",
            cause);
        return Ssh.SshTransport.IsChannelRefused(cause) ? lost.AfterConnecting() : lost;
    }

    /// <summary>True if the connection broke during a command. False if no connection could be made.</summary>
    public static bool IsConnectionLost(DrException failure) => failure.Id == nameof(ConnectionLost);

    /// <summary>True if the node answered but the command exceeded its time limit.</summary>
    public static bool IsCommandTimedOut(DrException failure) => failure.Id == nameof(CommandTimedOut);

    /// <summary>True if the command had started and its result is unknown.</summary>
    public static bool IsCutOff(DrException failure) => failure.Id is nameof(ConnectionLost) or nameof(CommandTimedOut);

    /// <error>A command on a node printed more than the limit.</error>
    public static DrException OutputTooLarge(string node, NodeCommand command, int limit) => DrException.Of(
        DrErrorKind.InvalidData,
        node,
        Running(command),
        $"it printed more than {limit / (1024 * 1024)} MiB",
        "Run it by hand and check its output.");

    /// <error>A command is too long for an SSH packet or for the node's kernel, and was not run.</error>
    public static DrException CommandTooLong(string node, NodeCommand command) => DrException.Of(
        DrErrorKind.InvalidInput,
        node,
        Running(command),
        $"its command line is too long to be run ({command.Arguments.Sum(one => one.Length + 1)} characters)",
        "The node is not at fault. Use fewer or shorter values. If you did not supply them, report this message.");

    /// <error>A command must run as another user, and access.becomeMethod is none.</error>
    public static DrException BecomeImpossible(
        string node, NodeCommand command, string user, string loginUser) => DrException.Of(
        DrErrorKind.Precondition,
        node,
        Running(command),
        $"it must run as {user}, the login user is {loginUser}, and access.becomeMethod is none",
        "Set access.becomeMethod to sudo, or log in as that user.");

    private static DrException SudoRefusal(string node, NodeCommand command, string tail, string loginUser)
    {
        if (tail.Contains("command not found", StringComparison.Ordinal))
        {
            return ProgramMissing(node, command, tail);
        }

        return tail.Contains(TerminalDemand, StringComparison.Ordinal)
            ? SudoNeedsTerminal(node, command, tail, loginUser)
            : BecomeRefused(node, command, QuotedScript().Replace(tail, "this script"));
    }

    // sudo repeats the command that it refuses.
    [GeneratedRegex(@"(?<=not allowed to execute )'.* -\w*c .*'(?= as )", RegexOptions.Singleline)]
    private static partial Regex QuotedScript();

    /// <error>sudo refused to run a command.</error>
    private static DrException BecomeRefused(string node, NodeCommand command, string tail) => DrException.Of(
        DrErrorKind.Permission,
        node,
        Running(command),
        tail,
        $"Add a sudo rule that lets the login user run this command as {command.User}"
            + " (New-DrSudoRule prints the rules), or set access.becomePassword in the topology file.");

    /// <error>sudo requires a terminal, and the program script is not installed.</error>
    private static DrException SudoNeedsTerminal(
        string node, NodeCommand command, string tail, string loginUser) => DrException.Of(
        DrErrorKind.Permission,
        node,
        Running(command),
        tail,
        "Install script on the node (package bsdutils, util-linux or util-linux-script): it gives sudo a terminal."
            + $" Or write \"Defaults:{loginUser} !requiretty\" with visudo -f /etc/sudoers.d/zabbixdr-tty.");

    /// <error>A program is not installed on the node.</error>
    private static DrException ProgramMissing(string node, NodeCommand command, string tail)
    {
        var program = MissingIn(tail) ?? command.Program;
        var remedy = program switch
        {
            "sudo" => "Install sudo on the node, and add the rules that New-DrSudoRule prints.",
            _ when tail.Contains(ObservingProgram.Folder, StringComparison.Ordinal) =>
                "Install the program that New-DrSudoRule -Profile Observe writes.",
            _ => $"Install {program} on the node, or correct its path.",
        };
        var finding = tail.Length > 0 ? tail : $"{program} was not found";
        var failure = DrException.Of(DrErrorKind.NotFound, node, Running(command), finding, remedy);
        return program == "sudo" ? failure.OfProgram(tail) : failure;
    }

    // Exit code 127 may be for a wrapper of the command, or for a program in its script. The last line names which.
    private static string? MissingIn(string tail) =>
        NotFound().Match(tail) is { Success: true } found ? found.Groups["name"].Value : null;

    // The words of dash, bash, sudo, env, setsid and timeout, and of the dynamic loader for a library.
    [GeneratedRegex(
        @"(^|\n|: |execute |run command )['‘]?(?<name>[\w./+-]+)['’]?: "
        + @"((command )?not found|(cannot open shared object file: )?No such file or directory)\z")]
    private static partial Regex NotFound();

    /// <error>A command on a node ended with an error.</error>
    private static DrException CommandFailed(string node, NodeCommand command, ProcessEnd end, string tail)
    {
        var signal = end.Signal ?? Signals.Behind(end.ExitCode);
        var reason = signal is null ? $"exit code {end.ExitCode}" : $"it was terminated by signal {signal}";
        return DrException.Of(
            DrErrorKind.Remote,
            node,
            Running(command),
            tail.Length > 0 ? $"{reason}: {LastLines(tail)}" : reason,
            "This message comes from the program itself.").OfProgram(tail);
    }

    // After a wrong password, sudo's own message is the last line. "unable to resolve host" is only a warning: sudo
    // runs the command all the same.
    private static bool IsFromSudo(string tail)
    {
        var lines = tail.Split('\n')
            .Where(line => !line.Contains("unable to resolve host", StringComparison.Ordinal))
            .ToList();
        return lines.Count > 0 && (IsSudoMessage(lines[0]) || IsSudoMessage(lines[^1]));
    }

    private static bool IsSudoMessage(string line) =>
        line.StartsWith("sudo: ", StringComparison.Ordinal)
        || s_refusals.Any(refusal => line.Contains(refusal, StringComparison.Ordinal));

    private static string Running(NodeCommand command)
    {
        var text = command.Name;
        var shown = text.Length <= 200 ? text : text[..200] + "…";
        return (command.OnBehalfOf ?? command.User) is { } user ? $"Running {shown} as {user}" : $"Running {shown}";
    }

    // PostgreSQL quotes the statement after its error, and that can have any number of lines.
    private static string LastLines(string text)
    {
        const int Most = 8;
        var lines = text.Split('\n');
        var error = Array.FindLastIndex(lines, PostgresError().IsMatch);
        var fields = lines.SkipLast(Most).Skip(error).Where(line => PostgresField().IsMatch(line)).Take(Most).ToList();
        var shown = fields.Count == 0 ? lines.TakeLast(Most) : [.. fields, "…", .. lines.TakeLast(Most)];
        return string.Join(Environment.NewLine, shown);
    }

    [GeneratedRegex(@"^(psql:.*: )?(ERROR|FATAL|PANIC):  ")]
    private static partial Regex PostgresError();

    // Two spaces follow the name of a field in every language (libpq, pqBuildErrorMessage3).
    [GeneratedRegex(@"^(psql:.*: )?[\p{Lu}\p{Lo}]+ ?:  ")]
    private static partial Regex PostgresField();
}
