using System.Text.Json.Serialization;
using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Recovery.Acceptance;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Runs.Figures;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Prerequisites;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>
/// Runs the acceptance test, which decides whether the recovered data may be used. A drill runs the same two checks.
/// </summary>
internal sealed record CheckRecoveredData : StandaloneServerStep
{
    private const string NotChecked = "not checked by the backup";
    private const string Wrong = "wrong in the backup";
    private const string StillLocked = "the excluded transaction still locks one of Zabbix's tables";
    private const string WrongChecksums =
        "The backup found pages with wrong checksums, and the recovered data has them too.";

    private static readonly TimeSpan s_limit = TimeSpan.FromHours(1);

    private StepState _look = StepState.NotDone("the database was not checked yet");

    public RecoveryTarget Target { get; init; } = RecoveryTarget.Latest;

    /// <summary>What the backup found about the page checksums, in words.</summary>
    public string PageChecksums { get; init; } = NotChecked;

    /// <summary>The repository of the WAL; null if the plan does not name it.</summary>
    public int? Repository { get; init; }

    public int? DatabaseId { get; init; }

    /// <summary>The timeline that the recovery follows.</summary>
    public int? Followed { get; init; }

    /// <summary>The timeline that the user has named; null for that of the old data.</summary>
    public int? Timeline { get; init; }

    /// <summary>The folder with the WAL that was saved from the old data; null if none was.</summary>
    public string? Saved { get; init; }

    /// <summary>Whether the user has agreed to an end before the last commit.</summary>
    public bool MayMiss { get; init; }

    /// <summary>Whether the plan names the old data's last WAL as lost, because it is of another history.</summary>
    public bool GivesUpOldWal { get; init; }

    public bool AcceptsDamage { get; init; }

    /// <summary>The last checkpoint of data that was not restored. After a clean stop, nothing is replayed.</summary>
    public string? Checkpoint { get; init; }

    /// <summary>Whether an earlier step has given its warnings already, while the recovery paused.</summary>
    public bool IsRepeat { get; init; }

    /// <summary>Whether it compares the schema with the Zabbix servers. An examination does that itself.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ComparesZabbix { get; init; }

    private AcceptanceErrors Errors => new(Node!, What, Server);

    public static CheckRecoveredData Plan(
        ServerToRecover server, StandaloneServer standalone, RecoveryTarget target, RecoveryPath path) => new()
        {
            Id = $"check-data-{server.Node.Name}",
            Node = server.Node.Name,
            What = "Check that the recovered data is complete, and that Zabbix's tables can be read",
            Why = "This is the last check before Zabbix gets this data. PostgreSQL treats damaged WAL as its end, "
                + "and a missing page as an empty one.",
            Commands =
            [
                .. target.Kind == RecoveryTargetKind.Latest ? ["pg_waldump of the newest WAL"] : Array.Empty<string>(),
                $"(psql, in database {standalone.Settings.Database}) read pages of each table and index",
            ],
            Idempotent = true,
            Proof = "No commit is missing, and no damage is found. A value newer than the target causes a warning.",
            Undo = "Nothing to undo: the step only reads.",
            TimeLimit = 2 * s_limit,
            Server = standalone,
            Target = target,
            Repository = path.Set.Repository,
            DatabaseId = path.Set.DatabaseId,
            Followed = path.Timeline,
            GivesUpOldWal = path.Conflict is not null,
            PageChecksums = path.Set.HasPageErrors switch
            {
                true => Wrong,
                false => "correct in the backup",
                null => NotChecked,
            },
        };

    /// <summary>The step for the end of a recovery that has paused. Only then can all tables be read.</summary>
    public CheckRecoveredData AfterPause() => this with { Id = $"accept-data-{Node}", IsRepeat = true };

    /// <summary>The step for a recovery that pauses at its target.</summary>
    public CheckRecoveredData WhilePaused() => this with
    {
        What = "Read Zabbix's version, hosts, items and newest value from the recovered database",
        Why = "They show whether this is the requested state. Up to this point, a rollback loses nothing.",
        Commands = [$"(psql, in database {Server.Settings.Database}) read dbversion, hosts, items and the history"],
        Proof = "The queries show that it is a Zabbix database. A value newer than the target causes a warning.",
    };

