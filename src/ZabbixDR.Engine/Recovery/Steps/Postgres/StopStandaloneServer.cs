using ZabbixDR.Engine.Nodes.Units;

namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>Shuts the recovered server down cleanly, so that Patroni can start it.</summary>
internal sealed record StopStandaloneServer : StandaloneServerStep
{
    private const string AtRest = "shut down";
    private const string State = "Database cluster state:";

    public static StopStandaloneServer Plan(ServerToRecover server, StandaloneServer standalone) => new()
    {
        Id = $"stop-server-{server.Node.Name}",
        Node = server.Node.Name,
        What = "Shut the recovered server down cleanly",
        Why = $"From now on, {server.Unit} starts it.",
        Commands = [standalone.StopCommand().ToString()],
        Idempotent = true,
        Proof = "Its unit has stopped, and pg_controldata reports the state \"shut down\".",
        Undo = "Nothing to undo: the server is not in use yet.",
        TimeLimit = TimeSpan.FromMinutes(15),
        Server = standalone,
    };

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var unit = await NodeUnits.FindAsync(Seen, Server.Unit, cancellation).ConfigureAwait(false);
        if (unit.State == UnitState.Running)
        {
            return StepState.NotDone("it is running");
        }

        var program = $"{Server.BinDirectory}/pg_controldata";
        var look = new ObservingCommand(program, "-D", Server.DataDirectory) { User = "root" };
        var control = await Seen.RunAsync(look, cancellation).ConfigureAwait(false);
        var line = control.Lines.FirstOrDefault(line => line.StartsWith(State, StringComparison.Ordinal));
        var state = line?[State.Length..].Trim();
        return new StepState(state == AtRest, $"pg_controldata says: {state}");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        // After a power failure of the node, the server must start once more to shut down cleanly.
        await EnsureAsync(cancellation).ConfigureAwait(false);
        await Server.StopAsync(Changed, cancellation).ConfigureAwait(false);
    }
}
