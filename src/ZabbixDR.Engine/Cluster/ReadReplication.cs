namespace ZabbixDR.Engine.Cluster;

/// <summary>Reads the state of replication from the primary and from each standby.</summary>
public static class ReadReplication
{
    /// <summary>
    /// Gives a record for each standby, for each unused slot, and for each node of the topology that does not
    /// replicate.
    /// </summary>
    /// <exception cref="DrException">
    /// Those of <see cref="FindPrimary"/>, of the primary's PostgreSQL and of <see cref="INode"/>.
    /// </exception>
    public static async Task<IReadOnlyList<PgStandby>> RunAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        var primary = await FindPrimary.RunAsync(deployment, cancellation).ConfigureAwait(false);
        var others = deployment.Patroni.Nodes.Where(node => node.Name != primary.Node.Name).ToList();
        var asked = Task.WhenAll(others.Select(
            node => DrException.TryAsync(() => ReceiverAsync(deployment, node, cancellation))));
        var connected = await deployment.Postgres.GetStandbysAsync(primary.Node, primary.Timeline, cancellation)
            .ConfigureAwait(false);
        var standbys = connected
            .Select(standby => standby with { Node = others.Find(node => IsOf(standby, node))?.Name }).ToList();
        foreach (var (node, (receiver, failure)) in others.Zip(await asked.ConfigureAwait(false)))
        {
            var index = IndexOf(standbys, node);
            if (index < 0)
            {
                index = standbys.Count;
                standbys.Add(new PgStandby
                {
                    Name = node.Name,
                    Node = node.Name,
                    Primary = primary.Node.Name,
                    Timeline = primary.Timeline,
                });
            }

            var notConnected = standbys[index].State is null ? "The primary has no connection from it." : null;
            standbys[index] = standbys[index] with
            {
                Receiver = receiver?.Receiver,
                Reason = failure?.Message ?? notConnected,
            };
        }

        return standbys;
    }

    // A node may have several records: its stream counts before a slot or a backup.
    private static int IndexOf(List<PgStandby> standbys, INode node)
    {
        var stream = standbys.FindIndex(
            standby => standby.Node == node.Name && standby.State is not null and not PgReplicationState.Backup);
        return stream < 0 ? standbys.FindIndex(standby => standby.Node == node.Name) : stream;
    }

    private static async Task<ReceiverAnswer> ReceiverAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation) =>
        new(await deployment.Postgres.GetReceiverAsync(node, cancellation).ConfigureAwait(false));

    // Patroni's members connect with their name. Their slots have the name in lower case (patroni/dcs/__init__.py,
    // slot_name_from_member_name).
    private static bool IsOf(PgStandby standby, INode node) =>
        standby.Address == node.Definition.Address || standby.Name == node.Name
        || (standby.State is null && standby.Slot == node.Name.ToLowerInvariant().Replace('-', '_').Replace('.', '_'));

    private sealed record ReceiverAnswer(PgWalReceiver? Receiver);

    /// <summary>The error for a name that no standby has.</summary>
    /// <error>No standby and no PostgreSQL node has this name.</error>
    public static DrException StandbyUnknown(string name) => DrException.Of(
        DrErrorKind.NotFound,
        null,
        $"Looking for the standby {name}",
        "no standby and no PostgreSQL node of the topology has that name",
        "Get-PgReplicationStatus lists the standbys.");
}
