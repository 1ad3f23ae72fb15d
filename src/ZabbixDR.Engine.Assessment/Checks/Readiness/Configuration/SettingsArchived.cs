using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Nodes.Probes;

namespace ZabbixDR.Engine.Checks.Readiness.Configuration;

/// <summary>The directory of PostgreSQL's settings, and the files that the newest archive has of its node.</summary>
/// <param name="Paths">The node's paths.</param>
/// <param name="Archived">The archive's files. They are not read if the data directory has the settings.</param>
internal sealed record ArchivedSettings(NodePaths Paths, Fact<PathTree> Archived);

/// <summary>
/// Debian keeps postgresql.conf outside the data directory, so no backup of the database has it. Without it, a rebuilt
/// server lacks its libraries and its access rules.
/// </summary>
internal sealed class SettingsArchived : Check<ArchivedSettings>
{
    private const string Expected = "postgresql.conf and pg_hba.conf in a backup";

    private static readonly string[] s_files = ["postgresql.conf", "pg_hba.conf"];

    public override string Id => "configuration.postgres";

    public override string Title => "PostgreSQL's own configuration is backed up";

    public override string Tries => "Single server: if postgresql.conf is outside the data directory, looks for it "
        + "and for pg_hba.conf in the newest configuration archive.";

    public override string? NotApplicable(DrTopology topology) =>
        topology.Configuration is null ? Sections.Missing("configuration") : Sections.OnlyObserves(topology);

    public override StateParts Parts => StateParts.None;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, ArchivedSettings facts, CheckThresholds limits)
    {
        var node = state.Topology.NodesWith(NodeRole.Postgres).First().Name;
        var directory = facts.Paths.PostgresConfigDirectory!;
        var missing = s_files.Select(file => $"{directory}/{file}")
            .Where(path => facts.Archived.Value is not { } tree || tree[tree.Resolve(path)] is null).ToList();
        return
        [
            facts.Archived switch
            {
                (null, null) => Verdict.Pass(node, Expected, $"each backup of the database has {directory}"),
                (_, { Id: not "ConfigurationArchiveMissing" } failure) => Verdict.Unknown(failure, Expected),
                _ when missing.Count == 0 => Verdict.Pass(node, Expected, $"the newest archive has {directory}"),
                _ => Verdict.Fail(
                    node,
                    Expected,
                    "in no backup",
                    $"neither the database's backups nor the newest archive has {string.Join(" and ", missing)}",
                    "Run Backup-DrConfiguration. If that does not help, correct postgres.configDirectory or "
                    + "configuration.exclude in the topology file."),
            },
        ];
    }

    protected override async Task<ArchivedSettings> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var (node, archives) = (context.Servers[0], context.Deployment.Configuration);
        var paths = await new SettingsReader(state.Topology, node, cancellation).PathsAsync().ConfigureAwait(false);
        return DiskSpace.IsOn(paths.PostgresConfigDirectory!, paths.PostgresDataDirectory!)
            ? new(paths, default)
            : new(paths, await DrException.TryAsync(ListAsync).ConfigureAwait(false));

        async Task<PathTree> ListAsync()
        {
            var chosen = await archives.FindNewestAsync([node], cancellation).ConfigureAwait(false);
            var path = ArchiveOfNodes.ByNode(chosen)[node.Name];
            var manifest = await archives.ReadManifestAsync(path, cancellation).ConfigureAwait(false);
            return new PathTree(ConfigurationComparison.Find(manifest, path, node).Entries);
        }
    }
}
