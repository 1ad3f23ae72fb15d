using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.PgBackRest;

/// <summary>
/// The command lines of pgBackRest. They set every option that we rely on, because a configuration file may set it
/// differently.
/// </summary>
/// <param name="User">The user that pgBackRest runs as.</param>
/// <param name="ConfigFile">Its configuration file; null for pgBackRest's default.</param>
internal sealed record PgBackRestCommands(string Stanza, string User, string? ConfigFile)
{
    /// <summary>The default time limit of a query; see <see cref="Info"/> for the reason.</summary>
    public static readonly TimeSpan DefaultQueryLimit = TimeSpan.FromSeconds(60);

    public const string Program = "pgbackrest";
    public const string ShortWait = "--io-timeout=5";
    private const string ManifestFilter = @"--filter=(^|/)backup\.(manifest|info)(\.copy)?$";

    // The range of pgBackRest's own exit codes (src/build/error/error.yaml). All others are from the shell, sudo or a
    // signal.
    public static readonly int[] OwnCodes = [0, .. Enumerable.Range(25, 101)];

    // pgBackRest warns of an unknown option on standard output, before it has read its log options.
    private const string ToPipe = "/dev/fd/4 4>&1";

    private static readonly string s_harmlessOptions = EmbeddedText.Read("harmless-options.sed");
    private static readonly string s_findInWal = EmbeddedText.Read("find-in-wal.awk");
    private static readonly string[] s_keepAll = ["--no-expire-auto"];
    private static readonly string[] s_fromPrimary = ["--no-backup-standby"];

    /// <summary>The repositories of the topology.</summary>
    public IReadOnlyList<RepositorySettings> Repositories { get; init; } = [];

    /// <summary>The time limit of a query.</summary>
    public TimeSpan QueryLimit { get; init; } = DefaultQueryLimit;

    /// <summary>
    /// Whether pgBackRest also reads the included files if <see cref="ConfigFile"/> is set. Without it, it always does.
    /// </summary>
    public bool IncludesFolder { get; init; }

    /// <summary>Takes a backup.</summary>
    public ChangingCommand Backup(BackupRequest request) => new(
        Program,
        [
            .. Config,
            $"--stanza={Stanza}",
            .. Repository(request.Repository),
            $"--type={Name(request.Type)}",
            .. request.KeepsAll ? s_keepAll : [],
            .. request.IsFromPrimary ? s_fromPrimary : [],
            .. request.SkippedServers.SelectMany(ServerEntry.Skipping),
            .. request.Run is { } run ? new[] { $"--annotation={BackupRequest.RunAnnotation}={run}" } : [],
            .. Annotations(request.Keep?.Annotations.Where(one => one.Value.Length > 0) ?? []),
            .. Annotations(request.History?.Annotations ?? []),
            "--log-level-console=detail",
            "--log-level-stderr=off",
            "--log-timestamp",
            "backup",
        ])
    {
        User = User,
        TimeLimit = request.TimeLimit,
        AcceptedExitCodes = OwnCodes,
    };

    /// <summary>Removes a set with all sets that depend on it, or all sets beyond retention.</summary>
    /// <remarks>A kept set with page errors may be the oldest one for years, and must not stop the expiry.</remarks>
    public ChangingCommand Expire(ExpireRequest request)
    {
        string[] words =
            [.. request.Retention is null ? [] : AcceptPageErrors, Program, .. Config, .. Expiry(request), "expire"];
        return new(words[0], words[1..]) { User = User, TimeLimit = request.TimeLimit, AcceptedExitCodes = OwnCodes };
    }

    /// <summary>Changes the annotations of a set. An empty value removes one.</summary>
    /// <remarks>
    /// Without --repo, pgBackRest writes the backup.info of the set's repository over that of the first repository, and
    /// reports success (cmdAnnotate in src/command/annotate/annotate.c). So the number is never optional.
    /// </remarks>
    public ChangingCommand Annotate(
        int repository, string? label = null, IEnumerable<(string Key, string Value)>? annotations = null)
    {
        string[] set = label is null ? [] : [$"--set={label}", .. Annotations(annotations ?? [])];
        return Change(QueryLimit, [.. Files(repository), .. set, .. Quiet, "annotate"]);
    }

