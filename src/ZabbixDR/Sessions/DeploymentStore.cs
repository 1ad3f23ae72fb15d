using System.Management.Automation.Runspaces;
using System.Runtime.CompilerServices;
using ZabbixDR.Engine.Deployment;

namespace ZabbixDR.Sessions;

/// <summary>The deployment of each runspace. A static field would share it between runspaces.</summary>
internal static class DeploymentStore
{
    private static readonly ConditionalWeakTable<Runspace, DeploymentSession> s_sessions = [];

    /// <summary>The session of the current runspace, or null.</summary>
    public static DeploymentSession? Current =>
        s_sessions.TryGetValue(Runspace.DefaultRunspace, out var session) ? session : null;

    /// <summary>Sets the session of the current runspace, or removes it with null. Returns the previous one.</summary>
    public static DeploymentSession? Exchange(DeploymentSession? session)
    {
        var previous = Current;
        var runspace = Runspace.DefaultRunspace;
        s_sessions.Remove(runspace);
        runspace.StateChanged -= DisconnectIfClosed;
        if (session is not null)
        {
            s_sessions.Add(runspace, session);
            runspace.StateChanged += DisconnectIfClosed;
        }

        return previous;
    }

    // A parallel block or a thread job ends without Disconnect-DrDeployment, and the threads of its SSH connections
    // keep them alive. Nobody waits for this: a node that is away must not delay the end of a job, or of PowerShell.
    private static void DisconnectIfClosed(object? sender, RunspaceStateEventArgs change)
    {
        if (change.RunspaceStateInfo.State is RunspaceState.Closed or RunspaceState.Broken
            && sender is Runspace runspace && s_sessions.TryGetValue(runspace, out var session)
            && s_sessions.Remove(runspace))
        {
            _ = Task.Run(() => session.DisposeAsync().AsTask());
        }
    }
}
