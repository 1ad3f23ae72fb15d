using ZabbixDR.Engine.Nodes.Local;

namespace ZabbixDR.Engine.Tests.Nodes.Local;

public sealed class ThisMachineTests
{
    [Fact]
    public async Task A_command_line_gives_its_output_and_its_exit_code()
    {
        var (exitCode, said) = await ThisMachine.RunAsync("echo to $((1 + 1)) sites; exit 3", CancellationToken.None);

        Assert.Equal((3, "to 2 sites"), (exitCode, said));
    }

    [Fact]
    public async Task A_command_that_hangs_ends_with_its_cancellation()
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMilliseconds(200));

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => ThisMachine.RunAsync("sleep 300", limit.Token));
    }
}