    /// <summary>
    /// The beginning of a command line with which pgBackRest only warns about page errors in a set. Without it, restore
    /// and expire end with an error from 2.60 on. Earlier versions do not know the option, but they only warn about an
    /// unknown option in the environment.
    /// </summary>
    public static IReadOnlyList<string> AcceptPageErrors { get; } = ["env", "PGBACKREST_CHECKSUM_PAGE_ERROR=n"];

    /// <summary>
    /// Reports what <see cref="Expire"/> would remove, even if pgBackRest would refuse. It removes nothing and writes
    /// no log.
    /// </summary>
    /// <remarks>It takes as long as a listing of the archive. The time limit is that of the removal.</remarks>
    public ObservingCommand TryExpire(ExpireRequest request) => new(
        AcceptPageErrors[0],
        [
            .. AcceptPageErrors.Skip(1),
            Program,
            .. Config,
            .. Expiry(request),
            "--log-level-file=off",
            "--dry-run",
            "expire",
        ])
    {
        User = User,
        TimeLimit = request.TimeLimit,
        AcceptedExitCodes = OwnCodes,
    };

    /// <summary>Reads the content of the repositories.</summary>
    /// <remarks>
    /// The limit is 60 s. The command reads two small files of each repository and lists the archive. Its time grows
    /// with the number of WAL folders and the latency of the storage, not with the data. pgBackRest retries an object
    /// store that does not respond for nine times its io-timeout (measured with 2.55.1: 46 s with 5 s, more than 130 s
    /// with 20 s). With 5 s pgBackRest still reports the error itself, and no process is left behind on the node.
    /// </remarks>
    public ObservingCommand Info(int? repository, string? set = null)
    {
        string[] selected = set is null ? [] : [$"--set={set}"];
        return Query(
            Question("info", Stanza, repository, set),
            [$"--stanza={Stanza}", .. Repository(repository), .. selected, "--output=json", .. Quiet, "info"]);
    }

    /// <summary>
    /// Reads a configuration file. The node removes the values of all options that may hold a secret.
    /// </summary>
    public ObservingCommand ReadConfiguration(string path) =>
        QueryFile("sed", "-n", "-E", "-e", s_harmlessOptions, "--", path) with
        {
            Question = $"configuration{path}",
            Title = $"sed (reading {path} without secrets)",
        };

    /// <summary>Prints the owner and mode of a configuration file: owner:group mode.</summary>
    public ObservingCommand DescribeConfiguration(string path) =>
        QueryFile("stat", "--format=%U:%G %a", "--", path) with { Question = $"configuration-mode{path}" };

    /// <summary>Lists the files that pgBackRest reads in addition to its configuration file.</summary>
    public ObservingCommand ListIncluded() =>
        QueryFile("ls", "--", PgBackRestSources.Folder) with { Question = "configuration-included" };

    /// <summary>
    /// Reads the content of the repositories with another configuration file, within the limit of <see cref="Info"/>.
    /// </summary>
    /// <param name="withIncluded">
    /// True to read the included files too, as pgBackRest does by default. Their folder must exist.
    /// </param>
    public ObservingCommand Trial(string configFile, bool withIncluded) =>
        (this with { ConfigFile = configFile, IncludesFolder = withIncluded }).Info(null);

    /// <summary>
    /// Creates the stanza in each repository, or upgrades it after a new major version of PostgreSQL.
    /// </summary>
    /// <remarks>
    /// It writes a few small files to each repository. pgBackRest retries an object store that does not respond for
    /// nine times its io-timeout.
    /// </remarks>
    public ChangingCommand MakeStanza(bool upgrade, TimeSpan timeLimit) =>
        Change(timeLimit, [$"--stanza={Stanza}", .. Quiet, upgrade ? "stanza-upgrade" : "stanza-create"]);

