using System.Text;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Recovery.Steps.Configuration;

/// <summary>
/// A restored pgbackrest.conf may be older than the settings that keep backups. With its retention, the next backup or
/// expire would remove the kept sets. So the step puts <see cref="Retention.Guard"/> in its place.
/// </summary>
internal sealed record GuardKeptBackups : NodeStep
{
    /// <summary>The advice after files from before the settings that keep backups were restored.</summary>
    public const string Renewal =
        "Once the database is up, run Install-PgBackRestConfiguration -Merge, Install-DrSchedule and "
        + "Backup-DrConfiguration.";

    /// <summary>The numbers of the repositories.</summary>
    public required IReadOnlyList<int> Repositories { get; init; }

    /// <summary>Whether one of them has kept sets, and the topology does not say so.</summary>
    public bool IsUnstated { get; init; }

    /// <summary>Plans the step; null if the node reaches no repository that keeps backups.</summary>
    /// <param name="topology">The topology, which may be as old as the archive.</param>
    /// <param name="node">The node.</param>
    /// <param name="found">The repositories in which kept sets were found.</param>
    public static GuardKeptBackups? Plan(DrTopology topology, INode node, params IReadOnlyList<int> found)
    {
        bool IsUnset(RepositorySettings one) => (one.RetentionKeep ?? topology.PgBackRest!.RetentionKeep) is null;
        var repositories = RepositoryHost.ReachedBy(topology, node.Definition)
            .Where(one => one.KeepsBackups || (IsUnset(one) && found.Contains(one.Number))).ToList();
        return repositories.Count == 0 ? null : new()
        {
            Id = $"guard-kept-{node.Name}",
            Node = node.Name,
            What = "Make sure that pgBackRest removes no kept backup",
            Why = "pgBackRest ignores the marks on kept backup sets, and the restored file may predate them.",
            Commands =
            [
                .. repositories.SelectMany(one => RetentionEdits.OptionsOf(one.Number))
                    .Select(option => $"(edit pgbackrest.conf, if it removes sets) {option.Name}={option.Value}"),
            ],
            Idempotent = true,
            Proof = "The retention in pgBackRest's configuration removes no set of these repositories.",
            Undo = "Not needed: the archive has the old retention.",
            TimeLimit = TimeSpan.FromMinutes(2),
            Repositories = [.. repositories.Select(one => one.Number)],
            IsUnstated = repositories.Exists(one => !one.KeepsBackups),
        };
    }

    /// <summary>Plans the step for some files; null if none of them is pgBackRest's.</summary>
    public static GuardKeptBackups? Plan(DrTopology topology, NodeToRestore files) => files.Paths.Any(
        path => path == topology.PgBackRest?.ConfigFile || path.Contains("pgbackrest", StringComparison.Ordinal))
        ? Plan(topology, files.Node)
        : null;

    public override IEnumerable<(string? Node, string Text)> ToDo() =>
    [
        (Node, "The restored pgbackrest.conf would have removed the kept backups, so expiry is now disabled in it. "
            + (IsUnstated ? "Add keep: true to pgbackrest.retention in the topology file, and connect again. " : "")
            + $"The restored jobs may be just as outdated. {Renewal}"),
    ];

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await FindEditsAsync(cancellation).ConfigureAwait(false) is [var (path, _), ..]
            ? StepState.NotDone($"the retention in {path} removes sets")
            : StepState.Done("pgBackRest does not expire any set automatically");

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        foreach (var (path, text) in await FindEditsAsync(cancellation).ConfigureAwait(false))
        {
            // A link must stay one.
            var follow = new ObservingCommand("readlink", "-e", "--", path) { User = User };
            var real = (await Seen.RunAsync(follow, cancellation).ConfigureAwait(false)).Output.TrimEnd('\n');
            var file = (await NodeFiles.StatAsync(Seen, real, cancellation, User).ConfigureAwait(false))!;
            var attributes = new FileAttributesOnNode(file.Owner, file.Group, file.Mode);
            await NodeFiles.WriteAsync(Changed, real, Encoding.UTF8.GetBytes(text), attributes, cancellation)
                .ConfigureAwait(false);
        }
    }

    private string User => Deployment.PgBackRest.UserOn(Seen.Definition);

    // Read as pgBackRest's user: through a planted link, root would copy a file that this user may not read.
    private async Task<IReadOnlyList<(string Path, string Text)>> FindEditsAsync(CancellationToken cancellation)
    {
        var platform = await NodePlatform.ReadAsync(Seen, cancellation).ConfigureAwait(false);
        var files = new NodePaths(Deployment.Topology, platform).PgBackRestConfigFiles;
        var sources = await PgBackRestSources.ReadAsync(Seen, files, User, cancellation).ConfigureAwait(false);
        return RetentionEdits.Of(sources, Deployment.PgBackRest.Stanza, Repositories);
    }
}
