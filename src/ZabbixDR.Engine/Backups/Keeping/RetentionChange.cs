using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Keeping;

namespace ZabbixDR.Engine.Backups.Keeping;

/// <summary>
/// Compares the retention that an installation brings with the one in force. That is the repository's record, or else
/// the retention in pgbackrest.conf. If neither says, the sets tell whether a longer one has been in force.
/// </summary>
public sealed class RetentionChange
{
    private readonly IReadOnlyList<RetentionInFile> _files;
    private readonly DrException? _failure;
    private readonly DateTimeOffset _now;

    /// <param name="repository">The repository in the topology.</param>
    /// <param name="files">Its retention in the files of the nodes.</param>
    /// <param name="read">Its sets, oldest first, or why they are unknown.</param>
    /// <param name="now">The time of the next backup.</param>
    internal RetentionChange(
        RepositorySettings repository,
        IEnumerable<RetentionInFile> files,
        (IReadOnlyList<PgBackRestBackup>? Sets, DrException? Failure) read,
        DateTimeOffset now) =>
        (Repository, _files, (Sets, _failure), _now) = (repository, [.. files], read, now);

    public RepositorySettings Repository { get; }

    /// <summary>The operation, as it is named in messages.</summary>
    public string Title => $"Changing the retention of repository {Repository.Number}";

    /// <summary>Whether a backup or its WAL would be removed sooner.</summary>
    public bool Shortens =>
        IsRecorded ? Exceeding is not null || KeptLoss is not null : Sets is not [] && _files.Any(IsShorter);

    /// <summary>Whether the new files and jobs remove nothing for as long as the record keeps more.</summary>
    public bool IsHeldByRecord => IsRecorded && Repository.KeepsBackups;

    /// <summary>Whether the record has to be written or removed.</summary>
    public bool ChangesRecord => RecordRetention.ToChange(Repository, Sets ?? []).Any();

    /// <summary>Whether the retention passes back to pgBackRest.</summary>
    public bool EndsKeeping => !Repository.KeepsBackups && (IsRecorded || KeptLoss is not null);

    /// <summary>
    /// Whether <see cref="Shortens"/> rests on the sets or on a limit in a file. Otherwise the repository may be new.
    /// </summary>
    public bool IsKnown => Sets is not null || _files.Any(file => file.Before?.RemovesSets is true && IsShorter(file));

    /// <summary>Whether the repository is known to have sets.</summary>
    internal bool HasSets => Sets is [_, ..];

    /// <summary>A clause about the kept sets that pgBackRest would delete with the new file; null for none.</summary>
    public string? KeptLoss =>
        _files.FirstOrDefault(file => file.After.RemovesSets) is { } file && !Repository.KeepsBackups
        && Sets?.Where(set => set.IsKept || set.IsPastRetention).ToList() is [_, ..] kept
            ? $"with the new file, pgBackRest keeps only {file.After.SetsText} in repository {Repository.Number}, and "
                + $"would delete the kept backups {string.Join(", ", kept.Select(set => set.Label))}"
            : null;

    /// <summary>The change, and the backups that it gives up, for the confirmation prompt.</summary>
    public string Text
    {
        get
        {
            var wanted = RetentionRecord.Describe(Repository);
            if (!Shortens)
            {
                return $"Record the retention {wanted} in repository {Repository.Number}";
            }

            var file = _files.FirstOrDefault(IsShorter) ?? _files[0];
            var old = (Exceeding ?? Records.FirstOrDefault())?.ToString() ?? Before(file)?.Text ?? "an unknown one";
            var @new = Repository.KeepsBackups ? wanted : file.After.Text;
            var lines = Sets is null
                ? [$"it is unknown which backups are removed: {_failure?.Finding}"]
                : Losses(Sets, After(file)).DefaultIfEmpty("no backup is removed now, but later ones may go sooner");
            return $"Change the retention of repository {Repository.Number} from {old} to {@new}:"
                + string.Concat(lines.Select(line => $"\n  {line}"));
        }
    }

    /// <summary>What it means that a command which does not write pgbackrest.conf leaves the record.</summary>
    public string StillKeeping => $"Repository {Repository.Number} keeps backups, and the topology's retention lacks "
        + $"keep, so the jobs will expire nothing there. {KeepErrors.RecordRemedy}";

    /// <summary>The sets, oldest first; null if they could not be read.</summary>
    internal IReadOnlyList<PgBackRestBackup>? Sets { get; }

    private IEnumerable<RetentionRecord> Records => RetentionRecord.In(Sets ?? [], Repository.Number);

    private bool IsRecorded => Records.Any();

    // A topology without keep is no shorter for that alone.
    private RetentionRecord? Exceeding =>
        RetentionRecord.Exceeding(Repository with { RetentionKeep = true }, Sets ?? []);