    /// <summary>Archives the histories of the timelines again, for a repository that is younger.</summary>
    public ChangingCommand PushHistories(string dataDirectory, TimeSpan timeLimit)
    {
        // PostgreSQL's archiver may push the same file at this moment. Both write the same temporary file, and the
        // slower one cannot rename it. So that failure is tried again.
        const string Script =
            """
            data=$1; shift
            for file in "$data"/pg_wal/*.history; do
                [ -e "$file" ] || continue
                said=$("$@" "$file" 2>&1) && continue
                code=$?
                case $said in
                    *.pgbackrest.tmp*) "$@" "$file" || exit ;;
                    *) printf '%s\n' "$said" >&2; exit "$code" ;;
                esac
            done
            """;
        string[] push =
            [Program, .. Config, $"--stanza={Stanza}", .. Quiet, "--no-archive-async", "archive-push"];
        return new ChangingCommand("sh", ["-c", Script, "sh", dataDirectory, .. push])
        {
            User = User,
            TimeLimit = timeLimit,
            Title = $"pgbackrest --stanza={Stanza} archive-push for each history of a timeline",
            AcceptedExitCodes = OwnCodes,
        };
    }

    /// <summary>
    /// The words that archive the file whose absolute path follows, for a server that is stopped. With pg1-path,
    /// pgBackRest would read pg_control, which may be damaged. With a limit for the queue, it would drop the file.
    /// </summary>
    public IReadOnlyList<string> PushOffline() =>
    [
        Program, .. Config, $"--stanza={Stanza}", .. Quiet, "--no-archive-async", "--reset-pg1-path",
        "--reset-archive-push-queue-max", "archive-push",
    ];

    /// <summary>Switches a WAL segment and waits until it is in every repository.</summary>
    /// <remarks>
    /// pgBackRest waits for the segment as long as given here. The time limit allows one more minute for the steps
    /// before.
    /// </remarks>
    public ChangingCommand Check(TimeSpan archiveTimeout)
    {
        var timeout = string.Create(CultureInfo.InvariantCulture, $"--archive-timeout={archiveTimeout.TotalSeconds:0}");
        return Change(archiveTimeout + TimeSpan.FromMinutes(1), [$"--stanza={Stanza}", timeout, .. Quiet, "check"]);
    }

    /// <summary>
    /// Connects to one server as a backup does. <c>check</c> takes no lock, and would switch WAL only after it
    /// has read the repositories. So it gets a first repository that cannot exist, and always ends with an error.
    /// </summary>
    /// <param name="text">The configuration.</param>
    /// <param name="server">The number of the server in it.</param>
    /// <param name="options">Further options.</param>
    public ObservingCommand TryServer(ConfigurationText text, int server, string[] options)
    {
        var repository = $"repo{PgBackRestFile.Parse($"{text}", Stanza).Repositories.Min()}";
        var others = ServerEntry.In(text, Stanza).Select(entry => entry.Number).Where(number => number != server);
        string[] arguments =
        [
            $"--stanza={Stanza}", "--log-level-console=off", "--log-level-stderr=warn", "--log-level-file=off",
            "--io-timeout=3", "--no-archive-check", $"--reset-{repository}-host", $"--{repository}-type=posix",
            $"--{repository}-path={ServerConnection.NoRepository}", .. others.SelectMany(ServerEntry.Skipping),
            .. options, "check",
        ];
        return Query(null, arguments, TimeSpan.FromSeconds(20)) with { Title = $"pgbackrest check for pg{server}" };
    }

    /// <summary>Lists the stanzas of a repository: the folders under <c>backup</c>.</summary>
    public ObservingCommand Stanzas(int? repository) =>
        Query(Question("stanzas", repository), [.. Files(repository), .. Quiet, "repo-ls", "backup"]);

    /// <summary>Asks the archive for a file that it never has, as a promotion does. The exit code is then 1.</summary>
    public ObservingCommand ProbeArchive(int repository) =>
        new(Program, [.. FetchSegment(repository).Skip(1), "FFFFFFFF.history", "/dev/null"])
        {
            User = User,
            TimeLimit = QueryLimit,
            AcceptedExitCodes = [1, .. OwnCodes],
        };

    /// <summary>Reads the content of the repositories for every stanza.</summary>
    public ObservingCommand InfoOfAll(int? repository) =>
        Query(Question("info-of-all", repository), [.. Repository(repository), "--output=json", .. Quiet, "info"]);

