using System.Text.Json.Serialization;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Output;
using ZabbixDR.Engine.PgBackRest.Restore;
using ZabbixDR.Engine.Recovery.Acceptance;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Runs.Prerequisites;

namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>Restores a backup set into an empty data directory, as a transient unit.</summary>
internal sealed record RestoreBackupSet : UnitStep
{
    // An interrupted restore continues (--delta). The mark is written last, once all data is on disk.
    // The seed is flushed while pgBackRest verifies it.
    // pgBackRest creates the folders before it saves backup.manifest, and ignores --delta without that file
    // (restore.c). So a directory that has only those folders gets an empty one.
    private const string Script =
        """
        set -eu
        data=$1 user=$2 mark=$3 seed=$4 used=$5 before=$6; shift 6
        make_folder "$data" "$user" 0700
        [ -z "$used" ] || as_user "$user" sh -c "$seed" zabbixdr "$used" "$data" "$before"
        files=$(as_user "$user" find "$data" -type f ! -name 'backup.manifest*' -print -quit) || files=unknown
        if [ -z "$files" ] && [ -d "$data/global" ]; then as_user "$user" touch -- "$data/backup.manifest"; fi
        as_owner "$data" sync -f -- "$data" &
        as_user "$user" "$@"
        wait $!
        as_owner "$data" sync -f -- "$data"
        mark "$mark"
        """;

    private const int MostSaid = 2000;

    // A copy and its checksum take less CPU time than decrypting and decompressing. But data that does not stay in the
    // page cache is read twice from disk, which pays only if the repository is across a network.
    private const long MostCached = 4L << 30;

    private static readonly string s_seed = NodeScript.Read("seed-copy.sh");

    public required string Set { get; init; }
    public required int Repository { get; init; }
    public required string Data { get; init; }
    public required string User { get; init; }
    public required string Mark { get; init; }
    public required IReadOnlyList<string> Command { get; init; }

    /// <summary>The data directory from which the restore may start; null to restore every file.</summary>
    public string? Seed { get; init; }

    /// <summary>
    /// The end of the set. Files of <see cref="Seed"/> that have not changed since then are copied, also without
    /// reflinks. Null if fetching them is faster.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? CopiesBefore { get; init; }

    /// <summary>Whether the restore gives way to all other work on the node.</summary>
    public bool IsBackground { get; init; }

    /// <summary>
    /// The space that the restore must leave free. If it has used it up, it is ended, and its files removed.
    /// </summary>
    public FreeSpace? Leaves { get; init; }

    public static RestoreBackupSet Plan(DeploymentSession deployment, ServerToRecover server, RestoreOptions options)
    {
        var (set, data) = (options.Set, options.DataDirectory);
        var command = deployment.PgBackRest.RestoreOn(server.Node).Restore(options);
        var isDistant = deployment.Topology.PgBackRest!.Repositories
            .Any(one => one.Number == set.Repository && one is not { Type: RepositoryType.Posix, Host: null });
        var copies = options.IsCopy && (isDistant || set.DatabaseSize <= MostCached);
        return new()
        {
            Id = IdOn(server.Node),
            Node = server.Node.Name,
            What = $"Restore {set.Label} ({ByteSize.ToText(set.DatabaseSize)}) into {data}",
            Why = "The backup finished before the target. The service must not start PostgreSQL on it "
                + "before the recovery has ended there.",
            Commands = [ShellQuoting.Quote(command)],
            Idempotent = true,
            Proof = $"{server.RestoredMark} exists. It is written last, when all data is on disk.",
            Undo = "Nothing to undo: the restored data is not in use yet.",
            // 2 MiB per second, as over a slow network to a busy server, and half an hour for the other work.
            TimeLimit = TimeSpan.FromMinutes(30) + TimeSpan.FromSeconds(set.DatabaseSize / (2 << 20)),
            Run = server.Run,
            Set = set.Label,
            Repository = set.Repository,
            Data = data,
            User = deployment.Topology.Postgres!.User,
            Mark = server.RestoredMark,
            Command = [.. command],
            CopiesBefore = copies ? set.StoppedAt.AddSeconds(1) : null,
        };
    }

    /// <summary>The step's id, which is also the name of its unit.</summary>
    public static string IdOn(INode node) => $"restore-{node.Name}";

    /// <summary>The step, for a copy beside the data in use.</summary>
    public RestoreBackupSet SeededFrom(string used) => this with
    {
        Seed = used,
        Commands =
        [
            $"(on XFS or Btrfs) cp -RP --reflink=always {used}/PG_VERSION {used}/base {Data}",
            .. CopiesBefore is null ? [] : new[] { $"(otherwise) cp the files of {used}/base that have not changed" },
            .. Commands,
        ],
    };

    /// <summary>What is left if this restore, or the recovery after it, has failed at the repository.</summary>
    public async Task<RepositoryDamage?> FindDamageAsync(
        DeploymentSession deployment, RecoverySearch search, DrException failure, CancellationToken cancellation)
    {
        var failed = search with { Set = Set, Repository = Repository };
        return failure.Id == nameof(RestoreFailed) || failure.Cause is UnreadableSegment or DamagedData
            ? await RepositoryDamage.FindAsync(deployment, failed, failure, cancellation).ConfigureAwait(false)
            : null;
    }

    public override IEnumerable<Prerequisite> Needs() => [.. base.Needs(), new ProgramNeeded(Node!, User, Command[0])];

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await NodeFiles.StatAsync(Seen, Mark, cancellation, user: null).ConfigureAwait(false) is null
            ? StepState.NotDone($"{Data} is empty or incomplete")
            : StepState.Done($"{Data} is complete");

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        // pgBackRest takes the postmaster.pid that a power cut has left for a running server.
        if (Destructive && await ServerProcesses.ListAsync(Seen, Data, cancellation).ConfigureAwait(false) is [])
        {
            await Changed.RunAsync(AsOwner.Remove($"{Data}/postmaster.pid"), cancellation).ConfigureAwait(false);
        }

        var before = CopiesBefore?.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture) ?? "";
        var arguments = AsOwner.Arguments(Script, [Data, User, Mark, s_seed, Seed ?? "", before, .. Command]);
        var request = new UnitRequest(WorkUnit, "sh", arguments)
        {
            IsBackground = IsBackground,
            Leaves = Leaves,
            Afterwards = Leaves is null ? "" : FreeSpace.Clear(Data, Mark),
        };
        var (end, said) = await FollowAsync(request, cancellation).ConfigureAwait(false);
        if (!end.Succeeded)
        {
            throw Leaves is not null && FreeSpace.RanOut(said)
                ? PointInTimeErrors.CopyTooLarge(Node, What, Leaves)
                : RestoreFailed(end, BackupConsole.ErrorIn(said));
        }

        await ForgetAsync(cancellation).ConfigureAwait(false);
    }

    /// <error>pgBackRest failed to restore the backup set.</error>
    private DrException RestoreFailed(UnitReading end, string said)
    {
        var exitCode = end.ExitCode is { } code ? $", exit code {code}" : "";
        var error = PgBackRestText.Printable(said.Length > MostSaid ? said[^MostSaid..] : said);
        return DrException.Of(
            DrErrorKind.Remote,
            Node,
            What,
            $"{end.State}{exitCode}: {error}",
            PgBackRestText.IsGone(said)
                ? "Files of the repository are missing. Check that its storage is mounted and complete. "
                    + "A resumed restore continues where it stopped."
                : "A resumed restore continues where it stopped.").OfProgram(error);
    }
}
