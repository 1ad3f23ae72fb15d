using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Recovery.Copy.Drill;

namespace ZabbixDR.Engine.Recovery.Copy;

/// <summary>A recovered copy of the database beside the service, for as long as some work reads from it.</summary>
/// <param name="deployment">The deployment.</param>
/// <param name="drill">The drill that makes the copy. Its request keeps the instance.</param>
internal sealed class TemporaryCopy(DeploymentSession deployment, RunDrill drill)
{
    /// <summary>
    /// Runs the drill, lets other work read from the kept instance, and removes it, however that ends.
    /// </summary>
    /// <param name="permit">The user's confirmation.</param>
    /// <param name="work">The work.</param>
    /// <param name="progress">Receives the progress.</param>
    /// <param name="messages">Receives the messages of pgBackRest.</param>
    /// <param name="cancellation">Ends all of it.</param>
    /// <exception cref="DrException">
    /// <c>RestoreDrillFailed</c>, and those of <see cref="RunDrill.RunAsync"/>.
    /// </exception>
    public async Task<(PgRestoreDrill Drill, T Result)> UseAsync<T>(
        ChangePermit permit,
        Func<DatabaseCopy, Task<T>> work,
        IProgress<OperationProgress>? progress,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        try
        {
            var result = await drill.RunAsync(permit, progress, messages, cancellation).ConfigureAwait(false);
            if (!result.Passed)
            {
                throw RunDrill.RestoreDrillFailed(result);
            }

            var node = await deployment.Nodes.ChangingAsync(drill.Node, permit, cancellation).ConfigureAwait(false);
            var server = drill.Script.Reached(deployment.Topology.Postgres!);
            var copy = new DatabaseCopy(node, server, drill.Script.Place.BinDirectory, drill.Script.Request.TimeLimit);
            return (result, await work(copy).ConfigureAwait(false));
        }
        finally
        {
            await EndAsync(permit, messages).ConfigureAwait(false);
        }
    }

    // It does not throw: the instance also ends at its time limit.
    private async Task EndAsync(ChangePermit permit, IProgress<OperationMessage>? messages)
    {
        try
        {
            var node = await deployment.Nodes.ChangingAsync(drill.Node, permit, CancellationToken.None)
                .ConfigureAwait(false);
            await drill.EndAsync(node).ConfigureAwait(false);
        }
        catch (DrException failure)
        {
            var warning = $"The copy on {drill.Node.Name} could not be stopped. It ends by itself after "
                + $"{drill.Script.Request.TimeLimit}. To stop it now, run there: {drill.Script.EndCommand}. ";
            messages?.Report(new OperationMessage(IsWarning: true, warning + failure.Message));
        }
    }
}
