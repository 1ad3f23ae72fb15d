using System.Collections.Concurrent;
using ZabbixDR.Engine.Patroni;

namespace ZabbixDR.Engine.Runs.Locks;

/// <summary>
/// The nodes of a run, and the deployment's lock on them. The lock is taken on every node that answers, even if the run
/// does not change it, because two runs that change different nodes must exclude each other too. It cannot exclude two
/// operators who reach different nodes, so it warns them.
/// </summary>
internal sealed class RunNodes : IRunLock
{
    // One number can be lost to a command of a process that died, and one to another operator. More in a row are no
    // coincidence.
    private const int Attempts = 3;
    private readonly DeploymentSession _deployment;
    private readonly IReadOnlyDictionary<string, IChangingNode> _nodes;
    private readonly ChangePermit _permit;
    private readonly IProgress<OperationMessage>? _messages;
    private long _fence;

    private RunNodes(
        DeploymentSession deployment, IReadOnlyDictionary<string, IChangingNode> nodes, ChangePermit permit,
        IProgress<OperationMessage>? messages)
    {
        _deployment = deployment;
        _nodes = nodes;
        _permit = permit;
        _messages = messages;
    }

    /// <summary>Whether the run holds the lock.</summary>
    public bool IsTaken => _fence > 0;

    /// <summary>The names of the nodes that keep a copy of the journal: one in each site.</summary>
    public IReadOnlyList<string> Witnesses =>
        [.. _nodes.Values.GroupBy(node => node.Definition.Site).Select(site => site.First().Name)];

    /// <summary>The user's confirmation of the run.</summary>
    public ChangePermit Permit => _permit;

    /// <summary>The names of all nodes that answered.</summary>
    public IEnumerable<string> Reached => _nodes.Keys;

    private IEnumerable<INode> Tried { get; init; } = [];

    // Two nodes on one host share its lock, which grants each fencing number only once.
    private IEnumerable<IChangingNode> Hosts =>
        _nodes.Values.DistinctBy(node => (node.Definition.Address, node.Definition.SshPort));

    /// <summary>Connects to nodes, and verifies their identity.</summary>
    /// <param name="tried">The nodes to connect to. The others count as nodes that do not answer.</param>
    /// <param name="permit">The user's confirmation of the run.</param>
    /// <param name="needed">The nodes that the plan works on. They must answer; other nodes may be missing.</param>
    /// <param name="messages">Receives a warning if the lock cannot exclude all other operators.</param>
    /// <exception cref="DrException">A needed node does not answer. Nothing was changed.</exception>
    public static async Task<RunNodes> ReachAsync(
        DeploymentSession deployment, IEnumerable<INode> tried, ChangePermit permit, IReadOnlySet<string> needed,
        IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var nodes = new Dictionary<string, IChangingNode>(StringComparer.Ordinal);
        var outcomes = tried.ForEachAsync(ReachAsync, NodeFanOut.DefaultThrottleLimit, cancellation);
        await foreach (var outcome in outcomes.ConfigureAwait(false))
        {
            if (outcome.Value is { } node)
            {
                nodes[node.Name] = node;
            }
            else if (needed.Contains(outcome.Node.Name))
            {
                throw outcome.Failure!;
            }
        }

        // In the order of the topology. Then two runs that start at the same time compete for the same first node, and
        // only one gets it.
        var reached = deployment.Nodes.All.Where(node => nodes.ContainsKey(node.Name))
            .ToDictionary(node => node.Name, node => nodes[node.Name], StringComparer.Ordinal);
        return new RunNodes(deployment, reached, permit, messages) { Tried = tried };

        async Task<IChangingNode> ReachAsync(INode node, CancellationToken stop)
        {
            var changing = await deployment.Nodes.UntrackedAsync(node, permit, stop).ConfigureAwait(false);
            await changing.RunAsync(new ObservingCommand("true"), stop).ConfigureAwait(false);
            return changing;
        }
    }

    /// <summary>A node for changing commands, which run under the run's fencing number.</summary>
    /// <exception cref="InvalidOperationException">The run does not hold the lock.</exception>
    /// <exception cref="DrException"><c>NodeNotLocked</c>: the node did not answer when the run began.</exception>
    public IChangingNode Change(string name)
    {
        if (!IsTaken)
        {
            throw new InvalidOperationException("A node must not be changed before the lock is taken.");
        }

        return _nodes.TryGetValue(name, out var node) ? new FencedNode(node, _fence) : throw NodeNotLocked(name);
    }

    /// <summary>The Patroni of a node, for changes.</summary>
    /// <exception cref="DrException">Those of <see cref="PatroniClient.ChangingAsync"/>, and of the lock.</exception>
    /// <exception cref="InvalidOperationException">The run does not hold the lock.</exception>
    public async Task<PatroniChanges> ChangePatroniAsync(string name, CancellationToken cancellation)
    {
        // Patroni has no fencing numbers, so a command on its node checks the number first.
        await Change(name).RunAsync(new ChangingCommand("true"), cancellation).ConfigureAwait(false);
        return await _deployment.Patroni.ChangingAsync(Observe(name), _permit, cancellation).ConfigureAwait(false);
    }

    /// <summary>Whether a node answered when the run began.</summary>
    public bool IsReached(string name) => _nodes.ContainsKey(name);

    /// <summary>Those of some nodes that the operator has not fenced.</summary>
    public List<string> Unfenced(IEnumerable<string> names) => [.. names.Intersect(Tried.Select(node => node.Name))];