    /// <summary>
    /// The changes that the jobs of some nodes bring. They have the topology's retention if a repository keeps backups.
    /// </summary>
    public static async Task<IReadOnlyList<RetentionChange>> OfJobsAsync(
        DeploymentSession deployment, IEnumerable<INode> nodes, CancellationToken cancellation)
    {
        var files = new List<(RepositorySettings, RetentionInFile)>();
        foreach (var node in nodes)
        {
            files.AddRange((await GuardChange.OfPresentAsync(deployment, node, cancellation).ConfigureAwait(false))
                .Retentions);
        }

        return await ReadAsync(deployment, files, cancellation).ConfigureAwait(false);
    }

    /// <summary>Refuses an expiry with a retention that keeps less than the installed one.</summary>
    /// <exception cref="DrException"><c>RetentionOutdated</c>.</exception>
    internal static async Task RequireInstalledAsync(
        DeploymentSession deployment, INode node, RepositorySettings repository, IEnumerable<PgBackRestBackup> sets,
        CancellationToken cancellation)
    {
        var own = sets.Where(set => set.Repository == repository.Number).ToList();
        if (RetentionRecord.Exceeding(repository, own) is { } recorded)
        {
            throw KeepErrors.RetentionOutdated(node.Name, repository, KeepErrors.Difference(repository, recorded));
        }

        if (!repository.KeepsBackups || own.Count <= 1 || own.Exists(set => RetentionRecord.Of(set) is not null))
        {
            return;
        }

        var host = RepositoryHost.Of(deployment, repository) ?? node;
        var present = await GuardChange.OfPresentAsync(deployment, host, cancellation).ConfigureAwait(false);

        // The newest set may have been taken just now, and then is no sign of a longer retention.
        var change = new RetentionChange(repository, present.Of(repository), ([.. own.SkipLast(1)], null), Clock.Now);
        if (change.Shortens)
        {
            throw KeepErrors.RetentionOutdated(
                node.Name,
                repository,
                $"another retention is installed, and the topology has {RetentionRecord.Describe(repository)}");
        }
    }

    /// <summary>Whether a repository has sets that a retention would have removed with its last backup.</summary>
    internal static bool IsOutgrown(Retention retention, IReadOnlyList<PgBackRestBackup> sets) =>
        sets is [.., var last] && Due(retention, sets, last.StoppedAt).Overlaps(
            sets.Where(set => !set.IsKept).Select(set => set.Label));

    /// <summary>Reads the sets, and makes one change for each repository.</summary>
    internal static async Task<IReadOnlyList<RetentionChange>> ReadAsync(
        DeploymentSession deployment,
        IEnumerable<(RepositorySettings Repository, RetentionInFile File)> files,
        CancellationToken cancellation)
    {
        var (changes, limit) = (new List<RetentionChange>(), PgBackRestClient.DefaultTimeLimit);
        foreach (var own in files.GroupBy(one => one.Repository.Number))
        {
            var (content, failure) = await DrException.TryAsync(
                () => ReadBackups.FromAnyNodeAsync(deployment, own.Key, limit, cancellation)).ConfigureAwait(false);
            failure ??= content!.Failures is [var first, ..] ? first : null;
            var read = (failure is null ? content!.Backups : null, failure);
            changes.Add(new(own.First().Repository, own.Select(one => one.File), read, Clock.Now));
        }

        return changes;
    }

    // The labels of the sets that are beyond a retention, whether they are kept or not.
    private static HashSet<string> Due(Retention retention, IEnumerable<PgBackRestBackup> sets, DateTimeOffset now)
    {
        var unmarked = sets.Select(set => set with { KeptAs = PgBackRestKeep.None, IsPastRetention = false }).ToList();
        return RetentionExpiry.Next(unmarked, retention, unmarked, now) is { IsDue: true } due ? [.. due.Sets] : [];
    }

    private bool IsShorter(RetentionInFile file) => Before(file) is { } before
        ? After(file).KeepsLessThan(before)
        : After(file).RemovesSets && (Sets is null || IsOutgrown(After(file), Sets));

    // Where the topology keeps backups, such a file does not say what the jobs apply.
    private Retention? Before(RetentionInFile file) =>
        Repository.KeepsBackups && file.Before is { IsGuard: true } ? null : file.Before;

    private Retention After(RetentionInFile file) => !Repository.KeepsBackups ? file.After : AppliedRetention.Of(
        Repository, file.After with { Full = Retention.Unlimited, Days = null, Diff = Retention.Unlimited });

    // A line for each set that the retention removes, or keeps for a shorter time.
    private IEnumerable<string> Losses(IReadOnlyList<PgBackRestBackup> sets, Retention retention)
    {
        var due = Due(retention, sets, _now);
        foreach (var (old, set) in sets.Zip(KeptSets.Describe(sets, [Repository], _now, heedsRecord: false)))
        {
            var was = old.IsKept ? $" (now {KeptSets.Text(old)})" : "";
            var isDue = due.Contains(set.Label);
            if (!(set.IsKept && Repository.KeepsBackups) && (old.IsKept || isDue))
            {
                yield return $"removes {(isDue ? "with the next backup" : "later")}: {set.Label}{was}";
            }
            else if (set.KeptUntil < old.KeptUntil)
            {
                yield return $"keeps only {KeepMark.PeriodOf(set.KeptUntil)}: {set.Label}{was}";
            }
        }
    }
}
