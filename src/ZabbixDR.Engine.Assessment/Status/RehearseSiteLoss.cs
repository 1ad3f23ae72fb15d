using ZabbixDR.Engine.Recovery.Copy.Drill;
using ZabbixDR.Engine.Recovery.Failover;
using ZabbixDR.Engine.Recovery.Steps.Hooks;

namespace ZabbixDR.Engine.Status;

/// <summary>
/// Rehearses the loss of a site while the service runs: computes what would happen, plans the failover, looks for the
/// hooks, and restores the newest backup at another site.
/// </summary>
/// <checks commands="Invoke-DrDrill">
/// <check id="drill.survival">The service would survive the loss of the site without an operator.</check>
/// <check id="drill.plan">The failover can be planned.</check>
/// <check id="drill.hook-fence">The program of hooks.fence is on the management host.</check>
/// <check id="drill.hook-dnsupdate">The program of hooks.dnsUpdate is on the management host.</check>
/// <check id="drill.hook-notify">The program of hooks.notify is on the management host.</check>
/// </checks>
public sealed class RehearseSiteLoss
{
    // Longer than for a look in an emergency: the sites are there, and a slow answer must not fail the rehearsal.
    private static readonly TimeSpan s_answers = TimeSpan.FromSeconds(30);
    private readonly string _site;
    private readonly TimeSpan? _outage;
    private readonly DrPlan? _plan;
    private readonly IReadOnlyList<DrCheck> _checks;
    private readonly RunDrill _restore;

    private RehearseSiteLoss(
        string site, TimeSpan? outage, DrPlan? plan, IReadOnlyList<DrCheck> checks, RunDrill restore)
    {
        _site = site;
        _outage = outage;
        _plan = plan;
        _checks = checks;
        _restore = restore;
    }

    /// <summary>The node on which the backup is restored.</summary>
    public INode Node => _restore.Node;

    /// <summary>The question before the restore, which is all that changes something.</summary>
    public UserQuestion Question => _restore.Question;

    /// <summary>Does everything but the restore. Changes nothing.</summary>
    /// <param name="site">The site; null for that of the primary.</param>
    /// <param name="node">The node for the restore; null for the first suitable one at another site.</param>
    /// <exception cref="DrException">
    /// <c>SiteUnknown</c>, <c>BackupsLostToo</c>, and those of <see cref="RunDrill.PrepareAsync"/>.
    /// </exception>
    public static async Task<RehearseSiteLoss> PrepareAsync(
        DeploymentSession deployment, string? site, string? node, CancellationToken cancellation)
    {
        var state = await ReadDeployment.RunAsync(deployment, s_answers, cancellation).ConfigureAwait(false);
        var lost = SiteOf(deployment.Topology, site, state.Primary?.Name);
        var evidence = await PredictSurvival.EvidenceAsync(deployment, state, cancellation).ConfigureAwait(false);
        var survival = PredictSurvival.Of(state, evidence).First(one => one.Id == $"site.{lost}");
        var checks = new List<DrCheck> { Judge(survival) };
        DrPlan? plan = null;
        if (survival is { Outage: null, Status: not CheckStatus.Error })
        {
            (plan, var failure) = await DrException
                .TryAsync(() => AssumedFailover.MakeAsync(deployment, state, lost, cancellation)).ConfigureAwait(false);
            checks.Add(Judge(plan, failure));
        }

        var hooks = await RunHook.FindProgramsAsync(deployment.Topology.Hooks, cancellation).ConfigureAwait(false);
        checks.AddRange(hooks.Select(Judge));
        var request = new DrillRequest
        {
            Target = RecoveryTarget.Latest,
            Repository = RepositoryLeft(deployment.Topology, lost),
            Node = node,
            WithoutSite = lost,
        };
        var restore = await RunDrill.PrepareAsync(deployment, request, cancellation).ConfigureAwait(false);
        return new RehearseSiteLoss(lost, survival.Outage ?? plan?.Expected, plan, checks, restore);
    }

