using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Observation.Diagnosis;

/// <summary>Adds to a state what runs have left. Journals and control files are read only where they matter.</summary>
internal static class RunDiagnosis
{
    public static async Task<RunLeftovers> ReadAsync(
        DeploymentSession deployment, DeploymentState state, TimeSpan limit, CancellationToken cancellation)
    {
        // A node keeps the journal of every run, and a distant one needs long for them.
        using var deadline = new Deadline(3 * limit, cancellation);
        var (found, late) = await deadline.AskAsync(null, "Reading what earlier runs left behind", ReadNodesAsync)
            .ConfigureAwait(false);
        if (found is null)
        {
            return new RunLeftovers { Failures = [late!] };
        }

        found = await ReadArchiveEnd.AddAsync(deployment, found, state.Backups, limit, cancellation)
            .ConfigureAwait(false);
        var (tried, _) = await deadline
            .AskAsync(null, "Planning how to continue", stop => ReadLeftovers.AddTrialAsync(deployment, found, stop))
            .ConfigureAwait(false);
        return tried ?? found;

        async Task<RunLeftovers> ReadNodesAsync(CancellationToken stop)
        {
            var nodes = deployment.Nodes.All.Where(node => state.Node(node.Name).State == NodeState.Reachable).ToList();
            var read = await ReadLeftovers.LocksAndBlocksAsync(deployment, nodes, stop).ConfigureAwait(false);
            var hasAny = read.Held is not null || read.Blocks.Count > 0;
            read = hasAny ? await ReadLeftovers.AddRunsAsync(deployment, read, stop).ConfigureAwait(false) : read;
            read = state.Etcd.HasQuorum is false ? read.WithoutQuorum() : read;
            return hasAny || state.Primary is null
                ? await ReadServerData.AddAsync(deployment, read, 2 * limit, stop).ConfigureAwait(false)
                : read;
        }
    }

    /// <summary>The disk alone misleads behind a block: it may have half of the data, or have it elsewhere.</summary>
    public static DeploymentState With(DeploymentState state, RunLeftovers found)
    {
        var nodes = state.Nodes.Select(
            node => node with { Services = [.. node.Services.Select(service => Correct(node.Name, service))] });
        return new DeploymentState(state.Readings with { Leftovers = found, Nodes = [.. nodes] });

        ServiceReading Correct(string node, ServiceReading service) => found.BlockOn(node, service.Role) switch
        {
            null when service.Role == NodeRole.Postgres && WaitsForData(state, found, node) =>
                service with { HasData = false, IsConfigured = true },
            null => service,
            { Data.Kind: >= LeftDataKind.HalfRestored } => service with { HasData = false },
            { Data.Kind: LeftDataKind.Moved } => service with { HasData = true },

            // A Patroni that a run has frozen must be replaced, and not be continued.
            _ => service with { Suspended = null },
        };
    }

    // A rebuild has started this Patroni on an empty directory, and the primary that it would copy is gone.
    private static bool WaitsForData(DeploymentState state, RunLeftovers found, string node) =>
        state.Writers.Count == 0
        && state.Server(node).Patroni.Status is { Role: "uninitialized", State: "stopped" }
        && found.Servers.Any(server => server.Name == node && server is { Status: null, Control: (null, null) });
}
