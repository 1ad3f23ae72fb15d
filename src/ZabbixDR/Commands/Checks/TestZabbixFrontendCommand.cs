using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Commands.Checks;

/// <summary>Tests whether Zabbix frontends work, by logging in at their API.</summary>
/// <remarks>
/// <para>A frontend shows its login page with status 200 even if it has no database, or only a read-only one. This test
/// therefore logs in and then logs out. Without -Credential, it uses the API token that zabbix.apiToken of the topology
/// refers to, and reads the number of hosts.</para>
/// <para>The user or token needs access to the API, and no other permissions. The URL must be https, or http to
/// this machine's loopback address (FrontendWithoutTls). zabbix.tls.ca of the topology has the CA certificate, if it is
/// not in the operating system's trust store.</para>
/// </remarks>
/// <example>
/// <code>Test-ZabbixFrontend</code>
/// <para>Tests all frontends of the topology with its API token.</para>
/// </example>
/// <example>
/// <code>Test-ZabbixFrontend https://10.2.0.100 -Credential (Get-Credential)</code>
/// <para>Tests one frontend with a user and a password.</para>
/// </example>
/// <seealso cref="Cluster.GetZabbixHaNodeCommand"/>
/// <seealso cref="Status.GetDrStatusCommand"/>
[Cmdlet(VerbsDiagnostic.Test, "ZabbixFrontend")]
[OutputType(typeof(ZabbixFrontend))]
public sealed class TestZabbixFrontendCommand : DeploymentCmdlet
{
    /// <summary>URLs of frontends, such as https://10.1.0.100/zabbix. Default: all in the topology.</summary>
    [Parameter(Position = 0)]
    [ValidateNotNullOrEmpty]
    public Uri[]? Uri { get; set; }

    /// <summary>User and password in Zabbix. Default: the API token of the topology.</summary>
    [Parameter]
    [ValidateNotNull]
    public PSCredential? Credential { get; set; }

    /// <summary>Maximum time for each request, such as 30s; up to 49d. Default: 10 seconds.</summary>
    [Parameter]
    [Duration(IsLimit = true)]
    public TimeSpan Timeout { get; set; } = TestFrontends.DefaultTimeLimit;

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var login = Credential is null
            ? null
            : new FrontendLogin(Credential.UserName, new Secret(Credential.GetNetworkCredential().Password));
        var frontends = Uri ?? TestFrontends.Of(Deployment.Topology);
        var results = await TestFrontends.RunAsync(Deployment, frontends, login, Timeout, cancellation);
        WriteObject(results, enumerateCollection: true);
    }
}
