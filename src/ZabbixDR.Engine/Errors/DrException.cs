using System.Data.Common;
using System.Runtime.CompilerServices;

namespace ZabbixDR.Engine;

/// <summary>
/// Every failure of the engine. The message states what was tried, on which node, what came back and what to do.
/// The id is the name of the method that creates the exception, so ids are stable and cannot be mistyped.
/// What was changed is not in the message, which other errors, warnings and journals quote: see <see cref="ForUser"/>.
/// </summary>
public sealed class DrException : Exception
{
    private DrException(string id, DrErrorKind kind, string? node, string message, string remedy, Exception? cause)
        : base(message, cause)
    {
        Id = id;
        Kind = kind;
        Node = node;
        Remedy = remedy;
        Text = message;
    }

    /// <summary>The stable id, such as <c>NodeUnreachable</c>.</summary>
    public string Id { get; }

    /// <summary>The category of the failure.</summary>
    public DrErrorKind Kind { get; }

    /// <summary>The affected node; null if there is none.</summary>
    public string? Node { get; }

    /// <summary>What the user should do.</summary>
    public string Remedy { get; }

    /// <summary>The message without the remedy and the last full stop, for an error that lists several.</summary>
    public string Finding => Text[..^Remedy.Length].TrimEnd().TrimEnd('.');

    /// <summary>The first line of the finding, without the details that a program has printed below it.</summary>
    internal string Headline => Finding.Split('\n')[0];

    /// <summary>The finding and the remedy. Only the message of <see cref="ForUser"/> says more.</summary>
    internal string Text { get; private set; }

    /// <summary>What was changed; null if the error does not know it.</summary>
    internal ChangeReport? Changed { get; private set; }

    /// <summary>What was tried, as a noun phrase.</summary>
    internal string Tried { get; private init; } = "";

    /// <summary>What came back, without what was tried.</summary>
    internal string CameBack { get; private init; } = "";

    /// <summary>The message without what was tried.</summary>
    internal string Outcome => $"{Sentence(CameBack)} {Remedy}";

    /// <summary>The cause of this failure, or of the one that it wraps; null if it has no special one.</summary>
    internal ErrorCause? Cause { get => field ?? (InnerException as DrException)?.Cause; private set; }

    /// <summary>The <see cref="RepairCmdlets"/> that the remedy advises.</summary>
    internal IReadOnlyList<string> AdvisedCmdlets { get; private set; } = [];

    /// <summary>Whether a run can be neither resumed nor undone after this failure of its step.</summary>
    internal bool EndsRun { get; private set; }

    /// <summary>The standard error of the program that failed, uncut; empty if no program failed.</summary>
    internal string ProgramError { get; private set; } = "";

    /// <summary>
    /// Whether the other end cannot be reached. A connection to a host without power fails at once, or times out.
    /// </summary>
    internal bool IsAway => Kind == DrErrorKind.Unreachable || Id == "NodeTimedOut";

    /// <summary>Whether the failure fits a host without power. One that is connected, but slow, is on.</summary>
    internal bool MayBeOff => IsAway && !WasConnected;

    /// <summary>Whether a time limit has ended, also one to connect to a service.</summary>
    internal bool IsLate =>
        Kind == DrErrorKind.Timeout || InnerException is TimeoutException or DrException { IsLate: true };

    /// <summary>Whether the same question may get an answer later. 55P03 is PostgreSQL's lock_timeout.</summary>
    internal bool IsUnanswered => IsLate || Kind is DrErrorKind.Unreachable or DrErrorKind.Busy
        || InnerException is DbException { SqlState: "55P03" };

    /// <summary>Whether this machine or a jump host has failed, before the node itself was tried.</summary>
    internal bool IsOfRoute { get; private set; }

    /// <summary>The address of the jump host that did not answer; null for any other failure.</summary>
    internal string? DeadJumpHost { get => field ?? (InnerException as DrException)?.DeadJumpHost; private set; }

    private bool WasConnected { get; set; }

    /// <summary>Creates the exception. The name of the calling method becomes the error's id.</summary>
    /// <param name="kind">The category of the failure.</param>
    /// <param name="node">The affected node; null if there is none.</param>
    /// <param name="tried">What was tried, as a noun phrase: "Connecting to 10.1.0.11".</param>
    /// <param name="cameBack">What came back.</param>
    /// <param name="remedy">What the user should do, as a sentence.</param>
    /// <param name="cause">The inner exception.</param>
    /// <param name="id">Filled in by the compiler.</param>
    public static DrException Of(
        DrErrorKind kind,
        string? node,
        string tried,
        string cameBack,
        string remedy,
        Exception? cause = null,
        [CallerMemberName] string id = "")
    {
        var place = node is null ? "" : $" on {node}";
        var finding = SafeText.Of($"{tried}{place} failed: {Sentence(cameBack)}");
        var action = SafeText.Of(remedy).TrimEnd();
        return new DrException(id, kind, node, $"{finding} {action}".TrimEnd(), action, cause)
        {
            Tried = tried,
            CameBack = SafeText.Of(cameBack),
        };
    }

    /// <summary>Creates the exception of work that has failed without changing anything.</summary>
    /// <inheritdoc cref="Of" path="/param"/>
    public static DrException Refusal(
        DrErrorKind kind,
        string? node,
        string tried,
        string cameBack,
        string remedy,
        Exception? cause = null,
        [CallerMemberName] string id = "") =>
        Of(kind, node, tried, cameBack, remedy, cause, id).After(ChangeReport.Nothing);

