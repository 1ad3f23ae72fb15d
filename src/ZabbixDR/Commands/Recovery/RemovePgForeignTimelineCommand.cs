using ZabbixDR.Engine.Recovery.ForeignTimeline;

namespace ZabbixDR.Commands.Recovery;

/// <summary>
/// Removes the divergent timelines that a split brain, or a copy of the database, left in the archive.
/// </summary>
/// <remarks>
/// <para>After a split brain, the repository has a timeline that is newer than that of the correct primary.
/// Test-DrReadiness reports it (recovery.timeline). The correct primary keeps running, but its standby does not start
/// again, and neither does the primary after its next restart: "requested timeline is not a child of this server's
/// history". Run this command before any restart. If the primary does not start any more, this command fixes that
/// too. A single server still restarts, but a recovery along the newest timeline would go wrong.</para>
/// <para>The command removes a timeline only if there is evidence that it is divergent: a primary on an older timeline,
/// or a server whose WAL contradicts it. It refuses the archive of another database, for example after a major
/// upgrade.</para>
/// <para>First make sure that nothing archives this timeline any more: stop the wrong server, or turn archiving off in
/// the copy (archive_mode=off).</para>
/// <para>The command first copies the WAL of the timeline to a database node, as DATADIRECTORY.foreign-RUN. Then it
/// removes the timeline from the repositories, and its history file from the servers. Get-PgKeptData lists the copy,
/// and Remove-PgKeptData removes it. -WhatIf shows the plan and changes nothing.</para>
/// </remarks>
/// <example>
/// <code>Remove-PgForeignTimeline</code>
/// <para>Removes all timelines that are newer than the primary's.</para>
/// </example>
/// <example>
/// <code>Remove-PgForeignTimeline 7</code>
/// <para>Removes timeline 7. Without a primary, you must name the timeline.</para>
/// </example>
/// <example>
/// <code>Remove-PgForeignTimeline -WhatIf</code>
/// <para>After a split brain: shows which timelines would be removed, and what is lost with them. Changes
/// nothing.</para>
/// </example>
/// <seealso cref="Status.GetDrScenarioCommand"/>
/// <seealso cref="GetPgRecoveryWindowCommand"/>
/// <seealso cref="GetPgKeptDataCommand"/>
/// <seealso href="about_ZabbixDR_Recovery"/>
[Cmdlet(VerbsCommon.Remove, "PgForeignTimeline", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(DrRun))]
public sealed class RemovePgForeignTimelineCommand : RunCmdlet
{
    /// <summary>Timelines to remove, by number. Default: all that are newer than the primary's.</summary>
    [Parameter(Position = 0)]
    [ValidateRange(1, int.MaxValue)]
    public int[] Timeline { get; set; } = [];

    /// <inheritdoc/>
    protected override async Task ProcessAsync(CancellationToken cancellation)
    {
        var request = new ForeignTimelineRequest(Timeline);
        var plan = await ForeignTimelinePlan.MakeAsync(Deployment, request, cancellation);
        await RunPlanAsync(plan, details: null, cancellation);
    }
}
