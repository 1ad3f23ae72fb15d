using System.Text;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Nodes.Processes;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>
/// A node in memory: files, services, and the programs and scripts that runbooks send, each known by what is sent.
/// </summary>
internal sealed class SimulatedNode(DrTopologyNode definition, SimulatedDeployment deployment) : IChangingNode
{
    private int _boots = 1;

    public DrTopologyNode Definition => definition;

    public string Name => definition.Name;

    public SimulatedDeployment Deployment => deployment;

    public SimulatedFiles Files { get; } = new();

    public List<NodeCommand> Commands { get; } = [];

    /// <summary>The services, by name.</summary>
    public Dictionary<string, SimulatedUnit> Units { get; } = [];

    /// <summary>The transient units that run.</summary>
    public Dictionary<string, SimulatedWork> Works { get; } = [];

    /// <summary>Whether its kernel settings cannot be changed, as in a container.</summary>
    public bool IsKernelReadOnly { get; set; }

    /// <summary>Whether the restored firewall refuses new connections of the management host.</summary>
    public bool FirewallLocksOut { get; set; }

    /// <summary>Whether it loses its power just before the login that tests a restored firewall.</summary>
    public bool IsLostAtNewLogin { get; set; }

    public bool IsOff { get; private set; }

    /// <summary>Whether the file system of its data is full. That of the journals is another one.</summary>
    public bool IsDiskFull { get; set; }

    public DrException Silence => DrException.Of(
        DrErrorKind.Unreachable, Name, "Connecting", "nothing answers", "Check it.", id: "NodeUnreachable");

    /// <summary>This boot's id, as the kernel tells it.</summary>
    public string BootId => $"boot-{_boots}";

    public Task<CommandResult> RunAsync(ObservingCommand command, CancellationToken cancellation) =>
        Task.FromResult(Run(command));

    public Task<CommandResult> RunAsync(ChangingCommand command, CancellationToken cancellation) =>
        Task.FromResult(Run(command));

    public Task<CommandResult> RunAsync(ObservingCommand command, Stream destination, CancellationToken cancellation)
    {
        var result = Run(command);
        destination.Write(Encoding.UTF8.GetBytes(result.Output));
        return Task.FromResult(result with { Output = "" });
    }

    public Task<CommandResult> RunAsync(
        ObservingCommand command, Action<string> onLine, CancellationToken cancellation)
    {
        var result = Run(command);
        result.Lines.ToList().ForEach(onLine);
        return Task.FromResult(result with { Output = "" });
    }

    // Only the carry of history is followed line by line. Its script ends with the connection.
    public async Task<CommandResult> RunAsync(
        ChangingCommand command, Action<string> onLine, CancellationToken cancellation)
    {
        try
        {
            deployment.History.Print = onLine;
            var result = Run(command);
            await deployment.History.Running.WaitAsync(cancellation);
            return result;
        }
        finally
        {
            (deployment.History.Print, deployment.Zabbix.OnStop) = (_ => { }, null);
        }
    }

    // There is no load balancer. A step that probes Zabbix's DBHost must go on without an answer.
    public Task<Stream> ConverseAsync(ObservingCommand command, CancellationToken cancellation) =>
        throw (Definition.Roles.Contains(NodeRole.ZabbixServer) && command.Program == "python3"
            ? DrException.Of(DrErrorKind.Remote, Name, "Starting a relay", "it has failed", "Do without it.")
            : new UnknownToSimulationException($"a conversation with {command}"));

    public Task WriteFileAsync(
        string path,
        Stream content,
        long length,
        FileAttributesOnNode attributes,
        TimeSpan timeLimit,
        CancellationToken cancellation) =>
        throw new UnknownToSimulationException("a file that is written past the fence");

    /// <summary>
    /// Starts the node anew: what ran is gone, and what is enabled starts where no fence keeps it off.
    /// </summary>
    public void Restart()
    {
        PowerOff();
        PowerOn();
    }

    public void PowerOff()
    {
        IsOff = true;
        _boots++;
        deployment.Forget(this);
        foreach (var work in Works.Values)
        {
            work.Advance(deployment.Draw(work.Phases.Count));
        }

        Works.Clear();
        Files.Remove("/run");
        foreach (var unit in Units.Values)
        {
            (unit.IsActive, unit.IsFrozen) = (false, false);
        }

        deployment.GoDown(this);
    }

    public void PowerOn()
    {
        IsOff = false;
        SimulatedSystemctl.Reload(this);
        foreach (var unit in Units.Values.Where(
            unit => unit.IsEnabled && (!unit.IsFenced || deployment.Broken == Breakage.FenceOfUnitIgnored)))
        {
            deployment.Start(this, unit, byUs: false);
        }
    }

    private CommandResult Run(NodeCommand command)
    {
        lock (deployment.Life.Gate)
        {
            if (IsOff)
            {
                deployment.Life.Point();
                throw Silence;
            }

            if (command.Use == ChannelUse.NewConnection)
            {
                SimulatedSettings.Connect(this);
            }

            Commands.Add(command);
            deployment.Life.Send(command, late => Arrive(late));
            var result = Arrive(command);
            deployment.Life.Point();
            return result;
        }
    }

    private CommandResult Arrive(NodeCommand command)
    {
        try
        {
            var result = command is ObservingCommand
                ? SimulatedLooks.Run(this, command.Program, [.. command.Arguments], command.Input)
                : SimulatedChanges.Run(this, command.Program, [.. command.Arguments], command.Input);
            return command.AcceptedExitCodes.Contains(result.ExitCode)
                ? result
                : throw NodeErrors.From(Name, command, new ProcessEnd(result.ExitCode, null), result.Error, "zabbixdr");
        }
        finally
        {
            if (command is ChangingCommand)
            {
                deployment.Changed();
            }
        }
    }
}
