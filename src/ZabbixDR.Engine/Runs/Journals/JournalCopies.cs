using System.Buffers;
using System.Collections.Concurrent;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Runs.Journals;

/// <summary>
/// The copies of a run's journal: on this machine, on the node of each step, and on one node of each site. When the run
/// takes the lock, every node gets a copy, because a run that is resumed from another machine changes no node that does
/// not know the plan. The start of a step that can simply be repeated reaches the other nodes with a later line.
/// </summary>
internal sealed class JournalCopies : IJournalCopies, IDisposable
{
    private readonly RunNodes _nodes;
    private readonly ILineFiles _here;
    private readonly ArrayBufferWriter<byte> _text = new();
    private readonly IProgress<OperationMessage>? _messages;
    private readonly ConcurrentDictionary<string, NodeCopy> _copies = new(StringComparer.Ordinal);
    private IDisposable? _held;
    private DrPlan? _plan;

    /// <summary>Opens a journal.</summary>
    /// <param name="here">The journals of this machine.</param>
    /// <param name="earlier">The existing lines.</param>
    /// <param name="messages">Receives a warning for each copy that could not be written.</param>
    public JournalCopies(
        RunNodes nodes, ILineFiles here, IEnumerable<JournalLine> earlier, IProgress<OperationMessage>? messages)
    {
        _nodes = nodes;
        _here = here;
        foreach (var line in earlier)
        {
            Add(line);
        }

        _messages = messages;
    }

    public async Task WriteAsync(JournalLine line, string? node, CancellationToken cancellation)
    {
        lock (_text)
        {
            RunJournals.AppendHere(_here, line);
            Add(line);

            // The journal alone does not tell a run that waits from one whose process has died.
            _held ??= _here.Hold(line.Run);
        }

        if (!_nodes.IsTaken || line is { Event: JournalEvent.Ended, Status: not DrStepStatus.Failed })
        {
            return;
        }

        var others = (line.Event, _plan?.Steps.FirstOrDefault(step => step.Id == line.Step)) switch
        {
            (JournalEvent.Taken, _) => _nodes.Reached,
            (JournalEvent.Begun, { Node: { }, Idempotent: true, Destructive: false, PointOfNoReturn: false }) => [],
            _ => _nodes.Witnesses,
        };
        var copies = others.Where(other => other != node)
            .Select(other => TryCopyAsync(other, line.Run, cancellation)).ToList();
        if (node is not null && line.Event == JournalEvent.Begun)
        {
            await CopyAsync(node, line.Run, cancellation).ConfigureAwait(false);
        }
        else if (node is not null)
        {
            // The event has already happened, and the node may be the one that failed: an error here must not stop the
            // run.
            await TryCopyAsync(node, line.Run, cancellation).ConfigureAwait(false);
        }

        await Task.WhenAll(copies).ConfigureAwait(false);
    }

    public void Dispose() => _held?.Dispose();

    // Another version may have written a line, and must find in it what this one does not know.
    private void Add(JournalLine line)
    {
        _plan ??= line.Plan;
        _text.Write(Encoding.UTF8.GetBytes($"{line.Text ?? line.ToJson()}\n"));
    }

    private async Task TryCopyAsync(string name, string run, CancellationToken cancellation)
    {
        try
        {
            await CopyAsync(name, run, cancellation).ConfigureAwait(false);
        }
        catch (DrException failure)
        {
            _messages?.Report(new OperationMessage(
                IsWarning: true, $"The journal's copy on {name} is not up to date: {failure.Message}"));
        }
    }

    // Steps on several nodes write at the same time. The copy on a node must not become older again.
    private async Task CopyAsync(string name, string run, CancellationToken cancellation)
    {
        var copy = _copies.GetOrAdd(name, _ => new NodeCopy());
        var needed = Text().Length;
        await copy.Turn.WaitAsync(cancellation).ConfigureAwait(false);
        try
        {
            if (copy.Length < needed)
            {
                // After a failure, it is not known what the node has.
                var (text, known) = (Text(), copy.Length);
                copy.Length = 0;
                await RunJournals.WriteOnAsync(_nodes.Change(name), run, text, known, cancellation)
                    .ConfigureAwait(false);
                copy.Length = text.Length;
            }
        }
        finally
        {
            copy.Turn.Release();
        }
    }

    private ReadOnlyMemory<byte> Text()
    {
        lock (_text)
        {
            return _text.WrittenMemory;
        }
    }

    private sealed class NodeCopy
    {
        public SemaphoreSlim Turn { get; } = new(1);

        public int Length { get; set; }
    }
}
