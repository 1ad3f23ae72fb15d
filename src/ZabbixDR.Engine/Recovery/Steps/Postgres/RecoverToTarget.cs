using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>
/// Starts PostgreSQL on the restored data without Patroni, and waits until its log says that it has recovered to the
/// target. Patroni would remove the target and replay to the end of the archive (build_recovery_params in
/// patroni/postgresql/config.py; patroni#1870).
/// </summary>
internal sealed record RecoverToTarget : StandaloneServerStep
{
    private const string EndedEarly = ". PostgreSQL has ended the recovery there, so this run cannot get any further";

    private const int FirstWithPrefetch = 15;

    // One process replays the WAL, at 10 to 100 MB per second, or less from a slow archive. The limit is enough for a
    // terabyte. The amount of WAL is not known, and grows while a plan waits. Each segment is reported meanwhile.
    private static readonly TimeSpan s_limit = TimeSpan.FromHours(24);

    public required RecoveryTarget Target { get; init; }

    /// <summary>The repository of the WAL; null if the plan does not name it.</summary>
    public int? Repository { get; init; }

    /// <summary>Whether the end of the archive may be a damaged segment.</summary>
    public bool StopsAtGap { get; init; }

    /// <summary>The time that was asked for, if only the storage's clock says that a gap comes first.</summary>
    public DateTimeOffset? NotAfter { get; init; }

    /// <summary>
    /// The end of the backup set, if that is the target. Its WAL may have no commit that tells the time of the data.
    /// </summary>
    public DateTimeOffset? EndOfSet { get; init; }

    /// <param name="server">The server to recover.</param>
    /// <param name="standalone">How PostgreSQL is started.</param>
    /// <param name="target">Where the recovery stops.</param>
    public static RecoverToTarget Plan(
        ServerToRecover server, StandaloneServer standalone, RecoveryTarget target) => new()
        {
            Id = $"recover-{server.Node.Name}",
            Node = server.Node.Name,
            What = $"Start PostgreSQL outside the service, and recover to {target}",
            Why = "The service must not replay the changes that are to be undone, or serve data that is not ready. "
                + "PostgreSQL does not listen on the network.",
            Commands =
            [
                $"install -d -m 0700 -o {standalone.Settings.User} {standalone.Folder}",
                $"(write) {standalone.Folder}/hba.conf: local all all trust",
                standalone.Shown(),
            ],
            Idempotent = true,
            Proof = "PostgreSQL's log says that it stopped at the target, and that it accepts connections.",
            Undo = $"{standalone.StopCommand()}",
            TimeLimit = s_limit,
            Server = standalone,
            Target = target,
        };

    /// <summary>The plan's timeline, if the data has left it too early. The new one is not the cluster's.</summary>
    public static int? TimelineLeftEarly(DrPlan plan, DrException failure) =>
        failure.Cause is UnreadableSegment { HasEndedRecovery: true } ? TimelineOf(plan) : null;

    public static int TimelineOf(DrPlan plan) =>
        int.Parse(plan.Observed.First(fact => fact.Name == "timeline").Value, CultureInfo.InvariantCulture);

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var (reading, log) = await Server.LookAsync(Seen, cancellation).ConfigureAwait(false);
        if (log.IsAtTarget && (log.IsPaused || log.IsComplete))
        {
            // pgBackRest delivers a segment with changed bytes, and PostgreSQL ends the recovery there as a success.
            if (!StopsAtGap && await FindChangedAsync(log, cancellation).ConfigureAwait(false) is { } changed)
            {
                return StepState.NotDone($"{changed}");
            }

            return log.HasReached(Target) && !(log.LastTransactionAt > NotAfter)
                ? StepState.Done(Describe(log)) with { Facts = Facts(log) }
                : throw RecoveryMissed(log);
        }

