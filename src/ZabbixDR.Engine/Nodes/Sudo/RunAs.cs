using ZabbixDR.Engine.Nodes.Processes;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Nodes.Sudo;

/// <summary>How a command runs as another user.</summary>
/// <param name="Password">The login user's password for sudo; null if the sudo rules ask for none.</param>
internal sealed record RunAs(string User, Secret? Password)
{
    /// <summary>The only other user that is trusted as much as the login user.</summary>
    public const string Root = "root";

    /// <summary>The user that root must still switch to; null if sudo switches to it directly.</summary>
    public string? Next => Password is null || User == Root ? null : User;

    /// <summary>
    /// The <see cref="Sudo.ObservingProgram"/> to ask, if the login user may only observe; else null.
    /// </summary>
    public string? ObservingProgram { get; init; }

    /// <summary>
    /// The arguments before the command (sudo(8)). With a password, -k makes sudo ignore cached credentials, so that it
    /// always asks. sudo then switches to root, which removes the password from the command's input before it switches
    /// to the user (<see cref="StdinSecrets"/>).
    /// </summary>
    public IReadOnlyList<string> Vector => Password is null
        ? ["sudo", "-n", "-u", User, "--"]
        : ["sudo", "-k", "-S", "-p", "", "-u", Root, "--"];
}
