using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.PgBackRest;

/// <summary>The backup sets to remove.</summary>
/// <param name="Label">
/// A set, which is removed with all sets that depend on it; null for the sets beyond retention.
/// </param>
/// <param name="Repository">
/// The repository's number; null for all repositories, or for the one that has the set.
/// </param>
/// <param name="TimeLimit">
/// The longest time that it may take. It grows with the number of files and, in an object store, with the latency.
/// </param>
public sealed record ExpireRequest(string? Label, int? Repository, TimeSpan TimeLimit)
{
    /// <summary>4 h: enough for some million files in an object store.</summary>
    public static readonly TimeSpan DefaultTimeLimit = TimeSpan.FromHours(4);

    /// <summary>True to remove the named set even if it is a weekly, monthly or yearly backup.</summary>
    public bool Force { get; init; }

    /// <summary>The retention of <see cref="Repository"/>; null for that of pgbackrest.conf.</summary>
    internal Retention? Retention { get; init; }

    /// <summary>The limits that pgBackRest gets instead, if some sets take no place in the retention.</summary>
    internal Retention? Raised { get; init; }

    /// <summary>The same request with the topology's retention, if pgbackrest.conf cannot have that.</summary>
    internal ExpireRequest Counting(RepositorySettings repository) =>
        repository.KeepsBackups ? this with { Retention = Retention.Of(repository) } : this;

    /// <summary>The same request, with which pgBackRest removes no other set, whatever pgbackrest.conf says.</summary>
    /// <param name="walOfFulls">The number of full backups that keep their WAL; null for the file's setting.</param>
    internal ExpireRequest Guarded(int? walOfFulls = null) => this with
    {
        Retention = Raised is { Archive: not null }
            ? Retention.Guard with { Archive = Raised.Archive, ArchiveType = Raised.ArchiveType }
            : Retention.Guard with { Archive = walOfFulls },
        Raised = null,
    };
}