        var detail = reading.State switch
        {
            UnitState.Running => log.LastSegment is { } segment
                ? $"it is recovering, {segment} was the last segment"
                : "it is recovering",
            UnitState.Absent => "it has not been started",
            var state => $"it has ended ({state})" + (log.Fatal is { } fatal ? $": {fatal}" : ""),
        };
        return StepState.NotDone(detail);
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var told = "";
        var (reading, log) = await RecoverAsync(Server).ConfigureAwait(false);
        log = await Server.WithEarlierAsync(Seen, log, cancellation).ConfigureAwait(false);
        var unreadable = log.Unreadable ?? await FindChangedAsync(log, cancellation).ConfigureAwait(false);

        // PostgreSQL fetches ahead, so the target may be before that segment. If not, it fails again.
        var mayReach = Target.Kind != RecoveryTargetKind.Latest && Server.Settings.Version >= FirstWithPrefetch;
        if (log.Unreadable is { IsDamaged: true } gap && (mayReach || StopsAtGap))
        {
            (reading, log) = await RecoverAsync(Server.EndingBefore(gap.Name)).ConfigureAwait(false);
        }

        if (unreadable is not null)
        {
            if (!log.IsAtTarget)
            {
                throw RecoveryFailed(unreadable);
            }

            if (log.Stop is null && !StopsAtGap)
            {
                // The file may be repaired before a resume, but this data stays short.
                var mark = AsOwner.Script("mark \"$1\"", MarkOf(unreadable.Name));
                await (unreadable.IsDamaged ? Changed.RunAsync(mark, cancellation) : Task.CompletedTask)
                    .ConfigureAwait(false);
                throw RecoveryFailed(unreadable with { HasEndedRecovery = unreadable.IsDamaged });
            }

            messages?.Report(new(IsWarning: true, $"In the archive, {unreadable}. Recovered: {Describe(log)}."));
        }

        if (!log.IsAtTarget)
        {
            throw RecoveryFailed(reading, log, await ReadTailAsync(cancellation).ConfigureAwait(false));
        }

        if (!log.IsComplete && !log.IsPaused)
        {
            throw RecoveryUnproven();
        }

        if (log.WhyPerhapsEarly(Target) is { } why)
        {
            messages?.Report(new OperationMessage(IsWarning: true, why));
        }

        Task<(UnitReading, RecoveryLog)> RecoverAsync(StandaloneServer server) =>
            server.RecoverAsync(Changed, Seen, Tell, cancellation);

