using System.Collections.Concurrent;
using System.Net.Sockets;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Observation;

/// <summary>One time limit for many questions. Whoever has not answered by then counts as silent.</summary>
internal sealed class Deadline : IDisposable
{
    private static readonly TimeSpan s_greeting = TimeSpan.FromSeconds(0.7);
    private readonly ConcurrentBag<string> _lateNodes = [];
    private readonly TimeSpan _limit;
    private readonly CancellationToken _cancellation;
    private readonly CancellationTokenSource _late;

    public Deadline(TimeSpan limit, CancellationToken cancellation)
    {
        (_limit, _cancellation) = (limit, cancellation);
        _late = Clock.Limit(limit, cancellation);
    }

    /// <summary>The time for all answers.</summary>
    public TimeSpan Limit => _limit;

    /// <summary>The nodes that did not answer a question in time.</summary>
    public IEnumerable<string> LateNodes => _lateNodes;

    /// <summary>Notes a node whose answer was late for a question with a limit of its own.</summary>
    public void NoteLate(string? node)
    {
        if (node is not null)
        {
            _lateNodes.Add(node);
        }
    }

    /// <summary>Asks a question.</summary>
    /// <returns>The answer; unknown if the question fails, or if the answer is late.</returns>
    public async Task<Fact<T>> AskAsync<T>(string? node, string tried, Func<CancellationToken, Task<T>> question)
        where T : class
    {
        try
        {
            return new(await question(_late.Token).ConfigureAwait(false));
        }
        catch (DrException failure)
        {
            return new(null, failure);
        }
        catch (Exception odd) when (NodeErrors.IsUnexpected(odd))
        {
            return new(null, NodeErrors.Unexpected(node, odd));
        }
        catch (OperationCanceledException cause) when (!_cancellation.IsCancellationRequested)
        {
            NoteLate(node);
            return new(null, AnswerLate(node, tried, cause));
        }
    }

    /// <summary>
    /// Asks a question that may hang if it is asked at the moment of a loss. It is asked again in time for an answer.
    /// A node that is only slow could not answer anew in the rest of the time, so the first attempt goes on. Its answer
    /// counts if it is good: a bad one may come from the moment of the loss.
    /// </summary>
    /// <returns>As <see cref="AskAsync"/>.</returns>
    public Task<Fact<T>> AskTwiceAsync<T>(
        string? node, string tried, Func<CancellationToken, Task<T>> question, Predicate<T> isGood)
        where T : class => AskAsync(node, tried, async late =>
        {
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(late);
            var first = question(stop.Token);
            await Task.WhenAny(first, Clock.DelayAsync(_limit * 2 / 3, stop.Token)).ConfigureAwait(false);
            var second = first.IsCompleted || late.IsCancellationRequested ? first : question(stop.Token);
            await Task.WhenAny(first, second).ConfigureAwait(false);
            try
            {
                var isFirstGood = first.IsCompletedSuccessfully && isGood(await first.ConfigureAwait(false));
                return await (isFirstGood ? first : second).ConfigureAwait(false);
            }
            finally
            {
                await stop.CancelAsync().ConfigureAwait(false);
                await ((Task)Task.WhenAll(first, second)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        });

    /// <summary>
    /// Whether a host accepts connections at its SSH port. It is asked only if a login takes nearly all the time.
    /// </summary>
    public async Task<bool> IsOnAsync(INode node, Task<bool> login)
    {
        await Task.WhenAny(login, Clock.DelayAsync(_limit > s_greeting ? _limit - s_greeting : default, _cancellation))
            .ConfigureAwait(false);
        if (login.IsCompletedSuccessfully && await login.ConfigureAwait(false))
        {
            return true;
        }

        if (node.SshEndpoint is not var (address, port))
        {
            return await login.ConfigureAwait(false);
        }

        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        using var stop = Clock.Limit(s_greeting, _cancellation);
        try
        {
            await socket.ConnectAsync(address, port, stop.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            _cancellation.ThrowIfCancellationRequested();
            return await login.ConfigureAwait(false);
        }
    }

    public void Dispose() => _late.Dispose();

    /// <error>A part of the deployment did not answer within -Timeout.</error>
    private DrException AnswerLate(string? node, string tried, Exception cause) => DrException.Of(
        DrErrorKind.Timeout,
        node,
        tried,
        $"there was no answer within {_limit.TotalSeconds:0.#} s",
        "If the network link is slow, give it more time with -Timeout.",
        cause);
}
