using ZabbixDR.Lab;

namespace ZabbixDR.Benchmarks;

/// <summary>Site A has new, empty hosts, while site B serves.</summary>
internal sealed class SiteReplaced(TwoSiteLab lab) : Disaster(lab)
{
    public override string Name => "site rebuild";

    public override string Command => "Restore-DrSite A";

    public override double Goal => 0.5;

    public override string Section => "host-lost";

    public override IReadOnlyList<string> NewHosts => [.. Lab.Plan.HostOrSite("A").Select(host => host.Name)];

    public override async Task CauseAsync(OperatorShell shell)
    {
        (await shell.TypeAsync("Invoke-DrSwitchback B")).OrThrow();
        await Lab.WaitHealthyAsync();
        await Lab.KillAsync("A");
        (await shell.TypeAsync("Invoke-DrFailover -To B -Fenced A")).OrThrow();
        await Lab.ReplaceAsync("A");
    }

    // The server of site B writes all the time. So it is the rebuilt one that counts, and its standby must stream.
    public override string IsRecovered(DateTimeOffset since) =>
        $"{HasReported("status = 0", since)} AND EXISTS (SELECT FROM pg_stat_replication "
        + $"WHERE state = 'streaming' AND application_name = 'pg-siteA' AND backend_start > '{since:O}')";
}
