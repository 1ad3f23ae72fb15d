using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Cluster;

/// <summary>
/// Reads Zabbix's HA nodes from the primary's database. Without a primary, it reads them from any server that answers,
/// usually a standby.
/// </summary>
public static class ReadZabbixHaNodes
{
    /// <summary>Reads them.</summary>
    /// <exception cref="DrException">
    /// <c>SeveralPrimaries</c>; <c>NoPrimary</c>, where no server answers; those of the database and of
    /// <see cref="INode"/>.
    /// </exception>
    public static async Task<ZabbixHaReading> RunAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        PrimaryNode primary;
        try
        {
            primary = await FindPrimary.RunAsync(deployment, cancellation).ConfigureAwait(false);
        }
        catch (DrException failure) when (failure.Id == FindPrimary.NoneId
            || failure.Kind is DrErrorKind.Unreachable or DrErrorKind.Timeout or DrErrorKind.Busy)
        {
            return await FromAnyAsync(deployment, failure, cancellation).ConfigureAwait(false);
        }

        var nodes = await ReadAsync(deployment, primary.Node, cancellation).ConfigureAwait(false);
        return new ZabbixHaReading(nodes, null);
    }

    private static async Task<ZabbixHaReading> FromAnyAsync(
        DeploymentSession deployment, DrException noPrimary, CancellationToken cancellation)
    {
        var outcomes = await FirstAnswer.AskAsync(
            deployment.Nodes.With(NodeRole.Postgres),
            (node, token) => ReadAsync(deployment, node, token),
            _ => true,
            TimeSpan.Zero,
            cancellation).ConfigureAwait(false);
        var read = outcomes.FirstOrDefault(outcome => outcome.Value is not null) ?? throw noPrimary;
        var caveat = $"There is no primary. These are the HA nodes in the database on {read.Node.Name}; "
            + $"they may be out of date. {noPrimary.Message}";
        return new ZabbixHaReading(read.Value!, caveat);
    }

    /// <summary>Reads them from the database on one node.</summary>
    internal static Task<IReadOnlyList<ZabbixHaNode>> ReadAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation) =>
        deployment.Postgres.ReadInDatabaseAsync(
            node, session => ZabbixDatabase.ReadHaNodesAsync(session, node.Name, cancellation), cancellation);
}
