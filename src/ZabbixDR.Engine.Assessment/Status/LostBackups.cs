using ZabbixDR.Engine.Backups.Mounting;
using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Observation.History;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.Runs.Waits;
using ZabbixDR.Engine.Setup.Initialization;

namespace ZabbixDR.Engine.Status;

/// <summary>Every service runs, but the database could not be recovered from its backups.</summary>
internal static class LostBackups
{
    private const string NotSetUp = "There are no backups: archive_mode is off, and pgBackRest is not set up";

    private static readonly CmdletCall s_initialize = new("Initialize-DrDeployment");
    private static readonly AdvisedCommand s_diagnose = NextCommand.Diagnose;
    private static readonly TimeSpan s_overdue = TimeSpan.FromMinutes(10);

    /// <summary>
    /// The faults of a repository that would also hold up the rebuild of a standby, such as an archive for which the
    /// standby waits already.
    /// </summary>
    public static ScenarioDraft? HoldUpStandby(Situation now) =>
        now.State is { Primary: not null, Readings.WaitForArchive: [var standby, ..] }
            ? now.Scenario(
                $"The standby {standby} waits for {Unread(now.State)}", IfYouWait.NoRecovery, now.LossNow()) with
            {
                Decision = Replace(now.State),
                Next = s_diagnose,
            }
            : Stopped(now) ?? OfOtherDatabase(now);

    private static string Loss(Situation now) => now.State.Readings.Storage.Value is { IsLostWithHost: true }
        ? now.LossNow()
        : $"with {now.Wording.AllServers}, everything that is not in the repository";

    private static ScenarioDraft? Stopped(Situation now) =>
        StoppedPgBackRest.Before(now.State, now.Scenario("", IfYouWait.NoRecovery, Loss(now)));

    /// <summary>
    /// The stanza has not followed a major upgrade, or the return from one. This comes before the standbys: Patroni
    /// would build them from a backup of the other database.
    /// </summary>
    private static ScenarioDraft? OfOtherDatabase(Situation now)
    {
        var state = now.State;
        if (state.Topology.PgBackRest is null || state.Primary is not { Facts.Value.Status: { } status } primary)
        {
            return null;
        }

        var newest = (state.Backups.Value?.Databases ?? []).GroupBy(one => one.Repository)
            .Select(history => history.MaxBy(one => one.Id)!);
        if (newest.All(one => one.SystemIdentifier == status.SystemIdentifier))
        {
            return null;
        }

        var scenario = now.Scenario("The repository belongs to another database", IfYouWait.NoRecovery, Loss(now));
        return HistoryAdvice.OfNewInstance(state, state.Backups.Value!.Backups) is var (cause, choices)
            ? scenario with
            {
                Cause = cause,
                Loses = "what was written to the new instance, and what the old one had not archived",
                Decision = choices,
                Next = state.Servers.OrderByDescending(server => server == primary).Aggregate(
                    new CmdletCall("Restore-DrCluster") as AdvisedCommand,
                    (rest, server) => NextCommand.Systemctl(state, server.Name, "stop", NodeRole.Postgres).Then(rest)),
            }
            : scenario with
            {
                Cause = NameCause(state, primary, DescribeStatus.BackupFailure(state)),
                Decision = "Make sure that PostgreSQL was upgraded, and that this is its repository. Add -Force if "
                    + "it has backups of an earlier attempt at the same upgrade: retention then expires them.",
                Next = new CmdletCall("Initialize-PgBackRestStanza").With("Upgrade"),
            };
    }

