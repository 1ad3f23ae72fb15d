using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Status;

/// <summary>Why a service does not work, in its own words or as measured, and what cures that.</summary>
internal static class Causes
{
    /// <summary>All that is known against the service of a role on a node; null if nothing is.</summary>
    public static string? Of(DeploymentState state, string node, NodeRole role)
    {
        var service = state.Node(node).Service(role);
        var own = service is null ? null : Of(node, service);

        // A service that is down refuses every request. That adds nothing to its own error.
        var isDown = service is { ActiveState: not "active" };
        var request = isDown ? null : RequestFailure(state, node, role)?.Finding;
        return Join(OfDisk(state, node), service?.CertificateFault, request, own);
    }

    /// <summary>The causes on all nodes of a role that answer; null if none is known.</summary>
    public static string? OfAll(DeploymentState state, NodeRole role) => Join(
    [
        .. state.Nodes.Where(node => node.Node.Roles.Contains(role) && node.State == NodeState.Reachable)
            .Select(node => Of(state, node.Name, role)),
    ]);

    public static string? Of(string node, ServiceReading service) => service switch
    {
        { Suspended: { } process } => $"the process {process} of {service.Unit} on {node} is suspended by a signal",
        { ActiveState: "deactivating", IsLooping: false } => $"{service.Unit} on {node} is stopping",
        { ActiveState: "inactive", Error.Value: not { IsSpecific: true } } => $"{service.Unit} on {node} is stopped",
        { Error.Value: { } error } => $"{service.Unit} on {node} logs: {error.Line}",
        { EarlierError: { } error } => $"{service.Unit} on {node} logged earlier: {error.Line}",
        { ActiveState: "failed" } => $"{service.Unit} on {node} has failed",
        { IsLooping: true } => $"{service.Unit} on {node} is in a restart loop, with {service.Restarts} restarts",
        _ => service.Error.Unknown?.Finding,
    };

    /// <summary>The full file system of a node, and what fills it; null if none is full.</summary>
    public static string? OfDisk(DeploymentState state, string node)
    {
        if (NodeDisks.FindFull(state, node) is not { } disk)
        {
            return null;
        }

        var facts = NodeDisks.HoldsWal(disk) ? state.Servers.First(one => one.Name == node).Facts.Value : null;
        return Join(
            $"the disk of {node} is full: {NodeDisks.Describe(disk)}",
            NodeDisks.FindRetainingSlot(facts, disk)?.ToString(),
            facts?.Archiver is { WaitingCount: > 1 } archiver
                ? $"{ByteSize.ToText(archiver.WaitingBytes)} of WAL is waiting to be archived"
                : null,
            NodeDisks.FindUnmounted(state, node, disk) is { } repository
                ? $"repository {repository.Number} is not mounted there, so WAL is not archived"
                : null,
            state.Node(node).KeptData is [_, ..] kept ? $"recoveries have kept {string.Join(", ", kept)}" : null);
    }

    /// <summary>Why this machine's own request to a service failed; null if it did not.</summary>
    public static DrException? RequestFailure(DeploymentState state, string node, NodeRole role) => role switch
    {
        NodeRole.Etcd => state.Readings.Etcd.FirstOrDefault(one => one.Name == node)?.Members.Unknown,
        NodeRole.Postgres when state.Servers.FirstOrDefault(one => one.Name == node) is { } server =>
            server.Patroni.Status is null ? server.Patroni.Failure : server.Facts.Unknown,
        _ => null,
    };

    /// <summary>What a person does about a cause that needs no rebuild; null if none such is known.</summary>
    public static string? RemedyOf(DeploymentState state, string node, NodeRole role)
    {
        var error = state.Node(node).Service(role)?.Error.Value;
        return NodeDisks.FindFull(state, node) is not null
            ? RemedyOf(FaultKind.DiskFull, node)
            : ZabbixServerLog.RemedyFor(error?.Start) ?? RemedyOf(error?.Kind, node);
    }

    public static string? RemedyOf(FaultKind? kind, string node) => kind switch
    {
        FaultKind.DiskFull => $"Free disk space on {node}, or enlarge its file system. Never delete files in pg_wal.",
        FaultKind.Certificate => "Renew or correct the certificate that the error names.",
        FaultKind.LoginRefused => $"Fix the failed login: the password in the configuration on {node} must be "
            + "that of the user, and the server's access rules must admit this host.",
        FaultKind.Passphrase => $"Set the repository's passphrase (repoN-cipher-pass) for pgBackRest on {node}.",
        FaultKind.Program => $"Install the missing program or library on {node}, in the version that was in use.",
        FaultKind.FileAccess => $"Correct the owner and the mode of the path that the error names on {node}, and check "
            + "that its file system is writable. A PostgreSQL data directory needs mode 0700 or 0750.",
        FaultKind.PortInUse => $"Stop the other process that listens on this port: ss -ltnp on {node} shows it.",
        FaultKind.LockFile => $"Make sure that no PostgreSQL process is running on {node}. Then delete the lock file "
            + "that the error names.",
        FaultKind.LimitReached => "Raise the limit that the error names, or stop the processes that exhaust it.",
        FaultKind.Configuration => $"Correct the configuration on {node}: the error shows where.",
        _ => null,
    };

    public static string? Join(params string?[] causes) =>
        string.Join("; ", causes.OfType<string>().Distinct()) is { Length: > 0 } text ? text : null;
}