    /// <summary>The figures of a run, with the loss or damage that this step was told to accept.</summary>
    public static RunFigures Amend(RunFigures figures, RunHistory history) =>
        AcceptedFaults.AddTo(figures, new(history), new RunTimes(history).Time(PointInTimeFacts.ReachedTime));

    public override IEnumerable<Prerequisite> Needs() => Target.Kind == RecoveryTargetKind.Latest && !MayMiss
        ? [.. base.Needs(), new ProgramNeeded(Node!, Server.Settings.User, $"{Server.BinDirectory}/pg_waldump")]
        : base.Needs();

    public override bool FailsAgain(string error, RunLeftovers found) => AcceptanceErrors.IsFinal(error);

    public override Task<StepState> LookAsync(CancellationToken cancellation) => Task.FromResult(_look);

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await EnsureAsync(cancellation).ConfigureAwait(false);
        var searching = FindMissedAsync(cancellation);
        var checking = RunAsync(DataCheck.Command(Server), "the check of Zabbix's tables", cancellation);
        await Task.WhenAll(searching, checking).ConfigureAwait(false);
        var data = new DataCheck(await checking.ConfigureAwait(false));

        var facts = new Dictionary<string, string>();
        var accepted = new List<PgRecoveryFinding>();
        if (await searching.ConfigureAwait(false) is var (commits, error))
        {
            accepted.Add(MayMiss || Resumption is { AcceptsLoss: true }
                ? Findings.Of("loss.accepted", $"A loss was accepted: {commits}.")
                : throw error);
            facts[AcceptedFaults.LossFact] = commits.Last?.ToString("O", CultureInfo.InvariantCulture) ?? "";
        }

        Errors.RequireDatabase(data);
        if (data.IsPaused && data.WhyIncomplete is { } why)
        {
            why = why.Contains(ZabbixContent.IsLocked, StringComparison.Ordinal) ? StillLocked : why;
            Warn($"The content of database {Server.Settings.Database} cannot be read before the recovery ends: {why}");
        }
        else if (Errors.Of(data) is { } fault)
        {
            accepted.Add(AcceptsDamage || Resumption is { AcceptsDamage: true }
                ? Findings.Of("damage.accepted", facts[AcceptedFaults.DamageFact] = Errors.Accepted(data))
                : throw fault);
        }

        accepted.AddRange(await CompareZabbixAsync(data, cancellation).ConfigureAwait(false));

        // pgBackRest also reports "no errors" if there was nothing to check.
        var checksums = data.HasChecksums ? PageChecksums : "not checked: the database has no checksums";
        Warn(data.Content?.WhyBeyond(Target));
        Warn(checksums == Wrong ? WrongChecksums : null);
        messages.Warn(accepted);

        var shown = (data.Content?.ByName ?? []).Append(new("page checksums", checksums)).ToList();
        shown.ForEach(fact => facts[PointInTimeFacts.Check + fact.Key] = fact.Value);
        var detail = string.Join(", ", shown.Select(fact => $"{fact.Key} {fact.Value}"));
        _look = (StepState.Done(detail) with { Facts = facts }).With(accepted);

