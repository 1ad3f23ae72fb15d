namespace ZabbixDR.Engine.Nodes.Sudo;

/// <summary>
/// A rule of sudoers(5): one command that a login user may run as another user. sudo joins the arguments with blanks
/// before it compares them, so it cannot tell "a b" c from a "b c". A single argument without a blank is unambiguous.
/// </summary>
/// <param name="RunAs">The user that runs the command.</param>
/// <param name="Program">The absolute path of the program.</param>
/// <param name="Argument">The pattern of its only argument.</param>
internal sealed record SudoRule(string RunAs, string Program, string Argument)
{
    /// <summary>The rule for a login user.</summary>
    public string For(string loginUser) => $"{loginUser} ALL=({RunAs}) NOPASSWD: {Program} {Argument}";
}
