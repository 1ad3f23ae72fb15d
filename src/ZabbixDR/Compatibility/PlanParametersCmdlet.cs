using System.Collections;
using ZabbixDR.Commands.Recovery;
using ZabbixDR.Commands.Runs;
using ZabbixDR.Pipeline;

namespace ZabbixDR.Compatibility;

/// <summary>The parameters of New-DrPlan that name a recovery without braces. Each set stands for a command.</summary>
public abstract class PlanParametersCmdlet : AsyncCmdlet
{
    private const string Restore = "EtcdRestore";
    private const string Fresh = "EtcdFresh";
    private const string Repair = "EtcdRepair";
    private const string PointInTime = "PointInTime";
    private const string Undo = "Undo";

    /// <summary>Plans Restore-EtcdSnapshot with this file.</summary>
    [Parameter(Mandatory = true, ParameterSetName = Restore, ValueFromPipelineByPropertyName = true)]
    [Parameter(ParameterSetName = Fresh, ValueFromPipelineByPropertyName = true)]
    [Alias("FullName", "Path")]
    [ValidateNotNullOrEmpty]
    [PropertyOf(typeof(EtcdSnapshot), typeof(EtcdSnapshotFile), typeof(EtcdSnapshotCheck), typeof(FileInfo))]
    public string? EtcdSnapshot { get; set; }

    /// <summary>Plans Restore-EtcdSnapshot -Fresh.</summary>
    [Parameter(Mandatory = true, ParameterSetName = Fresh)]
    public SwitchParameter EtcdFresh { get; set; }

    /// <summary>The -Force of Restore-EtcdSnapshot.</summary>
    [Parameter(ParameterSetName = Restore)]
    [Parameter(ParameterSetName = Fresh)]
    public SwitchParameter ForceRestore { get; set; }

    /// <summary>Plans Repair-EtcdQuorum.</summary>
    [Parameter(Mandatory = true, ParameterSetName = Repair)]
    public SwitchParameter EtcdQuorum { get; set; }

    /// <summary>The -Survivor of Repair-EtcdQuorum.</summary>
    [Parameter(ParameterSetName = Repair)]
    [ArgumentCompleter(typeof(EtcdMemberCompleter))]
    [ValidateNotNullOrEmpty]
    public string? Survivor { get; set; }

    /// <summary>The -Fenced of Repair-EtcdQuorum.</summary>
    [Parameter(ParameterSetName = Repair)]
    [ArgumentCompleter(typeof(FencedMemberCompleter))]
    [ValidateNotNullOrEmpty]
    public string[]? Fenced { get; set; }

    /// <summary>The -SurvivorOnly of Repair-EtcdQuorum.</summary>
    [Parameter(ParameterSetName = Repair)]
    public SwitchParameter SurvivorOnly { get; set; }

    /// <summary>Plans Restore-PgPointInTime to this result of Test-PgRecoveryTarget.</summary>
    [Parameter(Mandatory = true, ParameterSetName = PointInTime)]
    [ValidateNotNull]
    [Deserialized(typeof(PgRecoveryTarget))]
    public PgRecoveryTarget? PgRecoveryTarget { get; set; }

    /// <summary>The -Node of Restore-PgPointInTime.</summary>
    [Parameter(ParameterSetName = PointInTime)]
    [ArgumentCompleter(typeof(NodeCompleter))]
    [ValidateNotNullOrEmpty]
    public string? RecoverOn { get; set; }

    /// <summary>Plans Undo-DrRun for the run with this id.</summary>
    [Parameter(Mandatory = true, ParameterSetName = Undo)]
    [ArgumentCompleter(typeof(RunCompleter))]
    [ValidateNotNullOrEmpty]
    public string? UndoRun { get; set; }

    /// <summary>The -Topology of the planned command. With braces, give it to the command in them.</summary>
    [Parameter(ParameterSetName = Restore)]
    [Parameter(ParameterSetName = Fresh)]
    [Parameter(ParameterSetName = Repair)]
    [Parameter(ParameterSetName = PointInTime)]
    [Parameter(ParameterSetName = Undo)]
    [TargetName(TargetKind.Topology)]
    [ValidateNotNullOrEmpty]
    public string? Topology { get; set; }

    /// <summary>A script that calls the command, and the arguments of the script.</summary>
    protected (ScriptBlock Script, object[] Arguments) NamedCommand()
    {
        var (name, type, parameters) = Call();
        var given = new Hashtable();
        foreach (var (key, value) in parameters.Append(("Topology", Topology)).Where(one => one.Item2 is not null))
        {
            given[key] = value;
        }

        return (ScriptBlock.Create("param($command, $given) & $command @given"), [new CmdletInfo(name, type), given]);
    }

    private (string Name, Type Type, (string, object?)[] Parameters) Call() => ParameterSetName switch
    {
        Repair => (
            "Repair-EtcdQuorum",
            typeof(RepairEtcdQuorumCommand),
            [("Survivor", Survivor), ("Fenced", Fenced), ("SurvivorOnly", SurvivorOnly)]),
        PointInTime => (
            "Restore-PgPointInTime",
            typeof(RestorePgPointInTimeCommand),
            [("Target", PgRecoveryTarget), ("Node", RecoverOn)]),
        Undo => ("Undo-DrRun", typeof(UndoDrRunCommand), [("Id", UndoRun)]),
        _ => (
            "Restore-EtcdSnapshot",
            typeof(RestoreEtcdSnapshotCommand),
            [("Path", EtcdSnapshot), ("Fresh", EtcdFresh ? true : null), ("Force", ForceRestore)]),
    };
}