    /// <summary>Lists the whole WAL archive of the stanza in a repository.</summary>
    public ObservingCommand ListArchive(int repository, TimeSpan timeLimit) =>
        Query(
            Question("archive", Stanza, repository),
            [.. Files(repository), "--recurse", "--output=json", .. Quiet, "repo-ls", $"archive/{Stanza}"],
            timeLimit);

    /// <summary>Lists the manifests and info files of the stanza's sets in a repository.</summary>
    public ObservingCommand ListManifests(int repository, TimeSpan timeLimit)
    {
        string[] options = [.. Files(repository), "--recurse", ManifestFilter, "--output=json", .. Quiet];
        return Query(Question("manifests", Stanza, repository), [.. options, "repo-ls", $"backup/{Stanza}"], timeLimit);
    }

    /// <summary>The folder with the manifests of all sets, also of removed ones.</summary>
    public string HistoryFolder => $"backup/{Stanza}/backup.history";

    /// <summary>Lists the names in <see cref="HistoryFolder"/>. A missing folder gives an empty list.</summary>
    public ObservingCommand ListHistory(int repository) =>
        Query(null, [.. Files(repository), "--recurse", .. Quiet, "repo-ls", HistoryFolder]);

    /// <summary>The words with which an administrator removes one file from a repository.</summary>
    public IReadOnlyList<string> RemoveByHand(int repository, string path) =>
        [Program, .. Config, .. Files(repository), "repo-rm", path];

    /// <summary>
    /// Reads only the line of one set from <c>backup.info</c>. The file also holds the passphrase of the sets.
    /// </summary>
    /// <remarks>Elsewhere in the file the label is in quotes.</remarks>
    public ObservingCommand ReadSetLine(int repository, string label) => new(
        "sh",
        "-c",
        $"{CommandLine([.. Config, .. Files(null), .. Quiet])} --repo=\"$1\" repo-get \"$3\""
        + " | grep -F -m 1 -e \"$2=\"",
        "sh",
        repository.ToString(CultureInfo.InvariantCulture),
        label,
        $"backup/{Stanza}/backup.info")
    {
        User = User,
        TimeLimit = QueryLimit,
        AcceptedExitCodes = [0, 1],
        Title = $"pgbackrest --repo={repository} repo-get backup/{Stanza}/backup.info",
        Question = Question("set", Stanza, repository, label),
    };

    /// <summary>Prints the manifest of a set, which has its passphrase.</summary>
    public ObservingCommand ReadManifest(int repository, string label) =>
        Query(null, [.. FileOptions(repository), "repo-get", $"backup/{Stanza}/{label}/backup.manifest"]);

    /// <summary>Prints only the lines of that manifest that have a text; none if it cannot be read.</summary>
    public ObservingCommand SearchManifest(int repository, string label, string text) => new(
        "sh",
        [
            "-c", """text=$1; shift; "$@" | grep -F -e "$text" """, "sh", text,
            .. OnFiles(repository), "repo-get", $"backup/{Stanza}/{label}/backup.manifest",
        ])
    {
        User = User,
        TimeLimit = QueryLimit,
        AcceptedExitCodes = [0, 1],
        Title = $"the reading of the manifest of {label}",
    };

    /// <summary>Reads the history file of a timeline.</summary>
    public ObservingCommand ReadHistory(int repository, string archive, int timeline) =>
        Query(
            Question("history", Stanza, repository, archive, $"{timeline:X8}"),
            [.. Files(repository), .. Quiet, "repo-get", $"archive/{Stanza}/{archive}/{timeline:X8}.history"]);

