using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Runs.Prerequisites;

namespace ZabbixDR.Engine.Runs;

/// <summary>
/// A step that works as a transient unit on its node. The unit continues if the connection breaks, and a resumed run
/// finds it again.
/// </summary>
internal abstract record UnitStep : NodeStep
{
    public required string Run { get; init; }

    /// <summary>The unit, named after the run and the step.</summary>
    protected UnitName WorkUnit => new(Run, Id);

    public override IEnumerable<Prerequisite> Needs() => [new ProgramNeeded(Node!, "root", "systemd-run")];

    public override Task AbandonAsync(CancellationToken cancellation) =>
        NodeUnits.CancelAsync(Changed, WorkUnit, cancellation);

    /// <summary>
    /// Starts the unit if it does not run, and follows it to its end. Its record stays on the node until
    /// <see cref="ForgetAsync"/>.
    /// </summary>
    /// <returns>The final state, and the complete output.</returns>
    /// <exception cref="DrException">Those of <see cref="NodeUnits"/>.</exception>
    protected async Task<(UnitReading End, string Output)> FollowAsync(
        UnitRequest request, CancellationToken cancellation)
    {
        var reading = await NodeUnits.FindAsync(Seen, WorkUnit, cancellation).ConfigureAwait(false);
        if (reading.State is not (UnitState.Absent or UnitState.Running))
        {
            await ForgetAsync(cancellation).ConfigureAwait(false);
        }

        if (reading.State != UnitState.Running)
        {
            await NodeUnits.StartAsync(Changed, request, cancellation).ConfigureAwait(false);
        }

        using var output = new MemoryStream();
        var end = await NodeUnits.FollowAsync(Seen, WorkUnit, 0, output, cancellation).ConfigureAwait(false);
        var text = Encoding.UTF8.GetString(output.GetBuffer(), 0, (int)output.Length);
        return (end, SafeText.Of(text).Trim());
    }

    /// <summary>Removes the unit's record from the node.</summary>
    protected Task ForgetAsync(CancellationToken cancellation) =>
        NodeUnits.ForgetAsync(Changed, WorkUnit, cancellation);
}
