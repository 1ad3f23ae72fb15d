using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Recovery.Copy.Drill;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Host;

/// <summary>
/// Undoes the deletion of Zabbix hosts or templates, or the unlinking of a template: puts back the rows that the
/// transaction deleted for them, the links that it removed, and the values that Zabbix has deleted since.
/// </summary>
/// <remarks>
/// The copy is recovered to just before the commit of that transaction. All its changes are replayed by then, and count
/// for nothing. But each row that it deleted has its number (xmax), so the copy tells which rows they are.
/// </remarks>
public sealed class RestoreHost
{
    private readonly ZabbixWriter _writer;
    private readonly HostMistake _mistake;
    private readonly RunDrill _drill;
    private readonly TimeSpan _preparation;

    private RestoreHost(ZabbixWriter writer, HostMistake mistake, RunDrill drill, TimeSpan preparation) =>
        (_writer, _mistake, _drill, _preparation) = (writer, mistake, drill, preparation);

    private string When => _mistake.Time is { } time ? $", at {time:u}" : "";

    /// <summary>The question before it.</summary>
    public UserQuestion Question => new(_mistake.Action, "Bring them back?")
    {
        Parts =
        [
            new("Before", $"transaction {_mistake.Transaction}{When}"),
            new("From", $"{_drill.Set}, restored on {_drill.Node.Name} as a temporary instance"),
            new("Into", $"database {_writer.Server.Database} on {_writer.Primary.Name}"),
            .. QuestionPart.Essentials(
                "nothing", "all later changes", PlanOutline.NoDowntime, "until it commits; then delete them again"),
        ],
    };

    /// <summary>Finds the transactions, and verifies that a node can make their copies. Changes nothing.</summary>
    /// <returns>A restore for each transaction, the newest first.</returns>
    /// <exception cref="DrException">
    /// <c>HostTablesRunFunctions</c>, <c>NothingToRestore</c>, those of <see cref="FindHostMistakes"/>,
    /// <see cref="ZabbixWriter.FindAsync"/> and <see cref="RunDrill.PrepareAsync"/>.
    /// </exception>
    public static async Task<IReadOnlyList<RestoreHost>> PrepareAsync(
        DeploymentSession deployment, HostRequest request, IProgress<OperationProgress>? progress,
        IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var clock = ElapsedTimer.StartNew();
        progress?.Report(new OperationProgress("Reading Zabbix's audit log"));
        var writer = await ZabbixWriter.FindAsync(deployment, cancellation).ConfigureAwait(false);
        var wal = new HostsInWal(deployment, writer.Schema.Name, progress, messages);
        var find = new FindHostMistakes(writer.Primary, writer.Server, writer.Schema, wal, messages);
        var mistakes = request.Transaction is { } known
            ? [await find.ByTransactionAsync(known, request.Names, cancellation).ConfigureAwait(false)]
            : await find.ByNamesAsync(request.Names, cancellation).ConfigureAwait(false);
        await writer.RequireSafeAsync(cancellation).ConfigureAwait(false);

        var restores = new List<RestoreHost>();
        foreach (var mistake in mistakes)
        {
            progress?.Report(new OperationProgress($"Finding transaction {mistake.Transaction} in the archive"));
            var drill = await writer
                .PrepareCopyAsync(request.Copy, mistake.Transaction, mistake.Time, isBefore: true, cancellation)
                .ConfigureAwait(false);

            // Without a time, neither the audit log nor a search has shown that it is the right kind of transaction.
            if (mistake.Time is null
                && await wal.LostNothingAsync(mistake.Transaction, drill.Script.Path, cancellation)
                    .ConfigureAwait(false))
            {
                throw HostErrors.NothingToRestore(mistake.Transaction);
            }

            restores.Add(new RestoreHost(writer, mistake, drill, clock.Elapsed));
            clock.Restart();
        }

        return restores;
    }

    /// <summary>Brings the hosts back. All of them are there afterwards, or nothing has changed.</summary>
    /// <param name="permit">The user's confirmation.</param>
    /// <param name="progress">Receives the progress.</param>
    /// <param name="messages">Receives warnings.</param>
    /// <param name="cancellation">Ends it. The copy is removed, and production is not changed.</param>
    /// <exception cref="DrException">
    /// <c>ZabbixTablesMissing</c>, and those of <see cref="HostMistake.Choose"/>, <see cref="RunDrill.RunAsync"/> and
    /// <see cref="INode"/>.
    /// </exception>
    public async Task<ZabbixHostRestore> RunAsync(
        ChangePermit permit,
        IProgress<OperationProgress>? progress,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        var clock = ElapsedTimer.StartNew();
        var (drill, restored) = await _writer.WriteAsync(
            _drill, (work, stop) => work.RestoreAsync(_mistake, progress, stop), permit, progress, messages,
            cancellation).ConfigureAwait(false);
        return new ZabbixHostRestore
        {
            Hosts = restored.Hosts,
            Relinked = restored.Relinked,
            Rows = restored.Rows,
            Values = restored.Values,
            Transaction = _mistake.Transaction,
            Set = drill.Set,
            Node = _writer.Primary.Name,
            CopyNode = drill.Node,
            Elapsed = _preparation + clock.Elapsed,
        };
    }
}
