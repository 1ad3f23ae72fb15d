using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Recovery.Copy.Drill;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Copy;

/// <summary>Runs one <see cref="CopyPlan"/> on its node, and removes the copy.</summary>
internal sealed class RunCopy(DeploymentSession deployment, CopyRequest request, CopyPlan plan, Operation operation)
{
    private readonly CopyOutput _output = new(operation.Progress, operation.Messages);

    private INode Node => plan.Unit.Place.Node;

    /// <returns>The number of stops that the work has had, and what failed at the next one.</returns>
    /// <exception cref="DrException"><c>RestoreDrillFailed</c>, if another kind of copy would fail too.</exception>
    public async Task<(int Read, string? Failure)> RunAsync(
        CopyReader reader, Func<RecoveredCopy, Task> work, CancellationToken cancellation)
    {
        var node = await deployment.Nodes.UntrackedAsync(Node, operation.Permit, cancellation).ConfigureAwait(false);
        try
        {
            await StartAsync(node, reader, cancellation).ConfigureAwait(false);
            var end = await plan.Unit.FollowAsync(node, _output, cancellation).ConfigureAwait(false);
            RequireRecovered(end);
            if (_output.StopsRead > 0)
            {
                var database = new DatabaseCopy(
                    node, plan.Server(deployment).Reached, plan.Unit.Place.BinDirectory, request.TimeLimit);
                await work(new(plan, [.. plan.Stops.Take(_output.StopsRead)], database, _output.Log.LastTransactionAt))
                    .ConfigureAwait(false);
            }

            var failure = $"{_output.TextOf(CopyOutput.Read)}. {_output.Panic ?? _output.Log.Fatal}".TrimEnd(' ', '.');
            return (_output.StopsRead, _output.StopsRead < plan.Stops.Count ? failure : null);
        }
        catch (DrException failure)
            when (plan.Stops[0].Scripts.Count == 0 && plan.LeftOut.MayExplain(failure.ProgramError))
        {
            // The work changes the promoted copy, and an event trigger may log that in a table that was left out.
            return (0, failure.ProgramError.TrimEnd());
        }
        finally
        {
            await EndAsync(node).ConfigureAwait(false);
        }
    }

    /// <summary>The error for a copy that cannot be made. Scripts know it by the id of a failed drill.</summary>
    /// <param name="output">What pgBackRest, PostgreSQL or psql has reported.</param>
    public DrException Failed(string output) => output.Contains(ZabbixContent.MissingCode, StringComparison.Ordinal)
        ? ZabbixContent.ZabbixTablesMissing(Node, deployment.Topology.Postgres!.Database)
        : Failed(output, RunDrill.RemedyFor(output)).OfProgram(output).CausedBy(_output.Log.Cause);

    private DrException Failed(string finding, string remedy) => DrException.Of(
        DrErrorKind.InvalidData, Node.Name, $"Recovering a copy of {plan.Path.Set.Label} to {plan.Stops[0].Target}",
        finding, remedy, id: nameof(RunDrill.RestoreDrillFailed));

    // The lock is held only during the start: a copy must not delay a real recovery.
    private async Task StartAsync(IChangingNode node, CopyReader reader, CancellationToken cancellation)
    {
        var shared = await SharedNode.OfAsync(node, cancellation).ConfigureAwait(false);
        var prepared = await shared.RunAsync(plan.Unit.Prepare(deployment), cancellation).ConfigureAwait(false);
        operation.Warn(prepared.Lines);
        await plan.Unit.WriteAsync(deployment, node, plan.Files(reader), cancellation).ConfigureAwait(false);
        await NodeUnits.StartAsync(shared, plan.ToUnit(deployment, request), cancellation).ConfigureAwait(false);
    }

    private void RequireRecovered(UnitReading end)
    {
        if (_output.ReserveReached is not null || _output.DiskFull is not null)
        {
            throw Failed(
                $"the file system of {plan.Unit.Place.Directory} has too little free space left",
                "Free disk space, or choose another location with -Node and -Directory.");
        }

        if (end.State == UnitState.TimedOut)
        {
            throw Failed("it exceeded its time limit", "Give it more time with -Timeout.");
        }

        if (!_output.IsKept)
        {
            var failure = Failed(_output.RestoreError ?? _output.Log.Unreadable?.ToString()
                ?? $"its unit has ended ({end.State}). {_output.LogTail}");
            throw plan.LeftOut.Files.Count > 0 ? failure.With("To include all tables, add -FullCopy.") : failure;
        }

        if (!plan.IsStandby && _output.StopsRead > 0 && !_output.Log.HasReached(plan.Stops[0].Target))
        {
            var stop = _output.Log.Stop ?? "at the end of the archived WAL";
            throw Failed($"it stopped {stop}, not at the target", RunDrill.RemedyFor(""));
        }
    }

    // It does not throw: the unit also ends at its time limit.
    private async Task EndAsync(IChangingNode node)
    {
        try
        {
            await plan.Unit.EndAsync(node).ConfigureAwait(false);
        }
        catch (DrException failure)
        {
            operation.Warn($"The copy on {Node.Name} could not be stopped. It stops by itself after "
                + $"{request.TimeLimit}. To stop it now, run on that node: {plan.Unit.EndCommand}. {failure.Message}");
        }
    }
}
