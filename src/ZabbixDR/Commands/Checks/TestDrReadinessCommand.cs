using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Initialization;

namespace ZabbixDR.Commands.Checks;

/// <summary>Tests whether the deployment could be recovered now.</summary>
/// <remarks>
/// <para>Run it every day, for example from your monitoring. It runs all checks at the same time and changes nothing.
/// Each check returns an object with a stable id, the expected and the actual value, and what to do. The recovery.*
/// checks create the plans of Restore-PgPointInTime, and on a cluster of Restore-EtcdSnapshot and Invoke-DrFailover:
/// anything that these commands would refuse is a Fail here.</para>
/// <para>The deployment is ready if no result is Fail or Error, and no Warn counts as a failure. By default, a Warn
/// about a backup job or about failsafe mode counts as a failure. Finding gives the reason:</para>
/// <list type="bullet">
/// <item>Pass: nothing to do.</item>
/// <item>Warn: a recovery would work, but it may take longer, lose more or need manual work.</item>
/// <item>Fail: a recovery would not work, or the next failure would prevent it.</item>
/// <item>Error: the check could not be done, so the result is unknown.</item>
/// <item>Skipped: the check does not apply to this deployment.</item>
/// </list>
/// <para>A limit that you do not specify comes from the readiness section of the topology file, or else has its
/// default. The defaults suit the schedule of Install-DrSchedule, and WAL that is archived every minute. The same
/// section accepts findings until a date: such a result keeps its status and has IsAccepted, and -Summary and -Quiet do
/// not count it. Some warnings count as failures for them: see -FailOnWarning.</para>
/// <para>With the Observe profile, the results about the management host come from Publish-DrReadiness. For a pipeline,
/// the module's folder has the Pester tests Readiness.Tests.ps1.</para>
/// </remarks>
/// <example>
/// <code>Test-DrReadiness</code>
/// <para>Runs all checks.</para>
/// </example>
/// <example>
/// <code>Test-DrReadiness -Summary</code>
/// <para>Shows the verdict, and what to fix first.</para>
/// </example>
/// <example>
/// <code>if (-not (Test-DrReadiness -Exclude schedule.* -Quiet)) { exit 1 }</code>
/// <para>Ends a script unless the deployment is ready. The scheduled jobs are left out.</para>
/// </example>
/// <example>
/// <code>
/// Test-DrReadiness | Where-Object Status -notin Pass, Skipped |
///     Format-List Id, Node, Finding, Remediation
/// </code>
/// <para>Shows what is wrong and what to do.</para>
/// </example>
/// <example>
/// <code>Test-DrReadiness -Id backup.*, archiver.* -MaxBackupAge 12h</code>
/// <para>Checks only backups and WAL archiving, and requires a backup every 12 hours.</para>
/// </example>
/// <example>
/// <code>
/// $failed = Test-DrReadiness | Where-Object Status -in Warn, Fail, Error
/// $failed | Test-DrReadiness
/// </code>
/// <para>After a repair, reruns only the checks that had a finding, on all of their nodes.</para>
/// </example>
/// <seealso cref="PublishDrReadinessCommand"/>
/// <seealso cref="DebugDrDeploymentCommand"/>
/// <seealso cref="Status.TestDrSurvivalCommand"/>
/// <seealso cref="TestDrNodeCommand"/>
/// <seealso cref="Schedules.InstallDrScheduleCommand"/>
[Cmdlet(VerbsDiagnostic.Test, "DrReadiness", DefaultParameterSetName = "Checks")]
[OutputType(typeof(DrCheck), typeof(DrReadinessSummary), typeof(bool))]
public sealed class TestDrReadinessCommand : ThresholdsCmdlet
{
    private readonly List<string> _ids = [];

    /// <summary>
    /// Ids of the checks, or their earlier results. Wildcards are permitted. An id that matches no check is an error.
    /// Default: all checks.
    /// </summary>
    [Parameter(Position = 0, ValueFromPipeline = true)]
    [TargetName(TargetKind.Check, LeavesOthers = true)]
    [ArgumentCompleter(typeof(ReadinessIdCompleter))]
    [SupportsWildcards]
    [ValidateNotNullOrEmpty]
    public string[] Id { get; set; } = ["*"];

    /// <summary>Ids of checks to leave out. Wildcards are permitted. An id that matches no check is an error.</summary>
    [Parameter]
    [ArgumentCompleter(typeof(ReadinessIdCompleter))]
    [SupportsWildcards]
    [ValidateNotNull]
    public string[] Exclude { get; set; } = [];

    /// <summary>
    /// Ids of the checks whose Warn counts as Fail for the verdict. Wildcards are permitted; @() is none. Default:
    /// readiness.failOnWarning of the topology, or else the jobs that take and verify backups, and patroni.failsafe.
    /// </summary>
    [Parameter]
    [ArgumentCompleter(typeof(ReadinessIdCompleter))]
    [SupportsWildcards]
    [ValidateNotNull]
    public string[]? FailOnWarning { get; set; }

    /// <summary>Returns only $true or $false: the property IsReady of the summary.</summary>
    [Parameter(ParameterSetName = nameof(Quiet))]
    public SwitchParameter Quiet { get; set; }

    /// <summary>
    /// Returns one object: the verdict, the counts, and the findings in the order to fix them. Before there are
    /// backups, it shows those that Initialize-DrDeployment resolves as one entry.
    /// </summary>
    [Parameter(ParameterSetName = nameof(Summary))]
    public SwitchParameter Summary { get; set; }

    /// <inheritdoc/>
    protected override Task ProcessAsync(CancellationToken cancellation)
    {
        _ids.AddRange(Id);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var (ids, thresholds) = (Matching([.. _ids.Distinct()], Exclude), Thresholds());
        if (FailOnWarning is not null)
        {
            thresholds = thresholds with { FailOnWarning = FailOnWarning is [] ? [] : Matching(FailOnWarning, []) };
        }

        var checks = new List<DrCheck>();
        Action<DrCheck> take = Quiet || Summary ? checks.Add : check => WriteObject(check);
        await foreach (var check in CheckRun.ReadinessAsync(Deployment, ids, thresholds, cancellation))
        {
            take(check);
        }

        if (Quiet || Summary)
        {
            var summary = ReadinessSummary.Of(checks);
            WriteObject(Quiet ? summary.IsReady : SetupFindings.AddTo(summary, Deployment.Topology));
        }
    }

    private IReadOnlyList<string> Matching(string[] included, string[] excluded) => ReadinessChecks.Matching(
        Deployment.Topology, included, excluded, id => NameFilter.Pattern(id).IsMatch);
}
