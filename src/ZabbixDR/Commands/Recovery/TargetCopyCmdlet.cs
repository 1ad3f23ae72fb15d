using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Commands.Recovery;

/// <summary>A cmdlet that recovers a copy of the database to a target.</summary>
public abstract class TargetCopyCmdlet : RecoveryTargetCmdlet, ICopyParameters
{
    /// <summary>
    /// Node on which the copy is made. Default: the first suitable one: scratch nodes, then standbys, then the primary.
    /// </summary>
    [Parameter, ArgumentCompleter(typeof(NodeCompleter)), ValidateNotNullOrEmpty]
    public string? Node { get; set; }

    /// <summary>
    /// Directory on the node in which the copy is made. Default: the parent of PostgreSQL's data directory.
    /// </summary>
    [Parameter, Form(TextForm.PlainPath)]
    public string? Directory { get; set; }

    /// <summary>
    /// Number of processes for the restore of the copy, and for pg_amcheck in a drill, 1 to 999. Default: 1.
    /// </summary>
    [Parameter, ValidateRange(1, 999)]
    public int Processes { get; set; } = 1;

    /// <summary>
    /// Time after which a copy is stopped and removed, counted from its start, such as 12h; up to 49d. Larger databases
    /// and more WAL need more time. Default: 24 hours.
    /// </summary>
    [Parameter, Duration(IsLimit = true)]
    public TimeSpan Timeout { get; set; } = CopyRequest.DefaultTimeLimit;

    /// <summary>A request with the parameters, and with a target unless chance chooses one.</summary>
    private protected T CopyOf<T>(T request, RecoverySearch? point)
        where T : CopyRequest => ICopyParameters.Apply(this, request) with
        {
            Target = point?.Target,
            Set = point?.Set ?? BackupSet,
            Repository = point?.Repository ?? Repository,
            Timeline = point?.Timeline ?? TargetTimeline,
        };
}
