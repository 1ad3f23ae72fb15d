using ZabbixDR.Engine.Backups.Keeping;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.Recovery.Steps.Hosts;

namespace ZabbixDR.Engine.Recovery.Steps.Configuration;

/// <summary>Whether the retention in a node's restored files keeps less than the one in force.</summary>
/// <param name="Floors">The retentions of the topology and of the nodes' present files, if it keeps less.</param>
/// <param name="Unproven">
/// The repositories whose retention no present file tells. The topology may be as old as the archive, so their sets
/// decide.
/// </param>
internal sealed record RestoredRetention(IReadOnlyList<RetentionFloor> Floors, IReadOnlyList<int> Unproven)
{
    public static RestoredRetention None { get; } = new([], []);

    /// <summary>The files that must differ from the archive, with their texts.</summary>
    public IReadOnlyList<(string Path, string Text)> Edits { get; init; } = [];

    /// <summary>Whether a path may be one of pgBackRest's files.</summary>
    public static bool Concerns(DrTopology topology, string path) =>
        path == topology.PgBackRest?.ConfigFile || path.Contains("pgbackrest", StringComparison.Ordinal);

    /// <summary>Compares the files that a node will have with the topology, and with those of all nodes.</summary>
    public static async Task<RestoredRetention> ReadAsync(
        DeploymentSession deployment, INode node, ArchivedNode archived, CancellationToken cancellation)
    {
        if (RepositoryHost.ReachedBy(deployment.Topology, node.Definition) is [])
        {
            return None;
        }

        var restored = new RestoredFiles(deployment.Configuration, archived, node);
        var sources = await deployment.SettingsOf(node, cancellation, restored).PgBackRestWithSecretsAsync()
            .ConfigureAwait(false);
        var (present, _) = await RetentionGuard.ReadAsync(deployment, cancellation).ConfigureAwait(false);
        return Of(deployment.Topology, node.Definition, sources, present);
    }

    /// <summary>
    /// For files that are in place: the repositories with sets that their retention would remove, even with the floors.
    /// </summary>
    public static async Task<IReadOnlyList<int>> FindOutgrownAsync(
        DeploymentSession deployment, INode node, IEnumerable<int> repositories, IReadOnlyList<RetentionFloor> floors,
        CancellationToken cancellation)
    {
        var outgrown = new List<int>();
        foreach (var number in repositories)
        {
            var (own, _) = await DrException.TryAsync(deployment.SettingsOf(node, cancellation).PgBackRestAsync)
                .ConfigureAwait(false);
            var limits = Retention.Commands.Where(_ => own is not null)
                .Select(command => Retention.In(own!.Text, deployment.PgBackRest.Stanza, number, command))
                .Select(found => RetentionFloor.Raise(found, number, floors))
                .Where(retention => retention.RemovesSets).ToList();
            if (limits.Count == 0)
            {
                continue;
            }

            // The user may rebuild from another repository because this one hangs.
            var client = deployment.PgBackRest.Within(TimeSpan.FromSeconds(20));
            var (content, _) = await DrException.TryAsync(() => client.ReadAsync(node, number, cancellation))
                .ConfigureAwait(false);
            if (limits.Exists(retention => RetentionChange.IsOutgrown(retention, content?.Backups ?? [])))
            {
                outgrown.Add(number);
            }
        }

        return outgrown;
    }

    /// <summary>The same for all nodes, by their names.</summary>
    public static async Task<ILookup<string, int>> FindOutgrownAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        var found = await Task.WhenAll(deployment.Nodes.All.Select(async node =>
        {
            var numbers = RepositoryHost.ReachedBy(deployment.Topology, node.Definition).Select(one => one.Number);
            return (await FindOutgrownAsync(deployment, node, numbers, [], cancellation).ConfigureAwait(false))
                .Select(number => (node.Name, Number: number));
        })).ConfigureAwait(false);
        return found.SelectMany(own => own).ToLookup(one => one.Name, one => one.Number);
    }

    internal static RestoredRetention Of(
        DrTopology topology, DrTopologyNode node, PgBackRestSources restored, IReadOnlyList<NodeRetention> present)
    {
        var (stanza, repositories) = (topology.PgBackRest!.Stanza, RepositoryHost.ReachedBy(topology, node));

        // Only the host of a repository has its retention.
        var inForce = (
            from repository in repositories.Where(one => !one.KeepsBackups)
            from other in present
            where other.Node == (repository.Host ?? other.Node) && other.Text.HasRepository(stanza, repository.Number)
                && other.Text.InEffect(stanza, null, $"repo{repository.Number}-host") is null
            let files = (other.Text, ConfigurationText.Parse(restored.Whole ?? ""))
            select new RetentionFloor(repository.Number, Retention.Before(files, stanza, repository.Number, "expire")))
            .Distinct().ToList();
        var floors = inForce.Concat(repositories.Where(one => !one.KeepsBackups).Select(RetentionFloor.Of))
            .Where(floor => RetentionEdits.Of(restored, stanza, [floor]).Count > 0).ToList();
        var unproven = repositories.Where(one => !one.KeepsBackups).Select(one => one.Number)
            .Except(inForce.Select(floor => floor.Repository));
        var guarded = repositories.Where(one => one.KeepsBackups).Select(one => RetentionFloor.OfAllSets(one.Number));
        return new(floors, [.. unproven]) { Edits = RetentionEdits.Of(restored, stanza, [.. floors, .. guarded]) };
    }
}
