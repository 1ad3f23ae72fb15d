namespace ZabbixDR.Pipeline.Cmdlets;

/// <summary>A cmdlet that has no topology yet, and takes the login to the nodes as parameters.</summary>
public abstract class AccessCmdlet : AsyncCmdlet
{
    /// <summary>Login user on the nodes. Default: as in ssh_config(5).</summary>
    [Parameter]
    public string? User { get; set; }

    /// <summary>Private key for the nodes. Default: as in ssh_config(5).</summary>
    [Parameter]
    public string? IdentityFile { get; set; }

    /// <summary>File with trusted host keys. Default: as in ssh_config(5).</summary>
    [Parameter]
    public string? KnownHostsFile { get; set; }

    /// <summary>
    /// Location of the password that sudo asks the login user for: file:PATH, env:NAME or vault:NAME. Scheduled jobs
    /// can read only a file. Default: sudo asks for none.
    /// </summary>
    [Parameter]
    public string? BecomePassword { get; set; }

    /// <summary>The parameters as the section access of a topology.</summary>
    protected AccessSettings Access => new()
    {
        User = User,
        IdentityFile = FileSystemPath(IdentityFile),
        KnownHostsFile = FileSystemPath(KnownHostsFile),
        BecomePassword = BecomePassword switch
        {
            null => null,
            [.., not ':'] when SecretPlace.Parse(BecomePassword, FileSystemPath) is { } place => place,
            _ => throw BecomePasswordInvalid(),
        },
    };

    /// <error>-BecomePassword is not the location of a secret.</error>
    // The message does not contain the value, which may be the password itself.
    private static DrException BecomePasswordInvalid() => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        "Reading -BecomePassword",
        "it must be the location of the password, not the password itself",
        "Specify file:PATH, env:NAME or vault:NAME.");
}