    /// <summary>
    /// Searches a WAL segment of the archive. WAL contains all data of the database, so the node reads the segment and
    /// prints only the answer. pgBackRest writes to the pipe that the shell opened, so no file is written. The last
    /// record is continued in the <paramref name="following"/> segments.
    /// </summary>
    public ObservingCommand FindInSegment(
        int repository, string segment, WalQuestion wanted, TimeSpan timeLimit, params string[] following)
    {
        string[] segments = [segment, .. following];
        var fetch = CommandLine([.. Config, $"--stanza={Stanza}", .. Quiet, "--no-archive-async"]);

        // awk ends where the records end. cat takes the rest, so that pgBackRest can write all of it.
        var script = "repository=$1 wanted=$2 program=$3; shift 3; "
            + $"for segment; do {fetch} --repo=\"$repository\" archive-get \"$segment\" {ToPipe} >&2 || break; done"
            + " | { nice od -An -v -tx8 -w8 | nice awk -v wanted=\"$wanted\" \"$program\"; "
            + "found=$?; cat >/dev/null; exit $found; }";
        return new ObservingCommand("sh", ["-c", script, "sh", $"{repository}", wanted.Text, s_findInWal, .. segments])
        {
            User = User,
            TimeLimit = timeLimit,
            Title = $"pgbackrest --stanza={Stanza} --repo={repository} archive-get {segment}",
            Question = Question("wal", Stanza, repository, string.Join('/', segments), wanted.Text),
            IsSteady = true,
        };
    }

    /// <summary>Prints the size of the segments, as one of them states it.</summary>
    public ObservingCommand ReadSegmentSize(int repository, string archive, string segment) => new(
        "sh",
        ["-c", SegmentSizes.Script, "sh", $"archive/{Stanza}/{archive}", segment, .. OnFiles(repository)])
    {
        User = User,
        TimeLimit = QueryLimit,
        AcceptedExitCodes = [0, 1],
        Title = $"pgbackrest --stanza={Stanza} --repo={repository} repo-get {segment}",
        Question = Question("segment-size", Stanza, repository, archive, segment),
        IsSteady = true,
    };

    /// <summary>Checks that a segment continues the one before it. The node prints only the answer.</summary>
    public ObservingCommand ReadLink(
        int? repository, string before, string segment, string wal = "", long offset = 0) =>
        WalBreak.Command(wal, before, segment, offset, FetchSegment(repository)) with
        {
            User = User,
            TimeLimit = QueryLimit,
            Question = wal.Length == 0 ? Question("link", Stanza, repository, before, segment) : null,
            AcceptedExitCodes = [0, 1],
        };

    /// <summary>Prints the first of these stored names whose segment does not come with that checksum.</summary>
    public ObservingCommand FindUnreadable(int repository, string? data, string[] names, TimeSpan timeLimit)
    {
        const string Failed = "echo \"ERROR: [$?]: it failed\" >&3";
        string[] place = data is null ? [] : [$"--pg1-path={data}"];
        var fetch = $"{ShellQuoting.Quote([.. FetchSegment(repository), .. place])} \"${{name%-*}}\" {ToPipe}";
        var script = $"exec 3>&1; for name; do sum=$({{ {fetch} >&3 2>&3 || {Failed}; }} | sha1sum) || exit; "
            + "[ \"${sum%% *}\" = \"${name#*-}\" ] || { echo \"@${name%-*}\"; break; }; done";
        return new ObservingCommand("sh", ["-c", script, "sh", .. names])
        {
            User = User,
            TimeLimit = timeLimit,
            Title = $"pgbackrest --stanza={Stanza} --repo={repository} archive-get",
        };
    }

    /// <summary>
    /// The program and first arguments that fetch a WAL segment from the archive. The segment and the file to write
    /// must follow.
    /// </summary>
    public IReadOnlyList<string> FetchSegment(int? repository) =>
    [
        Program,
        .. Config,
        $"--stanza={Stanza}",
        .. Quiet,
        "--no-archive-async",
        .. Repository(repository),
        "archive-get",
    ];

    /// <summary>
    /// The program and first arguments for a command on the files of a repository. Further options, the command and a
    /// path must follow.
    /// </summary>
    public IReadOnlyList<string> OnFiles(int repository) => [Program, .. Config, .. FileOptions(repository)];

    /// <summary>
    /// Reads every file of a repository and compares its checksum. It takes no lock and, with these options, writes no
    /// log.
    /// </summary>
    public ObservingCommand Verify(int repository, TimeSpan timeLimit) => new(
        Program,
        [
            .. Config,
            $"--stanza={Stanza}",
            .. Repository(repository),
            "--verbose",
            "--log-level-console=detail",
            "--log-level-file=off",
            "--log-level-stderr=off",
            "--log-timestamp",
            "verify",
        ])
    {
        Question = Question("verify", Stanza, repository),
        User = User,
        TimeLimit = timeLimit,
        AcceptedExitCodes = OwnCodes,
    };

