using ZabbixDR.Engine.Nodes.Sudo;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Runs;

/// <summary>Ends a run for good: records that in its journal, and removes its lock from the nodes.</summary>
public sealed class AbandonRun
{
    private const string NoRollback =
        "It can never be resumed. Nothing is rolled back: a service that it has stopped stays stopped.";

    private readonly DeploymentSession _deployment;
    private readonly RunLeftovers _found;
    private readonly RunHistory? _history;

    internal AbandonRun(DeploymentSession deployment, string run, RunLeftovers found) =>
        (_deployment, Id, _found, _history) = (deployment, run, found, found.Find(run));

    /// <summary>The run's id.</summary>
    public string Id { get; }

    /// <summary>What the question says.</summary>
    public string Effect => string.Join('\n', IsOpen
        ? [$"Abandons run {Id}: {_history!.Plan.Title}", NoRollback, .. Left]
        : [$"Removes the lock of run {Id} from {LockedNames}."]);

    /// <summary>What the run leaves behind, one line each.</summary>
    public IEnumerable<string> Left =>
    [
        .. _found.Blocks.Select(block => $"{block}."),
        .. _history?.StoppedCron ?? [],
        .. NotEnabled,
        .. _found.Failures.Select(failure => failure.Node).OfType<string>().Except(_found.Locks.Select(one => one.Node))
            .Select(node => $"{node} could not be read, and may keep the lock."),
    ];

    private IEnumerable<string> NotEnabled => _history is not { HasChangedAnything: true } run ? [] : NameList.ByText(
        run.StepsLeft.OfType<NodeStep>().Where(step => step.Enables()).DistinctBy(step => step.Node).Select(step =>
            (step.Node, "The run has not enabled the services at boot. Once they work, this names what to enable: "
                + "Test-DrReadiness service.enabled")));

    private IEnumerable<DrLock> Locked => _found.Locks.Where(held => held.Run == Id);

    private string LockedNames => NameList.Of(Locked.Select(held => held.Node).DefaultIfEmpty("no node"), 8);

    private bool IsOpen => _history is { Abandonment: null, HasSucceeded: false, UndoneBy: null };

    /// <summary>Finds a run by its id, or else the one that holds the lock. Changes nothing.</summary>
    /// <exception cref="DrException"><c>NoRunHoldsLock</c>, <c>RunNotFound</c>, <c>RunHasSucceeded</c>.</exception>
    public static async Task<AbandonRun> FindAsync(
        DeploymentSession deployment, string? run, CancellationToken cancellation)
    {
        var found = await ReadLeftovers.LocksAndBlocksAsync(deployment, deployment.Nodes.All, cancellation)
            .ConfigureAwait(false);
        found = await ReadLeftovers.AddRunsAsync(deployment, found, cancellation, run).ConfigureAwait(false);
        run ??= found.Held?.Run ?? throw NoRunHoldsLock();
        return found.Find(run) switch
        {
            null when !found.IsLockedBy(run) => throw KnownRuns.RunNotFound(run),
            { HasSucceeded: true } when !found.IsLockedBy(run) => throw RunRefusals.RunHasSucceeded(run),
            _ => new AbandonRun(deployment, run, found),
        };
    }

