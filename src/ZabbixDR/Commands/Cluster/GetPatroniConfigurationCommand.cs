namespace ZabbixDR.Commands.Cluster;

/// <summary>Gets Patroni's dynamic configuration and the settings that are pending a restart.</summary>
/// <remarks>
/// <para>It asks the REST API of every node with role postgres and uses the first answer. AnsweredBy names the node. A
/// setting that is not set shows Patroni's default. Settings in a node's own patroni.yml override these and are not
/// shown.</para>
/// <para>Pending lists the members on which a changed setting requires a restart of PostgreSQL. With Patroni 4 and
/// later, it names the setting too.</para>
/// </remarks>
/// <example>
/// <code>Get-PatroniConfiguration</code>
/// <para>Shows the configuration.</para>
/// </example>
/// <example>
/// <code>(Get-PatroniConfiguration).Parameters.archive_timeout</code>
/// <para>Shows after how many seconds a WAL segment is archived even if it is not full.</para>
/// </example>
/// <seealso cref="SetPatroniConfigurationCommand"/>
/// <seealso cref="RestartPatroniMemberCommand"/>
[Cmdlet(VerbsCommon.Get, "PatroniConfiguration")]
[OutputType(typeof(PatroniConfiguration))]
[NeedsCluster]
public sealed class GetPatroniConfigurationCommand : DeploymentCmdlet
{
    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation) =>
        WriteObject((await Deployment.Patroni.GetConfigurationAsync(cancellation)).Configuration);
}
