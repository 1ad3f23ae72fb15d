using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Keeping;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Backups.Keeping;

/// <summary>Makes the topology's retention the one that a repository records. Only an installation does this.</summary>
public sealed class RecordRetention
{
    private readonly DeploymentSession _deployment;
    private readonly INode _node;

    private RecordRetention(DeploymentSession deployment, INode node, RepositorySettings repository) =>
        (_deployment, _node, Repository) = (deployment, node, repository);

    /// <summary>The operation, as it is named in messages.</summary>
    public string Title => $"Recording the retention of repository {Repository.Number}";

    /// <summary>The change, and the backups that it gives up, for the confirmation prompt.</summary>
    public string Text { get; private init; } = "";

    /// <summary>What it means that a command which does not write pgbackrest.conf leaves the record.</summary>
    public string StillKeeping => $"Repository {Repository.Number} keeps backups, and the topology's retention lacks "
        + $"keep, so the jobs will expire nothing there. {KeepErrors.RecordRemedy}";

    /// <summary>Whether the topology keeps less than the repository has recorded.</summary>
    public bool Shortens { get; private init; }

    /// <summary>Whether a set that is kept now would be removed sooner.</summary>
    public bool LosesKeptSets { get; private init; }

    /// <summary>The repository. If it keeps no backups any more, the record is removed.</summary>
    public RepositorySettings Repository { get; }

    /// <summary>The repositories that some nodes reach.</summary>
    public static IEnumerable<RepositorySettings> RepositoriesOf(
        DeploymentSession deployment, IEnumerable<INode> nodes) =>
        nodes.SelectMany(node => RepositoryHost.ReachedBy(deployment.Topology, node.Definition))
            .DistinctBy(repository => repository.Number);

    /// <summary>Compares the record with the topology; null if nothing has to change. Changes nothing.</summary>
    /// <exception cref="DrException">Those of the dry run of a shorter retention.</exception>
    public static async Task<RecordRetention?> PrepareAsync(
        DeploymentSession deployment, RepositorySettings repository, CancellationToken cancellation)
    {
        var (number, limit) = (repository.Number, PgBackRestClient.DefaultTimeLimit);

        // A new host cannot read the repository yet. Without a record, the first backup job writes one.
        var (content, _) = await DrException.TryAsync(
            () => ReadBackups.FromAnyNodeAsync(deployment, number, limit, cancellation)).ConfigureAwait(false);
        var sets = content?.Backups ?? [];
        if (!ToChange(repository, sets).Any())
        {
            return null;
        }

        var node = RepositoryHost.Of(deployment, repository) ?? deployment.Nodes.Get(sets[0].Source);
        var wanted = RetentionRecord.Describe(repository);
        if (RetentionRecord.Exceeding(repository, sets) is not { } recorded)
        {
            return new(deployment, node, repository) { Text = $"Record the retention {wanted} in repository {number}" };
        }

        var request = new ExpireRequest(null, number, ExpireRequest.DefaultTimeLimit)
        {
            Retention = Retention.Of(repository) is { FullText: not null } own ? own : null,
        };
        var report = await deployment.PgBackRest.TryExpireAsync(node, request, cancellation).ConfigureAwait(false);
        var losses = Losses(repository, new ExpiryPlan(number, sets, report), Clock.Now).ToList();
        var lines = losses.Select(loss => loss.Text).DefaultIfEmpty("no backup is removed now");
        return new(deployment, node, repository)
        {
            Shortens = true,
            LosesKeptSets = losses.Exists(loss => loss.IsKept),
            Text = $"Shorten the retention of repository {number} from {recorded} to {wanted}:"
                + string.Concat(lines.Select(line => $"\n  {line}")),
        };
    }

    /// <summary>Changes the record.</summary>
    /// <exception cref="DrException"><c>LockHeld</c>, <c>RunHoldsNode</c>, and those of a node.</exception>
    public async Task RunAsync(ChangePermit permit, CancellationToken cancellation)
    {
        (await ConcurrentBackupCheck.ReadAsync(_deployment, cancellation).ConfigureAwait(false)).RequireNone(Title);
        var changing = await _deployment.Nodes.ChangingAsync(_node, permit, cancellation).ConfigureAwait(false);
        var node = await SharedNode.OfAsync(changing, cancellation).ConfigureAwait(false);
        var (client, record) = (_deployment.PgBackRest, RetentionRecord.Of(Repository) ?? new(""));
        var content = await client.ReadAsync(node, Repository.Number, cancellation).ConfigureAwait(false);
        foreach (var set in ToChange(Repository, content.Failures is [var one, ..] ? throw one : content.Backups))
        {
            await client.WorkOn(node).AnnotateAsync(set, record.Annotations, cancellation).ConfigureAwait(false);
        }

        if (!Repository.KeepsBackups)
        {
            await KeptRecord.ChangeAsync(_deployment, kept => kept.Forget(Repository.Number), permit, cancellation)
                .ConfigureAwait(false);
        }
    }

    /// <summary>
    /// The sets to annotate, newest first. Each full set gets the record, so that it outlives the loss of some, and the
    /// expiry of ZabbixDR 1.2.0, which does not copy it.
    /// </summary>
    internal static IEnumerable<PgBackRestBackup> ToChange(
        RepositorySettings repository, IReadOnlyList<PgBackRestBackup> sets)
    {
        var wanted = RetentionRecord.Of(repository);
        var isRecorded = RetentionRecord.In(sets, repository.Number) is [var only] && only == wanted;
        return sets.Reverse().Where(set => !isRecorded && RetentionRecord.Of(set) != wanted
            && (set.Type == PgBackRestBackupType.Full || RetentionRecord.Of(set) is not null));
    }

    /// <summary>A line for each set that a shorter retention removes, or keeps for a shorter time.</summary>
    internal static IEnumerable<(string Text, bool IsKept)> Losses(
        RepositorySettings repository, ExpiryPlan plan, DateTimeOffset now)
    {
        var after = KeptSets.Describe(plan.Sets, [repository], now, heedsRecord: false);
        foreach (var (old, set) in plan.Sets.Zip(after))
        {
            var was = old.IsKept ? $" (now {KeptSets.Text(old)})" : "";
            if (!(set.IsKept && repository.KeepsBackups) && (old.IsKept || plan.IsDue(set)))
            {
                var when = plan.IsDue(set) ? "with the next backup" : "later";
                yield return ($"removes {when}: {set.Label}{was}", old.IsKept);
            }
            else if (set.KeptUntil < old.KeptUntil)
            {
                yield return ($"keeps only {KeepMark.PeriodOf(set.KeptUntil)}: {set.Label}{was}", true);
            }
        }
    }
}
