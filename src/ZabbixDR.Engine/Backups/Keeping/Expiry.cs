using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Keeping;
using ZabbixDR.Engine.PgBackRest.Output;

namespace ZabbixDR.Engine.Backups.Keeping;

/// <summary>
/// One removal by pgBackRest: of a named set, or of the sets beyond the retention. If a repository keeps backups, the
/// retention is applied set by set.
/// </summary>
/// <param name="Request">What to remove.</param>
/// <param name="Report">pgBackRest's dry run, which ignores what is kept.</param>
/// <param name="Plan">The steps that spare the kept sets; null if one command of pgBackRest does it all.</param>
internal sealed record Expiry(ExpireRequest Request, ExpireReport Report, ExpiryPlan? Plan)
{
    /// <summary>The set that first gets a copy of the recorded retention; null if none needs one.</summary>
    public (PgBackRestBackup Set, RetentionRecord Record)? Copy { get; init; }

    /// <summary>The set that first gets the record of the history in service, whose holder is removed.</summary>
    public (PgBackRestBackup Set, HistoryRecord Record)? History { get; init; }

    /// <summary>The sets that will be removed.</summary>
    public IEnumerable<(int Repository, string Label)> Sets =>
        Plan?.Expiring.Select(set => (set.Repository, set.Label)) ?? Report.Sets;

    /// <summary>The command that removes the WAL, which is the last step of a plan.</summary>
    public ExpireRequest OfWal => Plan is null ? Request : Request.Guarded(Plan.WalOfFulls);

    private IEnumerable<(PgBackRestBackup Set, IReadOnlyList<(string, string)> Values)> Annotations =>
    [
        .. Copy is var (holder, record) ? new[] { (holder, record.Annotations) } : [],
        .. History is var (heir, history) ? new[] { (heir, history.Annotations) } : [],
        .. (Plan?.ToAnnotate ?? []).Select(set => (set, KeepMark.PastRetention)),
    ];

    /// <summary>Finds out what a request would remove. Changes nothing.</summary>
    /// <param name="node">The node on which pgBackRest runs.</param>
    /// <param name="content">The content of the repositories, just read.</param>
    /// <exception cref="DrException">
    /// <c>BackupKept</c>, <c>KeepMarkUnreadable</c>, <c>BackupInfoOutdated</c>, <c>RetentionOutdated</c>, the failures
    /// of the content, and those of the dry run.
    /// </exception>
    public static async Task<IReadOnlyList<Expiry>> PrepareAsync(
        DeploymentSession deployment, INode node, ExpireRequest request, StanzaContent content,
        CancellationToken cancellation)
    {
        var (client, sets) = (deployment.PgBackRest, content.Backups);
        var repositories = deployment.Topology.PgBackRest!.Repositories
            .Where(one => one.Number == (request.Repository ?? one.Number)).ToList();
        foreach (var repository in request.Label is null ? repositories : [])
        {
            await RetentionChange.RequireInstalledAsync(deployment, node, repository, sets, cancellation)
                .ConfigureAwait(false);
        }

        var needsOwnLimits = repositories.Exists(one => one.KeepsBackups) || sets.Any(IsKeptHere)
            || (request.Repository is null && !sets.All(CountedSets.Counts));
        if (request.Label is not null || !needsOwnLimits)
        {
            (request, var report) = await TryAsync(request).ConfigureAwait(false);
            var kept = RequireRead(content, report.Sets.Select(set => set.Repository)).FirstOrDefault(
                set => report.Sets.Contains((set.Repository, set.Label)) && IsRefused(set, request));
            var copy = RetentionRecord.ToCopy(sets, request.Repository, request.Label);
            return kept is null
                ? [new Expiry(request, report, null) { Copy = copy }.KeepingHistory(sets)]
                : throw KeepErrors.BackupKept(node.Name, request, kept);
        }

        var expiries = new List<Expiry>();
        var reached = RepositoryHost.ReachedBy(deployment.Topology, node.Definition);
        foreach (var repository in request.Repository is null ? reached : repositories)
        {
            var (own, report) = await TryAsync((request with { Repository = repository.Number }).Counting(repository))
                .ConfigureAwait(false);
            var number = repository.Number;
            var plan = Readable(node, new ExpiryPlan(number, RequireRead(content, number), report));
            var isStepwise = repository.KeepsBackups || plan.Sets.Any(IsKeptHere);
            var expiry = new Expiry(own, report, isStepwise ? plan : null) { Copy = plan.ToRecord(repository) };
            expiries.Add(isStepwise && report.HasUnlistedSet
                ? throw KeepErrors.BackupInfoOutdated(node.Name, number)
                : expiry.KeepingHistory(sets));
        }

        return expiries;

        // The removal of a named set applies the retention of WAL too.
        async Task<(ExpireRequest, ExpireReport)> TryAsync(ExpireRequest asked)
        {
            var report = await client.TryExpireAsync(node, asked, cancellation).ConfigureAwait(false);
            var left = sets.Where(set => set.Repository == asked.Repository
                && (asked.Label is null || !report.Sets.Contains((set.Repository, set.Label)))).ToList();
            if (left.TrueForAll(CountedSets.Counts))
            {
                return (asked, report);
            }

            asked = asked with { Raised = CountedSets.Raise(report.RetentionOf(left[0].Repository), left, Clock.Now) };
            return (asked, await client.TryExpireAsync(node, asked, cancellation).ConfigureAwait(false));
        }

        bool IsKeptHere(PgBackRestBackup set) => set.IsKept && set.Repository == (request.Repository ?? set.Repository);
    }