    /// <summary>Reads a lock file that another process holds.</summary>
    public static ObservingCommand ReadLock(string user, string path) => new("cat", "--", path) { User = user };

    /// <summary>Prints the start time, the user and the command line of a process.</summary>
    public static ObservingCommand DescribeProcess(int id) =>
        new("ps", "-o", "lstart=,user=,args=", "-p", id.ToString(CultureInfo.InvariantCulture));

    /// <summary>Lists all processes: id, user, start time (in UTC, as for every command), command line.</summary>
    public static ObservingCommand ListProcesses() => new("ps", "-e", "-ww", "-o", "pid=,user:32=,lstart=,args=");

    /// <summary>Lists the segments in one folder of the archive; for null, its folders and history files.</summary>
    public ObservingCommand ListSegments(int repository, string archive, string? folder)
    {
        var path = $"archive/{Stanza}/{archive}/{folder}".TrimEnd('/');
        return Query(null, [.. Files(repository), "--output=json", .. Quiet, "repo-ls", path]);
    }

    // Standard output carries only the answer, standard error the warnings and errors.
    private static string[] Quiet => ["--log-level-console=off", "--log-level-stderr=warn", ShortWait];

    /// <summary>The options that name the configuration.</summary>
    public string[] Config => (ConfigFile, IncludesFolder) switch
    {
        (null, _) => [],
        (_, false) => [$"--config={ConfigFile}"],
        _ => [$"--config={ConfigFile}", $"--config-include-path={PgBackRestSources.Folder}"],
    };

    // The commands on files work without a stanza. But then they miss the options of its section, and a TLS server that
    // grants only this stanza refuses them.
    private string[] Files(int? repository) => [$"--stanza={Stanza}", .. Repository(repository)];

    private string[] FileOptions(int repository) => [$"--stanza={Stanza}", .. Quiet, .. Repository(repository)];

    private string[] Expiry(ExpireRequest request) =>
    [
        $"--stanza={Stanza}",
        .. Repository(request.Repository),
        .. request.Label is { } label ? new[] { $"--set={label}" } : [],
        .. (request.Raised ?? request.Retention)?.Options(request.Repository!.Value) ?? [],
        "--log-level-console=info",
        "--log-level-stderr=off",
        "--log-timestamp",
    ];

    private static IEnumerable<string> Annotations(IEnumerable<(string Key, string Value)> annotations) =>
        annotations.Select(one => $"--annotation={one.Key}={one.Value}");

    private ObservingCommand Query(string? question, string[] arguments, TimeSpan? timeLimit = null) =>
        new(Program, [.. Config, .. arguments])
        {
            Question = question,
            User = User,
            TimeLimit = timeLimit ?? QueryLimit,
            AcceptedExitCodes = OwnCodes,
            IsSteady = true,
        };

    // These programs exit with 1 or 2 on failure and print the reason to standard error.
    private ObservingCommand QueryFile(string program, params string[] arguments) => new(program, arguments)
    {
        User = User,
        AcceptedExitCodes = [0, 1, 2],
        IsSteady = true,
    };

    private ChangingCommand Change(TimeSpan timeLimit, string[] arguments) => new(Program, [.. Config, .. arguments])
    {
        User = User,
        TimeLimit = timeLimit,
        AcceptedExitCodes = OwnCodes,
    };

    private static string Question(params object?[] fields) =>
        string.Join(
            '/', fields.OfType<object>().Select(field => Convert.ToString(field, CultureInfo.InvariantCulture)));

    private static string CommandLine(IEnumerable<string> arguments) => ShellQuoting.Quote([Program, .. arguments]);

    /// <summary>The option that names a repository; none for null.</summary>
    public static string[] Repository(int? repository) =>
        repository is { } key ? [$"--repo={key.ToString(CultureInfo.InvariantCulture)}"] : [];

    private static string Name(PgBackRestBackupType type) => type switch
    {
        PgBackRestBackupType.Full => "full",
        PgBackRestBackupType.Diff => "diff",
        _ => "incr",
    };
}
