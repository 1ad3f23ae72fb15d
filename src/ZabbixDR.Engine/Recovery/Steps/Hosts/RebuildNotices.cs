using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.Recovery.Acceptance;
using ZabbixDR.Engine.Recovery.Steps.Addresses;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>What the old hosts had and a rebuild does not bring back. The plan has it among its observations.</summary>
public static class RebuildNotices
{
    private const string Ending = " not brought back";
    private const string Differs = "differs";
    private const string Survivor = "kept on a surviving host";
    private const string Renewal = "backups after a move";
    private const string Unlisted = "server outside the topology";
    private const string Schema = "version of Zabbix";

    /// <summary>The notices of a plan, one sentence each.</summary>
    public static IEnumerable<string> Of(DrPlan plan) =>
    [
        .. from fact in plan.Observed
           where fact.Name.EndsWith(Ending, StringComparison.Ordinal)
           group fact.Name[..^Ending.Length] by fact.Value into same
           select $"The old {string.Join(", ", same)} had items that the rebuild does not restore: {same.Key}.",
        .. from fact in plan.Observed
           where fact.Name.EndsWith(PackageNotice.Ending, StringComparison.Ordinal)
               || fact.Name.EndsWith(PackageNotice.OfAccounts, StringComparison.Ordinal)
           select $"{fact.Name} of the old host: {fact.Value}",
        .. from fact in plan.Observed
           where fact.Name == AddressRules.Unchanged
           select $"These files name an old address or network, which the rebuild does not change: {fact.Value}.",
        .. from fact in plan.Observed
           where fact.Name == Differs
           select $"The archive or the topology file is out of date: {fact.Value}. Correct that after this run.",
        .. from fact in plan.Observed
           where fact.Name == Survivor
           select $"A surviving host keeps its own files. These differ from the archive: {fact.Value}. "
               + "Restore-DrConfiguration restores them.",
        .. from fact in plan.Observed
           where fact.Name == Unlisted
           select $"The archive has the server {fact.Value}, but the topology file does not. Unless it was "
               + "decommissioned, add it first: if it has survived, its data is newer than the backups.",
        .. plan.Steps.Count == 0 ? [] : SchemaIn(plan),
    ];

    /// <summary>What is left to do after a rebuild at new addresses; empty after any other run.</summary>
    public static IEnumerable<string> AfterMove(DrPlan plan) => plan.Steps.OfType<ReplaceAddresses>().Take(1).Select(
        _ => "The backups still have the old addresses. Run "
            + (plan.Observed.FirstOrDefault(fact => fact.Name == Renewal)?.Value
                ?? "Backup-DrConfiguration, Invoke-PgBackRestBackup and Save-EtcdSnapshot")
            + ". Then correct DNS, the agents, proxies and load balancers that are not nodes, and "
            + "the interfaces of these hosts in Zabbix.");

    /// <summary>The commands for <see cref="AfterMove"/>, in a deployment that has no snapshots to renew.</summary>
    internal static IEnumerable<DrObservation> OfRenewal(DrTopology topology, IEnumerable<DrPlanStep> steps) =>
        steps.OfType<ReplaceAddresses>().Any() && !topology.NodesWith(NodeRole.Etcd).Any()
            ? [new(Renewal, "Backup-DrConfiguration and Invoke-PgBackRestBackup")]
            : [];

    internal static IEnumerable<string> SchemaIn(DrPlan plan) =>
        plan.Observed.Where(fact => fact.Name == Schema).Select(fact => fact.Value);

    /// <summary>What follows if new hosts have another major version of Zabbix than the old ones.</summary>
    internal static IEnumerable<DrObservation> OfSchema(IEnumerable<SchemaMismatch?> hosts, bool leavesStopped) =>
        from host in hosts.OfType<SchemaMismatch>()
        group host.Others[0].Node by (Old: host.Schema, New: host.Others[0].Version) into same
        let change = $"from {same.Key.Old} to {same.Key.New}"
        let effect = (same.Key.New > same.Key.Old, leavesStopped) switch
        {
            (true, true) => $"The rebuild leaves Zabbix stopped. When you start it, it upgrades the schema {change}.",
            (true, false) => $"Zabbix will upgrade the schema {change}, after a full backup. In HA mode it does not "
                + "start instead.",
            _ => $"It does not start on the newer schema. Install Zabbix {same.Key.Old} first.",
        }
        select new DrObservation(
            Schema, $"Zabbix on {string.Join(", ", same)} is {same.Key.New}, and was {same.Key.Old}. {effect}");

    internal static IEnumerable<DrObservation> OfSurvivor(string node, IReadOnlyList<string> kept) =>
        kept.Count == 0 ? [] : [new(Survivor, SafeText.Of($"{NameList.Of(kept, 20)} on {node}"))];

    /// <summary>A server that was added since the topology cannot be told from one removed since the archive.</summary>
    internal static IEnumerable<DrObservation> OfUnlisted(IEnumerable<string> servers) =>
        servers.Select(server => new DrObservation(Unlisted, SafeText.Of(server)));

    /// <summary>The archive's differences that do not stop a plan, and the hosts' files that it keeps.</summary>
    internal static IEnumerable<DrObservation> OfArchives(DeploymentState state) =>
    [
        .. For(state.Drift.Differences.Where(one => one.IsOfArchive)),
        .. from node in state.Descriptions.Archived
           where node.Kept.Count > 0
           select new DrObservation($"{node.Name} keeps its own", SafeText.Of(string.Join(", ", node.Kept))),
    ];

    internal static IEnumerable<DrObservation> For(IEnumerable<Difference> differences) =>
        DriftErrors.Findings(differences) is [_, ..] findings ? [new(Differs, findings)] : [];

    /// <summary>The observation for a plan; none if there is nothing to tell.</summary>
    internal static IEnumerable<DrObservation> For(string owner, IReadOnlyList<string> things) =>
        things.Count == 0 ? [] : [new DrObservation(owner + Ending, SafeText.Of(string.Join(", ", things)))];
}
