using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Recovery.PointInTime.Steps;

/// <summary>
/// Shows what the recovered data is, and asks whether it takes the place of the data in use. The user may also let it
/// recover further, hold back its alerts, and suspend its retention jobs.
/// </summary>
internal sealed record ConfirmExchange : ExaminingStep
{
    private static readonly UserOption s_hold = new("Hold alerts", "Send none of the escalations and unsent alerts.");
    private static readonly UserOption s_suspend =
        new("Retention off", "Suspend the retention jobs and Zabbix's housekeeper.");

    private static readonly TimeSpan s_query = TimeSpan.FromMinutes(1);

    private StepState _look = StepState.NotDone("nobody has confirmed it yet");

    public required string Primary { get; init; }

    /// <summary>Whether a later step can hold alerts and retention back.</summary>
    public bool HasOptions { get; init; }

    /// <summary>The words of <see cref="PointInTime.OtherDatabases.Describe"/>.</summary>
    public string? OtherDatabases { get; init; }

    /// <param name="server">The server to recover.</param>
    /// <param name="standalone">The server on the recovered data.</param>
    /// <param name="primary">The server in use.</param>
    /// <param name="request">The request, with the set that was chosen.</param>
    public static ConfirmExchange Plan(
        ServerToRecover server, StandaloneServer standalone, INode primary, PointInTimeRequest request) => new()
        {
            Id = "confirm-exchange",
            Node = server.Node.Name,
            What = "Ask whether to replace the data in use with the recovered data",
            Why = "Nothing has been stopped yet. Inspect the recovered data first: it accepts read-only connections.",
            Commands = [Look(standalone, owner: "")],
            Asks = true,
            Idempotent = true,
            Proof = "You answered Yes. With -Confirm:$false, there is no prompt.",
            Undo = "Nothing to undo: the step only asks.",
            TimeLimit = Patience,
            Server = standalone,
            Primary = primary.Name,
            Request = request,
            HasOptions = true,
        };

    public override IEnumerable<string?> OtherNodes() => [Primary];

    public override Task<StepState> LookAsync(CancellationToken cancellation) => Task.FromResult(_look);

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await EnsureAsync(cancellation).ConfigureAwait(false);
        var recovery = new PausedRecovery(Server, Changed, Request);
        var finding = DrException.TryAsync(() => FindSchemaAsync(s_query, cancellation));
        var reading = recovery.ReadTargetAsync(cancellation);
        await Task.WhenAll(reading, finding).ConfigureAwait(false);
        var (target, (schema, _)) = (await reading.ConfigureAwait(false), await finding.ConfigureAwait(false));
        var chosen = Requested;
        while (true)
        {
            var (data, last) = await ReadAsync(recovery, target, chosen, cancellation).ConfigureAwait(false);
            var answer = await AskAsync(Describe(target, last, data, chosen, schema?.Owner ?? ""), cancellation)
                .ConfigureAwait(false);
            if (answer.IsYes)
            {
                await AcceptAsync(data, chosen, answer).ConfigureAwait(false);
                return;
            }

            if (answer.Option is { } option)
            {
                chosen = option == s_hold ? chosen with { HoldAlerts = true } : chosen with { SuspendRetention = true };
                continue;
            }

            var later = answer.Text ?? throw PointInTimeErrors.ExchangeDeclined(Node, What);
            try
            {
                var next = await recovery.SetTargetAsync(Deployment, target, later, cancellation).ConfigureAwait(false);
                await EnsureAsync(cancellation).ConfigureAwait(false);
                target = next;
            }
            catch (DrException mistyped) when (mistyped.Kind is DrErrorKind.InvalidInput or DrErrorKind.Precondition)
            {
                messages?.Report(new OperationMessage(IsWarning: true, mistyped.Message));
            }
        }

