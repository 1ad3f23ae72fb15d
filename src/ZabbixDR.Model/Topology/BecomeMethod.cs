namespace ZabbixDR;

/// <summary>How to run a command as a user other than the login user.</summary>
public enum BecomeMethod
{
    /// <summary>
    /// With <c>sudo</c>. The password is in <see cref="AccessSettings.BecomePassword"/>, if sudo requires one.
    /// </summary>
    Sudo,

    /// <summary>Not possible. The login user runs everything.</summary>
    None,
}
