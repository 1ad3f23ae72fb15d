using ZabbixDR.Engine.PgBackRest.Info;

namespace ZabbixDR.Engine.Observation;

/// <summary>
/// Whether the servers use one repository. If each has a stanza on its own disk, pgBackRest works on all of them, but
/// backups and WAL stay with the server that was the primary, and are lost with it.
/// </summary>
internal static class RepositorySharing
{
    /// <summary>Whether each server opens the repository as a path of its own.</summary>
    public static bool IsDirectory(RepositorySettings repository) =>
        repository.Host is null && repository.Type.IsFileSystem();

    /// <summary>Whether the first readings differ. A backup or archiving that runs can cause that too.</summary>
    public static bool MayDiffer(IEnumerable<RepositoryView> views, int repository) =>
        views.Where(view => view.HasRead(repository)).Select(view => view.Content.Value!)
            .Select(content => (string.Join(' ', Labels(content, repository)), LastWal(content, repository)))
            .Distinct().Count() > 1;

    /// <summary>The evidence that two servers use different repositories; null if there is none.</summary>
    public static string? Difference(IReadOnlyList<RepositoryView> views, int repository)
    {
        var pairs = views.SelectMany(one => views.Where(other => other != one), (one, other) => (one, other)).ToList();
        return pairs.Select(pair => InContent(pair.one, pair.other, repository))
            .Concat(pairs.Select(pair => InDirectory(pair.one, pair.other, repository)))
            .FirstOrDefault(difference => difference is not null);
    }

    /// <summary>Whether a view shows a set or WAL. Two empty stanzas look alike, wherever they are.</summary>
    public static bool HasContent(RepositoryView view, int repository) => view.Content.Value is { } content
        && (Labels(content, repository).Any() || LastWal(content, repository) is not null);

    /// <summary>The server on whose own disk the newest backup of an unshared repository is; else null.</summary>
    public static string? Holder(DeploymentState state, RepositorySettings repository)
    {
        var (views, number) = (state.Readings.RepositoryViews, repository.Number);
        if (!IsDirectory(repository) || Difference(views, number) is null)
        {
            return null;
        }

        var holder = views.OrderByDescending(NewestBackup).ThenBy(view => view.Node != state.Primary?.Name).First();
        return holder.DirectoryOf(number) is { FileSystem: "nfs" or "cifs" or "smb2" } ? null : holder.Node;

        DateTimeOffset? NewestBackup(RepositoryView view) => view.Content.Value?.UsableBackupsOf(null)
            .Where(set => set.Repository == number).Max(set => (DateTimeOffset?)set.StoppedAt);
    }

    // Sets come and go, and WAL arrives, between two readings. So only that counts which one server saw in both of its
    // readings, and which another server still lacks in its second.
    private static string? InContent(RepositoryView one, RepositoryView other, int repository)
    {
        if (one is not { Content.Value: { } before, Later.Value: { } after }
            || other is not { Content.Value: { } early, Later.Value: { } late }
            || !late.Repositories.Contains(repository))
        {
            return null;
        }

        var missing = Labels(before, repository).Intersect(Labels(after, repository))
            .Except(Labels(early, repository)).Except(Labels(late, repository));
        if (missing.LastOrDefault() is { } label)
        {
            return $"{one.Node} sees the backup {label}, and {other.Node} does not";
        }

        var (seen, last) = (LastWal(before, repository), LastWal(late, repository));
        return string.CompareOrdinal(last, seen) < 0 && string.CompareOrdinal(last, LastWal(after, repository)) < 0
            ? $"{one.Node} sees WAL up to {seen}, and {other.Node} {(last is null ? "none" : $"only up to {last}")}"
            : null;
    }

    // Containers on one kernel can share a local directory. It then has the same identity in each.
    private static string? InDirectory(RepositoryView one, RepositoryView other, int repository) =>
        (one.DirectoryOf(repository), other.DirectoryOf(repository)) is ({ IsLocal: true } own, { IsLocal: true } its)
        && own.Identity != its.Identity
            ? $"{one.Node} and {other.Node} each have it on a local file system"
            : null;

    private static IEnumerable<string> Labels(StanzaContent content, int repository) =>
        content.Backups.Where(set => set.Repository == repository).Select(set => set.Label);

    private static string? LastWal(StanzaContent content, int repository) =>
        content.Databases.Where(one => one.Repository == repository).MaxBy(one => one.Id)?.LastSegment;
}
