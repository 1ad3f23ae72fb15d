using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Nodes.Sudo;

/// <summary>
/// The password that sudo asks the login user for. It is read for the first command that needs it, and then kept.
/// </summary>
internal sealed class BecomePassword(SecretReference? reference, SecretReader secrets)
{
    private volatile Secret? _found;

    /// <summary>No password: the sudo rules do not ask for one.</summary>
    public static BecomePassword None { get; } = new(null, new SecretReader(null));

    /// <summary>The password; null if the topology names none.</summary>
    /// <exception cref="DrException">Those of <see cref="SecretReader"/>.</exception>
    public Secret? Read(CancellationToken cancellation) =>
        reference is null ? null : _found ??= secrets.Read(reference, "the password that sudo asks for", cancellation);
}