    /// <summary>Creates an exception whose one sentence says all. The name of the calling method is its id.</summary>
    public static DrException Saying(DrErrorKind kind, string sentence, [CallerMemberName] string id = "")
    {
        var text = SafeText.Of(sentence);
        return new DrException(id, kind, node: null, text, remedy: "", cause: null) { CameBack = text };
    }

    /// <summary>Gives an id, and what was being done, to an exception that the engine has not expected.</summary>
    public static DrException Unexpected(string tried, Exception cause) =>
        cause is IOException or UnauthorizedAccessException
        ? LocalOperationFailed(tried, cause)
        : InternalError(null, cause, tried);

    /// <summary>The error as the command ends with it: its last sentence says what was changed.</summary>
    /// <param name="hasChanged">Whether other work of the command has changed something.</param>
    public DrException ForUser(bool hasChanged)
    {
        if (Changed is null || (hasChanged && Changed.IsNothing))
        {
            return this;
        }

        // The remedy may end with a command to paste.
        var gap = Text.EndsWith('.') && !Text.Contains('\n', StringComparison.Ordinal) ? ' ' : '\n';
        var shown = Copy(Node, $"{Text}{gap}{Changed.Sentence}", Remedy);
        shown.Text = Text;
        return shown;
    }

    /// <summary>The same failure, with the name of the node that it makes unreachable.</summary>
    internal DrException At(string node) => Copy(node, $"{node}: {Text}", Remedy);

    /// <summary>The same failure as that of a node, though it did not happen there.</summary>
    internal DrException For(string node) => Copy(node, Text, Remedy);

    /// <summary>The same failure with another sentence about what to do.</summary>
    internal DrException With(string remedy) => Copy(Node, $"{Text} {remedy}", $"{Remedy} {remedy}".TrimStart());

    /// <summary>The same failure with another remedy in place of its own.</summary>
    internal DrException WithOnly(string remedy) => Copy(Node, $"{Finding}. {remedy}", remedy);

    /// <summary>The same failure, with what was changed before it.</summary>
    internal DrException After(ChangeReport changed)
    {
        var copy = Copy(Node, Text, Remedy);
        copy.Changed = changed;
        return copy;
    }

    /// <summary>Sets <see cref="AdvisedCmdlets"/> of a new error.</summary>
    internal DrException Advising(params string[] cmdlets)
    {
        AdvisedCmdlets = cmdlets;
        return this;
    }

    internal DrException CausedBy(ErrorCause? cause)
    {
        Cause = cause;
        return this;
    }

    /// <summary>Marks a new error of a host that has accepted the connection.</summary>
    internal DrException AfterConnecting()
    {
        WasConnected = true;
        return this;
    }

    internal DrException OfRoute()
    {
        IsOfRoute = true;
        return this;
    }

    internal DrException BehindJumpHost(string address, bool isReachedOtherwise = false)
    {
        (DeadJumpHost, IsOfRoute) = (address, !isReachedOtherwise);
        return this;
    }

    internal DrException EndingRun()
    {
        EndsRun = true;
        return this;
    }

    /// <summary>Sets <see cref="ProgramError"/> of a new error.</summary>
    internal DrException OfProgram(string error)
    {
        ProgramError = error;
        return this;
    }

    /// <summary>Runs work whose failure is a valid answer. Returns the value or the failure.</summary>
    public static async Task<(T? Value, DrException? Failure)> TryAsync<T>(Func<Task<T>> work)
        where T : class?
    {
        try
        {
            return (await work().ConfigureAwait(false), null);
        }
        catch (DrException failure)
        {
            return (null, failure);
        }
    }

    /// <summary>
    /// Reads something that may be missing, damaged or forbidden, and is then null. A late or lost answer proves none
    /// of that, so it is thrown.
    /// </summary>
    internal static async Task<T?> UnlessAbsentAsync<T>(Func<Task<T>> read)
        where T : class?
    {
        var (value, failure) = await TryAsync(read).ConfigureAwait(false);
        return failure is { IsUnanswered: true } ? throw failure : value;
    }

    /// <error>ZabbixDR's own code failed. That says nothing about the node.</error>
    internal static DrException InternalError(string? node, Exception cause, string? tried = null) => DrException.Of(
        DrErrorKind.InvalidData,
        node,
        tried ?? "ZabbixDR's evaluation",
        $"an internal error occurred ({cause.GetType().Name}: {cause.Message})",
        "This is a bug in ZabbixDR, not a finding about the node. Report it with this text and the command.",
        cause);

    /// <error>The management host could not read or write a file, a pipe or a socket.</error>
    private static DrException LocalOperationFailed(string tried, Exception cause) => DrException.Of(
        DrErrorKind.Remote,
        null,
        tried,
        cause.Message,
        "Check the permissions and the free disk space on the management host.",
        cause);

    private static string Sentence(string text) =>
        text.TrimEnd().TrimEnd('.') is var bare && bare is [.., '?'] ? bare : $"{bare}.";

    private DrException Copy(string? node, string message, string remedy) =>
        new(Id, Kind, node, message, remedy, InnerException)
        {
            AdvisedCmdlets = AdvisedCmdlets,
            Tried = Tried,
            CameBack = CameBack,
            Cause = Cause,
            Changed = Changed,
            EndsRun = EndsRun,
            WasConnected = WasConnected,
            IsOfRoute = IsOfRoute,
            DeadJumpHost = DeadJumpHost,
            ProgramError = ProgramError,
        };
}
