using ZabbixDR.Engine.Observation.Storage;

namespace ZabbixDR.Engine.Checks.Readiness.Configuration;

/// <summary>The configuration archives outlive a single server's host. A rebuild cannot do without them.</summary>
internal sealed class ArchiveLocation : StorageCheck
{
    private const string Remedy = "Set configuration.inRepository with a repository on another host, or move "
        + "configuration.directory to a network file system. Then run Backup-DrConfiguration.";

    public override string Id => "configuration.location";

    public override string Title => "The configuration archives survive the loss of the database host";

    public override string Tries => "Single server: if the module runs on the database host, finds the storage of "
        + "configuration.directory, and of the copies on other nodes and in the repositories.";

    public override string? NotApplicable(DrTopology topology) =>
        topology.Configuration is null ? Sections.Missing("configuration") : Sections.OnlyObserves(topology);

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, HostStorage facts, CheckThresholds limits)
    {
        var (node, settings) = (facts.Host.Name, state.Topology.Configuration!);
        StoragePlace[] places =
        [
            RunsOnDatabaseHost(state.Topology) ? facts.PlaceOf(settings.Directory) : StoragePlace.Elsewhere,
            .. settings.Copies.Select(
                copy => copy == node ? facts.PlaceOf(settings.NodeDirectory) : StoragePlace.Elsewhere),
            settings.InRepository ? facts.OfRepositories : default,
        ];
        var actual = $"the safest copy is {facts.Describe(places.Max())}";
        var finding = $"{actual}, so {node} cannot be rebuilt after its loss";
        return
        [
            places.Max() switch
            {
                StoragePlace.DatabaseDisk => Verdict.Fail(node, Expected, actual, finding, Remedy),
                StoragePlace.SameHost => Verdict.Warn(node, Expected, actual, finding, $"{Remedy} {IfDiskSurvives}"),
                _ => Verdict.Pass(node, Expected, actual),
            },
        ];
    }

    protected override IEnumerable<string> PathsOf(DrTopology topology) => RunsOnDatabaseHost(topology)
        ? [topology.Configuration!.Directory, topology.Configuration.NodeDirectory]
        : [topology.Configuration!.NodeDirectory];
}