    /// <summary>Restores the newest backup, and returns the result of the whole rehearsal.</summary>
    /// <inheritdoc cref="RunDrill.RunAsync"/>
    public async Task<DrDrill> RunAsync(
        ChangePermit permit,
        IProgress<OperationProgress>? progress,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        var clock = ElapsedTimer.StartNew();
        var restore = await _restore.RunAsync(permit, progress, messages, cancellation).ConfigureAwait(false);
        return new DrDrill
        {
            Site = _site,
            StartedAt = restore.StartedAt,
            Elapsed = clock.Elapsed,
            Outage = _outage,
            Checks = [.. _checks, .. restore.Checks],
            Plan = _plan,
            Restore = restore,
        };
    }

    /// <summary>The error for a rehearsal that did not pass.</summary>
    /// <error>A part of the site-loss drill failed.</error>
    public static DrException DrillFailed(DrDrill drill)
    {
        var failed = drill.Checks.Where(check => check.Status is CheckStatus.Fail or CheckStatus.Error);
        return DrException.Of(
            DrErrorKind.InvalidData,
            null,
            $"Rehearsing the loss of site {drill.Site}",
            string.Join("; ", failed.Select(check => $"{check.Id}: {check.Finding}")),
            "Correct this now: after the loss of the site, it would keep the service down.");
    }

    /// <summary>An operator who must act is no fault here: the plan shows whether he can.</summary>
    internal static DrCheck Judge(DrSurvival survival) => new()
    {
        Id = "drill.survival",
        Title = survival.Title,
        Status = survival.Status == CheckStatus.Fail ? CheckStatus.Warn : survival.Status,
        Finding = survival.Finding,
        Remediation = survival.Remediation,
    };

    private static DrCheck Judge(DrPlan? plan, DrException? failure) => new()
    {
        Id = "drill.plan",
        Title = "The failover can be planned",
        Status = plan is null ? CheckStatus.Fail : CheckStatus.Pass,
        Finding = plan is null ? failure!.Message : $"{plan.Title}: {plan.Steps.Count} steps",
    };

    private static DrCheck Judge((string Hook, string Command, bool IsFound) hook) => new()
    {
        Id = $"drill.hook-{hook.Hook.ToLowerInvariant()}",
        Title = "The program of the hook is on the management host",
        Status = hook.IsFound ? CheckStatus.Pass : CheckStatus.Fail,
        Finding = hook.IsFound ? hook.Command : $"there is no program for: {hook.Command}",
        Remediation = hook.IsFound ? null : "Install the program, or correct hooks in the topology file.",
    };

    private static string SiteOf(DrTopology topology, string? site, string? primary) => site is null
        ? topology.Nodes.FirstOrDefault(node => node.Name == primary)?.Site ?? topology.Sites[0].Name
        : SiteNames.Require(topology, site);

    // A repository on a host of the lost site is lost with it. Null if none is: pgBackRest then takes the first.
    private static int? RepositoryLeft(DrTopology topology, string lost)
    {
        var hosts = topology.Nodes.ToDictionary(node => node.Name, node => node.Site, StringComparer.Ordinal);
        var repositories = (topology.PgBackRest?.Repositories ?? []).ToList();
        var left = repositories.FindAll(one => one.Host is null || hosts.GetValueOrDefault(one.Host) != lost);
        return left.Count == 0 && repositories.Count > 0
            ? throw BackupsLostToo(lost, repositories)
            : left.Count == repositories.Count ? null : left[0].Number;
    }

    /// <error>All repositories are on hosts of the site whose loss is rehearsed.</error>
    private static DrException BackupsLostToo(string site, List<RepositorySettings> repositories) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Rehearsing the loss of site {site}",
        $"all backups are there, on {string.Join(", ", repositories.Select(one => one.Host))}",
        "Add a repository at another site. Without one, the loss of the site takes the database and its backups.");
}
