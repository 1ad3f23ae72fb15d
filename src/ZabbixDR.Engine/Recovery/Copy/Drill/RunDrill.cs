using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Acceptance;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Recovery.Copy.Drill;

/// <summary>
/// A restore drill beside the running service. It is prepared first, so that the confirmation prompt names the backup
/// set, the node and the directory.
/// </summary>
public sealed class RunDrill
{
    private const int MostMarked = 20;

    // src/backend/commands/tablespace.c, create_tablespace_directories.
    private static readonly string[] s_tablespace =
        ["could not set permissions on directory", "for the tablespace before restarting"];

    private readonly DeploymentSession _deployment;
    private readonly DrillScript _script;
    private readonly DrillEstimate _estimate;
    private readonly INode? _primary;
    private readonly IReadOnlyList<PgBackRestBackup> _sets;
    private ErrorCause? _cause;
    private ZabbixTrialReport? _zabbix;
    private readonly IReadOnlyList<string> _unreadRepositories;

    private RunDrill(DeploymentSession deployment, DrillScript script, RecoveryWindows windows)
    {
        _deployment = deployment;
        _script = script;
        _primary = windows.Read.Cluster.Primary?.Node;
        _sets = windows.Backups;
        _estimate = DrillEstimate.Of(windows);
        _unreadRepositories = [.. windows.Failures.Select(failure => failure.Message)];
    }

    /// <summary>The node that runs the drill.</summary>
    public INode Node => _script.Place.Node;

    /// <summary>The question before the drill.</summary>
    public UserQuestion Question => _script.Question;

    /// <summary>
    /// Chooses the options that are not given, and verifies that the target is reachable and that a node can run the
    /// drill. Changes nothing.
    /// </summary>
    /// <param name="request">The options.</param>
    /// <exception cref="DrException">
    /// <c>RecoveryTargetUnreachable</c>, <c>DrillPlaceMissing</c>, <c>NotAPlace</c>, <c>NodeUnknown</c>,
    /// <c>SectionMissing</c>, those of <see cref="ReadRecoveryWindows"/>.
    /// </exception>
    public static async Task<RunDrill> PrepareAsync(
        DeploymentSession deployment, DrillRequest request, CancellationToken cancellation)
    {
        // Throws SectionMissing if the topology lacks one of them.
        _ = (deployment.Postgres, deployment.PgBackRest);
        var end = RecoverySearch.EndOfBackup;
        var given = new RecoverySearch(request.Target ?? end, request.Set, request.Repository, request.Timeline);
        var search = given;

        // A random target may be in any window.
        var (windows, path) = await ReadRecoveryWindows.InScopeAsync(
            deployment, request.Target is null ? null : given.ScopeIn(deployment), (request.Repository, request.Set),
            ReadRepositories.DefaultTimeLimit, FindAsync, cancellation).ConfigureAwait(false);
        var target = path.TargetFor(search.Target);

        // Most of a week's WAL rewrites pages that exist. Counted as growth, it would refuse drills that fit.
        var wal = CopySize.Of(path.Set.DatabaseSize, windows, path, new(path, target)).InWalFolder;
        var (place, zabbix) = await FindPlaceAsync(deployment, request, path.Set, wal, cancellation)
            .ConfigureAwait(false);
        var script = new DrillScript(RunIdentity.NewId(Clock.Now), place, path, target, request)
        {
            // The archive grows while the drill runs. Only what it had before the replay must be reached.
            LastCommit = target.Kind == RecoveryTargetKind.Latest
                ? new(windows.SpansOf(path.Set).First().Archive, path.Timeline)
                : null,
            Zabbix = zabbix,
        };
        return new RunDrill(deployment, script, windows);

        async Task<FoundPath> FindAsync(RecoveryWindows read)
        {
            var random = request.Target is null ? RandomDrillTarget.Choose(read, request, Random.Shared) : null;
            search = (random ?? given) with { IsForCopy = true };
            return new(read, await PathSelection.RequireAsync(deployment, search, read, false, cancellation)
                .ConfigureAwait(false));
        }
    }

    private static async Task<(CopyPlace Place, ZabbixTrial? Zabbix)> FindPlaceAsync(
        DeploymentSession deployment, DrillRequest request, PgBackRestBackup set, long wal,
        CancellationToken cancellation)
    {
        var wanted = request.StartsZabbix || request.ZabbixProgram is not null
            ? await ZabbixTrial.ReadAsync(deployment, request.ZabbixProgram, cancellation).ConfigureAwait(false)
            : null;
        (ZabbixTrial? Trial, PlaceProblem? Problem) tried = default;
        var needed = RecoverySpace.Of(set) + wal;
        var place = await CopyPlace.FindAsync(deployment, request, set, needed, cancellation, TryAsync)
            .ConfigureAwait(false);
        return (place, tried.Trial);

        async Task<PlaceProblem?> TryAsync(INode node) => wanted is null
            ? null
            : (tried = await ZabbixProbe.TryAsync(wanted, node, cancellation).ConfigureAwait(false)).Problem;
    }

