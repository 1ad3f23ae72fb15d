using ZabbixDR.Engine.Backups.Archiving;

namespace ZabbixDR.Commands.Backups;

/// <summary>
/// Turns on WAL archiving to pgBackRest and verifies that a WAL segment arrives.
/// </summary>
/// <remarks>
/// <para>Use it after Initialize-PgBackRestStanza. It compares the current settings with what the stanza in the
/// topology needs, and changes only what differs. An equivalent command that is written differently is left unchanged.
/// If nothing differs, it does not prompt and changes nothing.</para>
/// <para>On a cluster, it sets archive_mode, archive_command, archive_timeout, restore_command, wal_level, and the
/// replica methods pgbackrest and basebackup in Patroni's dynamic configuration. restore_command always gets a timeout,
/// so that a dead repository does not block a promotion. Before PostgreSQL 14, Patroni restarts the standbys for it.
/// With several repositories, archive_command skips one that hangs, so that the others still get their WAL.</para>
/// <para>It reads every node first. It changes nothing if a node does not answer, or if a node of a cluster has
/// settings that override these: in patroni.yml, or from ALTER SYSTEM (both ArchivingUnprepared). The error lists them,
/// and says how to remove them. It also changes nothing if the stanza does not exist (RepositoryUnready), if a
/// server has an archive_library (ArchivingOverridden), or if another tool archives the WAL
/// (OtherArchiverInUse).</para>
/// <para>On a cluster, archiving that patroni.yml already sets up for this stanza is accepted. A warning names a
/// bootstrap or replica method there that should be corrected, and a list of replica methods without pgbackrest. The
/// command never edits that file.</para>
/// <para>On a single server, it sets archive_mode, archive_command, archive_timeout and wal_level with ALTER SYSTEM. If
/// the data has no checksums, it also turns wal_log_hints on, so that an undo need not restore Zabbix's history.
/// -Restart first verifies that PostgreSQL can read its configuration, and then restarts its unit.</para>
/// <para>If it fails later, run the command again: it continues from there.</para>
/// <para>archive_mode takes effect only after a restart of PostgreSQL. Without -Restart, a warning names the nodes that
/// need one. On a cluster with -Restart, Patroni restarts them one at a time, replicas first, and the command waits for
/// each. The leader comes last, which interrupts writes briefly. With -Switchover, a standby takes over the leader role
/// first.</para>
/// </remarks>
/// <example>
/// <code>Enable-PgWalArchiving -WhatIf</code>
/// <para>Shows what would change. Changes nothing.</para>
/// </example>
/// <example>
/// <code>Enable-PgWalArchiving -Restart -Switchover</code>
/// <para>On a cluster, turns archiving on, restarts the replicas, switches over, and restarts the former leader.</para>
/// </example>
/// <seealso cref="InitializePgBackRestStanzaCommand"/>
/// <seealso cref="GetPgArchiverStatusCommand"/>
/// <seealso cref="InvokePgBackRestBackupCommand"/>
[Cmdlet(VerbsLifecycle.Enable, "PgWalArchiving", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(PgWalArchiving))]
public sealed class EnablePgWalArchivingCommand : DeploymentCmdlet
{
    /// <summary>Restarts PostgreSQL where a restart is pending; on a cluster, one member at a time.</summary>
    [Parameter]
    public SwitchParameter Restart { get; set; }

    /// <summary>
    /// On a cluster, switches over to a restarted standby before the leader restarts. Implies -Restart.
    /// </summary>
    [Parameter]
    public SwitchParameter Switchover { get; set; }

    /// <summary>
    /// Replaces an archive_command of another tool, whose archive then gets no more WAL. Without it, the command
    /// refuses before it changes anything (OtherArchiverInUse).
    /// </summary>
    [Parameter]
    public SwitchParameter OverwriteArchiveCommand { get; set; }

    /// <summary>
    /// Maximum time before PostgreSQL archives a WAL segment that is not full, such as 60s; up to 49d. It limits how
    /// much an idle database can lose. Default: the current value, or 60 seconds if there is none.
    /// </summary>
    [Parameter]
    [Duration(IsLimit = true)]
    [ValidateNotNull]
    public TimeSpan? ArchiveTimeout { get; set; }

    /// <summary>
    /// Maximum wait for one restart or switchover, such as 15m; up to 49d. Allow more if a checkpoint has much to
    /// write. A limit below 1 minute also applies to each pgBackRest query. Default: 10 minutes.
    /// </summary>
    [Parameter]
    [Duration(IsLimit = true)]
    [ValidateNotNull]
    public TimeSpan Timeout { get; set; } = TimeSpan.FromMinutes(10);

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var request = new ArchivingRequest(Restart || Switchover, Switchover, ArchiveTimeout, Timeout)
        {
            ReplacesOtherArchiver = OverwriteArchiveCommand,
        };
        var archiving = await WalArchiving.PrepareAsync(Deployment, request, cancellation);
        archiving.Warnings.ToList().ForEach(WriteWarning);
        if (archiving.IsDone)
        {
            WriteVerbose($"WAL archiving of {archiving.Scope} is already set up.");
            Report(await archiving.ReportAsync(cancellation));
            return;
        }

        var title = $"Turn on WAL archiving in {archiving.Scope}";
        if (AskToChange(archiving.Describe(), "Change this?", title) is not { } permit)
        {
            return;
        }

        using var progress = Progress($"Turning on WAL archiving in {archiving.Scope}");
        Report(await archiving.RunAsync(permit, progress, cancellation));
    }

    private void Report(PgWalArchiving result)
    {
        if (result.PendingRestart.Count > 0)
        {
            var nodes = string.Join(" and ", result.PendingRestart);
            WriteWarning($"A setting needs a restart of PostgreSQL on {nodes}: run Enable-PgWalArchiving -Restart.");
        }

        WriteObject(result);
    }
}
