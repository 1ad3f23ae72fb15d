namespace ZabbixDR.Engine.PgBackRest.Restore;

/// <summary>The command lines that restore a backup set, and that fetch WAL for its recovery.</summary>
/// <param name="commands">The stanza and the configuration of pgBackRest on the node.</param>
internal sealed class RestoreCommands(PgBackRestCommands commands)
{
    private const string KeepArchiveMode = "--archive-mode=preserve";

    // The configuration of a repository host names the servers, and pgBackRest would refuse to restore there.
    private const string OnThisHost = "--reset-pg1-host";

    private static readonly string[] s_exclusive = ["--target-exclusive"];
    private static readonly string[] s_promote = ["--target-action=promote"];

    /// <summary>The program and arguments that restore a set, to run as a unit on the node.</summary>
    /// <remarks>
    /// From 2.60 on, pgBackRest exits with 26 at the first damaged page of a set, and a second run treats that file as
    /// restored. Users who choose such a set have been told of the damage before.
    /// </remarks>
    public IReadOnlyList<string> RestoreSet(
        PgBackRestBackup set, RecoveryTarget target, int timeline, string dataDirectory, SetLinks? links = null)
    {
        var restore = Restore(set.Repository, set.Label, target, Beyond(set, timeline), dataDirectory);
        return [.. PageErrorOptions(set), .. restore.SkipLast(1), .. links?.Options ?? [], restore[^1]];
    }

    /// <summary>
    /// The program and arguments that restore a set to a scratch directory, to run as a unit on the node.
    /// </summary>
    public IReadOnlyList<string> RestoreSetBeside(
        PgBackRestBackup set, RecoveryTarget target, int timeline, ScratchPlace place, int processes) =>
    [
        .. PageErrorOptions(set),
        .. RestoreBeside(set.Repository, set.Label, target, Beyond(set, timeline), place, processes),
    ];

    /// <summary>
    /// Restores a set into a data directory, for a server that recovers to a target (command reference, "Restore").
    /// </summary>
    /// <remarks>
    /// With --delta pgBackRest fills an empty directory, and continues an interrupted restore. The configuration file
    /// must not leave databases out, add recovery settings, or turn archiving off. Without a timeline, the recovery
    /// stays on that of the set.
    /// </remarks>
    public IReadOnlyList<string> Restore(
        int repository, string set, RecoveryTarget target, int? timeline, string dataDirectory) =>
    [
        PgBackRestCommands.Program,
        .. commands.Config,
        $"--stanza={commands.Stanza}",
        $"--pg1-path={dataDirectory}",
        .. PgBackRestCommands.Repository(repository),
        $"--set={set}",
        .. Options(target, timeline),
        "--delta",
        "--reset-db-include",
        "--reset-db-exclude",
        "--reset-recovery-option",
        KeepArchiveMode,
        "--log-level-console=detail",
        "--log-level-stderr=off",
        "--log-timestamp",
        "restore",
    ];

    /// <summary>
    /// A restore that leaves the files of the server in use alone. pgBackRest empties the spool at each restore, and a
    /// link may lead to the WAL in use. Nothing creates the spool that is named here.
    /// </summary>
    public static IReadOnlyList<string> AsCopy(IReadOnlyList<string> restore, string dataDirectory) =>
    [
        .. restore.SkipLast(1), $"--spool-path={dataDirectory}/spool", "--no-link-all", "--reset-link-map", restore[^1],
    ];

