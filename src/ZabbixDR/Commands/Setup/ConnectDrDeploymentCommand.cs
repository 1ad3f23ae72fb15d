using ZabbixDR.Engine.Deployment;
using ZabbixDR.Pipeline;
using ZabbixDR.Sessions;

namespace ZabbixDR.Commands.Setup;

/// <summary>Connects the session to a deployment, so that the other commands need no -Topology.</summary>
/// <remarks>
/// It reads the topology file and keeps it for this session (runspace). It contacts no node, so a lost site causes no
/// delay. If the file has errors, it reports all of them at once, each with file, line and column (TopologyInvalid).
/// The connections close with the runspace, such as that of a thread job or of ForEach-Object -Parallel.
/// </remarks>
/// <example>
/// <code>Connect-DrDeployment ./zabbixdr.yaml</code>
/// <para>Connects the session to the deployment in this file.</para>
/// </example>
/// <example>
/// <code>Connect-DrDeployment ./zabbixdr.yaml -AcceptNewHostKey; Get-DrNode</code>
/// <para>For the first connection: records the keys of the hosts and shows their fingerprints, so that you can compare
/// them.</para>
/// </example>
/// <example>
/// <code>Connect-DrDeployment ./zabbixdr.yaml -Credential operator</code>
/// <para>Asks for the password of operator, and uses it where no key is accepted.</para>
/// </example>
/// <seealso cref="NewDrTopologyCommand"/>
/// <seealso cref="GetDrNodeCommand"/>
/// <seealso cref="DisconnectDrDeploymentCommand"/>
/// <seealso href="about_ZabbixDR"/>
[Cmdlet(VerbsCommunications.Connect, "DrDeployment")]
[OutputType(typeof(DrDeployment))]
public sealed class ConnectDrDeploymentCommand : AsyncCmdlet
{
    /// <summary>Path of the topology file.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [Alias("PSPath", "FullName")]
    [ValidateNotNullOrEmpty]
    [PropertyOf(typeof(DrTopology), typeof(DrDeployment), typeof(FileInfo))]
    public string Path { get; set; } = "";

    /// <summary>
    /// User and password for the login on every node, and on jump hosts for which ssh_config names no other user. The
    /// user overrides the one in the topology. The password is tried after all keys, if the server asks for one.
    /// </summary>
    [Parameter]
    [Credential]
    [ValidateNotNull]
    public PSCredential? Credential { get; set; }

    /// <summary>
    /// Trusts hosts that are not in a known_hosts file yet, as long as this session is connected. The key is added to
    /// the first of these files, and a warning shows its fingerprint. A changed or revoked key is still refused
    /// (HostKeyChanged, HostKeyRevoked).
    /// </summary>
    [Parameter]
    public SwitchParameter AcceptNewHostKey { get; set; }

    /// <inheritdoc/>
    protected override async Task ProcessAsync(CancellationToken cancellation)
    {
        var session = DeploymentSession.Open(FileSystemPath(Path), Login.With(Credential, AcceptNewHostKey));
        var previous = DeploymentStore.Exchange(session);
        foreach (var warning in session.Warnings.Where(one => !one.IsUnavoidable))
        {
            WriteWarning($"{warning.File}:{warning.Line}:{warning.Column}: {warning.Message}");
        }

        WriteObject(session.Describe());
        if (previous is not null)
        {
            await previous.DisposeAsync();
        }
    }
}
