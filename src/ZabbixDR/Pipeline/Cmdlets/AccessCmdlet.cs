using System.Management.Automation;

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

    /// <summary>The parameters as the section access of a topology.</summary>
    protected AccessSettings Access => new()
    {
        User = User,
        IdentityFile = FileSystemPath(IdentityFile),
        KnownHostsFile = FileSystemPath(KnownHostsFile),
    };
}
