using ZabbixDR.Engine.Observation.Storage;

namespace ZabbixDR.Engine.Checks.Readiness.Configuration;

/// <summary>
/// The key of the configuration archives outlives a single server's host. The archives have all other secrets, such as
/// the passphrase of the repository.
/// </summary>
internal sealed class KeyLocation : StorageCheck
{
    private const string Remedy = "Keep a copy of the key away from this host, for example in a password manager. "
        + "No check can see that copy, so afterwards accept this warning in readiness.accepted.";

    public override string Id => "configuration.key-location";

    public override string Title => "The key of the configuration archives survives the loss of the database host";

    public override string Tries =>
        "Single server: if the module runs on the database host, finds the storage of configuration.key.";

    public override string? NotApplicable(DrTopology topology) =>
        topology.Configuration?.Key is null ? Sections.Missing("configuration.key") : Sections.OnlyObserves(topology);

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, HostStorage facts, CheckThresholds limits)
    {
        var (node, key) = (facts.Host.Name, state.Topology.Configuration!.Key!);
        var isSafe = !RunsOnDatabaseHost(state.Topology)
            || (key.Source == SecretSource.File && facts.PlaceOf(key.Name) == StoragePlace.Elsewhere);
        var actual = $"{key} is read on {node}";
        var finding = $"{actual} itself: if it is lost with that host, no archive can be opened for the rebuild";
        return
        [
            isSafe
                ? Verdict.Pass(node, Expected, "the key is on another host")
                : Verdict.Warn(node, Expected, actual, finding, Remedy),
        ];
    }

    protected override IEnumerable<string> PathsOf(DrTopology topology) =>
        topology.Configuration!.Key is { Source: SecretSource.File } key && RunsOnDatabaseHost(topology)
            ? [key.Name]
            : [];
}
