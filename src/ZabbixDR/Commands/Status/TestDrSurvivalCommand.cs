using ZabbixDR.Engine.Status;

namespace ZabbixDR.Commands.Status;

/// <summary>Tests what would happen if a site, a link between sites or a node were lost now.</summary>
/// <remarks>
/// <para>The command needs a cluster. It computes the result from the location of each node, etcd's own list of
/// members, Patroni's rules for a promotion, synchronous_commit as Zabbix's connections have it, the standby's
/// extensions, and Zabbix's route to the database. It also runs the readiness checks of logins, connections and
/// programs: a loss fails if the remaining nodes need something that fails there. Nothing is powered off. Each loss
/// returns an object:</para>
/// <list type="bullet">
/// <item>Pass: the service continues or comes back automatically, and no data is lost.</item>
/// <item>Warn: it comes back automatically, but the last commits can be lost.</item>
/// <item>Fail: it stays down until an operator acts. Remediation is the command for that case.</item>
/// <item>Error: the service is already degraded, or something that the result depends on could not be read.</item>
/// </list>
/// <para>Two sites alone cannot both survive the loss of the other: etcd needs a majority of its members. With the
/// third member at a third location, they can.</para>
/// </remarks>
/// <example>
/// <code>Test-DrSurvival</code>
/// <para>Shows the result for each site, link and node.</para>
/// </example>
/// <example>
/// <code>Test-DrSurvival B</code>
/// <para>Shows what the loss of site B would do.</para>
/// </example>
/// <example>
/// <code>Test-DrSurvival | Where-Object Status -ne Pass | Format-List Lost, Finding, Remediation</code>
/// <para>Shows the losses that need an operator or can lose data.</para>
/// </example>
/// <seealso cref="InvokeDrDrillCommand"/>
/// <seealso cref="Checks.TestDrReadinessCommand"/>
/// <seealso cref="Evidence.GetDrRecoveryObjectiveCommand"/>
[Cmdlet(VerbsDiagnostic.Test, "DrSurvival")]
[OutputType(typeof(DrSurvival))]
[NeedsCluster]
public sealed class TestDrSurvivalCommand : StatusCmdlet
{
    private readonly NameFilter _names = new();

    /// <summary>
    /// What is lost: sites, links such as A-B, or nodes. Wildcards are permitted. Default: each of them.
    /// </summary>
    [Parameter(Position = 0, ValueFromPipeline = true)]
    [TargetName(TargetKind.Loss)]
    [ArgumentCompleter(typeof(SiteCompleter))]
    [SupportsWildcards]
    [ValidateNotNullOrEmpty]
    public string[]? Lost { get; set; }

    /// <inheritdoc/>
    protected override Task ProcessAsync(CancellationToken cancellation)
    {
        _names.Add(Lost);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var all = await PredictSurvival.RunAsync(Deployment, await ReadAsync(cancellation), cancellation);
        var chosen = _names.Choose(
            all,
            one => [one.Lost, one.Lost.Split(' ')[^1]],
            name => WriteFailure(PredictSurvival.LossUnknown(name, all)));
        WriteObject(chosen, enumerateCollection: true);
    }
}
