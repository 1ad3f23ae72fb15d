using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Commands.Recovery;

/// <summary>Gets the time ranges to which the database can be restored.</summary>
/// <remarks>
/// <para>Use it to see how far back you can recover. A range begins when a backup set is known to have been complete,
/// and continues as long as WAL follows without a gap, along one timeline and its ancestors. A WAL gap ends a range,
/// and the next one begins with the next set. Damaged sets do not count.</para>
/// <para>A set that is kept beyond the retention has a range of its own, with IsPastRetention. The WAL after it has
/// expired, so the times between it and the next range cannot be restored.</para>
/// <para>Branch shows how the timeline relates to the database, as its servers report. Recoveries follow the current
/// timeline, unless you name another one.</para>
/// <list type="bullet">
/// <item>Current: the database is on this timeline.</item>
/// <item>Left: a point-in-time recovery or a cluster's failover has left it.</item>
/// <item>Stray: it is not in the database's history. Usually a test restore was promoted and archived into the same
/// stanza.</item>
/// <item>EarlierDatabase: it is from before a major upgrade.</item>
/// </list>
/// <para>UpperEdge is the last commit in the archived WAL, because PostgreSQL stops a recovery only at a commit or
/// abort after the target. The command reads it from the WAL and writes no file on the node. If that is not possible,
/// UpperEdgeIs is Bound, and WhyBound says why.</para>
/// <para>NextToExpire names the sets that retention removes next, by pgBackRest's configuration. If that cannot be
/// read, or if the repository keeps backups beyond the retention, the topology's retention applies. The command changes
/// nothing.</para>
/// </remarks>
/// <example>
/// <code>Get-PgRecoveryWindow</code>
/// <para>Lists the ranges of all repositories.</para>
/// </example>
/// <example>
/// <code>
/// Get-PgRecoveryWindow | Where-Object IsCurrent |
///     Format-List From, UpperEdge, UpperEdgeIs, Sets, NextToExpire, ExpiresWhen, FromAfterExpiry
/// </code>
/// <para>Shows the range that is still growing, and which part of it expires next.</para>
/// </example>
/// <seealso cref="TestPgRecoveryTargetCommand"/>
/// <seealso cref="Backups.TestPgBackRestRepositoryCommand"/>
/// <seealso cref="RestorePgPointInTimeCommand"/>
[Cmdlet(VerbsCommon.Get, "PgRecoveryWindow")]
[OutputType(typeof(PgRecoveryWindow))]
public sealed class GetPgRecoveryWindowCommand : DeploymentCmdlet
{
    /// <summary>Number of the repository, 1 to 256. Default: all repositories.</summary>
    [Parameter]
    [ValidateRange(1, 256)]
    public int? Repository { get; set; }

    /// <summary>
    /// Maximum time to list one repository, such as 10m; up to 49d. More files need more time. Default: 5 minutes.
    /// </summary>
    [Parameter]
    [Duration(IsLimit = true)]
    public TimeSpan Timeout { get; set; } = TimeSpan.FromMinutes(5);

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var read = await ReadRecoveryWindows.WithConfiguredRetentionAsync(
            Deployment, Repository, Timeout, cancellation);
        WriteObject(read.Windows, enumerateCollection: true);
        foreach (var failure in read.Failures)
        {
            WriteFailure(failure);
        }
    }
}
