namespace ZabbixDR.Engine.Nodes.Units;

/// <summary>The state of a unit on a node.</summary>
/// <param name="Name">The unit's name.</param>
public sealed record UnitReading(UnitName Name, UnitState State)
{
    /// <summary>
    /// The program's exit code; null if it did not exit (yet). Codes from 200 to 243 come from systemd, such as 203 for
    /// a program that cannot be run.
    /// </summary>
    public int? ExitCode { get; init; }

    /// <summary>The signal that ended the program, without SIG; null if there was none.</summary>
    public string? Signal { get; init; }

    /// <summary>
    /// When the start was requested, by the node's clock, in whole seconds; null if the unit is absent.
    /// </summary>
    public DateTimeOffset? Started { get; init; }

    /// <summary>When the result was written, by the node's clock, in whole seconds; null if there is none.</summary>
    public DateTimeOffset? Ended { get; init; }

    /// <summary>True if the node has restarted since the start, which explains the lost unit.</summary>
    public bool NodeRestarted { get; init; }

    /// <summary>True if the program exited by itself, with code 0.</summary>
    public bool Succeeded => State == UnitState.Exited && ExitCode == 0;
}