        void Tell(RecoveryLog now)
        {
            if (now.LastSegment is { } segment && segment != told)
            {
                told = segment;
                messages?.Report(new OperationMessage(IsWarning: false, $"Replaying {segment}."));
            }
        }
    }

    // An invalid record is also the true end of a segment that was rescued from a crashed server.
    private async Task<UnreadableSegment?> FindChangedAsync(RecoveryLog log, CancellationToken cancellation)
    {
        if (log is not { Stop: null, Suspects: (var before, { } last) } || Repository is not { } repository)
        {
            return null;
        }

        foreach (var name in new[] { before, last }.OfType<string>())
        {
            if (await NodeFiles.StatAsync(Seen, MarkOf(name), cancellation).ConfigureAwait(false) is not null)
            {
                return new(name, UnreadableSegment.WrongContent);
            }
        }

        var read = await ReadRepositories
            .RunAsync(Deployment, repository, ReadRepositories.DefaultTimeLimit, cancellation).ConfigureAwait(false);
        if (read.Repositories is not [{ Archives: [.., var archive] }])
        {
            return new(last, string.Join("; ", read.Failures.Select(failure => failure.Finding)));
        }

        var segments = new[] { before, last }.Select(name => WalSegment.Parse(name, archive.SegmentSize));
        return await new VerifySegments(Deployment, Seen, repository, Server.DataDirectory)
            .FindFirstAsync(archive, segments.OfType<WalSegment>(), cancellation).ConfigureAwait(false);
    }

    private string MarkOf(string segment) => $"{RunJournals.NodeFolder}/{Server.Run}.ended-at-{segment}";

    private DrException RecoveryFailed(UnreadableSegment segment) => DrException.Of(
        DrErrorKind.InvalidData,
        Node,
        What,
        PgBackRestText.Printable($"{segment}{(segment.HasEndedRecovery ? EndedEarly : "")}"),
        "This data is not in use.").CausedBy(segment);

    private static string Describe(RecoveryLog log)
    {
        var stop = log.Stop is null ? "the end of the archive" : $"stopped {log.Stop}";
        return log.LastTransactionAt is { } time
            ? $"{stop}; the last transaction was at {Targets.TargetTime.Text(time)}"
            : stop;
    }

    /// <summary>What the log tells of the recovery, for the run's result.</summary>
    public static Dictionary<string, string> Facts(RecoveryLog log)
    {
        var facts = new Dictionary<string, string> { [PointInTimeFacts.Stop] = log.Stop ?? "" };
        if (log.LastTransactionAt is { } time)
        {
            facts[PointInTimeFacts.ReachedTime] = time.ToString("O", CultureInfo.InvariantCulture);
        }

        if (log.RedoneTo is { } lsn)
        {
            facts[PointInTimeFacts.ReachedLsn] = lsn.ToString();
        }

        if (log.Timeline is { } timeline)
        {
            facts[PointInTimeFacts.Timeline] = timeline.ToString(CultureInfo.InvariantCulture);
        }

        return facts;
    }

    /// <error>PostgreSQL exited with an error while replaying WAL.</error>
    private DrException RecoveryFailed(UnitReading reading, RecoveryLog log, string tail)
    {
        if (log.RanOutOfSpace)
        {
            return ServerEnded(reading.State, log);
        }

        var exitCode = reading.ExitCode is { } code ? $", exit code {code}" : "";
        var old = Server.Elsewhere is null
            ? $"{Server.DataDirectory} has the restored data. Fix the cause and resume the run."
            : "The data in use is kept.";
        return DrException.Of(
            DrErrorKind.InvalidData,
            Node,
            What,
            $"PostgreSQL exited ({reading.State}{exitCode}): {log.Fatal ?? tail}",
            log.Fatal == RecoveryLog.LimitTooLow
                ? "A setting such as max_connections was higher at that time than it is now. The log names it. "
                    + "Raise it in PostgreSQL's configuration, or on a cluster in Patroni's, and resume the run."
                : $"{old} If the target was not reached, it is after the last commit in the archive.")
            .CausedBy(log.Cause);
    }

    /// <error>PostgreSQL did not stop at the recovery target.</error>
    private DrException RecoveryMissed(RecoveryLog log) => DrException.Of(
        DrErrorKind.InvalidData,
        Node,
        What,
        log.Stop is null
            ? "PostgreSQL recovered, but its log does not show that it stopped at a target"
            : $"PostgreSQL did not stop at the target: it stopped {log.Stop}",
        "Do not use this data, and do not resume the run: start a new recovery.");

    /// <error>The point at which the recovery stopped cannot be verified, because its log was lost.</error>
    private DrException RecoveryUnproven() => DrException.Of(
        DrErrorKind.InvalidData,
        Node,
        What,
        "PostgreSQL accepts connections, and its log reports no recovery: "
            + "the recovery had ended before, and the log with the stop position was lost when the node lost power",
        "Do not use this unverified data, and do not resume the run: start a new recovery.");

    private async Task<string> ReadTailAsync(CancellationToken cancellation)
    {
        const int Enough = 5;
        List<string> last = [];
        await NodeUnits.ReadLogAsync(Seen, Server.Unit, Keep, cancellation).ConfigureAwait(false);
        return string.Join(" | ", last);

        void Keep(string line) => last = line.Length == 0 ? last : [.. last.TakeLast(Enough - 1), line];
    }
}