    /// <summary>The member of etcd that a plan names, or another one if the operator has fenced it.</summary>
    public string EtcdMember(string planned) => Unfenced([planned]).Count > 0
        ? planned
        : _deployment.Nodes.With(NodeRole.Etcd).Select(node => node.Name).FirstOrDefault(IsReached, planned);

    /// <summary>A node for observing commands.</summary>
    public INode Observe(string name) => _deployment.Nodes.Get(name);

    /// <inheritdoc/>
    public async Task<long> TakeAsync(string run, string? instead, CancellationToken cancellation)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await TakeOnceAsync(run, instead, cancellation).ConfigureAwait(false);
            }
            catch (DrException passed) when (passed.Id == nameof(NodeLock.FencingNumberTaken) && attempt < Attempts)
            {
                // The next attempt uses a higher number. If another run holds a node by now, that attempt fails with
                // LockHeld.
            }
        }
    }

    public Task AdmitAsync(IReadOnlyList<string> cmdlets, CancellationToken cancellation) =>
        Task.WhenAll(Hosts.Select(host => Change(host.Name).RunAsync(LockAdvice.Write(_fence, cmdlets), cancellation)));

    private async Task<long> TakeOnceAsync(string run, string? instead, CancellationToken cancellation)
    {
        var found = await Task.WhenAll(_nodes.Values.Select(node => NodeLock.ReadAsync(node, cancellation)))
            .ConfigureAwait(false);
        var number = 1 + Highest(found);

        WarnAboutUnreachedNodes();

        // The first node alone, because two runs that reach the same nodes compete for it. Two runs that reach
        // different nodes may both be refused, and try again.
        var taken = new ConcurrentBag<IChangingNode>();
        try
        {
            await TakeAsync(Hosts.First()).ConfigureAwait(false);
            await Task.WhenAll(Hosts.Skip(1).Select(TakeAsync)).ConfigureAwait(false);
        }
        catch
        {
            // Each node gets back what it had. The lock of another run may have been released meanwhile.
            var before = found.ToDictionary(held => held.Node, held => held.Run, StringComparer.Ordinal);
            await Task.WhenAll(taken.Select(node => GiveBackAsync(node, before[node.Name]))).ConfigureAwait(false);
            throw;
        }

        _fence = number;
        return number;

        async Task GiveBackAsync(IChangingNode node, string? owner)
        {
            try
            {
                if (owner is not null && owner == instead)
                {
                    await NodeLock.TakeAsync(node, owner, run, number + 1, CancellationToken.None)
                        .ConfigureAwait(false);
                }
                else if (owner != run)
                {
                    await NodeLock.ReleaseAsync(node, run, CancellationToken.None).ConfigureAwait(false);
                }
            }
            catch (DrException)
            {
                // The first error is the one that counts.
            }
        }

        async Task TakeAsync(IChangingNode node)
        {
            var isRefused = false;
            try
            {
                await NodeLock.TakeAsync(node, run, instead, number, cancellation).ConfigureAwait(false);
            }
            catch (DrException refusal) when (refusal.Kind == DrErrorKind.Busy)
            {
                isRefused = true;
                throw;
            }
            finally
            {
                // Also after a lost answer: the node may have granted the lock.
                if (!isRefused)
                {
                    taken.Add(node);
                }
            }
        }
    }

    /// <inheritdoc/>
    public async Task ReleaseAsync(CancellationToken cancellation)
    {
        await Task.WhenAll(Hosts.Select(node => ReleaseAsync(node, cancellation))).ConfigureAwait(false);
        _fence = 0;
    }

    private async Task ReleaseAsync(IChangingNode node, CancellationToken cancellation)
    {
        var (held, failure) = await DrException.TryAsync(() => NodeLock.ReadAsync(node, cancellation))
            .ConfigureAwait(false);
        if (held is null)
        {
            // The run has ended. A node that it did not need must not turn its result into an error.
            var text = $"{node.Name} does not answer, and keeps the lock. When it is back, follow Get-DrScenario.";
            var message = failure!.IsAway ? new OperationMessage(IsWarning: true, text) : throw failure;
            _messages?.Report(message);
        }
        else if (held.Run is { } run && held.FencingNumber == _fence)
        {
            await NodeLock.ReleaseAsync(node, run, cancellation).ConfigureAwait(false);
        }
    }

    // Each run adds 1. A number far above all others is the result of tampering. If it were accepted, every node would
    // follow it, up to the largest possible number.
    internal static long Highest(IReadOnlyList<DrLock> found)
    {
        const long MostAhead = 1_000_000;
        var ordered = found.OrderByDescending(held => held.FencingNumber).ToList();
        var second = ordered.Count > 1 ? ordered[1].FencingNumber : 0;
        return ordered[0].FencingNumber - second <= MostAhead
            ? ordered[0].FencingNumber
            : throw NodeLock.FencingNumberImplausible(ordered[0], second);
    }

    // The operator has vouched for the fenced nodes, which were not tried.
    private void WarnAboutUnreachedNodes()
    {
        string[] silent = [.. Tried.Select(node => node.Name).Where(name => !IsReached(name))];
        if (silent.Length > 0)
        {
            _messages?.Report(new OperationMessage(
                IsWarning: true,
                "The lock is held only on the nodes that answer. It does not stop an operator who reaches only "
                    + $"{string.Join(", ", silent)}: make sure that there is none."));
        }
    }

    /// <error>The node did not answer when the run began, so the run has no lock there.</error>
    private static DrException NodeNotLocked(string name) => DrException.Of(
        DrErrorKind.Unreachable,
        name,
        $"Changing {name}",
        "it did not answer when the run began, so the run does not hold the lock there",
        "Run Resume-DrRun again: it takes the lock on all nodes that answer.");
}
