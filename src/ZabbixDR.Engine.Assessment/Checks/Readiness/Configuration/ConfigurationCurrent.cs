using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Configuration.Services;
using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Observation.Drift;

namespace ZabbixDR.Engine.Checks.Readiness.Configuration;

/// <summary>The files of a node that differ from its archive, and its services beside those of its roles.</summary>
internal sealed record NodeChanges(IReadOnlyList<string> Files, AuxiliaryReading Companions);

/// <summary>
/// Each node has the services of its archive, and their main files have not changed. A rebuild would undo a change.
/// Whether the rebuild would work all the same is the question of <see cref="Recovery.RebuildPossible"/>.
/// </summary>
internal sealed class ConfigurationCurrent : Check<Fact<IReadOnlyList<NodeAnswer<NodeChanges>>>>
{
    private const string Expected = "as in the newest archive";

    public override string Id => "configuration.current";

    public override string Title => "The newest configuration archive has the current files of the services";

    public override string Tries =>
        "Compares the hashes of each service's main files, of etcd's certificates and of the mount units with the "
        + "archive that a rebuild would use. Verifies that the additional services, apart from those of the roles, are "
        + "still enabled and configured.";

    public override string? NotApplicable(DrTopology topology) =>
        topology.Configuration is null ? Sections.Missing("configuration") : Sections.OnlyObserves(topology);

    public override StateParts Parts => StateParts.None;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, Fact<IReadOnlyList<NodeAnswer<NodeChanges>>> facts, CheckThresholds limits) =>
        facts.Value?.Select(Of) ?? [WithoutArchive(facts.Unknown!)];

    protected override async Task<Fact<IReadOnlyList<NodeAnswer<NodeChanges>>>> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var (deployment, archives) = (context.Deployment, context.Deployment.Configuration);
        var (chosen, failure) = await DrException
            .TryAsync(() => archives.FindNewestAsync(deployment.Nodes.All, cancellation)).ConfigureAwait(false);
        return chosen is null
            ? new(null, failure)
            : new(await context.ReadEachAsync(deployment.Nodes.All, ChangedAsync, cancellation).ConfigureAwait(false));

        async Task<NodeChanges> ChangedAsync(INode node, CancellationToken stop)
        {
            var path = ArchiveOfNodes.ByNode(chosen)[node.Name];
            var manifest = await SharedReads
                .ReadAsync((Id, path), end => archives.ReadManifestAsync(path, end), stop).ConfigureAwait(false);
            var archived = ConfigurationComparison.Find(manifest, path, node);
            var settings = await ReadNodeSettings.WithCredentialsAsync(deployment, node, stop).ConfigureAwait(false);
            var source = ConfigurationSource.Of(node, state.Topology, includeHostKeys: false);
            var companions = await AuxiliaryReading.ReadSharedAsync(deployment, node, stop).ConfigureAwait(false);
            var ofCompanions = AuxiliaryService.Of(state.Topology)
                .Where(service => companions.Services.Any(one => service.Is(one.Unit)))
                .SelectMany(service => service.Files ?? []);

            // No new archive would have a file that the backup leaves out, such as a private key.
            var covered = new PathPatterns(archived.Asked);
            var wanted = ConfigurationPaths.MainFiles(node.Definition, state.Topology).SelectMany(file => file.Paths)
                .Concat(ConfigurationPaths.OfTopology(node.Definition, state.Topology).Select(one => one.Path))
                .Union(settings.Files).Union(ofCompanions).Append("/etc/systemd/system/*.mount")
                .Select(new PathTree(archived.Entries).PlaceOf)
                .Except(archived.References?.KeysLeftOut ?? []).Where(covered.Include).ToList();
            source = source with { Paths = wanted.ConvertAll(one => new ConfigurationPath(one, Optional: true, "")) };
            var live = await new LiveSource(source).ListAsync(stop).ConfigureAwait(false);
            var old = EntryDifference.ByPath(archived.Entries);
            var changed = live.Keys.Union(old.Keys.Where(new PathPatterns(wanted).Include))
                .Where(one => live.GetValueOrDefault(one)?.Sha256 != old.GetValueOrDefault(one)?.Sha256);
            return new([.. changed.Select(one => SafeText.Of(one)).Order(StringComparer.Ordinal)], companions);
        }
    }

    internal static string RemedyForLostServices(string node, AuxiliaryReading found) =>
        (found.Lost.Count > 0 ? $"Run {LostServices.Rebuild(node)}." : "Get-DrConfigurationBackup lists older copies.")
        + $" If you have removed the services on purpose, run {LostServices.Accept([node])}.";

    private static DrCheck WithoutArchive(DrException failure) => failure.Id == "ConfigurationArchiveMissing"
        ? Verdict.Skipped(null, "there is no archive to compare with: see configuration.age")
        : Verdict.Unknown(failure, Expected);

    private static DrCheck Of(NodeAnswer<NodeChanges> answer) => answer.Value switch
    {
        null => PlanRefusals.Evaluate(answer.Node, Expected, new(null, answer.Failure)),
        var (_, found) when found.Lost.Concat(found.LostWithoutArchive).ToList() is [_, ..] lost => Verdict.Fail(
            answer.Node,
            Expected,
            "services lost",
            $"it has lost {string.Join(", ", lost)} (not enabled, or not configured)",
            RemedyForLostServices(answer.Node, found)),
        ([], _) => Verdict.Pass(answer.Node, Expected, Expected) with
        {
            Finding = $"the services' main files are {Expected}",
        },
        var (changed, _) => Verdict.Warn(
            answer.Node,
            Expected,
            "changed",
            $"a rebuild would undo the changes since the newest archive in {NameList.Of(changed, 5)}",
            "Compare-DrConfiguration shows them. If they are intended, run Backup-DrConfiguration."),
    };
}
