using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Backups.Archiving;
using ZabbixDR.Engine.Backups.Mounting;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.Schedules;
using ZabbixDR.Engine.Setup.Initialization;

namespace ZabbixDR.Engine.Initialization;

/// <summary>The steps of Initialize-DrDeployment in their order, and when each one is needed.</summary>
/// <param name="before">The topology that the checks have used.</param>
/// <param name="changes">The changes to it.</param>
/// <param name="checks">The results for <see cref="CheckIds"/>; null while the stanza is missing.</param>
/// <param name="schedule">The jobs that should be installed.</param>
internal sealed class InitializationSteps(
    DrTopology before, TopologyChanges changes, IReadOnlyList<DrCheck>? checks, DeploymentSchedule schedule)
{
    private static readonly string[] s_backup = ["backup.exists", "backup.age", "backup.full-age", "recovery.window"];
    private static readonly string[] s_snapshot = ["etcd.snapshot-age", "repository.copies"];
    private static readonly string[] s_archive = ["configuration.age", "configuration.current", "repository.copies"];
    private static readonly string[] s_drill = ["recovery.drill"];

    private static readonly string[] s_schedule =
    [
        "schedule.full-backup", "schedule.diff-backup", "schedule.verify", "schedule.restore-drill",
        "schedule.etcd-snapshot", "schedule.configuration", "schedule.readiness",
    ];

    public static IReadOnlyList<string> CheckIds { get; } =
        [.. s_backup, .. s_snapshot.Union(s_archive), .. s_drill, .. s_schedule];

    public static InitializationStep Mount(IEnumerable<MountRepository> mounts) => new(
        "Mount the repository, also at each boot",
        new("Mount-PgBackRestRepository"),
        [
            string.Join(", ", mounts.Select(mount => mount.Target)),
            "If it turns out to have backups, it gets neither a new passphrase nor a default retention.",
        ]);

    public IEnumerable<(InitializationStep Step, bool IsNeeded)> List(
        IReadOnlyList<InstallPgBackRestConfiguration> files, IWalArchiving archiving, bool switchover)
    {
        var (topology, isNew) = (changes.Topology, checks is null);
        var isEncrypted = topology.Configuration!.Key is not null;
        var isKeyNew = isEncrypted && before.Configuration?.Key is null;
        var needsCopies = isKeyNew || before.Configuration?.InRepository != topology.Configuration.InRepository;
        var needsBackup = isNew || Fails(s_backup, CheckStatus.Warn);
        var needsSchedule = Fails(s_schedule);
        yield return (Configure(files), isNew);
        yield return (new("Create the stanza", new CmdletCall("Initialize-PgBackRestStanza").With("SkipCheck")), isNew);
        yield return (Archive(archiving, switchover), isNew || !archiving.IsDone);
        foreach (var repository in before.PgBackRest!.Repositories)
        {
            yield return (BackUp(repository), needsBackup);
        }

        if (topology.Etcd is not null)
        {
            yield return (new("Save a snapshot of etcd", new("Save-EtcdSnapshot")), needsCopies || Fails(s_snapshot));
        }

        // The archive takes the repository's passphrase off this machine, so it does not wait for the later steps.
        var archive = new CmdletCall("Backup-DrConfiguration");
        string[] superseded = isKeyNew && !isNew ? ["Older archives without encryption are no longer restored."] : [];
        var isOutdated = changes.Lines.Count > 0 || !archiving.IsDone || Fails(s_archive);
        var title = $"Archive the configuration files, {(isEncrypted ? "encrypted" : "not encrypted")}";
        yield return (new(title, archive, superseded), isOutdated);
        yield return (Drill(), needsBackup || Fails(s_drill));
        yield return (Schedule(), needsSchedule);
        if (needsSchedule)
        {
            yield return (new("Archive the configuration files again, with the schedule", archive), true);
        }
    }

    private static InitializationStep Configure(IReadOnlyList<InstallPgBackRestConfiguration> files) => new(
        "Configure pgBackRest",
        new CmdletCall("Install-PgBackRestConfiguration").With("Merge"),
        NameList.Merge(files.SelectMany<InstallPgBackRestConfiguration, string, (string?, string)>(
            file => [$"{file.Node.Name}: writes {file.Path}, and keeps any old one", .. file.Warnings, .. file.Moves],
            (file, text) => (file.Node.Name, text))));

    private static InitializationStep Archive(IWalArchiving archiving, bool switchover)
    {
        var call = new CmdletCall("Enable-PgWalArchiving").With("Restart").With("Switchover", switchover)
            .With("OverwriteArchiveCommand", archiving.ReplacesOtherArchiver);
        return new("Turn WAL archiving on", call, archiving.Actions);
    }

    private static InitializationStep Drill() => new(
        "Verify the backup in a restore drill",
        new("Invoke-PgRestoreDrill"),
        ["This restores a temporary copy of the whole database on a node, and needs the disk space for it."]);

    // A repository that is not mounted yet may have backups. The user's own retention would then remove some.
    private static InitializationStep BackUp(RepositorySettings repository)
    {
        var call = new CmdletCall("Invoke-PgBackRestBackup").With("Type", "Full").With("Repository", repository.Number);
        string[] expiry = Retention.Of(repository).FullText is { } limit
            ? [$"Afterwards, any older backups there expire by the retention: {limit}."]
            : [];
        return new($"Take a full backup into repository {repository.Number}", call, expiry);
    }

    private InitializationStep Schedule() => new(
        "Schedule backups, drills and checks",
        new("Install-DrSchedule"),
        schedule.Jobs.GroupBy(job => $"{job.Job} ({job.Schedule})", job => job.Node)
            .Select(job => $"{job.Key} on {string.Join(", ", job)}")
            .Concat(schedule.Failures.Select(failure => $"This step may fail: {failure.Message}")));

    private bool Fails(string[] ids, CheckStatus tolerated = CheckStatus.Pass) => checks?.Any(check =>
        ids.Contains(check.Id) && check.Status is not (CheckStatus.Pass or CheckStatus.Skipped)
        && check.Status != tolerated) is not false;
}
