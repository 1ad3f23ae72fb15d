using ZabbixDR.Engine.Checks.Settings;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Commands.Checks;

/// <summary>Compares the topology file with the real deployment.</summary>
/// <remarks>
/// <para>Use it after you write or change the topology file. On every node it checks which of the services run, what
/// pgbackrest.conf says, and the version of the data directory. On a cluster, it also reads patroni.yml, and asks
/// Patroni and etcd for their members.</para>
/// <para>It tries each login: to PostgreSQL, to the frontends if the file has an API token, and on a cluster to
/// Patroni's REST API and to etcd with the role root. It compares the repository's secrets with those on the
/// nodes.</para>
/// <para>The command returns one object for each fact. Its id is the key in the file. It has the expected and the
/// actual value. A node that cannot be reached is one Error; the results of the other nodes are complete. The command
/// changes nothing and shows no password.</para>
/// </remarks>
/// <example>
/// <code>Test-DrTopology | Where-Object Status -ne Pass | Format-List Id, Node, Finding, Remediation</code>
/// <para>Shows where the file and the deployment differ, and what to do.</para>
/// </example>
/// <example>
/// <code>
/// New-DrTopology ./zabbixdr.yaml -FromNode 10.1.0.11
/// Test-DrTopology -Topology ./zabbixdr.yaml
/// </code>
/// <para>Creates a topology file from a running deployment and compares it with all nodes.</para>
/// </example>
/// <seealso cref="Setup.NewDrTopologyCommand"/>
/// <seealso cref="TestDrNodeCommand"/>
/// <seealso cref="TestPgBackRestConfigurationCommand"/>
[Cmdlet(VerbsDiagnostic.Test, "DrTopology")]
[OutputType(typeof(DrCheck))]
public sealed class TestDrTopologyCommand : DeploymentCmdlet
{
    /// <summary>Maximum number of nodes to query at the same time, 1 to 1024. Default: 16.</summary>
    [Parameter]
    [ValidateRange(1, 1024)]
    public int ThrottleLimit { get; set; } = NodeFanOut.DefaultThrottleLimit;

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        await foreach (var check in CompareTopology.RunAsync(Deployment, ThrottleLimit, cancellation))
        {
            WriteObject(check);
        }
    }
}