    public static ScenarioDraft? Judge(Situation now)
    {
        var state = now.State;
        if (state.Primary is not { } primary)
        {
            return null;
        }

        if (primary.Facts.Unknown is { Kind: DrErrorKind.Timeout } late)
        {
            return now.Late($"PostgreSQL on {primary}", late);
        }

        if (primary.Facts.Value is not { } facts)
        {
            var why = primary.Facts.Unknown?.Message;
            return Of($"PostgreSQL on {primary} cannot be queried", why, NextCommand.TestTopology);
        }

        var failure = DescribeStatus.BackupFailure(state);
        var content = state.Backups.Value;
        return facts.Archiver switch
        {
            // The archive_command of another tool fills the disk too, if it fails.
            { IsFailing: false } when state.Topology.PgBackRest is null => null,
            { ArchiveMode: PgArchiveMode.Off }
                when failure is { Kind: DrErrorKind.NotFound } && content is null or { Backups.Count: 0 } =>
                WithoutSetUp() with { Loses = $"with {now.Wording.AllServers}, everything: there is no backup" },
            { ArchiveMode: PgArchiveMode.Off } => Of(
                "WAL is not archived: archive_mode is off",
                "Choose a time for a restart of PostgreSQL.",
                now.Wording.ArchivingWithRestart),
            _ when state.Readings.Unmounted is [var (node, repository), ..] => Of(
                $"Repository {repository.Number} is not mounted on {node}",
                Replace(state, [repository]),
                NextCommand.Mount(state, node, repository)),
            _ when failure is not null && NodeErrors.IsSudoMissing(failure) =>
                Of($"pgBackRest cannot be run on {failure.Node}", "Install sudo there.", s_diagnose),
            _ when failure is { Id: "ProgramMissing" } =>
                Of($"pgBackRest cannot be run on {failure.Node}", "Install pgBackRest there.", s_diagnose),
            _ when failure is { Kind: DrErrorKind.NotFound } => Of(
                $"There is no stanza in {Unread(state)}",
                "Make sure that this is new storage. If it should have backups, mount the right one instead. A new "
                    + "repository needs cipherPass or allowUnencrypted in the topology file.",
                new CmdletCall("Initialize-PgBackRestStanza")),
            { IsFailing: false } when failure is { Kind: DrErrorKind.Timeout } => Of(
                $"There is no answer from {Unread(state)} yet: it is late, so it is not known whether it works",
                $"If this persists: {Replace(state)}",
                s_diagnose),
            _ when failure is { Kind: DrErrorKind.Timeout or DrErrorKind.Unreachable } =>
                Of($"There is no answer from {Unread(state)}", Replace(state), s_diagnose),
            var archiver when archiver.IsFailing
                || state.Node(primary.Name).Service(NodeRole.Postgres)?.Error.Value is { IsOfArchiver: true } =>
                Of($"{primary} fails to archive its WAL", ArchiverRemedy(state, primary), s_diagnose),
            { ArchiveLibrary: null, ArchiveCommand: null or "true" or "/bin/true" or "/usr/bin/true" or ":" } => Of(
                "WAL is not archived: archive_command does nothing",
                "Make sure that the maintenance for which it was turned off has finished.",
                new CmdletCall("Enable-PgWalArchiving")),
            { OldestWaiting: var age } when age > s_overdue =>
                Of($"{primary} has not archived its WAL for {Ages.Text(age.Value)}", "Find the cause.", s_diagnose),
            _ when content is null || failure is not null =>
                Of("The backups cannot be read", failure?.Message, s_diagnose),
            _ when ArchiveLag.Behind(facts, content) is [var behind, ..] => Of(
                $"WAL is not archived: archive_command succeeds, but repository {behind} does not get the WAL",
                "Correct archive_command.",
                s_diagnose),
            _ when !content.InServiceOf(facts.Status.SystemIdentifier).Any() =>
                Of("There is no backup of the database", null, NextCommand.FullBackup),
            _ when content.LastResortOf(facts.Status.SystemIdentifier) is { } kept =>
                Of("There is no usable backup within the retention", null, NextCommand.FullBackup) with
                {
                    Loses = $"with {now.Wording.AllServers}, {LostData.LossAfter(kept)}",
                },
            _ when !content.UsableBackupsOf(facts.Status.SystemIdentifier).Any() =>
                Of("There is no usable backup: each is damaged", null, NextCommand.FullBackup),
            _ when NewestOf(content.InServiceOf(facts.Status.SystemIdentifier)).HasPageErrors is true =>
                Of("The newest backup has damaged pages", null, NextCommand.FullBackup),
            _ when NewestOf(content.InServiceOf(facts.Status.SystemIdentifier)) is { IsDamaged: true } set =>
                Of("The newest backup lacks a data file", null, BackupInto(set.Repository)),
            _ when state.Readings.RecentWal.Value?.Gaps is [var gap, ..] =>
                Of("There is a WAL gap after the newest backup", null, BackupInto(gap.Set.Repository)) with
                {
                    Cause = gap.Cause,
                    Loses = $"with {now.Wording.AllServers}, everything that was committed after the gap",
                },
            _ when FindWithoutBackup(content) is var (empty, title) => Of(title, null, BackupInto(empty)),
            _ => null,
        };

        static CmdletCall BackupInto(int repository) =>
            new CmdletCall("Invoke-PgBackRestBackup").On("Full").With("Repository", repository);

        PgBackRestBackup NewestOf(IEnumerable<PgBackRestBackup> sets) =>
            ClockSkew.NewestFirst(sets, set => set.StoppedAt, state.PrimaryTime).First();

        ScenarioDraft WithoutSetUp() => state.Topology.PgBackRest!.Repositories.All(RepositoryChoice.IsProposed)
            ? Of(NotSetUp, $"Choose storage for the backups, and give it to {s_initialize} -Repository.", null)
            : Of(NotSetUp, "Choose a time for a restart of PostgreSQL.", s_initialize);

        ScenarioDraft Of(string title, string? decision, AdvisedCommand? next) =>
            now.Scenario(title, IfYouWait.NoRecovery, Loss(now)) with
            {
                Cause = NameCause(state, primary, DescribeStatus.BackupFailure(state)),
                Decision = decision,
                Next = next,
            };
    }

