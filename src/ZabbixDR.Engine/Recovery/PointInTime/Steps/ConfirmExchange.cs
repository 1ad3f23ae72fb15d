using System.Text.Json;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Targets;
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

    // PostgreSQL allows one target.
    private static readonly string[] s_forget =
        [.. new[] { "", "_name", "_xid", "_lsn" }.Select(kind => $"ALTER SYSTEM RESET recovery_target{kind}")];

    private const string LastCommit = "SELECT to_char(pg_last_xact_replay_timestamp() AT TIME ZONE 'UTC', "
        + "'YYYY-MM-DD HH24:MI:SS.US\"+00\"')";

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
        var target = await FindTargetAsync(cancellation).ConfigureAwait(false);
        var (schema, _) = await DrException.TryAsync(() => FindSchemaAsync(s_query, cancellation))
            .ConfigureAwait(false);
        while (true)
        {
            var differences = await CompareAsync(cancellation).ConfigureAwait(false);
            var last = await ReadTimeAsync(LastCommit, cancellation).ConfigureAwait(false);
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
                target = await GoOnAsync(target, later, cancellation).ConfigureAwait(false);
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

    // An interrupted run may have gone on to a later target. The server has it in its configuration.
    private async Task<RecoveryTarget> FindTargetAsync(CancellationToken cancellation)
    {
        var time = await ReadTimeAsync("SELECT current_setting('recovery_target_time')", cancellation)
            .ConfigureAwait(false);
        return time is { } later && later != Request.Target.AsTime
            ? RecoveryTarget.To(later, exclusive: false)
            : Request.Target;
    }

    private async Task<DateTimeOffset?> ReadTimeAsync(string query, CancellationToken cancellation)
    {
        var found = await Server.AskAsync(Changed, Psql.MaintenanceDatabase, s_query, cancellation, query)
            .ConfigureAwait(false);
        return found.Length > 0 ? TargetTime.Parse(found, timeZone: null) : null;
    }

    private async Task<IReadOnlyList<string>> CompareAsync(CancellationToken cancellation)
    {
        var unread = new List<string>();
        var then = await ReadAsync(Changed, Server.Reached).ConfigureAwait(false);
        var now = await ReadAsync(RunNodes.Change(Primary), Server.Settings).ConfigureAwait(false);
        return [.. TableDifference.Describe(then, now, Server.Settings.Database), .. unread.Distinct()];

        async Task<IReadOnlyDictionary<string, string?>> ReadAsync(IChangingNode node, PostgresSettings server)
        {
            var names = await AskAsync(node, server, Psql.MaintenanceDatabase, TableDifference.DatabaseQuery)
                .ConfigureAwait(false);
            var tables = new Dictionary<string, string?>(StringComparer.Ordinal);
            foreach (var database in JsonSerializer.Deserialize<string[]>(names)!)
            {
                // It may accept no connections. That must not prevent a recovery.
                var (answer, failure) = await DrException.TryAsync(
                    () => AskAsync(node, server, database, TableDifference.Query)).ConfigureAwait(false);
                tables[database] = answer;
                unread.AddRange(failure is null ? [] : [$"not compared: database {database} ({failure.Finding})"]);
            }

            return tables;
        }

        async Task<string> AskAsync(IChangingNode node, PostgresSettings server, string database, string query)
        {
            var psql = Psql.Command(server.User, Psql.Arguments(server, database, query)) with { TimeLimit = s_query };
            return (await node.RunAsync(psql, cancellation).ConfigureAwait(false)).Output;
        }
    }

    // The server keeps the new target in its configuration, in case the node restarts.
    private async Task<RecoveryTarget> GoOnAsync(RecoveryTarget from, string typed, CancellationToken cancellation)
    {
        var time = TargetTime.Parse(typed, timeZone: null);
        var reached = await ReadTimeAsync(LastCommit, cancellation).ConfigureAwait(false);
        if (time <= from.AsTime || time <= reached)
        {
            throw TargetNotLater(from, time);
        }

        var target = RecoveryTarget.To(time, exclusive: false);
        var search = (Request with { Target = target }).Search;
        await RecoveryJudge.RequireAsync(Deployment, search, isArchiving: false, cancellation).ConfigureAwait(false);
        string[] statements = [.. s_forget, $"ALTER SYSTEM SET recovery_target_time = '{target.Value}'"];
        await Server.AskAsync(Changed, Psql.MaintenanceDatabase, s_query, cancellation, statements)
            .ConfigureAwait(false);
        await Server.StopAsync(Changed, cancellation).ConfigureAwait(false);
        await EnsureAsync(cancellation).ConfigureAwait(false);
        return target;
    }

    // As the owner of Zabbix's tables. A superuser would run functions of that owner.
    private static string Look(StandaloneServer server, string owner)
    {
        var settings = server.Settings;
        string[] role = owner.Length == 0 ? [] : ["-U", owner];
        string[] psql = ["psql", "-h", server.Folder, "-p", $"{settings.Port}", .. role, settings.Database];
        return $"sudo -u {settings.User} {ShellQuoting.Quote(psql)}";
    }

    /// <error>The new target time is not later than the one that was reached.</error>
    private static DrException TargetNotLater(RecoveryTarget from, DateTimeOffset time) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Recovering from {from} to {time.UtcDateTime:u}",
        "a recovery only goes forward",
        "Name a later time. For an earlier one, answer with no and start again.");
}
