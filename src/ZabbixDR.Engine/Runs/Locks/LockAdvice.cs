using ZabbixDR.Engine.Nodes.Sudo;

namespace ZabbixDR.Engine.Runs.Locks;

/// <summary>
/// The cmdlets that the error of a stopped run advises. Its lock lets them in. The file <c>advice</c> on a node has a
/// line for each, with the fencing number: whoever takes the lock next, also to resume the run, makes it void.
/// </summary>
internal static class LockAdvice
{
    /// <summary>A condition for sh: the cmdlet in <c>$argument</c> is advised. <c>$0</c> is the folder.</summary>
    public const string IsAdvised = "grep -qsxF \"$(cat \"$0/fence\") $argument\" \"$0/advice\"";

    /// <summary>The command that stores the advice on a node.</summary>
    public static ChangingCommand Write(long fence, IEnumerable<string> cmdlets) => new(
        "sh",
        [
            "-c", "printf '%s\\n' \"$@\" >\"$0/advice\"", GuardedNode.Folder,
            .. cmdlets.Select(name => string.Create(CultureInfo.InvariantCulture, $"{fence} {name}")),
        ])
    {
        User = RunAs.Root,
        Title = "the note of the advised commands",
    };
}
