namespace ZabbixDR.Engine.Schedules;

/// <summary>
/// The files of the management host's jobs are named after the deployment. Two deployments may have the same name,
/// such as that of Patroni's scope, and each would take the other's jobs for its own. So the jobs count as foreign if
/// their topology file has none of this deployment's addresses.
/// </summary>
/// <param name="Own">The topology of this session.</param>
/// <param name="OtherFile">The topology file that the installed jobs use.</param>
internal sealed record NameConflict(DrTopology Own, string OtherFile)
{
    public string Warning => $"{Finding}. Installing this schedule replaces them. To keep both schedules, run "
        + $"Uninstall-DrSchedule, and give this deployment another name in {Own.Path}. Then connect to each "
        + "deployment, and run Install-DrSchedule.";

    private string Finding =>
        $"this machine has the scheduled jobs of another deployment with the name {Own.Name}, from {OtherFile}";

    /// <summary>Null if the jobs are this deployment's, or if their topology file cannot be read.</summary>
    public static NameConflict? Find(DrTopology own, ModuleRun installed)
    {
        try
        {
            var other = installed.Topology == own.Path ? null : TopologyReader.Read(installed.Topology).Topology;
            return other is null || Addresses(own).Intersect(Addresses(other), StringComparer.OrdinalIgnoreCase).Any()
                ? null
                : new NameConflict(own, installed.Topology);
        }
        catch (DrException)
        {
            return null;
        }

        static IEnumerable<string?> Addresses(DrTopology topology) => topology.Nodes.Select(node => node.Address);
    }

    /// <error>The management host has the scheduled jobs of another deployment with the same name.</error>
    public DrException DeploymentNameInUse() => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        "Planning the schedule",
        Finding,
        $"Give this deployment another name in {Own.Path}, connect again, and repeat the "
            + "command. If the other topology file is outdated, delete it instead.");
}
