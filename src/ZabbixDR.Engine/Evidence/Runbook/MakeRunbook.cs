using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Recovery.EtcdQuorum;
using ZabbixDR.Engine.Recovery.EtcdRestore;
using ZabbixDR.Engine.Recovery.PointInTime;
using ZabbixDR.Engine.Recovery.Targets;
using Procedure = (string Purpose, string Command, System.Func<System.Threading.Tasks.Task<ZabbixDR.DrPlan>> Plan);

namespace ZabbixDR.Engine.Evidence.Runbook;

/// <summary>
/// Makes the pages of the runbook: one for each disaster, with the steps that the module itself would run.
/// </summary>
internal sealed class MakeRunbook
{
    private static readonly TimeSpan s_listing = TimeSpan.FromMinutes(5);
    private readonly DeploymentSession _deployment;
    private readonly RunbookFacts _facts;
    private readonly CancellationToken _cancellation;

    private MakeRunbook(DeploymentSession deployment, RunbookFacts facts, CancellationToken cancellation)
    {
        _deployment = deployment;
        _facts = facts;
        _cancellation = cancellation;
    }

    /// <summary>
    /// Reads the state of the deployment, and makes the plans. Changes nothing. A plan that cannot be made now is
    /// replaced by the reason.
    /// </summary>
    public static async Task<IReadOnlyList<RunbookPage>> RunAsync(
        DeploymentSession deployment, RunbookFacts facts, CancellationToken cancellation) =>
        await Task.WhenAll(new MakeRunbook(deployment, facts, cancellation).Pages()).ConfigureAwait(false);

    // The pages in their order. A new recovery gets its line here.
    private IEnumerable<Task<RunbookPage>> Pages() =>
    [
        PageAsync(
            "data-deleted",
            "Data was deleted or damaged",
            "Hosts, items or whole tables are missing. PostgreSQL runs.",
            ("Recover to a moment", "Restore-PgPointInTime TIME", RecoverAsync)),
        PageAsync(
            "no-primary",
            "The database has no primary",
            "Zabbix does not write. etcd is healthy, and Patroni shows no leader."),
        .. _deployment.Topology.Sites.Select(site => SiteAsync(site.Name)),
        PageAsync(
            "etcd-data-lost",
            "etcd has lost its data",
            "etcd runs, but its keys or users are gone. Patroni cannot log in.",
            ("Make etcd anew", "Restore-EtcdSnapshot -Fresh", () => EtcdFreshPlan.MakeAsync(
                _deployment, snapshot: null, force: false, _cancellation))),
        PageAsync("host-lost", "A host is lost", "One host must be built anew. The others run."),
        PageAsync("backups-fail", "Backups do not work", "Backups fail, or WAL fills the disk of the primary."),
        PageAsync("everything-lost", "Everything is lost", "Only the backups are left."),
    ];

    private Task<RunbookPage> SiteAsync(string site)
    {
        var nodes = _deployment.Topology.Nodes.ToLookup(node => node.Site == site);
        var frontends = _deployment.Topology.Sites.Where(one => one.Name != site && one.Frontend is not null)
            .Select(one => $"{one.Frontend}").DefaultIfEmpty("the topology names none");
        var words = new Dictionary<string, string>(_facts.Words)
        {
            ["site"] = site,
            ["lost"] = RunbookFacts.Names(nodes[true]),
            ["left"] = RunbookFacts.Names(nodes[false]),
            ["frontends"] = string.Join(", ", frontends),
        };
        var page = new RunbookPage($"site-{site}-lost", $"Site {site} is lost", $"No host of site {site} answers.");
        return SiteLossPlan.TakesQuorum(_deployment.Topology, site)
            ? FillAsync(
                page,
                "site-lost-without-quorum.md",
                words,
                ("First procedure: make etcd work again",
                    $"Repair-EtcdQuorum -Fenced {site}",
                    () => SiteLossPlan.RepairAsync(_deployment, site, _cancellation)),
                ("Second procedure: the site comes back",
                    "Repair-EtcdQuorum",
                    () => SiteLossPlan.ReturnAsync(_deployment, site, _cancellation)))
            : FillAsync(page, "site-lost-with-quorum.md", words);
    }

    private Task<RunbookPage> PageAsync(string name, string title, string symptom, params Procedure[] procedures) =>
        FillAsync(new RunbookPage(name, title, symptom), $"{name}.md", _facts.Words, procedures);

    private static async Task<RunbookPage> FillAsync(
        RunbookPage page, string file, IReadOnlyDictionary<string, string> words, params Procedure[] procedures)
    {
        var text = RunbookText.Read(file, words);
        var parts = await Task.WhenAll(procedures.Select(async procedure =>
        {
            var (plan, failure) = await DrException.TryAsync(procedure.Plan).ConfigureAwait(false);
            return new RunbookPart(procedure.Purpose, procedure.Command, plan, failure?.Message);
        })).ConfigureAwait(false);
        return page with { Text = text, Parts = parts };
    }

    // To the newest time that can be reached: a plan needs a target, and nobody knows the moment of the next mistake.
    private async Task<DrPlan> RecoverAsync()
    {
        var read = await ReadRecoveryWindows.RunAsync(_deployment, null, s_listing, _cancellation)
            .ConfigureAwait(false);
        var newest = read.Windows.Where(window => window.IsCurrent).MaxBy(window => window.UpperEdge)
            ?? throw NothingToRecoverTo(read);
        var target = RecoveryTarget.To(newest.UpperEdge.AddSeconds(-1), exclusive: false);
        var request = new PointInTimeRequest(target, null, newest.Repository, newest.Timeline, null);
        return await PointInTimePlan.MakeAsync(_deployment, request, _cancellation).ConfigureAwait(false);
    }

    /// <error>No backup can be recovered up to now, so the runbook cannot plan this recovery.</error>
    private static DrException NothingToRecoverTo(RecoveryWindows read) => DrException.Of(
        DrErrorKind.NotFound,
        null,
        "Looking for a point in time to recover to",
        read.Failures.Count == 0 ? "no backup can be recovered up to now" : read.Failures[0].Message,
        "Check Get-PgRecoveryWindow, and take a full backup.");
}
