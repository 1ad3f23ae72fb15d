using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Recovery.Copy.Drill;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>
/// Each PostgreSQL node can recover beside the running service. Where it cannot, the service is down for the whole
/// restore. After the loss of a site, the node of the other site needs the space too.
/// </summary>
internal sealed class ServersReplaceable : ICheck
{
    public string Id => "recovery.data-directory";

    public string Title => "Every PostgreSQL node can recover side by side with the running service";

    public string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation)
    {
        var content = await context.BackupsAsync(cancellation).ConfigureAwait(false);
        var needed = content.Backups.Count == 0
            ? 0
            : RoomToRecover.Of(content.Backups.MaxBy(set => set.StoppedAt)!);
        var expected = $"disk space for {ByteSize.ToText(needed)} beside a data directory that can be renamed";
        return await Task.WhenAll(context.Servers.Select(JudgeAsync)).ConfigureAwait(false);

        async Task<DrCheck> JudgeAsync(INode node)
        {
            var check = await PlanRefusals.JudgeAsync(node.Name, expected, () => ReadAsync(node)).ConfigureAwait(false);
            if (check.Status != CheckStatus.Fail)
            {
                return check;
            }

            var (drill, _) = await DrException.TryAsync(() => ReadDrillAsync(node)).ConfigureAwait(false);
            var time = drill?.Estimated is { } estimated ? $", about {Ages.Text(estimated)} by the last drill" : "";
            return check with
            {
                Status = CheckStatus.Warn,
                Finding = $"{check.Finding}. A recovery here needs -InPlace: the service is then down for the whole "
                    + $"restore{time}",
            };
        }

        async Task<ProvenRestore> ReadDrillAsync(INode node) =>
            (await ProvenRestore.ReadAsync(context.Deployment, node, cancellation).ConfigureAwait(false))!;

        async Task<string> ReadAsync(INode node)
        {
            var server = await ServerToRecover.LookAsync(context.Deployment, node, "readiness", cancellation)
                .ConfigureAwait(false);
            await server.RequireReplaceableAsync(needed, cancellation).ConfigureAwait(false);
            return server.DataDirectory;
        }
    }
}