    /// <summary>Abandons the run.</summary>
    /// <param name="reason">The operator's reason.</param>
    /// <param name="stopsWork">Whether to stop the run's transient units, such as a restore.</param>
    /// <param name="messages">Receives a warning for each copy of the journal that cannot be written.</param>
    /// <param name="cancellation">Cancels the operation. It can be repeated.</param>
    /// <returns>The run; null if no journal has it.</returns>
    public async Task<DrRun?> RunAsync(
        ChangePermit permit,
        string reason,
        bool stopsWork,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        // A node whose lock was removed earlier has a copy that another management host would take for current.
        var free = _found.Locks.Where(held => IsOpen && held.Run is null && _history!.FoundAt.Contains(held.Node));
        var hosts = Locked.Concat(free).Select(held => (Lock: held, Node: _deployment.Nodes.Get(held.Node)))
            .DistinctBy(one => (one.Node.Definition.Address, one.Node.Definition.SshPort)).ToList();
        await TryAsync(() => Task.Run(() => Record(reason), cancellation)).ConfigureAwait(false);
        await Task.WhenAll(hosts.Select(one => ReleaseAsync(one.Node, one.Lock))).ConfigureAwait(false);
        return _history?.Describe();

        async Task ReleaseAsync(INode node, DrLock held)
        {
            var changing = await _deployment.Nodes.ChangingAsync(node, permit, cancellation).ConfigureAwait(false);
            var note = $"the lock of run {Id} ({held.Owner}) was removed by {RunIdentity.Operator}: {reason}";
            var log = new ChangingCommand("logger", "-t", "zabbixdr", "--", note) { User = RunAs.Root };
            await changing.RunAsync(log, cancellation).ConfigureAwait(false);
            await TryAsync(() => CopyAsync(changing, held.FencingNumber + 1, cancellation)).ConfigureAwait(false);
            if (stopsWork && SafeName.Is(Id))
            {
                await changing.RunAsync(StopWork(), cancellation).ConfigureAwait(false);
            }

            await NodeLock.ReleaseAsync(changing, Id, cancellation).ConfigureAwait(false);
        }

        // A full disk may be why the run has failed. It must not keep the lock there: the other copies have the line.
        async Task TryAsync(Func<Task> write)
        {
            try
            {
                await write().ConfigureAwait(false);
            }
            catch (DrException failure) when (failure.Kind != DrErrorKind.Busy)
            {
                messages?.Report(new(IsWarning: true, $"A copy of the journal is not up to date: {failure.Finding}."));
            }
        }
    }

    private void Record(string reason)
    {
        if (!IsOpen)
        {
            return;
        }

        var line = new JournalLine
        {
            Run = Id,
            Number = _history!.LastNumber + 1,
            At = Clock.Now,
            Event = JournalEvent.Closed,
            Operator = RunIdentity.Operator,
            Outcome = DrRunStatus.Abandoned,
            Facts = new Dictionary<string, string> { [JournalLine.AbandonedFact] = reason },
        };
        _history.Add(line);
        RunJournals.AppendHere(_deployment.Journals, line);
    }

    // The run's process may still be alive. After a new fencing token, the node refuses its commands.
    private async Task CopyAsync(IChangingNode node, long token, CancellationToken cancellation)
    {
        if (_history is not null)
        {
            await NodeLock.TakeAsync(node, Id, null, token, cancellation).ConfigureAwait(false);
        }

        // A copy vouches for the plan to other management hosts, so a node without one gets none.
        if (_history?.FoundAt.Contains(node.Name) is true)
        {
            var text = string.Concat(_history.Lines.Select(line => $"{line.Text ?? line.ToJson()}\n"));
            await RunJournals
                .WriteOnAsync(new FencedNode(node, token), Id, Encoding.UTF8.GetBytes(text), 0, cancellation)
                .ConfigureAwait(false);
        }
    }

    private ChangingCommand StopWork()
    {
        var runs = new[] { Id, _history?.Plan.Undoes ?? "" }.Where(run => SafeName.Is(run));
        return new("systemctl", ["stop", "--", .. runs.Select(run => $"zabbixdr-{run}-*")])
        {
            User = RunAs.Root,
            TimeLimit = TimeSpan.FromMinutes(5),
        };
    }

    /// <error>No run was named, and none holds the lock.</error>
    private static DrException NoRunHoldsLock() => DrException.Of(
        DrErrorKind.NotFound,
        null,
        "Looking for the run to abandon",
        "no node that answers is locked",
        "Get-DrRun lists the known runs.");
}
