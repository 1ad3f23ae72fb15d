using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Recovery.Steps.Configuration;

/// <summary>
/// A restored pgbackrest.conf may be older than the retention in force, or than the settings that keep backups. The
/// next backup or expire would then remove sets. So the step raises the restored retention.
/// </summary>
internal sealed record GuardKeptBackups : NodeStep
{
    /// <summary>The advice after files from before the settings that keep backups were restored.</summary>
    public const string Renewal =
        "Once the database is up, run Install-PgBackRestConfiguration -Merge, Install-DrSchedule and "
        + "Backup-DrConfiguration.";

    private const string AddKeep = "Add keep: true to pgbackrest.retention in the topology file, and connect again. ";

    /// <summary>The numbers of the repositories that keep backups, which get <see cref="Retention.Guard"/>.</summary>
    public required IReadOnlyList<int> Repositories { get; init; }

    /// <summary>Whether one of them has kept sets, and the topology does not say so.</summary>
    public bool IsUnstated { get; init; }

    /// <summary>The least retention of other repositories; null for none.</summary>
    public IReadOnlyList<RetentionFloor>? Floors { get; init; }

    /// <summary>The repositories that get no limit if they have more sets than the restored one allows.</summary>
    public IReadOnlyList<int>? Unproven { get; init; }

    /// <summary>Plans the step; null if the restored retention cannot cost a set.</summary>
    /// <param name="topology">The topology, which may be as old as the archive.</param>
    /// <param name="restored">What is known of the restored retention.</param>
    /// <param name="found">The repositories in which kept sets were found.</param>
    public static GuardKeptBackups? Plan(
        DrTopology topology, INode node, RestoredRetention restored, params IReadOnlyList<int> found)
    {
        bool IsUnset(RepositorySettings one) => (one.RetentionKeep ?? topology.PgBackRest!.RetentionKeep) is null;
        var repositories = RepositoryHost.ReachedBy(topology, node.Definition)
            .Where(one => one.KeepsBackups || (IsUnset(one) && found.Contains(one.Number))).ToList();
        return repositories.Count + restored.Floors.Count + restored.Unproven.Count == 0 ? null : new()
        {
            Id = $"guard-kept-{node.Name}",
            Node = node.Name,
            What = "Make sure that the restored retention costs no backup",
            Why = "The restored file may predate a longer retention, or kept sets, whose marks pgBackRest ignores.",
            Commands =
            [
                .. repositories.SelectMany(one => RetentionEdits.OptionsOf(one.Number, Retention.Guard))
                    .Select(option => $"(edit pgbackrest.conf, if it removes sets) {option.Name}={option.Value}"),
                .. restored.Floors.Select(floor => floor.Repository).Distinct()
                    .Select(number => $"(edit pgbackrest.conf) raise repo{number}-retention-* to the values in force"),
                .. restored.Unproven.Select(number =>
                    $"(edit pgbackrest.conf, if sets are beyond it) repo{number}-retention-*={Retention.Unlimited}"),
            ],
            Idempotent = true,
            Proof = "The retention in pgBackRest's configuration keeps all that the one in force keeps.",
            Undo = "Not needed: the archive has the old retention.",
            TimeLimit = TimeSpan.FromMinutes(2),
            Repositories = [.. repositories.Select(one => one.Number)],
            IsUnstated = repositories.Exists(one => !one.KeepsBackups),
            Floors = restored.Floors.Count == 0 ? null : restored.Floors,
            Unproven = restored.Unproven.Count == 0 ? null : restored.Unproven,
        };
    }

    /// <summary>Plans the step for some files; null if none of them is pgBackRest's.</summary>
    public static GuardKeptBackups? Plan(DrTopology topology, NodeToRestore files) =>
        files.Paths.Any(path => RestoredRetention.Concerns(topology, path))
            ? Plan(topology, files.Node, files.Retention)
            : null;

    public override IEnumerable<(string? Node, string Text)> ToDo()
    {
        if (Repositories.Count == 0)
        {
            return [(Node, "The restored pgbackrest.conf had a retention that would have removed backups, so it was "
                + "raised. Check pgbackrest.retention in the topology file, which may be just as outdated. Once the "
                + "database is up, run Install-PgBackRestConfiguration -Merge and Backup-DrConfiguration.")];
        }

        return [(Node, "The restored pgbackrest.conf would have removed the kept backups, so expiry is now disabled in "
            + "it. " + (IsUnstated ? AddKeep : "") + $"The restored jobs may be just as outdated. {Renewal}")];
    }

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await FindEditsAsync(cancellation).ConfigureAwait(false) is [var (path, _), ..]
            ? StepState.NotDone($"the retention in {path} removes sets")
            : StepState.Done("the retention costs no backup");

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

    private async Task<IReadOnlyList<(string Path, string Text)>> FindEditsAsync(CancellationToken cancellation)
    {
        var sources = await Deployment.SettingsOf(Seen, cancellation).PgBackRestWithSecretsAsync()
            .ConfigureAwait(false);
        var outgrown = await RestoredRetention
            .FindOutgrownAsync(Deployment, Seen, Unproven ?? [], Floors ?? [], cancellation).ConfigureAwait(false);
        var floors = Repositories.Concat(outgrown).Select(RetentionFloor.OfAllSets).Concat(Floors ?? []);
        return RetentionEdits.Of(sources, Deployment.PgBackRest.Stanza, floors);
    }
}
