using System.Text;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Tests;

/// <summary>Runs commands on this machine, with stand-in programs.</summary>
internal sealed class StandInNode(StandInPrograms programs) : INode
{
    public DrTopologyNode Definition { get; } = new("db", "A", "local", 22, [NodeRole.Postgres]);

    public Task<CommandResult> RunAsync(ObservingCommand command, CancellationToken cancellation)
    {
        var (code, output, error) = programs.Run(["env", command.Program, .. command.Arguments]);
        Assert.InRange(output.Length, 0, Node.OutputLimit);
        return Task.FromResult(new CommandResult(code, output, error));
    }

    public Task<CommandResult> RunAsync(ObservingCommand command, Stream destination, CancellationToken cancellation)
    {
        var (code, output, error) = programs.Run(["env", command.Program, .. command.Arguments]);
        foreach (var part in Encoding.UTF8.GetBytes(output).Chunk(32_000))
        {
            destination.Write(part);
        }

        return Task.FromResult(new CommandResult(code, "", error));
    }

    public Task<CommandResult> RunAsync(
        ObservingCommand command, Action<string> onLine, CancellationToken cancellation) =>
        throw new NotSupportedException();

    public Task<Stream> ConverseAsync(ObservingCommand command, CancellationToken cancellation) =>
        throw new NotSupportedException();
}