    /// <summary>The command lines, in order.</summary>
    public IEnumerable<ChangingCommand> Commands(PgBackRestCommands commands) =>
    [
        .. Annotations.Select(one => commands.Annotate(one.Set.Repository, one.Set.Label, one.Values)),
        .. (Plan?.ToRemove ?? []).Select(set => commands.Expire(Removal(set))),
        commands.Expire(OfWal),
    ];

    /// <summary>Removes the sets and their WAL.</summary>
    /// <exception cref="DrException">
    /// <c>BackupKept</c> and <c>KeepMarkUnreadable</c> if a mark has changed meanwhile; those of
    /// <see cref="PgBackRestWork.ExpireAsync"/>.
    /// </exception>
    public async Task RunAsync(
        PgBackRestClient client, IChangingNode node, IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        var work = client.WorkOn(node);
        await KeptRecord.NoteExpiryAsync(client.On(node), node, Sets, cancellation).ConfigureAwait(false);
        foreach (var (set, values) in Annotations)
        {
            await work.AnnotateAsync(set, values, cancellation).ConfigureAwait(false);
        }

        // A set can be protected while another one is being removed, and a backup can end meanwhile. So the sets are
        // read again before each step.
        foreach (var set in Plan?.ToRemove ?? [])
        {
            var now = await ReadAgainAsync().ConfigureAwait(false);
            if (now.Sets.FirstOrDefault(one => one.Label == set.Label) is { IsKept: true } kept)
            {
                throw KeepErrors.BackupKept(node.Name, Removal(set), kept);
            }

            await work.ExpireAsync(Removal(set), messages, cancellation).ConfigureAwait(false);
        }

        var last = Plan is null ? this : this with { Plan = await ReadAgainAsync().ConfigureAwait(false) };
        await work.ExpireAsync(last.OfWal, messages, cancellation).ConfigureAwait(false);

        async Task<ExpiryPlan> ReadAgainAsync()
        {
            var content = await client.ReadAsync(node, Plan!.Repository, cancellation).ConfigureAwait(false);
            return Readable(node, Plan.With(RequireRead(content, Plan.Repository)));
        }
    }

    private Expiry KeepingHistory(IReadOnlyList<PgBackRestBackup> all)
    {
        var left = all.ExceptBy(Sets, set => (set.Repository, set.Label)).ToList();
        return Request.Repository is { } number && HistoryRecord.In(all, number) is { } record
            && HistoryRecord.In(left, number) != record && HistoryRecord.HolderIn(left, number) is { } heir
                ? this with { History = (heir, record) }
                : this;
    }

    private ExpireRequest Removal(PgBackRestBackup set) => Request.Guarded() with { Label = set.Label };

    // Without the sets of a repository, its marks are unknown.
    private static IEnumerable<PgBackRestBackup> RequireRead(StanzaContent content, params IEnumerable<int> numbers) =>
        content.Failures is [var failure, ..] && numbers.Except(content.Repositories).Any()
            ? throw failure
            : content.Backups;

    private static ExpiryPlan Readable(INode node, ExpiryPlan plan) =>
        plan.Unreadable is { } set ? throw KeepErrors.KeepMarkUnreadable(node.Name, set) : plan;

    private static bool IsRefused(PgBackRestBackup set, ExpireRequest request) =>
        request.Force ? KeptSets.IsByMark(set) : set.IsKept;
}
