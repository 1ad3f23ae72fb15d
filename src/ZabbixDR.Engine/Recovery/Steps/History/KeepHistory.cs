using System.Text.Json.Serialization;
using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Runs.Prerequisites;

namespace ZabbixDR.Engine.Recovery.Steps.History;

/// <summary>
/// Carries history and trends from the old data into the recovered database. If that fails, the run still ends: the old
/// data may be damaged, and a run that cannot end would keep the lock, and so stop the backups.
/// </summary>
internal sealed record KeepHistory : NodeStep
{
    /// <summary>Why there is nothing to carry after Zabbix's tables were dropped.</summary>
    public const string NoTables = "the old data has none of Zabbix's tables";

    // The journal is copied to every node.
    private const int MostUnpaired = 1000;

    private StepState? _done;

    public required string Run { get; init; }
    public required string User { get; init; }
    public required string Kept { get; init; }
    public required string Set { get; init; }
    public required IReadOnlyList<string> Excluded { get; init; }

    /// <summary>Whether the user has not demanded it, so that it is skipped where it cannot apply.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsDefault { get; init; }

    /// <summary>Whether the old server was down. Unreadable data is then a loss, and no error.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool MayBeUnreadable { get; init; }

    /// <summary>Whether the plan has found no tables to read. The step then only records the loss.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LacksTables { get; init; }

    public static KeepHistory Plan(
        ServerToRecover target, string user, PgBackRestBackup set, IReadOnlyList<string> excluded) => new()
        {
            Id = "keep-history",
            Node = target.Node.Name,
            What = "Carry history and trends from the old data, and restart the active Zabbix server",
            Why = "The recovery rolled them back too. Zabbix keeps running during the copy. "
                + "The restart lets triggers see the values.",
            Commands =
            [
                $"(PostgreSQL) open {target.AsidePath} read-only, without network and archiving",
                "(PostgreSQL) pair the items by host, key and type; COPY the values that are missing",
                .. excluded.Select(pattern => $"(PostgreSQL) leave out {pattern}"),
                "(on the node of the active Zabbix server) systemctl restart",
            ],
            Idempotent = true,
            Proof = "Each hour of each item is compared, and the values that were missing are committed.",
            Undo = "Nothing to undo: no value is changed or written twice.",
            TimeLimit = TimeSpan.FromHours(1),
            Run = target.Run,
            User = user,
            Kept = target.AsidePath,
            Set = set.Label,
            Excluded = excluded,
        };

    /// <summary>The step for old data without Zabbix's tables.</summary>
    public KeepHistory WithoutTables() => this with
    {
        What = "Record that the history and trends since the target are lost",
        Why = $"There is nothing to carry over: {NoTables}. If it has them again by then, their values are copied.",
        Commands = [$"(PostgreSQL) only if the tables are back: COPY the values that are missing from {Kept}"],
        Proof = "The journal says that the old data has no later values, or they are committed.",
        LacksTables = true,
    };

    public override IEnumerable<Prerequisite> Needs() =>
        [new ProgramNeeded(Node!, User, Psql.Program), new ProgramNeeded(Node!, User, "tar")];

    public override Task<StepState> LookAsync(CancellationToken cancellation) =>
        Task.FromResult(_done ?? StepState.NotDone("not all values have been copied yet"));

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var notes = await CutoverNotes.FileOf(Run).ReadAsync(Seen, cancellation).ConfigureAwait(false);
        if (notes is { HasNoLaterValues: true })
        {
            var lost = $"The history and trends since the target are lost: {NoTables}.";
            messages?.Report(new OperationMessage(IsWarning: true, lost));
            _done = Done(NoTables, PointInTimeFacts.NoLaterValues, "true");
            return;
        }

        if (IsDefault && notes?.WhyNoHistory is { } why)
        {
            Skip(why);
            return;
        }

        var target = await HistorySource.FindTargetAsync(Deployment, Run, cancellation).ConfigureAwait(false);
        var carry = new CarryHistory(
            Deployment,
            new HistorySource(Node!, Kept, Run, target ?? HistorySource.EarliestStartOf(Set)) { Excluded = Excluded },
            [.. Deployment.Nodes.With(NodeRole.ZabbixServer).Where(host => RunNodes.IsReached(host.Name))],
            (node, _) => Task.FromResult(RunNodes.Change(node.Name)));
        try
        {
            var carried = await carry.RunAsync(messages, cancellation).ConfigureAwait(false);
            var stored = carried with { Unpaired = [.. carried.Unpaired.Take(MostUnpaired)] };
            _done = Done(
                $"{carried.Values} values and {carried.Trends} trends; {carried.UnpairedCount} items not paired",
                PointInTimeFacts.History,
                JsonSerializer.Serialize(stored, RunJson.Line));
        }
        catch (DrException failure) when (failure.Id != FencedNode.FencedOutId
            && failure.Kind is not (DrErrorKind.Unreachable or DrErrorKind.Timeout))
        {
            if (MayBeUnreadable && failure.Cause is not ServerCrash)
            {
                Skip(failure.Finding.ReplaceLineEndings(" "));
                return;
            }

            string[] crash = failure.Cause is ServerCrash ? [PointInTimeFacts.HistoryCrash] : [];
            _done = StepState.Done("NOT carried: the error follows the result") with
            {
                Facts = crash.Append(PointInTimeFacts.HistoryFailure).ToDictionary(fact => fact, _ => failure.Message),
            };
        }

        void Skip(string why)
        {
            var text = $"The history and trends since the target were not carried over: {why}.";
            messages?.Report(new OperationMessage(IsWarning: true, text));
            var task = $"{text} To carry them over all the same: Restore-ZabbixHistory {Node}:{Kept}";
            _done = Done("not carried", StepState.ToDoFact, task);
        }
    }

    private static StepState Done(string detail, string fact, string value) =>
        StepState.Done(detail) with { Facts = new Dictionary<string, string> { [fact] = value } };
}
