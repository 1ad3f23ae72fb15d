namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>Gives the deletions of low-level discovery their entries of the audit log.</summary>
/// <remarks>
/// The server commits each kind of lost resource by itself, and logs them all when it has processed the rule (lld.c and
/// lld_common.c in src/zabbix_server/lld). The WAL has no ids of deleted rows. So the entries go to the first earlier
/// transaction without entries that deleted as many discovered objects.
/// </remarks>
/// <param name="tables">Zabbix's tables.</param>
internal sealed class DiscoveryDeletions(ZabbixTables tables)
{
    /// <summary>The user under which the Zabbix server logs.</summary>
    public const string Server = "System";

    /// <summary>The longest time between a deletion and its entries.</summary>
    public static readonly TimeSpan LongestDelay = TimeSpan.FromMinutes(2);

    // An object takes those of the later kinds along.
    private static readonly Kind[] s_kinds =
    [
        new("hosts", "host_discovery"),
        new("items", "item_discovery"),
        new("triggers", "trigger_discovery"),
        new("graphs", "graph_discovery"),
        new("hstgrp", "group_discovery"),
    ];

    private readonly List<uint[]> _rivals = [];
    private readonly List<(uint Hosts, uint Groups)> _groups = [];

    public static bool IsOfServer(ZabbixAuditEntry entry) =>
        entry is { User: Server, Address: "", Action: ZabbixAuditAction.Delete };

    /// <summary>The table of an entry's object; null if discovery does not make that kind.</summary>
    public static string? TableOf(ZabbixAuditEntry entry) => entry.Resource switch
    {
        ZabbixAuditResource.Host or ZabbixAuditResource.HostPrototype => "hosts",
        ZabbixAuditResource.Item or ZabbixAuditResource.ItemPrototype or ZabbixAuditResource.LldRule
            or ZabbixAuditResource.LldRulePrototype => "items",
        ZabbixAuditResource.Trigger or ZabbixAuditResource.TriggerPrototype => "triggers",
        ZabbixAuditResource.Graph or ZabbixAuditResource.GraphPrototype => "graphs",
        ZabbixAuditResource.HostGroup => "hstgrp",
        _ => null,
    };

    /// <summary>Whether a transaction deleted discovered objects, and logged nothing itself.</summary>
    public bool IsUnlogged(PgWalTransaction transaction) => KindOf(transaction) is not null;

    /// <summary>Whether it has no entry, and all objects of the first kind that it deleted were discovered.</summary>
    public bool DeletedOnlyDiscovered(PgWalTransaction? transaction) =>
        transaction is not null && IsUnlogged(transaction)
        && Array.Find(s_kinds, kind => tables.Deleted(transaction, kind.Table) > 0) is { } first
        && tables.Deleted(transaction, first.Links) >= tables.Deleted(transaction, first.Table);

    /// <summary>Moves the server's entries to the transactions that deleted their objects.</summary>
    public IReadOnlyList<PgWalTransaction> Join(
        IReadOnlyList<PgWalTransaction> transactions, IEnumerable<ZabbixAuditEntry> entries)
    {
        var open = transactions.Where(one => one.Audit.Count == 0 && IsUnlogged(one)).ToList();
        var placed = transactions.Where(one => one.Deleted > 0).SelectMany(one => one.Audit).ToHashSet();
        var moves = entries.Where(entry => IsOfServer(entry) && !placed.Contains(entry))
            .GroupBy(entry => entry.RecordSet).OrderBy(set => set.First().Time).ThenBy(set => set.First().Xid)
            .SelectMany(set => Assign([.. set], open)).ToList();
        var moved = moves.Select(move => move.Entry).ToHashSet();
        var gained = moves.ToLookup(move => move.Xid, move => move.Entry with { Xid = move.Xid });
        return
        [
            .. transactions.Select(one =>
                one with { Audit = [.. one.Audit.Where(entry => !moved.Contains(entry)), .. gained[one.Xid]] }),
        ];
    }

    /// <summary>The transactions that deleted the discovered groups of hosts. The server does not log these.</summary>
    public HashSet<uint> GroupsOf(IEnumerable<PgWalTransaction> joined) =>
        [.. joined.Join(_groups, one => one.Xid, pair => pair.Hosts, (_, pair) => pair.Groups)];

    /// <summary>The warning if the names of a result may be those of a transaction that is left out.</summary>
    public string? Doubt(IEnumerable<PgWalTransaction> results)
    {
        var shown = results.Select(one => one.Xid).ToHashSet();
        var doubtful = _rivals.Where(same => shown.Overlaps(same) && !shown.IsSupersetOf(same))
            .SelectMany(same => same).Distinct().Select(xid => $"{xid}").ToList();
        return doubtful.Count == 0
            ? null
            : "These transactions deleted the same number of discovered objects at the same time, so their names may "
                + $"be swapped: {NameList.Of(doubtful, most: 10)}.";
    }

    private List<(uint Xid, ZabbixAuditEntry Entry)> Assign(List<ZabbixAuditEntry> set, List<PgWalTransaction> open)
    {
        var deleters = new List<PgWalTransaction>();
        var moves = new List<(uint Xid, ZabbixAuditEntry Entry)>();
        foreach (var kind in s_kinds)
        {
            var own = set.FindAll(entry => TableOf(entry) == kind.Table);
            var left = own.Count - deleters.Sum(one => tables.Deleted(one, kind.Table));
            var fitting = open.FindAll(one =>
                Precedes(one, set[0]) && tables.Deleted(one, kind.Table) == left && KindOf(one) == kind);
            if (fitting is [var first, ..])
            {
                deleters.Add(first);
                open.RemoveAll(one => one.Xid == first.Xid);
                _rivals.Add([.. fitting.Select(one => one.Xid)]);
            }

            moves.AddRange(deleters.Where(one => tables.Deleted(one, kind.Table) > 0)
                .SelectMany(one => own.Select(entry => (one.Xid, entry))));
        }

        // The groups go after their hosts, and before the entries are written.
        _groups.AddRange(
            from hosts in deleters.Where(one => KindOf(one)?.Table == "hosts")
            from groups in open
            where groups.Lsn > hosts.Lsn && Precedes(groups, set[0]) && KindOf(groups)?.Table == "hstgrp"
            select (hosts.Xid, groups.Xid));

        // A host takes its web scenarios along.
        var others = set.FindAll(entry => TableOf(entry) is null);
        return [.. moves, .. deleters.Take(1).SelectMany(one => others.Select(entry => (one.Xid, entry)))];
    }

    // An entry in a compressed chunk has only its time, in whole seconds.
    public static bool Precedes(PgWalTransaction transaction, ZabbixAuditEntry entry) =>
        (entry.Time - transaction.Time).Duration() <= LongestDelay && (entry.Xid is { } xid
            ? unchecked((int)(xid - transaction.Xid)) > 0
            : transaction.Time <= entry.Time.AddSeconds(2));

    private Kind? KindOf(PgWalTransaction transaction) => transaction.Deleted > 0 && tables.Logged(transaction) == 0
        ? Array.Find(s_kinds, kind =>
            tables.Deleted(transaction, kind.Table) > 0 && tables.Deleted(transaction, kind.Links) > 0)
        : null;

    private sealed record Kind(string Table, string Links);
}
