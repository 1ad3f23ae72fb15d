using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Recovery.PointInTime.Steps;

/// <summary>
/// Shows what the recovered data is, and asks whether it takes the place of the data in use. The user may also let it
/// recover further.
/// </summary>
internal sealed record ConfirmExchange : StandaloneServerStep
{
    // The user may look at the data for hours, or sleep over it.
    private static readonly TimeSpan s_limit = TimeSpan.FromDays(7);
    private static readonly TimeSpan s_query = TimeSpan.FromMinutes(1);

    private StepState _look = StepState.NotDone("nobody has confirmed it yet");

    public required string Primary { get; init; }
    public required PointInTimeRequest Request { get; init; }

    /// <param name="server">The server to recover.</param>
    /// <param name="standalone">The server on the recovered data.</param>
    /// <param name="primary">The server in use.</param>
    /// <param name="request">The request, with the set that was chosen.</param>
    public static ConfirmExchange Plan(
        ServerToRecover server, StandaloneServer standalone, INode primary, PointInTimeRequest request) => new()
        {
            Id = "confirm-exchange",
            Node = server.Node.Name,
            What = "Ask whether the recovered data takes the place of the data in use",
            Why = "Nothing was stopped yet. Inspect the recovered data first: it accepts read-only connections.",
            Commands = [Look(standalone, owner: "")],
            Asks = true,
            Idempotent = true,
            Proof = "You have answered with yes. With -Confirm:$false, nobody is asked.",
            Undo = "Nothing to undo: the step only asks.",
            TimeLimit = s_limit,
            Server = standalone,
            Primary = primary.Name,
            Request = request,
        };

    public override Task<StepState> LookAsync(CancellationToken cancellation) => Task.FromResult(_look);

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await EnsureAsync(cancellation).ConfigureAwait(false);
        var recovery = new PausedRecovery(Server, Changed, Request);
        var target = await recovery.ReadTargetAsync(cancellation).ConfigureAwait(false);
        var (schema, _) = await DrException.TryAsync(() => FindSchemaAsync(s_query, cancellation))
            .ConfigureAwait(false);
        while (true)
        {
            var differences = await CompareTables.RunAsync(Server, Changed, RunNodes.Change(Primary), cancellation)
                .ConfigureAwait(false);
            var last = await recovery.ReadLastCommitAsync(cancellation).ConfigureAwait(false);
            var question = Describe(target, last, differences, schema?.Owner ?? "");
            var answer = await RunNodes.Permit.AskAgainAsync(question).WaitAsync(cancellation).ConfigureAwait(false);
            if (answer.IsYes)
            {
                var confirmed = StepState.Done($"{target}; {string.Join("; ", differences)}");
                _look = target == Request.Target
                    ? confirmed
                    : confirmed with
                    {
                        Facts = new Dictionary<string, string> { [PointInTimeFacts.LaterTarget] = target.Value! },
                    };
                return;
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
    }

    // A primary whose clock was ahead for a moment ends the recovery early. The last commit shows that.
    private UserQuestion Describe(
        RecoveryTarget target, DateTimeOffset? last, IEnumerable<string> differences, string owner)
    {
        string[] lines =
        [
            $"The data is on {Node}, recovered to {target}. Nothing was stopped yet.",
            .. last is { } commit ? new[] { $"  last commit: {commit.UtcDateTime:u}" } : [],
            .. differences.Select(line => $"  {line}"),
            $"  inspect it: {Look(Server, owner)}",
        ];
        return new UserQuestion(
            SafeText.Of(string.Join('\n', lines)),
            "Stop Zabbix and PostgreSQL now, and put this data in place?",
            "Later target",
            "Later time with offset, such as 2026-03-14 02:45:12+00");
    }

    // As the owner of Zabbix's tables. A superuser would run functions of that owner.
    private static string Look(StandaloneServer server, string owner)
    {
        var settings = server.Settings;
        string[] role = owner.Length == 0 ? [] : ["-U", owner];
        string[] psql = ["psql", "-h", server.Folder, "-p", $"{settings.Port}", .. role, settings.Database];
        return $"sudo -u {settings.User} {ShellQuoting.Quote(psql)}";
    }
}