    private static (int Repository, string Title)? FindWithoutBackup(StanzaContent content)
    {
        var sets = content.InServiceOf(null).ToLookup(set => set.Repository);
        if (content.Repositories.Where(number => sets[number].All(set => set.IsPastRetention)).ToList()
            is not [var first, ..])
        {
            return null;
        }

        var left = sets[first].Any() ? "only backups past the retention" : "no backup";
        return (first, $"Repository {first} has {left}");
    }

    private static string ArchiverRemedy(DeploymentState state, ServerReading primary) =>
        state.Node(primary.Name).Service(NodeRole.Postgres)?.Error.Value switch
        {
            { Kind: FaultKind.DiskFull } =>
                "Free disk space in the repository, or enlarge it. Never delete files in pg_wal.",
            { Line: var line } when line.Contains("stop file exists", StringComparison.Ordinal) =>
                "Run pgbackrest start where it is still stopped. PostgreSQL then retries within a minute.",
            var error => Causes.RemedyOf(error?.Kind, primary.Name) ?? "Correct the cause.",
        };

    private static string? NameCause(DeploymentState state, ServerReading primary, DrException? unread) =>
        Causes.Join(Causes.Of(state, primary.Name, NodeRole.Postgres), unread?.Finding);

    private static string Unread(DeploymentState state) => RepositoryRules.Names(RepositoryRules.Unread(state));

    private static string Replace(DeploymentState state, IEnumerable<RepositorySettings>? repositories = null)
    {
        var dead = (repositories ?? RepositoryRules.Unread(state)).ToList();
        var dismount = dead.Find(one => one.Mount is not null) is { } mounted
            ? $"run {DismountRepository.ForceCommand(mounted)}, "
            : "";
        return $"Bring the storage of {RepositoryRules.Names(dead)} back. If it is permanently lost, "
            + $"{dismount}name new storage in the topology file, connect again, "
            + "and run Install-PgBackRestConfiguration.";
    }
}
