using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Tests.Nodes;

public sealed class SharedReadsTests
{
    [Fact]
    public async Task Only_the_work_that_it_has_started_shares()
    {
        await using var shared = new SharedReads();

        var inside = shared.Start(async () =>
        {
            await Task.Yield();
            return SharedReads.Current;
        });

        Assert.Null(SharedReads.Current);
        Assert.Same(shared, await inside);
    }

    [Fact]
    public async Task A_part_can_read_anew_and_leaves_the_shared_answer_as_it_is()
    {
        await using var shared = new SharedReads();
        var reads = 0;

        int[] answers = await shared.Start<Task<int[]>>(
            async () => [await ReadAsync(), await SharedReads.Anew(ReadAsync), await ReadAsync()]);

        Assert.Equal([1, 2, 1], answers);

        Task<int> ReadAsync() => SharedReads.ReadAsync("list", _ => Task.FromResult(++reads), default);
    }

    [Fact]
    public async Task Who_cancels_does_not_take_the_answer_from_the_others()
    {
        await using var shared = new SharedReads();
        var (answer, reads) = (new TaskCompletionSource<string>(), 0);
        using var impatient = new CancellationTokenSource();
        var first = shared.OnceAsync("file", ReadAsync, impatient.Token);
        var second = shared.OnceAsync("file", ReadAsync, CancellationToken.None);

        await impatient.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        answer.SetResult("text");

        Assert.Equal(("text", 1), (await second, reads));

        Task<string> ReadAsync(CancellationToken stop)
        {
            reads++;
            return answer.Task.WaitAsync(stop);
        }
    }

    [Fact]
    public async Task Its_end_stops_the_reads_and_closes_what_was_opened()
    {
        var shared = new SharedReads();
        var opened = await shared.OnceAsync("session", _ => Task.FromResult(new MemoryStream()), default);
        var hanging = shared.InTurnAsync(opened, new TaskCompletionSource<int>().Task.WaitAsync, default);
        var waiting = shared.InTurnAsync(opened, _ => Task.FromResult(1), default);
        Assert.False(waiting.IsCompleted);

        await shared.DisposeAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => hanging);
        Assert.False(opened.CanRead);
    }
}
