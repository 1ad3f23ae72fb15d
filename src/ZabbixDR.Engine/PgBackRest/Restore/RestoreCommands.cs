namespace ZabbixDR.Engine.PgBackRest.Restore;

/// <summary>The command lines that restore a backup set, and that fetch WAL for its recovery.</summary>
/// <param name="commands">The stanza and the configuration of pgBackRest on the node.</param>
internal sealed class RestoreCommands(PgBackRestCommands commands)
{
    /// <summary>The program and arguments that restore a set (command reference, "Restore").</summary>
    /// <remarks>
    /// <para>With --delta pgBackRest fills an empty directory, and continues an interrupted restore. The configuration
    /// file must not leave databases out, add recovery settings, or turn archiving off.</para>
    /// <para>From 2.60 on, pgBackRest exits with 26 at the first damaged page of a set, and a second run treats that
    /// file as restored. Such a set is restored only if the user has named it, and was told of the damage.</para>
    /// </remarks>
    public IReadOnlyList<string> Restore(RestoreOptions options) =>
    [
        .. options.Set.HasPageErrors == true ? PgBackRestCommands.AcceptPageErrors : [],
        PgBackRestCommands.Program,
        .. commands.Config,
        $"--stanza={commands.Stanza}",
        $"--pg1-path={options.DataDirectory}",
        .. PgBackRestCommands.Repository(options.Set.Repository),
        $"--set={options.Set.Label}",
        .. ForTarget(options.Target, TimelineName(options)),
        .. If(options.Scratch is null, "--delta"),
        "--reset-db-include",
        "--reset-db-exclude",
        "--reset-recovery-option",
        .. If(options.Scratch is null, "--archive-mode=preserve"),
        "--log-level-console=detail",
        "--log-level-stderr=off",
        "--log-timestamp",
        .. options.Links?.Options ?? [],

        // pgBackRest empties the spool at each restore, and a link may lead to the WAL in use. Nothing creates the
        // spool that is named here.
        .. If(options.IsCopy, $"--spool-path={options.DataDirectory}/spool", "--no-link-all", "--reset-link-map"),
        .. If(options is { Scratch: not null, KeepsFiles: false }, "--no-delta"),
        .. options.Scratch is { } scratch ? ForScratch(scratch) : [],
        .. If(options.Processes is not null, $"--process-max={options.Processes}"),
        .. If(options.KeepsFiles, "--delta", "--force"),
        "restore",
    ];

    /// <summary>A synchronous archive-get for a restored copy. The segment and the file to write must follow.</summary>
    public string[] FetchWords(int repository, string dataDirectory, string lockDirectory) =>
        Fetch(repository, dataDirectory, lockDirectory, isSynchronous: true);

    /// <summary>The same through the script in a server's folder, which prefetches the next segments.</summary>
    public string[] PrefetchWords(int repository, string folder, string dataDirectory, string lockDirectory) =>
        ["sh", $"{folder}/fetch-wal.sh", .. Fetch(repository, dataDirectory, lockDirectory, isSynchronous: false)];

    /// <summary>The restore_command for a program that takes the segment and the file to write.</summary>
    public static string AsRestoreCommand(IEnumerable<string> fetch) =>
        $"{ShellQuoting.Quote([.. fetch]).Replace("%", "%%", StringComparison.Ordinal)} %f \"%p\""
        + EndOfArchive.StopOnFailure;

    private string[] Fetch(int repository, string dataDirectory, string lockDirectory, bool isSynchronous) =>
    [
        PgBackRestCommands.Program,
        .. commands.Config,
        $"--stanza={commands.Stanza}",
        "--log-level-console=off",
        "--log-level-stderr=warn",
        .. If(isSynchronous, "--no-archive-async"),
        .. PgBackRestCommands.Repository(repository),
        $"--pg1-path={dataDirectory}",
        .. Apart(lockDirectory),
        "archive-get",
    ];

    private static string[] ForScratch(ScratchPlace place) =>
    [
        .. Apart(place.LockDirectory),
        $"--tablespace-map-all={place.TablespaceDirectory}",
        "--reset-tablespace-map",
        "--archive-mode=off",
    ];

    // The configuration of a repository host names the servers, and pgBackRest would refuse to restore there.
    private static string[] Apart(string lockDirectory) =>
        ["--reset-pg1-host", $"--lock-path={lockDirectory}", "--log-level-file=off"];

    private static string[] ForTarget(RecoveryTarget target, string timeline) =>
    [
        $"--type={(target.Kind == RecoveryTargetKind.Latest ? "default" : target.Kind.ToString().ToLowerInvariant())}",
        .. If(target.Value is not null, $"--target={AsSetting(target.Value ?? "")}"),
        .. If(target.IsExclusive, "--target-exclusive"),
        .. If(target.Kind != RecoveryTargetKind.Latest, "--target-action=promote"),
        // pgBackRest refuses a timeline if the target is the end of the set, which is on the set's own timeline.
        .. If(target.Kind != RecoveryTargetKind.Immediate, $"--target-timeline={timeline}"),
    ];

    // For a number, PostgreSQL demands the history file (validateRecoveryParameters in xlogrecovery.c). The archive
    // lacks that of the timeline on which archiving began.
    private static string TimelineName(RestoreOptions options) =>
        options.Timeline == options.Set.Timeline ? "current" : $"{options.Timeline}";

    private static string[] If(bool applies, params string[] words) => applies ? words : [];

    // pgBackRest puts the value between single quotes into postgresql.auto.conf as it is (restoreRecoveryConf).
    public static string AsSetting(string value) => value.Replace("\\", "\\\\", StringComparison.Ordinal)
        .Replace("'", "''", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal);
}
