using ZabbixDR.Engine.Recovery.Copy.Space;
using ZabbixDR.Engine.Recovery.Steps.History;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>Carries history from the data that an earlier recovery kept. No run is needed for it.</summary>
public sealed class RestoreHistory
{
    private readonly DeploymentSession _deployment;
    private readonly HistorySource _source;
    private readonly IReadOnlyList<INode> _zabbix;

    private RestoreHistory(DeploymentSession deployment, HistorySource source, IReadOnlyList<INode> zabbix) =>
        (_deployment, _source, _zabbix) = (deployment, source, zabbix);

    /// <summary>The question before it.</summary>
    public UserQuestion Question => new(
        $"Carry history and trends since {_source.After.UtcDateTime:u} into the database in use", "Carry them over?")
    {
        Parts =
        [
            new("From", $"{_source.Path} on {_source.Node}, which is opened read-only"),
            new("Omits", _source.Excluded),
            DiskGuard.NotCheckedYet("the values"),
            .. QuestionPart.Essentials(
                "nothing",
                "all values that the database has",
                _zabbix.Count > 0 ? "a restart of the active Zabbix server, at the end" : PlanOutline.NoDowntime,
                PlanOutline.NoRollback),
        ],
    };

    /// <summary>The only directory that has the data from before a recovery.</summary>
    /// <param name="kept">The directories, as <see cref="KeptPgData.ListAsync"/> returns them.</param>
    /// <exception cref="DrException"><c>KeptHistoryMissing</c>, <c>KeptHistoryAmbiguous</c>.</exception>
    public static PgKeptData Only(IEnumerable<PgKeptData> kept) => kept.Where(HasHistory).ToList() switch
    {
        [var only] => only,
        [] => throw HistoryErrors.KeptHistoryMissing(),
        var several => throw HistoryErrors.KeptHistoryAmbiguous(several),
    };

    /// <summary>Verifies that history can be carried from a directory. Changes nothing.</summary>
    /// <param name="data">The directory, as <see cref="KeptPgData.ListAsync"/> returns it.</param>
    /// <param name="after">The time of the earliest value; null for a day before the recovery's target.</param>
    /// <param name="excluded">Patterns of the items to leave out, as /HOST/KEY.</param>
    /// <param name="mayRestart">Whether the active Zabbix server is restarted.</param>
    /// <exception cref="DrException">Those of <see cref="HistoryErrors"/>, and <c>RunHoldsNode</c>.</exception>
    public static async Task<RestoreHistory> PrepareAsync(
        DeploymentSession deployment, PgKeptData data, DateTimeOffset? after, IReadOnlyList<string> excluded,
        bool mayRestart, CancellationToken cancellation)
    {
        if (!HasHistory(data))
        {
            throw HistoryErrors.KeptDataWithoutHistory(data);
        }

        if (data.Needed is not null)
        {
            throw HistoryErrors.KeptDataOfOpenRun(data);
        }

        var target = await HistorySource.FindTargetAsync(deployment, data.Run, cancellation).ConfigureAwait(false)
            ?? after ?? throw HistoryErrors.HistoryStartUnknown(data);
        var source = new HistorySource(data.Node, data.Path, data.Run, target) { Excluded = excluded };
        var primary = await CarryHistory.RequirePrimaryAsync(deployment, source, cancellation).ConfigureAwait(false);
        await ZabbixVersion
            .RequireKnownAsync(deployment.Postgres, primary, "Keep the directory until then.", cancellation)
            .ConfigureAwait(false);
        await SharedNode.DemandFreeAsync(primary, "Carrying history", cancellation).ConfigureAwait(false);
        return new RestoreHistory(
            deployment,
            source with { Since = after },
            mayRestart ? [.. deployment.Nodes.With(NodeRole.ZabbixServer)] : []);
    }

    /// <summary>Carries the history. A recovery run that begins meanwhile is refused.</summary>
    /// <param name="cancellation">Ends it. What was carried stays.</param>
    /// <exception cref="DrException">Those of <see cref="HistoryErrors"/> and <see cref="INode"/>.</exception>
    public Task<ZabbixHistoryRestore> RunAsync(
        ChangePermit permit, IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        return new CarryHistory(_deployment, _source, _zabbix, ChangeAsync).RunAsync(messages, cancellation);

        async Task<IChangingNode> ChangeAsync(INode node, CancellationToken stop) => await SharedNode.OfAsync(
            await _deployment.Nodes.ChangingAsync(node, permit, stop).ConfigureAwait(false), stop)
            .ConfigureAwait(false);
    }

    private static bool HasHistory(PgKeptData data) =>
        data.Path.EndsWith($".before-{data.Run}", StringComparison.Ordinal);
}