        void Warn(string? text) => (IsRepeat || text is null ? null : messages)?.Report(new(IsWarning: true, text!));
    }

    private async Task<PgRecoveryFinding[]> CompareZabbixAsync(DataCheck data, CancellationToken cancellation)
    {
        var servers = Deployment.Nodes.With(NodeRole.ZabbixServer)
            .Where(node => ComparesZabbix && RunNodes.IsReached(node.Name));
        var (installed, _) = await SchemaMismatch.ReadInstalledAsync(Deployment.Topology, servers, cancellation)
            .ConfigureAwait(false);
        return int.TryParse(data.Content?.Version, CultureInfo.InvariantCulture, out var schema)
            && SchemaMismatch.Find(schema, null, installed) is { } mismatch
            ? [mismatch.ToFinding()]
            : [];
    }

    // The standalone server archives nothing, so the archive is as the replay has found it.
    private async Task<(MissedCommits, DrException)?> FindMissedAsync(CancellationToken cancellation)
    {
        if (Target.Kind != RecoveryTargetKind.Latest)
        {
            return null;
        }

        var (_, log) = await Server.LookAsync(Seen, cancellation).ConfigureAwait(false);
        var (missed, failure) = await DrException.TryAsync(() => CompareAsync(log, cancellation)).ConfigureAwait(false);
        if (failure is not null)
        {
            missed = failure is { IsAway: true } or { Kind: DrErrorKind.Busy } or { Cause: CommitsOnTimeline }
                ? throw failure
                : Unknown(failure.Finding, log);
        }

        return missed is null
            ? await FindUnarchivedAsync(log, cancellation).ConfigureAwait(false)
            : (missed, missed.IsProven ? Errors.LastCommitMissed(missed) : Errors.LastCommitUnknown(missed));
    }

    private async Task<MissedCommits?> CompareAsync(RecoveryLog log, CancellationToken cancellation)
    {
        var timeline = Followed ?? InfoReader.TimelineOf(log.LastSegment) ?? 0;
        var start = Checkpoint is null ? default : PgLsn.Parse(Checkpoint);
        var check = new LastCommitCheck(null, timeline) { IsNamed = Timeline is not null, Start = start };
        if (Repository is { } number)
        {
            var content = await Deployment.PgBackRest.ReadAsync(Seen, number, cancellation).ConfigureAwait(false);
            var listed = await Deployment.PgBackRest
                .ListAsync(Seen, number, content, ReadRepositories.DefaultTimeLimit, cancellation, WalScope.Newest)
                .ConfigureAwait(false);
            check = check with { Archive = listed.Archives.FirstOrDefault(one => one.DatabaseId == DatabaseId) };
            if (check.Archive is null)
            {
                return Unknown($"repository {number} lists no WAL", log);
            }
        }

        var fetch = Deployment.PgBackRest.RestoreOn(Seen)
            .FetchWords(Repository ?? 1, Server.DataDirectory, $"{Server.Folder}/lock");
        var lines = await RunAsync(check.Command(Server, fetch, Saved), "the search for the last commit", cancellation)
            .ConfigureAwait(false);

        // The plan knows only archived timelines. Positions on another one say nothing about this commit.
        return Timeline is null && LastCommitCheck.SavedTimeline(lines) is { } own && own > Followed
            ? throw Errors.LastCommitOnNewerTimeline(own, timeline)
            : check.Evaluate(lines, log);
    }

    private static MissedCommits Unknown(string why, RecoveryLog log) =>
        new($"the last commit could not be found ({why})", log.LastTransactionAt, null) { IsProven = false };

    // A cluster saves no WAL. But the control file of a primary that was stopped cleanly tells where it ended.
    private async Task<(MissedCommits, DrException)?> FindUnarchivedAsync(
        RecoveryLog log, CancellationToken cancellation)
    {
        if (GivesUpOldWal || log.RedoneTo is not { } end || Server.Elsewhere is not { } old
            || await NodeFiles.StatAsync(Seen, old, cancellation).ConfigureAwait(false) is null)
        {
            return null;
        }

        // The control file may be the very damage that the recovery repairs.
        var control = await ControlFile.ReadAsync(Seen, Server.BinDirectory, old, "root", cancellation)
            .ConfigureAwait(false);
        var evidence = $"the primary had written up to {control?.Checkpoint}, and the archive ends at {end}";
        var missed = new MissedCommits(evidence, log.LastTransactionAt, null);
        return control?.WroteAfter(InfoReader.TimelineOf(log.LastSegment), end) is true
            ? (missed, Errors.LastWalMissing(missed))
            : null;
    }

    private async Task<IReadOnlyList<string>> RunAsync(string[] words, string title, CancellationToken cancellation)
    {
        var command = new ChangingCommand(words[0], words[1..])
        {
            User = Server.Settings.User,
            Title = title,
            TimeLimit = s_limit,
        };
        return (await Changed.RunAsync(command, cancellation).ConfigureAwait(false)).Lines;
    }
}
