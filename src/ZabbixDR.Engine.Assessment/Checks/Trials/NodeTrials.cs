namespace ZabbixDR.Engine.Checks.Trials;

/// <summary>Runs trials on many nodes. A node that fails or is down costs no other node its result.</summary>
internal static class NodeTrials
{
    /// <summary>What the trials need of the state. They must not wait for a repository that hangs.</summary>
    public const StateParts Parts = StateParts.Nodes | StateParts.Etcd | StateParts.ServerDetails;

    /// <summary>Reads something of each node, in parallel.</summary>
    public static Task<NodeFact<T>[]> OnEachAsync<T>(
        DeploymentState state, IEnumerable<INode> nodes, string service, Func<INode, Task<T>> read)
        where T : class => Task.WhenAll(nodes.Select(async node =>
    {
        var reading = state.Node(node.Name);
        Fact<T> fact = reading.State == NodeState.Reachable
            ? await DrException.TryAsync(() => read(node)).ConfigureAwait(false)
            : (null, NodeNotExamined(reading));
        return new NodeFact<T>(node.Name, service, fact);
    }));

    /// <summary>Joins lists that are read in parallel.</summary>
    public static async Task<T[]> AllAsync<T>(params Task<T[]>[] parts) =>
        [.. (await Task.WhenAll(parts).ConfigureAwait(false)).SelectMany(part => part)];

    /// <summary>The nodes with the pooler of the topology.</summary>
    public static IReadOnlyList<INode> Poolers(DeploymentSession deployment) =>
        deployment.Topology.Pooler is null ? [] : deployment.Nodes.With(NodeRole.Postgres);

    /// <summary>The nodes with Patroni.</summary>
    public static IReadOnlyList<INode> Patronis(DeploymentSession deployment) =>
        deployment.Topology.Patroni is null ? [] : deployment.Nodes.With(NodeRole.Postgres);

    /// <summary>The nodes on which systemd itself starts PostgreSQL.</summary>
    public static IReadOnlyList<INode> SingleServers(DeploymentSession deployment) =>
        deployment.Layout.HasPatroni ? [] : deployment.Nodes.With(NodeRole.Postgres);

    /// <summary>The nodes with pgBackRest.</summary>
    public static IReadOnlyList<INode> PgBackRests(DeploymentSession deployment) =>
        deployment.Topology.PgBackRest is null ? [] : RepositoryHost.AllWithPgBackRest(deployment);

    /// <summary>Why the unit of a role cannot answer; null if nothing is known against it.</summary>
    public static NotTried? WhyDown(DeploymentState state, string node, NodeRole role)
    {
        if (!state.Answers(node))
        {
            return NotTried.Silent(node);
        }

        return state.Node(node).Service(role) is { IsStopped: true } unit ? $"{unit.Unit} is stopped on {node}" : null;
    }

    /// <summary>Why a PostgreSQL server cannot answer; null if nothing is known against it.</summary>
    public static NotTried? WhyDown(DeploymentState state, ServerReading server) => server.Facts.Unknown?.Id switch
    {
        PostgresErrors.NotRunningId => $"PostgreSQL is not running on {server.Name}",
        PostgresErrors.NotAcceptingId => $"PostgreSQL is not accepting connections on {server.Name}",
        _ => state.Answers(server.Name) ? null : NotTried.Silent(server.Name),
    };

    /// <summary>The address of a server for other hosts, as Patroni publishes it.</summary>
    public static DatabaseAddress AddressOf(DeploymentState state, ServerReading server)
    {
        var (member, node) = (state.MemberOf(server), server.Node);
        var host = member?.Host ?? (node.IsLocal ? state.Node(node.Name).HostName ?? node.Name : node.Address);
        return new DatabaseAddress(host, member?.Port ?? state.Topology.Postgres!.Port);
    }

    /// <summary>
    /// The address of a server for its own host; null if it has no TCP port. The packages let a single server listen
    /// only on localhost.
    /// </summary>
    public static DatabaseAddress? OwnAddressOf(DeploymentState state, ServerReading server)
    {
        var address = AddressOf(state, server);
        if (state.Topology.Layout().HasPatroni || server.Listeners.Value is not { } ports
            || ports.Contains((address.Port, true)))
        {
            return address;
        }

        return ports.Contains((address.Port, false)) ? address with { Address = "localhost" } : null;
    }

    /// <error>A check needs a node on which the module cannot log in.</error>
    private static DrException NodeNotExamined(NodeReading node) => DrException.Of(
        DrErrorKind.Unreachable, node.Name, "Logging in", node.Reason ?? "there is no answer", "See Get-DrNode.")
        .CausedBy(new ErrorCause.NoSshLogin(node.State == NodeState.Unreachable));
}
