using ZabbixDR.Lab;

namespace ZabbixDR.Benchmarks;

/// <summary>All hosts are new and empty. The repository and the management host are left.</summary>
internal sealed class EverythingLost(TwoSiteLab lab) : Disaster(lab)
{
    public override string Name => "cluster rebuild";

    public override string Command => "Restore-DrCluster pg-siteA";

    public override string Section => "everything-lost";

    public override IReadOnlyList<string> NewHosts => [.. Lab.Hosts.Select(host => host.Name)];

    public override bool StopsWrites => true;

    public override async Task CauseAsync(OperatorShell shell)
    {
        await RunPgBackRestAsync(await Lab.LeaderAsync(), "check");
        await Task.WhenAll(Lab.Plan.Sites.Select(site => Lab.KillAsync(site)));
        foreach (var site in Lab.Plan.Sites)
        {
            await Lab.ReplaceAsync(site);
        }
    }
}
