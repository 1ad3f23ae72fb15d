using ZabbixDR.Engine.Nodes.Probes;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>A member that does not answer, and that the operator has fenced.</summary>
/// <param name="Name">The member's node, or its name in etcd if the topology has no such node.</param>
/// <param name="Doors">The ports that would answer if its host were on: host and port of SSH, etcd and Patroni.</param>
internal sealed record FencedMember(string Name, IReadOnlyList<string> Doors)
{
    private const int DefaultSshPort = 22;

    /// <summary>Finds the member's ports, from the topology and, if it is known, from etcd's list of members.</summary>
    public static FencedMember Of(DrTopology topology, DrTopologyNode? node, EtcdMember? member)
    {
        var urls = member is null ? [] : member.PeerUrls.Concat(member.ClientUrls).Where(url => url.IsAbsoluteUri);
        var doors = urls.Select(url => Door(url.IdnHost, url.Port)).ToList();
        if (node is not null)
        {
            doors.Add(Door(node.Address, node.SshPort ?? DefaultSshPort));
            doors.Add(Door(node.Address, topology.Etcd!.ClientPort));
            if (topology.Patroni is { } patroni && node.Roles.Contains(NodeRole.Postgres))
            {
                doors.Add(Door(node.Address, patroni.RestPort));
            }
        }

        return new FencedMember(node?.Name ?? member!.Name ?? member.Id, [.. doors.Distinct(StringComparer.Ordinal)]);
    }

    /// <summary>Tries all ports from every other node that answers.</summary>
    /// <returns>
    /// The first member that accepts a connection, and which node reaches which port; null if none does.
    /// </returns>
    /// <exception cref="DrException">
    /// <c>CommandFailed</c> if a node has no bash or no timeout. A node's own failure if none could try the ports.
    /// </exception>
    public static async Task<(string Member, string Seen)?> FindAnswerAsync(
        DeploymentSession deployment, IReadOnlyCollection<FencedMember> members, CancellationToken cancellation)
    {
        var doors = members.SelectMany(member => member.Doors).Distinct(StringComparer.Ordinal).ToList();
        var probe = PortProbe.Command(doors, deployment.Limits()) with { IsSteady = true };
        (string, string)? answer = null;
        var others = deployment.Nodes.All.Where(node => members.All(member => member.Name != node.Name)).ToList();
        var probes = others.ForEachAsync(
            (node, stop) => node.RunAsync(probe, stop), NodeFanOut.DefaultThrottleLimit, cancellation);
        var silent = new List<DrException>();
        await foreach (var outcome in probes.ConfigureAwait(false))
        {
            if (outcome.Failure is { Kind: not (DrErrorKind.Unreachable or DrErrorKind.Timeout) } failure)
            {
                throw failure;
            }

            if (outcome.Failure is not null)
            {
                silent.Add(outcome.Failure);
            }

            if (outcome.Value?.Lines.FirstOrDefault(doors.Contains) is { } open)
            {
                var found = members.First(member => member.Doors.Contains(open));
                answer ??= (found.Name, $"{outcome.Node.Name} reaches {open}");
            }
        }

        return members.Count > 0 && silent.Count > 0 && silent.Count == others.Count
            ? throw silent[0].With("No node could check that the other hosts are off.")
            : answer;
    }

    /// <summary>
    /// Runs the probe of -Fenced on a quiet day. All hosts are on, and sshd penalizes connections without a login. So
    /// each node tries only a port of its own, on which nothing can listen.
    /// </summary>
    public static Task RehearseAsync(
        DeploymentSession deployment, Func<string, bool> isAsked, CancellationToken cancellation)
    {
        var others = deployment.Nodes.All.Select(node => node.Name).Where(name => !isAsked(name)).Append("");
        FencedMember[] members = [.. others.Select(name => new FencedMember(name, ["127.0.0.1:0"]))];
        return FindAnswerAsync(deployment, members, cancellation);
    }

    private static string Door(string host, int port) => string.Create(CultureInfo.InvariantCulture, $"{host}:{port}");
}
