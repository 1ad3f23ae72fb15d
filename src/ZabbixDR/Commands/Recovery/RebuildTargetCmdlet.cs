using ZabbixDR.Engine.Recovery.Everything;

namespace ZabbixDR.Commands.Recovery;

/// <summary>A cmdlet that takes the state to which a whole deployment is rebuilt.</summary>
public abstract class RebuildTargetCmdlet : RunCmdlet
{
    /// <summary>
    /// Timeline to follow, if the archive ends in several timelines. Get-PgRecoveryWindow lists them.
    /// </summary>
    [Parameter]
    [ValidateRange(1, int.MaxValue)]
    public int? TargetTimeline { get; set; }

    /// <summary>
    /// Time to recover to, with its offset. The configuration archive is then the last one before it, and so is a
    /// cluster's etcd snapshot. Default: the end of the archived WAL.
    /// </summary>
    [Parameter, Moment, ValidateNotNullOrEmpty]
    public string? TargetTime { get; set; }

    /// <summary>Label of the backup set. Default: the last one before the target.</summary>
    [Parameter, ArgumentCompleter(typeof(SeenCompleter<PgBackRestBackup>)), Form(TextForm.BackupLabel)]
    public string? BackupSet { get; set; }

    /// <summary>Number of the repository. Default: the one that answers and reaches furthest.</summary>
    [Parameter, ValidateRange(1, 256)]
    public int? Repository { get; set; }

    /// <summary>Time zone of a time without an offset, such as Europe/Berlin.</summary>
    [Parameter, ArgumentCompleter(typeof(TimeZoneCompleter)), ValidateNotNullOrEmpty]
    public string? TimeZone { get; set; }

    /// <summary>
    /// Recovers only to the end of the backup set, which is required for a kept set that is past its retention. With
    /// -BackupSet, the configuration archive is the last one before that set began, and so is a cluster's etcd
    /// snapshot.
    /// </summary>
    [Parameter]
    public SwitchParameter Immediate { get; set; }

    /// <summary>Backup set from Get-PgBackRestBackup, to recover to its end as with -Immediate.</summary>
    [Parameter(ValueFromPipeline = true), Deserialized(typeof(PgBackRestBackup)), ValidateNotNull]
    public PgBackRestBackup? InputObject { get; set; }

    /// <summary>
    /// Refuses the rebuild unless the host has old data from which it can copy the history and trends since the target.
    /// Without this switch, they are copied wherever that is possible.
    /// </summary>
    [Parameter]
    public SwitchParameter KeepHistory { get; set; }

    /// <summary>Gives up the history and trends since the target, and does not open the old data.</summary>
    [Parameter]
    public SwitchParameter SkipHistory { get; set; }

    /// <summary>Sends none of the escalations, unsent alerts and remote commands in the recovered data.</summary>
    [Parameter]
    public SwitchParameter HoldAlerts { get; set; }

    /// <summary>Turns off all retention. Default: only what would delete recovered data.</summary>
    [Parameter]
    public SwitchParameter SuspendRetention { get; set; }

    /// <summary>
    /// Lets Zabbix carry out all escalations, alerts and remote commands that were pending at the target, even if it
    /// has carried them out since.
    /// </summary>
    [Parameter]
    public SwitchParameter ResendAlerts { get; set; }

    /// <summary>Lets all sessions, tokens, users and passwords of the target work again, even revoked ones.</summary>
    [Parameter]
    public SwitchParameter RestoreLogins { get; set; }

    /// <summary>Leaves the housekeeper and the retention jobs on, even if they delete recovered data.</summary>
    [Parameter]
    public SwitchParameter AllowRetention { get; set; }

    /// <inheritdoc/>
    protected override bool TakesOneInput => true;

    /// <summary>A request with the target, the set and the repository.</summary>
    private protected ClusterRestoreRequest RequestFor(string? node)
    {
        return new ClusterRestoreRequest(node, TargetTimeline)
        {
            Time = TargetTime is null ? null : Parse(TargetTime),
            Immediate = Immediate || InputObject is not null,
            Set = BackupSet ?? InputObject?.Label,
            Repository = Repository ?? InputObject?.Repository,
            KeepHistory = KeepHistory,
            SkipHistory = SkipHistory,
            HoldAlerts = HoldAlerts,
            SuspendRetention = SuspendRetention,
            ResendAlerts = ResendAlerts,
            RestoreLogins = RestoreLogins,
            AllowRetention = AllowRetention,
        };
    }

    private protected DateTimeOffset Parse(string time) => Engine.Recovery.Targets.TargetTime.Parse(time, TimeZone);
}
