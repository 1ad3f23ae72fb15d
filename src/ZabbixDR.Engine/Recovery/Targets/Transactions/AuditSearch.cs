using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>The part of a search that asks Zabbix's tables on the primary, before and after the WAL is read.</summary>
/// <param name="schema">Zabbix's schema.</param>
/// <param name="search">The criteria.</param>
/// <param name="messages">Receives a warning for what the audit log cannot tell.</param>
internal sealed class AuditSearch(
    DeploymentSession deployment, ZabbixSchema schema, TransactionSearch search, IProgress<OperationMessage>? messages)
{
    private readonly ZabbixTables _tables = new(deployment.Topology.Postgres!.Database, SafeText.Of(schema.Name));
    private HashSet<ZabbixAuditEntry> _related = [];
    private INode? _primary;
    private int _timeline;

    public ZabbixTables Tables => _tables;

    /// <summary>The same search, which reports nothing.</summary>
    public AuditSearch Silent => new(deployment, schema, search, null);

    private AuditLog Log => new(_primary!, deployment.Topology.Postgres!, schema);

    private ObjectNames Names => new(_primary!, deployment.Topology.Postgres!, schema);

    /// <summary>The entries that the search asks for; null if they cannot tell which WAL is needed.</summary>
    /// <param name="timeline">The timeline that is searched.</param>
    /// <exception cref="DrException"><c>DiscoveryNotLogged</c>.</exception>
    public async Task<List<ZabbixAuditEntry>?> SoughtAsync(int timeline, CancellationToken cancellation)
    {
        // After a failure all WAL is read. The log is then asked again, and a warning tells a second failure.
        var (log, _) = await DrException.TryAsync(AskAsync).ConfigureAwait(false);
        if (search.IncludeDiscovery && _related.Count == 0 && log is { OmitsServer: true }
            && log.Entries.Any(one => IsWithin(one) && DiscoveryRuleChanges.IsChange(one) && search.Matches(one)))
        {
            throw DiscoveryNotLogged();
        }

        return log is { IsOff: false } && timeline == _timeline ? [.. log.Entries.Where(IsSought)] : null;

        async Task<AuditEntries> AskAsync()
        {
            await FindPrimaryAsync(cancellation).ConfigureAwait(false);
            var read = await Log
                .OfPatternsAsync(search.NamePatterns, search.UserPatterns, search.After, search.Before, cancellation)
                .ConfigureAwait(false);
            var within = read.Entries.Where(IsWithin).ToList();
            if (within.Exists(DiscoveryDeletions.IsOfServer))
            {
                var rules = within.Where(DiscoveryRuleChanges.IsChange).Select(entry => entry.ResourceId!.Value);
                var prototypes = await Names.PrototypesAsync(rules, cancellation).ConfigureAwait(false);
                _related = [.. DiscoveryRuleChanges.Related(search, within, prototypes).Select(Unplaced)];
            }

            return read;
        }
    }

    /// <summary>Selects the results, and describes them in Zabbix's words.</summary>
    /// <param name="all">The transactions in the WAL that was read.</param>
    /// <param name="isWhole">Whether that is all WAL of the period.</param>
    public async Task<IReadOnlyList<PgWalTransaction>> SelectAsync(
        IReadOnlyList<PgWalTransaction> all, bool isWhole, CancellationToken cancellation)
    {
        var (filter, discovery) = (new TransactionFilter(search), new DiscoveryDeletions(_tables));
        var changed = filter.ByChanges(ZabbixHousekeeper.Mark(all, _tables), messages);
        var (audited, failure) = await DrException.TryAsync(() => AddEntriesAsync(changed, discovery, cancellation))
            .ConfigureAwait(false);
        var groups = discovery.GroupsOf((audited ?? []).Where(one => search.IncludeDiscovery && HasSought(one)));
        var results = filter.ByAudit(audited ?? changed, _tables, one => HasSought(one) || groups.Contains(one.Xid));
        if (audited is null)
        {
            Warn("Zabbix's audit log cannot be read, so users and names are unknown. "
                + $"{AuditedTransactions.Instead} {failure?.Message}");
            return results;
        }

        var others = audited.Where(one => !groups.Contains(one.Xid));
        if (search.IsByAudit && AuditedTransactions.LeftOut(others, isWhole, _tables) is { } leftOut)
        {
            // An empty result could pass for proof that nothing was changed.
            messages?.Report(new OperationMessage(IsWarning: false, leftOut) { IsNotice = true });
        }

        await TellOfHostsAsync(cancellation).ConfigureAwait(false);
        Warn(discovery.Doubt(results));
        if (_related.Except(results.SelectMany(one => one.Audit).Select(Unplaced)).Any() && !search.IncludeDiscovery)
        {
            Warn("An LLD rule was changed, and discovery then deleted objects that match its prototypes. To get both, "
                + "add -IncludeDiscovery.");
        }

        var (named, _) = await DrException.TryAsync(() => NameTemplatesAsync(results, cancellation))
            .ConfigureAwait(false);
        return named ?? results;
    }

    // An entry of discovery gets the number of another transaction on its way.
    private static ZabbixAuditEntry Unplaced(ZabbixAuditEntry entry) => entry with { Xid = null };

    /// <error>-IncludeDiscovery cannot find the deletions, because Zabbix does not log what discovery does.</error>
    private DrException DiscoveryNotLogged() => DrException.Of(
        DrErrorKind.NotFound,
        null,
        "Searching for what discovery has deleted",
        "an LLD rule was changed, but \"Log system actions\" is off in Zabbix, so discovery leaves no audit entries. "
            + "If only the change is undone, the deleted objects are created again without their history",
        "Search for the change with -All instead of -IncludeDiscovery. Pipe it into Undo-ZabbixChange together with "
            + $"the deletions: Find-PgRecoveryTarget -After '{search.After:u}' -Table items, hosts, hstgrp");

    private bool IsWithin(ZabbixAuditEntry entry) =>
        entry.Time.AddSeconds(1) > search.After && entry.Time <= search.Before;

    private bool HasSought(PgWalTransaction transaction) => transaction.Audit.Any(IsSought);

    private bool IsSought(ZabbixAuditEntry entry) =>
        search.Matches(entry) || (search.IncludeDiscovery && _related.Contains(Unplaced(entry)));

    private async Task<IReadOnlyList<PgWalTransaction>> AddEntriesAsync(
        IReadOnlyList<PgWalTransaction> transactions, DiscoveryDeletions discovery, CancellationToken cancellation)
    {
        var asked = transactions.Where(one => one.Housekeeping == PgHousekeeping.None
            && one.Changes.Any(change => _tables.NameOf(change) is not null)).ToList();
        if (asked.Count == 0)
        {
            return transactions;
        }

        await FindPrimaryAsync(cancellation).ConfigureAwait(false);
        var (first, last) = (asked.Min(one => one.Time), asked.Max(one => one.Time));
        var numbers = asked.Where(one => AuditedTransactions.MayHaveLogged(one, _tables)).Select(one => one.Xid);
        var log = await Log.OfTransactionsAsync(numbers, first, last, cancellation).ConfigureAwait(false);
        var joined = AuditedTransactions.Join(transactions, log.Entries, _tables, _timeline);
        var writers = joined.Where(one => one.Audit.Count > 0).Select(one => one.Xid).ToHashSet();
        joined = DiscoveredFilters.Join(joined, _tables);
        if (asked.Exists(discovery.IsUnlogged))
        {
            var late = await Log.OfServerDeletionsAsync(first, last, cancellation).ConfigureAwait(false);
            joined = discovery.Join(joined, late.Entries);
        }

        var unknown = AuditedTransactions.Warning(joined.Where(one => !writers.Contains(one.Xid)), log.IsOff, _tables);
        Warn(unknown is not null && search.IsByAudit ? $"{unknown} {AuditedTransactions.Instead}" : unknown);
        return joined;
    }

    // An import logs the items that it changes. It logs their template only if a field of that changes too.
    private async Task<IReadOnlyList<PgWalTransaction>> NameTemplatesAsync(
        IReadOnlyList<PgWalTransaction> results, CancellationToken cancellation)
    {
        var found = await Names.TemplatesAsync(results.SelectMany(ItemsOf), cancellation).ConfigureAwait(false);
        var templates = found.ToLookup(one => one.Id, one => one.Name);
        return
        [
            .. from one in results
               let logged = one.Audit.Where(entry => entry.Resource == ZabbixAuditResource.Template)
               let names = ItemsOf(one).SelectMany(item => templates[item]).Distinct().ToList()
               select names.Count == 0 || logged.Any()
                   ? one
                   : one with { Activity = $"{one.Activity}; in template {NameList.Of(names, most: 3)}" },
        ];
    }

    private static IEnumerable<long> ItemsOf(PgWalTransaction transaction) => transaction.Audit
        .Where(entry => entry.Action < ZabbixAuditAction.Delete && DiscoveryDeletions.TableOf(entry) == "items")
        .Select(entry => entry.ResourceId ?? 0);

    // An administrator knows the host whose data has stopped, but the audit log does not name an item's host.
    private async Task TellOfHostsAsync(CancellationToken cancellation)
    {
        if (search.Name is not { } isAsked || _primary is null)
        {
            return;
        }

        var query = new OwnerQuery(_primary, deployment.Topology.Postgres!, schema);
        var names = $"SELECT unnest(ARRAY[host, name])::text FROM {schema.Quoted}.hosts WHERE flags & 2 = 0";
        var (hosts, _) = await DrException.TryAsync(() => query.SelectAsync(names, cancellation)).ConfigureAwait(false);
        if (hosts?.Any(isAsked) is not false)
        {
            var text = "-Name cannot find changes of a host's or template's items, triggers and links: Zabbix does not "
                + $"log their host. Search for the item's name, or: Find-PgRecoveryTarget -After '{search.After:u}' "
                + "-Table items, triggers, hosts_templates. Add -All for updates. Undo-ZabbixChange -Preview shows "
                + "the hosts of a result.";
            messages?.Report(new OperationMessage(IsWarning: false, text) { IsNotice = true });
        }
    }

    private async Task FindPrimaryAsync(CancellationToken cancellation)
    {
        if (_primary is null)
        {
            (_primary, _timeline, _, _) = await FindPrimary.RunAsync(deployment, cancellation).ConfigureAwait(false);
        }
    }

    private void Warn(string? text)
    {
        if (text is not null)
        {
            messages?.Report(new OperationMessage(IsWarning: true, text));
        }
    }
}
