using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace ZabbixDR.Engine.Observation;

/// <summary>
/// One time limit for many questions. With a longer limit, the open questions go on after the first one, except those
/// to hosts that accept no connection.
/// </summary>
internal sealed class Deadline : IDisposable
{
    private readonly ConcurrentDictionary<object, string?> _open = new();
    private readonly ConcurrentDictionary<string, Task<bool>> _isOn = new(StringComparer.Ordinal);
    private readonly TaskCompletionSource<string?[]> _lateNodes = new();
    private readonly ElapsedTimer _timer = ElapsedTimer.StartNew();
    private readonly TimeSpan _longer;
    private readonly CancellationToken _cancellation;
    private readonly CancellationTokenSource _first;
    private readonly CancellationTokenSource _last;

    public Deadline(TimeSpan limit, CancellationToken cancellation)
        : this(limit, limit, cancellation)
    {
    }

    public Deadline(TimeSpan limit, TimeSpan longer, CancellationToken cancellation)
    {
        (Limit, _longer, _cancellation) = (limit, longer > limit ? longer : limit, cancellation);
        _first = Clock.Limit(limit, cancellation);
        _last = CanExtend ? Clock.Limit(_longer, cancellation) : _first;
        _first.Token.Register(() => _lateNodes.SetResult([.. _open.Values]));
    }

    /// <summary>The first limit.</summary>
    public TimeSpan Limit { get; }

    /// <summary>The time until the longer limit.</summary>
    public TimeSpan Left => TimeSpan.FromTicks(Math.Max(0, (_longer - _timer.Elapsed).Ticks));

    public bool CanExtend => _longer > Limit;

    /// <summary>Whether the first limit is over.</summary>
    public bool HasPassed => _first.IsCancellationRequested;

    /// <summary>Waits for the first limit, and returns whether a question got more time then.</summary>
    public async Task<bool> IsExtendedAsync()
    {
        var late = CanExtend ? await _lateNodes.Task.ConfigureAwait(false) : [];
        return (await Task.WhenAll(late.Select(MayBeSlowAsync)).ConfigureAwait(false)).Contains(true);
    }

    /// <summary>Asks a question.</summary>
    /// <returns>The answer; unknown if the question fails, or if the answer is late.</returns>
    public async Task<Fact<T>> AskAsync<T>(string? node, string tried, Func<CancellationToken, Task<T>> question)
        where T : class
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(_last.Token);
        var limit = _longer;
        _open[stop] = node;
        try
        {
            var asking = question(stop.Token);
            if (CanExtend && await Task.WhenAny(asking, _lateNodes.Task).ConfigureAwait(false) != asking
                && !await MayBeSlowAsync(node).ConfigureAwait(false))
            {
                limit = Limit;
                await stop.CancelAsync().ConfigureAwait(false);
            }

            return new(await asking.ConfigureAwait(false));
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
            return new(null, AnswerLate(node, tried, limit, cause));
        }
        finally
        {
            _open.TryRemove(stop, out _);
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
        where T : class
    {
        return AskAsync(node, tried, late => CanExtend ? RaceAsync(InTimeAsync, Limit, late) : InTimeAsync(late));

        Task<T> InTimeAsync(CancellationToken late) => RaceAsync(question, Limit * 2 / 3, late);

        async Task<T> RaceAsync(Func<CancellationToken, Task<T>> begin, TimeSpan lead, CancellationToken late)
        {
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(late);
            var first = begin(stop.Token);
            await Task.WhenAny(first, Clock.DelayAsync(lead, stop.Token)).ConfigureAwait(false);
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
        }
    }

    /// <summary>
    /// Whether a host accepts connections at its SSH port. That is tried only if the login fails, or has not ended when
    /// just the time for a handshake is left. Behind a jump host, only the login and its greeting can tell.
    /// </summary>
    public async Task<bool> IsOnAsync(INode node, Task<bool> login, TimeSpan handshake)
    {
        var greetings = node.Greetings;
        var accepting = node.SshEndpoint is var (address, port)
            ? _isOn[node.Name] = AcceptsAsync(node, address, port, login, handshake)
            : Task.FromResult(false);
        return await accepting.ConfigureAwait(false) || await login.ConfigureAwait(false)
            || node.Greetings != greetings;
    }

    public void Dispose()
    {
        _first.Dispose();
        _last.Dispose();
    }

    // A host that was not probed, such as one behind a jump host, cannot be told from a slow one.
    private Task<bool> MayBeSlowAsync(string? node) =>
        node is not null && _isOn.TryGetValue(node, out var isOn) ? isOn : Task.FromResult(node is not null);

    private async Task<bool> AcceptsAsync(INode node, string address, int port, Task<bool> login, TimeSpan handshake)
    {
        var (greetings, isSent) = (node.Greetings, false);
        await Task.WhenAny(login, Clock.DelayAsync(Limit > handshake ? Limit - handshake : default, _cancellation))
            .ConfigureAwait(false);
        if (HasAnswered())
        {
            return true;
        }

        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        var connecting = ConnectAsync();
        await connecting.WaitAsync(handshake, Clock.Provider, _cancellation)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // On a busy machine, the socket knows the outcome before its task does.
        if (isSent && !connecting.IsCompleted && socket.Poll(0, SelectMode.SelectWrite))
        {
            await connecting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return connecting.IsCompletedSuccessfully || HasAnswered();

        bool HasAnswered() => node.Greetings != greetings || login is { IsCompletedSuccessfully: true, Result: true };

        async Task ConnectAsync()
        {
            var addresses = await Dns.GetHostAddressesAsync(address, _cancellation).ConfigureAwait(false);
            var sent = socket.ConnectAsync(addresses, port, _cancellation);
            isSent = addresses.Length == 1;
            await sent.ConfigureAwait(false);
        }
    }

    /// <error>A part of the deployment did not answer within -Timeout.</error>
    private static DrException AnswerLate(
        string? node, string tried, TimeSpan limit, Exception cause) => DrException.Of(
        DrErrorKind.Timeout,
        node,
        tried,
        limit > TimeSpan.Zero
            ? $"there was no answer within {limit.TotalSeconds:0.#} s"
            : "the time limit was used up before it could be queried",
        "If the network link is slow, give it more time with -Timeout.",
        cause);
}