        async Task AcceptAsync(ExaminedData data, CutoverNotes choices, UserAnswer answer)
        {
            var findings = data.Describe(choices);
            messages.Warn(answer.IsAssumed ? findings : []);
            if (answer.IsAssumed && WouldStopMonitoring(data))
            {
                throw data.Mismatch!.ZabbixSchemaDiffers(Node);
            }

            await NoteAsync(data, choices, cancellation).ConfigureAwait(false);
            var confirmed = StepState.Done($"{target}; {Findings.Summary(findings)}");
            var facts = new Dictionary<string, string> { [PointInTimeFacts.LaterTarget] = target.Value! };
            _look = (target == Request.Target ? confirmed : confirmed with { Facts = facts }).With(findings);
        }
    }

    private async Task<(ExaminedData Data, DateTimeOffset? LastCommit)> ReadAsync(
        PausedRecovery recovery, RecoveryTarget target, CutoverNotes chosen, CancellationToken cancellation)
    {
        var primary = new QueriedServer(RunNodes.Change(Primary), Server.Settings);
        var last = await recovery.ReadLastCommitAsync(cancellation).ConfigureAwait(false);
        var data = await ExamineAsync(DataSurvey.ReadAsync(primary, cancellation)!, cancellation).ConfigureAwait(false);
        var overdue = data.WithOverdueAsync(Recovered, primary, chosen, cancellation);
        var undone = UndoneChanges.ReadAsync(
            RunNodes.Observe(Primary),
            Deployment.Topology.Postgres!,
            last ?? target.AsTime,
            last is null ? null : data.Then.Zabbix,
            cancellation);
        await Task.WhenAll(overdue, undone).ConfigureAwait(false);
        return (await overdue.ConfigureAwait(false) with { Undone = await undone.ConfigureAwait(false) }, last);
    }

    // A primary whose clock was ahead for a moment ends the recovery early. The last commit shows that.
    private UserQuestion Describe(
        RecoveryTarget target, DateTimeOffset? last, ExaminedData data, CutoverNotes chosen, string owner)
    {
        var differences = data.Differences();
        var isBack = differences.Any(
            finding => finding.Id.EndsWith(".back", StringComparison.Ordinal) || finding.Id == "tables.rows");
        var nothing = isBack ? [] : new[] { "found no table, host or template that comes back" };
        var after = last is { } commit ? $"{commit.UtcDateTime:u}" : "the target";
        var risks = data.Risks(chosen).Concat(data.Decide(chosen).Findings);
        var noted = data.Note(chosen);
        var keepsHistory = noted is { KeepHistory: true, HasNoLaterValues: false }
            && (Request.KeepHistory || noted.WhyNoHistory is null);
        UserOption?[] options = [chosen.HoldAlerts ? null : s_hold, chosen.SuspendRetention ? null : s_suspend];
        return new UserQuestion(
            SafeText.Of($"Recovered to {target}. Nothing was stopped yet."),
            "Stop Zabbix and PostgreSQL now, and put this data in place?",
            "Try a later target",
            "Later time with offset, such as 2026-03-14 02:45:12+00")
        {
            Parts =
            [
                new("Undoes", data.Undone) { Lines = 6 },
                new("Differs", [.. nothing, .. differences.Select(finding => finding.Text)]) { Lines = 2 },
                new("Beware", [.. Advice(data), .. risks.Select(finding => finding.Text)]),
                .. QuestionPart.Essentials(
                    $"{(keepsHistory ? "except history and trends, " : "")}all commits after {after}"
                        + OtherDatabases,
                    keepsHistory || noted.HasNoLaterValues
                        ? PointInTimeOutline.Keeps(Request, keepsHistory)
                        : "the old data, with its history",
                    $"from your confirmation {PointInTimeOutline.Until(Request, keepsHistory)}",
                    PointInTimeOutline.Rollback(Deployment.Layout.Service)),
            ],
            Details = SafeText.Of($"To inspect the data, on {Node}:\n{Look(Server, owner)}"),
            Options = HasOptions ? [.. options.OfType<UserOption>()] : [],
        };
    }

    // As the owner of Zabbix's tables. A superuser would run functions of that owner.
    private static string Look(StandaloneServer server, string owner)
    {
        var psql = new Psql(server.Reached) { Role = owner.Length == 0 ? null : owner };
        return $"sudo -u {server.Settings.User} {ShellQuoting.Quote(psql.ByHand)}";
    }
}
