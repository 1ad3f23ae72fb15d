namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>No backup has the replication slots. Patroni makes those of its standbys again.</summary>
public static class LostSlots
{
    /// <summary>Warns of the logical slots on the servers that a plan stops, as far as these answer.</summary>
    public static async Task WarnAsync(
        DeploymentSession deployment, DrPlan plan, IProgress<OperationMessage> messages, CancellationToken cancellation)
    {
        var servers = deployment.Nodes.With(NodeRole.Postgres)
            .Where(node => plan.Steps.Any(step => step.Node == node.Name));
        var answers = await Task.WhenAll(servers.Select(
            node => DrException.TryAsync(() => deployment.Postgres.GetLogicalSlotsAsync(node, cancellation))))
            .ConfigureAwait(false);
        if (answers.SelectMany(answer => answer.Value ?? []).Distinct().ToList() is [_, ..] slots)
        {
            messages.Report(new OperationMessage(
                IsWarning: true,
                $"Backups do not include the logical replication slots {string.Join(", ", slots)}. After the recovery, "
                    + "re-create them, and resynchronize their subscribers from scratch."));
        }
    }
}
