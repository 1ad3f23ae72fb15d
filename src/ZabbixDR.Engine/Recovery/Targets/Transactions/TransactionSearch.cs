namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>The criteria of a search for transactions.</summary>
/// <param name="After">The earliest commit time.</param>
/// <param name="Before">The latest commit time.</param>
public sealed record TransactionSearch(DateTimeOffset After, DateTimeOffset Before)
{
    private readonly bool _all;

    /// <summary>Whether to include transactions that destroyed nothing.</summary>
    public bool All { get => _all || IncludeDiscovery; init => _all = value; }

    /// <summary>
    /// The minimum number of deleted rows (with <see cref="All"/>: inserted, updated or deleted rows). It does not
    /// apply to transactions that dropped or emptied a relation.
    /// </summary>
    public long MinimumRows { get; init; }

    /// <summary>Selects transactions by the name of a changed relation or of its parent; null for all.</summary>
    public Func<string, bool>? Table { get; init; }

    /// <summary>Selects transactions by the name of a resource in Zabbix's audit log; null for all.</summary>
    public Func<string, bool>? Name { get; init; }

    /// <summary>Selects transactions by the user in Zabbix's audit log; null for all.</summary>
    public Func<string, bool>? User { get; init; }

    /// <summary>The wildcard patterns behind <see cref="Name"/>, which narrow the query of the audit log.</summary>
    public IReadOnlyList<string> NamePatterns { get; init; } = [];

    /// <summary>The same for <see cref="User"/>.</summary>
    public IReadOnlyList<string> UserPatterns { get; init; } = [];

    /// <summary>Whether the change of an LLD rule and the deletions after it select each other.</summary>
    public bool IncludeDiscovery { get; init; }

    /// <summary>Whether a transaction is left out if its audit entries only add objects.</summary>
    internal bool ExcludeCreations => IncludeDiscovery && !_all;

    /// <summary>Whether only transactions with an entry in the audit log can match.</summary>
    internal bool IsByAudit => Name is not null || User is not null;

    /// <summary>Whether the dump tells each commit up to its very end, and the running transactions.</summary>
    internal bool IsExcerpt { get; init; }

    /// <summary>Whether to leave out housekeeping, compression and retention.</summary>
    public bool ExcludeHousekeeping { get; init; }

    /// <summary>Whether the primary archives its current WAL segment first.</summary>
    public bool ArchiveWal { get; init; }

    /// <summary>Whether to leave out what only Zabbix's tables tell: users, names and the housekeeper.</summary>
    internal bool IsWalOnly { get; init; }

    /// <summary>The repository's number; null for the repository with the most complete WAL.</summary>
    public int? Repository { get; init; }

    /// <summary>The timeline to follow; null for the cluster's current one.</summary>
    public int? Timeline { get; init; }

    /// <summary>
    /// The node that reads the WAL; null for the primary, or for any other node if there is no primary.
    /// </summary>
    public string? Node { get; init; }

    /// <summary>
    /// A drill whose instance was kept. Its catalogs name relations that the live catalogs do not have any more. Null
    /// for none.
    /// </summary>
    public PgRestoreDrill? NamesFrom { get; init; }

    /// <summary>
    /// Receives results while the WAL is still being read; null for none. The search then returns only the others.
    /// </summary>
    public IProgress<PgWalTransaction>? Early { get; init; }

    /// <summary>The time limit for reading the WAL. The duration grows with the amount of WAL.</summary>
    public TimeSpan TimeLimit { get; init; } = TimeSpan.FromHours(1);

    internal bool Matches(ZabbixAuditEntry entry) =>
        Name?.Invoke(entry.Name) != false && User?.Invoke(entry.User) != false;
}
