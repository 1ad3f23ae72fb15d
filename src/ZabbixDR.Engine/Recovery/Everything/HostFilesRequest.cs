using System.Text.Json.Serialization;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>The request to put the archived configuration on the new hosts of a lost deployment.</summary>
/// <param name="Archives">For each node, the absolute path of its configuration archive on this machine.</param>
public sealed record HostFilesRequest(IReadOnlyDictionary<string, string> Archives) : RecoveryRequest
{
    /// <summary>Whether a rule of pg_hba for the network of an old address gets a copy for the new one.</summary>
    public bool AdmitNewAddress { get; init; }

    /// <summary>Whether the rebuild has a target in the past, so that data's newer settings are not kept.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsOfPast { get; init; }

    /// <summary>Whether neither the rebuild nor a reboot starts the Zabbix servers.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LeaveZabbixStopped { get; init; }

    /// <summary>Whether a newer Zabbix may upgrade the schema.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool UpgradeSchema { get; init; }

    internal override Task<DrPlan> PlanAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation) =>
        HostFilesPlan.MakeAsync(deployment, this, run, cancellation);

    internal override PlanOutline Outline(DrPlan plan) => new(
        "a copy of each file that is replaced",
        "the service stays down until the next run of Restore-DrCluster has restored the database",
        PlanOutline.NoRollback)
    {
        Beware = [.. RebuildNotices.SchemaIn(plan)],
    };

    internal override LeftData DataLeftOn(RunHistory history, string node, NodeRole role) =>
        new(history, LeftDataKind.HalfRebuilt);

    internal override Supersession? FindOvertaking(RunHistory history, RunLeftovers found) =>
        base.FindOvertaking(history, EmptyInstance.Without(found, history.Plan));
}
