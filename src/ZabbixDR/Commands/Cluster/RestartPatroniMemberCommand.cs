using ZabbixDR.Engine.Cluster;

namespace ZabbixDR.Commands.Cluster;

/// <summary>Restarts PostgreSQL on members of the Patroni cluster, one at a time.</summary>
/// <remarks>
/// <para>Use it to apply settings that need a restart. Patroni does the restart, so it does not treat it as a failure.
/// Replicas come first and the leader last. The command waits until each member runs again, and a replica until it
/// streams. If one does not come back, the leader is not restarted (LeaderKept).</para>
/// <para>It restarts the leader only with -IncludeLeader (LeaderSpared), because no server accepts writes during the
/// restart. It refuses while a recovery run holds the node (RunHoldsNode).</para>
/// </remarks>
/// <example>
/// <code>Restart-PatroniMember -Pending -IncludeLeader</code>
/// <para>Restarts every member with a pending restart, replicas first, the leader last.</para>
/// </example>
/// <example>
/// <code>Restart-PatroniMember pg-siteB -WhatIf</code>
/// <para>Shows what would be restarted.</para>
/// </example>
/// <seealso cref="GetPatroniMemberCommand"/>
/// <seealso cref="SetPatroniConfigurationCommand"/>
/// <seealso cref="InvokePatroniSwitchoverCommand"/>
[Cmdlet(VerbsLifecycle.Restart, "PatroniMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(PatroniRestart))]
[NeedsCluster]
public sealed class RestartPatroniMemberCommand : DeploymentCmdlet
{
    private readonly List<string> _names = [];

    /// <summary>Names of the members. Only -Pending works without them.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true)]
    [TargetName(TargetKind.PatroniMember)]
    [ArgumentCompleter(typeof(PatroniMemberCompleter))]
    [ValidateNotNullOrEmpty]
    public string[] Name { get; set; } = [];

    /// <summary>
    /// Restarts only members with a pending restart: all of them, or those of -Name. Other members of -Name are
    /// returned and not restarted.
    /// </summary>
    [Parameter]
    public SwitchParameter Pending { get; set; }

    /// <summary>Restarts the leader too. This interrupts the service.</summary>
    [Parameter]
    public SwitchParameter IncludeLeader { get; set; }

    /// <summary>
    /// Maximum wait for each member, such as 30m; up to 49d. Allow more if PostgreSQL has much to write when it stops
    /// or to replay when it starts. Default: 10 minutes.
    /// </summary>
    [Parameter]
    [Duration(IsLimit = true), ValidateNotNull]
    public TimeSpan Timeout { get; set; } = TimeSpan.FromMinutes(10);

    /// <inheritdoc/>
    protected override Task ProcessAsync(CancellationToken cancellation)
    {
        _names.AddRange(Name);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var cluster = await Deployment.Patroni.GetClusterAsync(cancellation);
        if (_names.Count == 0)
        {
            _names.AddRange(Pending ? RestartPatroniMember.Waiting(cluster) : throw RestartPatroniMember.MemberUnset());
        }

        var restarts = _names.Distinct(StringComparer.OrdinalIgnoreCase)
            .Select(name => Prepared(cluster, name)).OfType<RestartPatroniMember>();
        var failed = false;
        foreach (var restart in restarts.OrderBy(restart => restart.Leads).ToList())
        {
            try
            {
                var done = restart.Leads && failed
                    ? throw restart.LeaderKept()
                    : await RestartedAsync(restart, cancellation);
                if (done is not null)
                {
                    WriteObject(done);
                }
            }
            catch (DrException failure)
            {
                failed = true;
                WriteFailure(failure);
            }
        }
    }

    // A leader is spared and the others are restarted. An unknown name ends the command before the first restart.
    private RestartPatroniMember? Prepared(PatroniCluster cluster, string name)
    {
        try
        {
            return RestartPatroniMember.Of(Deployment, cluster, name, IncludeLeader);
        }
        catch (DrException failure) when (failure.Kind != DrErrorKind.NotFound)
        {
            WriteFailure(failure);
            return null;
        }
    }

    private async Task<PatroniRestart?> RestartedAsync(RestartPatroniMember restart, CancellationToken cancellation)
    {
        if (Pending && !restart.Member.PendingRestart)
        {
            return restart.Unneeded();
        }

        if (AskToChange(restart.Member.Name, restart.Action) is not { } permit)
        {
            return null;
        }

        using var progress = Progress(restart.Title);
        return await restart.RunWatchedAsync(permit, Pending, Timeout, progress, Messages(), cancellation);
    }
}
