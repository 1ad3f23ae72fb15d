using ZabbixDR.Engine.Recovery.PointInTime;

namespace ZabbixDR.Commands.Recovery;

/// <summary>A cmdlet with the switches that say what does not go back to the target.</summary>
public abstract class PreparingRecoveryCmdlet : RecoveryTargetCmdlet
{
    /// <summary>
    /// Refuses the recovery if it cannot copy the history and trends from the old data, as with -InPlace. Without this
    /// switch, they are copied wherever that is possible.
    /// </summary>
    [Parameter]
    public SwitchParameter KeepHistory { get; set; }

    /// <summary>Gives up the history and trends since the target, for example because they are wrong.</summary>
    [Parameter]
    public SwitchParameter SkipHistory { get; set; }

    /// <summary>
    /// Sends none of the escalations, unsent alerts and remote commands in the recovered data, and does not re-read
    /// SNMP traps. Its open problems stay open, without further messages. New problems alert as usual.
    /// </summary>
    [Parameter]
    public SwitchParameter HoldAlerts { get; set; }

    /// <summary>
    /// Turns off what could delete the recovered data: the retention of pg_partman and TimescaleDB, the jobs of
    /// pg_cron, and Zabbix's housekeeper. Default: only what would delete some of it. ToDo says how to resume each.
    /// </summary>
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

    private protected PointInTimeRequest WithPreparation(PointInTimeRequest request) => request with
    {
        KeepHistory = KeepHistory,
        SkipHistory = SkipHistory,
        HoldAlerts = HoldAlerts,
        SuspendRetention = SuspendRetention,
        ResendAlerts = ResendAlerts,
        RestoreLogins = RestoreLogins,
        AllowRetention = AllowRetention,
    };
}
