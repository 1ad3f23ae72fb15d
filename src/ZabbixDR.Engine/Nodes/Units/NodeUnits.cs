using ZabbixDR.Engine.Nodes.Streams;

namespace ZabbixDR.Engine.Nodes.Units;

/// <summary>
/// Runs long work on a node as a transient systemd unit. The unit continues after our connection or our process ends.
/// It is found again by its name, and cancelling ends all of its processes. Every member also throws the errors of
/// <see cref="INode"/>.
/// </summary>
public static class NodeUnits
{
    // systemctl: the unit is not loaded. It ended between the check and the stop.
    private const int UnitGone = 5;

    /// <summary>
    /// Starts a unit and returns when its program runs. If the connection breaks meanwhile, the error is
    /// <c>ConnectionLost</c>, and <see cref="FindAsync"/> shows whether the unit started. A second start with the same
    /// name is always refused.
    /// </summary>
    /// <param name="request">The work.</param>
    /// <param name="cancellation">Ends the wait. The unit may have started by then.</param>
    /// <exception cref="DrException">
    /// <c>UnitExists</c>: a unit with this name runs or has ended. <c>UnitNotStarted</c>.
    /// </exception>
    public static async Task StartAsync(IChangingNode node, UnitRequest request, CancellationToken cancellation)
    {
        try
        {
            var result = await node.RunAsync(UnitStart.Command(request), cancellation).ConfigureAwait(false);
            if (result.ExitCode == UnitStart.NameTaken)
            {
                var existing = await UnitReader.ReadAsync(node, request.Name, cancellation).ConfigureAwait(false);
                throw UnitErrors.UnitExists(node.Name, existing);
            }
        }
        catch (DrException failure) when (failure.Kind == DrErrorKind.Remote)
        {
            throw UnitErrors.UnitNotStarted(node.Name, request, failure);
        }
    }

    /// <summary>Finds a unit by its name and reads its state.</summary>
    /// <param name="name">The unit's name.</param>
    /// <exception cref="DrException"><c>UnitUnreadable</c>.</exception>
    public static Task<UnitReading> FindAsync(INode node, UnitName name, CancellationToken cancellation) =>
        UnitReader.ReadAsync(node, name, cancellation);

    /// <summary>Copies the unit's output (standard output and error, in their order) until the unit ends.</summary>
    /// <param name="name">The unit's name.</param>
    /// <param name="offset">The number of bytes that the caller already has.</param>
    /// <param name="destination">
    /// The stream for the output. After an error it contains everything from the offset up to some byte, and the next
    /// call can continue there.
    /// </param>
    /// <param name="cancellation">Ends the copying. The unit continues.</param>
    /// <returns>The state of the ended unit.</returns>
    /// <exception cref="DrException"><c>UnitUnreadable</c>.</exception>
    public static Task<UnitReading> FollowAsync(
        INode node, UnitName name, long offset, Stream destination, CancellationToken cancellation) =>
        UnitOutput.FollowAsync(node, name, offset, destination, cancellation);

    /// <summary>Passes on each line of the unit's output so far, which is a log of any length.</summary>
    internal static async Task ReadLogAsync(
        INode node, UnitName name, Action<string> onLine, CancellationToken cancellation)
    {
        using var lines = new LineStream(onLine, tooLong: null);
        await UnitOutput.CopyAsync(node, name, 0, lines, cancellation).ConfigureAwait(false);
        lines.End();
    }

    /// <summary>The unit's output so far (standard output and error, in their order). It is held in memory.</summary>
    public static async Task<string> OutputAsync(INode node, UnitName name, CancellationToken cancellation)
    {
        using var output = new MemoryStream();
        await UnitOutput.CopyAsync(node, name, 0, output, cancellation).ConfigureAwait(false);
        return SafeText.Of(Encoding.UTF8.GetString(output.GetBuffer(), 0, (int)output.Length));
    }

    /// <summary>
    /// Ends a unit: TERM to each of its processes, and KILL to the remaining ones after
    /// <see cref="UnitRequest.StopGrace"/>. Returns when systemd has done so. A unit that has ended already does not
    /// change.
    /// </summary>
    /// <param name="name">The unit's name.</param>
    /// <param name="cancellation">Ends the wait. systemd still ends the unit.</param>
    /// <returns>The state of the ended unit.</returns>
    /// <exception cref="DrException"><c>UnitUnreadable</c>.</exception>
    public static async Task<UnitReading> CancelAsync(IChangingNode node, UnitName name, CancellationToken cancellation)
    {
        if (await UnitReader.IsActiveAsync(node, name, cancellation).ConfigureAwait(false))
        {
            // --no-block: the stop may take long, and a broken connection must not affect it.
            var stop = new ChangingCommand("systemctl", "stop", "--no-block", "--", name.Service)
            {
                User = "root",
                AcceptedExitCodes = [0, UnitGone],
            };
            await node.RunAsync(stop, cancellation).ConfigureAwait(false);
        }

        return await UnitOutput.WaitAsync(node, name, cancellation).ConfigureAwait(false);
    }

    /// <summary>Waits until a unit has ended.</summary>
    /// <param name="name">The unit's name.</param>
    /// <param name="cancellation">Ends the wait. The unit continues.</param>
    /// <returns>The state of the ended unit.</returns>
    /// <exception cref="DrException"><c>UnitUnreadable</c>.</exception>
    public static Task<UnitReading> EndedAsync(INode node, UnitName name, CancellationToken cancellation) =>
        UnitOutput.WaitAsync(node, name, cancellation);

    /// <summary>
    /// Removes the output and result of an ended unit from the node. Its name can then be used again.
    /// </summary>
    /// <param name="name">The unit's name.</param>
    /// <exception cref="DrException"><c>UnitStillRuns</c>.</exception>
    public static async Task ForgetAsync(IChangingNode node, UnitName name, CancellationToken cancellation)
    {
        if (await UnitReader.IsActiveAsync(node, name, cancellation).ConfigureAwait(false))
        {
            throw UnitErrors.UnitStillRuns(node.Name, name);
        }

        await node.RunAsync(UnitForget.Command(name), cancellation).ConfigureAwait(false);
    }
}
