namespace ZabbixDR.Engine.Runs;

/// <summary>The user stopped a run. The message describes the current state and the next command.</summary>
public sealed class RunStoppedException : OperationCanceledException
{
    internal RunStoppedException(string message, DrException told, CancellationToken cancellation)
        : base(message, told, cancellation)
    {
    }
}