    /// <summary>
    /// Restores a set to a scratch directory, for a server that recovers without disturbing the one in use. It uses its
    /// own lock, so that it does not block a real restore. Tablespaces and links stay within the directory, and
    /// archiving is off.
    /// </summary>
    /// <param name="target">The recovery target.</param>
    /// <param name="timeline">The timeline to follow; null for that of the set.</param>
    /// <param name="place">The scratch directory, which only the drill uses.</param>
    /// <param name="processes">The number of processes that restore.</param>
    public IReadOnlyList<string> RestoreBeside(
        int repository, string set, RecoveryTarget target, int? timeline, ScratchPlace place, int processes)
    {
        var restore = AsCopy(Restore(repository, set, target, timeline, place.DataDirectory), place.DataDirectory);
        return
        [
            .. restore.SkipLast(1).Where(argument => argument is not ("--delta" or KeepArchiveMode)),
            "--no-delta",
            OnThisHost,
            .. ScratchOptions(place.LockDirectory),
            $"--tablespace-map-all={place.TablespaceDirectory}",
            "--reset-tablespace-map",
            "--archive-mode=off",
            string.Create(CultureInfo.InvariantCulture, $"--process-max={processes}"),
            restore[^1],
        ];
    }

    /// <summary>
    /// A restore that keeps each file that is there with the size and the time of the manifest. With --force, --delta
    /// compares no checksums (restoreFile in src/command/restore).
    /// </summary>
    public static IReadOnlyList<string> KeepingFiles(IReadOnlyList<string> restore) =>
        [.. restore.SkipLast(1).Where(argument => argument != "--no-delta"), "--delta", "--force", restore[^1]];

    /// <summary>A synchronous archive-get for a restored copy. The segment and the file to write must follow.</summary>
    public string[] FetchWords(int repository, string dataDirectory, string lockDirectory)
    {
        var fetch = commands.FetchSegment(repository).Where(word => word != PgBackRestCommands.ShortWait).ToList();
        string[] options = [$"--pg1-path={dataDirectory}", OnThisHost, .. ScratchOptions(lockDirectory)];
        return [.. fetch.SkipLast(1), .. options, fetch[^1]];
    }

    /// <summary>The same through the script in a server's folder, which prefetches the next segments.</summary>
    public string[] PrefetchWords(int repository, string folder, string dataDirectory, string lockDirectory) =>
    [
        "sh", $"{folder}/fetch-wal.sh",
        .. FetchWords(repository, dataDirectory, lockDirectory).Where(word => word != "--no-archive-async"),
    ];

    /// <summary>The restore_command for a program that takes the segment and the file to write.</summary>
    public static string AsRestoreCommand(IEnumerable<string> fetch) =>
        $"{ShellQuoting.Quote([.. fetch]).Replace("%", "%%", StringComparison.Ordinal)} %f \"%p\""
        + EndOfArchive.StopOnFailure;

    private static int? Beyond(PgBackRestBackup set, int timeline) => timeline == set.Timeline ? null : timeline;

    // A set with page errors is restored only if the user named it.
    private static IReadOnlyList<string> PageErrorOptions(PgBackRestBackup set) =>
        set.HasPageErrors == true ? PgBackRestCommands.AcceptPageErrors : [];

    private static string[] ScratchOptions(string lockDirectory) =>
        [$"--lock-path={lockDirectory}", "--log-level-file=off"];

    private static IEnumerable<string> Options(RecoveryTarget target, int? timeline) =>
    [
        $"--type={(target.Kind == RecoveryTargetKind.Latest ? "default" : target.Kind.ToString().ToLowerInvariant())}",
        .. target.Value is null ? Array.Empty<string>() : [$"--target={AsSetting(target.Value)}"],
        .. target.IsExclusive ? s_exclusive : [],
        .. target.Kind == RecoveryTargetKind.Latest ? [] : s_promote,
        // pgBackRest refuses a timeline if the target is the end of the set, which is on the set's own timeline.
        .. target.Kind == RecoveryTargetKind.Immediate ? [] : new[] { $"--target-timeline={TimelineName(timeline)}" },
    ];

    // For a number, PostgreSQL demands the history file (validateRecoveryParameters in xlogrecovery.c). The archive
    // lacks that of the timeline on which archiving began.
    private static string TimelineName(int? timeline) => timeline?.ToString(CultureInfo.InvariantCulture) ?? "current";

    // pgBackRest puts the value between single quotes into postgresql.auto.conf as it is (restoreRecoveryConf).
    public static string AsSetting(string value) => value.Replace("\\", "\\\\", StringComparison.Ordinal)
        .Replace("'", "''", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal);
}