    /// <summary>Runs the drill.</summary>
    /// <param name="messages">Receives the messages of pgBackRest.</param>
    /// <param name="cancellation">Ends the drill on the node too, and removes its files.</param>
    /// <returns>The result, also if the backup set cannot be recovered.</returns>
    /// <exception cref="DrException">
    /// <c>RunHoldsNode</c>, and those of <see cref="NodeUnits"/>. If the connection is lost for good, the drill
    /// continues and removes its files at its end.
    /// </exception>
    public async Task<PgRestoreDrill> RunAsync(
        ChangePermit permit,
        IProgress<OperationProgress>? progress,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        var passedOver = _script.Place.PassedOver.Select(reason => $"The drill does not run on {reason}");
        foreach (var warning in _unreadRepositories.Concat(passedOver))
        {
            Warn(messages, warning);
        }

        var changing = await _deployment.Nodes.UntrackedAsync(Node, permit, cancellation).ConfigureAwait(false);
        var started = Clock.Now;
        var output = new CopyOutput(progress, messages);
        try
        {
            // Holds the lock only during the start: a drill must not delay a real recovery.
            var shared = await SharedNode.OfAsync(changing, cancellation).ConfigureAwait(false);
            var prepared = await shared.RunAsync(_script.Unit.Prepare(_deployment), cancellation).ConfigureAwait(false);
            foreach (var warning in prepared.Lines)
            {
                Warn(messages, warning);
            }

            await _script.Unit.WriteAsync(_deployment, changing, _script.Files(_deployment), cancellation)
                .ConfigureAwait(false);
            await NodeUnits.StartAsync(shared, _script.ToUnit(_deployment), cancellation).ConfigureAwait(false);
            var end = await FollowAsync(changing, output, messages, cancellation).ConfigureAwait(false);
            var result = Describe(started, output, end);
            await new DrillRecorder(_deployment, _script, _sets)
                .WriteAsync(changing, OfBackup(result), messages, cancellation)
                .ConfigureAwait(false);
            await MarkDamageAsync(permit, messages, cancellation).ConfigureAwait(false);
            if (output.IsKept)
            {
                return result;
            }

            await NodeUnits.ForgetAsync(changing, _script.Unit.Name, cancellation).ConfigureAwait(false);
            var directory = _script.Scratch.Directory;
            if (await NodeFiles.StatAsync(Node, directory, cancellation).ConfigureAwait(false) is not null)
            {
                Warn(messages, $"{directory} on {Node.Name} could not be removed. "
                    + "The service does not use it: remove it by hand.");
            }

            return result;
        }
        catch (OperationCanceledException)
        {
            progress?.Report(new OperationProgress("Stopping the drill and removing its files"));
            await _script.Unit.EndAsync(changing).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>The error for a drill that did not pass.</summary>
    /// <error>A check of the restore drill failed, or a temporary copy of the database could not be recovered.</error>
    public static DrException RestoreDrillFailed(PgRestoreDrill drill)
    {
        var failed = drill.Checks.Where(check => check.Status == CheckStatus.Fail)
            .Concat(drill.Checks.Where(check => check.Status == CheckStatus.Error).Take(1));
        var findings = string.Join("; ", failed.Select(check => $"{check.Id}: {check.Finding}"));
        return DrException.Of(
            DrErrorKind.InvalidData,
            drill.Node,
            $"Recovering {drill.Set} to {drill.Target} in a drill",
            findings,
            RemedyFor(drill.Checks)).OfProgram(ProgramErrorOf(drill.Checks));
    }

    /// <summary>Whether a drill was cut short before it had found a fault. It says nothing about its set.</summary>
    public static bool IsUnfinished(PgRestoreDrill drill) =>
        !drill.Passed && drill.Checks.All(check => check.Status != CheckStatus.Fail);

    /// <summary>The advice for the checks of a drill that did not pass.</summary>
    internal static string RemedyFor(IEnumerable<DrCheck> checks) =>
        checks.Where(check => check.Status == CheckStatus.Fail).ToList() switch
        {
            [] => DrillReport.Unfinished,

            // pgBackRest has verified each file of the restore, so the damage is older than the backup.
            [{ Id: "drill.amcheck" }] =>
                "The backup was restored, so the live database may have the same damage: run pg_amcheck on the "
                + "primary, and Test-DrReadiness cluster.collation. REINDEX the damaged indexes, and take a full "
                + "backup. If the primary is undamaged, compare glibc and ICU there and on the drill's node.",
            [{ Remediation: { } remedy }, ..] => remedy,
            _ => RemedyFor(ProgramErrorOf(checks)),
        };

    /// <summary>The advice for what pgBackRest or PostgreSQL has reported in a drill or a copy.</summary>
    internal static string RemedyFor(string error) => error switch
    {
        _ when s_tablespace.Any(words => error.Contains(words, StringComparison.Ordinal)) =>
            "The backup is older than this tablespace, and a drill must not write into it. Take a new backup.",
        _ when error.Contains("sftp error [4]", StringComparison.Ordinal) =>
            "pgBackRest may have reached the SFTP server's limit of open files. Raise it. Or set bundle: true for "
            + "the repository, run Install-PgBackRestConfiguration, and take a full backup.",
        _ when error.Contains("could not access file \"", StringComparison.Ordinal) =>
            "Install that library on the node, for the version of PostgreSQL that the backup set is from.",
        _ => "Rely only on the other backup sets until the cause is found: see Test-PgBackRestRepository -Full.",
    };

    private static string ProgramErrorOf(IEnumerable<DrCheck> checks) =>
        string.Join('\n', checks.Select(check => check.ProgramError).OfType<string>());

    private async Task<UnitReading> FollowAsync(
        INode node, CopyOutput output, IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        try
        {
            return await _script.Unit.FollowAsync(node, output, cancellation).ConfigureAwait(false);
        }
        catch (DrException)
        {
            Warn(messages, $"The drill may still run on {Node.Name} as unit {_script.Unit.Name}, and then removes its "
                + "files when it finishes. If that host has lost power, the next drill there removes them. To stop it "
                + $"now, run: {_script.Unit.EndCommand}");
            throw;
        }
    }

    // A file that a crash recovery has re-created before the backup is in the manifest, so only a drill notices it.
    // The mark keeps recoveries and the rebuilds of standbys from the set. It is written where the backups run.
    private async Task MarkDamageAsync(
        ChangePermit permit, IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        // A marked set is no longer kept for its week, month or year. It would expire, with all its intact tables.
        if (_cause is not DamagedData { Files: [_, ..] files } || _script.Path.Set.IsPastRetention)
        {
            return;
        }

        var set = _script.Path.Set with { MissingFiles = [.. files.Take(MostMarked)] };
        try
        {
            var node = RepositoryHost.Of(_deployment, set.Repository) ?? _primary ?? Node;
            var changing = await _deployment.Nodes.ChangingAsync(node, permit, cancellation).ConfigureAwait(false);
            await MissingFiles.MarkAsync(_deployment, changing, set, cancellation).ConfigureAwait(false);
        }
        catch (DrException failure)
        {
            Warn(messages, $"{set.Label} could not be marked as damaged, so it may still be used. {failure.Message}");
        }
    }

    /// <summary><see cref="RestoreDrillFailed"/>, with another backup set if the repository is damaged.</summary>
    public Task<DrException> ExplainAsync(PgRestoreDrill drill, CancellationToken cancellation)
    {
        if (OfBackup(drill).Passed)
        {
            return Task.FromResult(_zabbix!.ZabbixRehearsalFailed());
        }

        if (IsUnfinished(drill))
        {
            return Task.FromResult(RestoreDrillFailed(drill));
        }

        var failure = RestoreDrillFailed(drill).CausedBy(_cause);
        return RepositoryDamage.ExplainCopyAsync(_deployment, _script.Path, _script.Target, failure, cancellation);
    }

    // The result without what says nothing about the backup.
    private PgRestoreDrill OfBackup(PgRestoreDrill drill) => _zabbix is { CountsForBackup: false }
        ? drill with { Checks = [.. drill.Checks.Where(check => check.Id != ZabbixTrialReport.Id)] }
        : drill;

    private static void Warn(IProgress<OperationMessage>? messages, string text) =>
        messages?.Report(new OperationMessage(IsWarning: true, text));

    private PgRestoreDrill Describe(DateTimeOffset started, CopyOutput output, UnitReading end)
    {
        var postgres = _script.Place.SettingsOf(_deployment);
        var report = new DrillReport(_script, output, end, postgres.Database);
        var log = output.Log;
        var phases = report.Phases().ToList();
        _zabbix = report.ZabbixStart;
        _cause = log.Cause ?? report.Data?.Damage;
        var result = new PgRestoreDrill
        {
            Id = _script.Id,
            Node = Node.Name,
            StartedAt = started,
            Set = _script.Path.Set.Label,
            Repository = _script.Path.Set.Repository,
            Timeline = _script.Path.Timeline,
            Target = _script.Target,
            Stop = log.Stop ?? "",
            ReachedTime = log.LastTransactionAt,
            ReachedLsn = log.RedoneTo,
            Checks = [.. report.Checks()],
            Content = report.Data?.Content?.ByName.ToDictionary(fact => fact.Key, fact => fact.Value) ?? [],
            Phases = phases,
            Zabbix = _zabbix?.Result,
            EstimatedRecovery = _estimate.At(phases),
        };
        return !output.IsKept ? result : result with
        {
            KeptDirectory = _script.Scratch.Directory,
            KeptUntil = started + _script.Request.TimeLimit,
            PsqlCommand = _script.PsqlCommand(postgres, report.Data?.Owner),
            DumpCommand = _script.DumpCommand(postgres, report.Data?.Owner),
            EndCommand = _script.Unit.EndCommand,
        };
    }
}
