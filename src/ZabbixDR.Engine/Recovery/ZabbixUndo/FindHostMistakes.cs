using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo;

/// <summary>
/// Finds the transactions that a request means, and refuses what Zabbix's audit log and its hosts of now show to be
/// impossible.
/// </summary>
/// <param name="primary">The node of the primary.</param>
/// <param name="server">The connection settings.</param>
/// <param name="schema">Zabbix's schema.</param>
/// <param name="wal">Finds what the audit log does not tell.</param>
/// <param name="messages">Receives a warning for what may make the restore fail after the copy is made.</param>
internal sealed class FindHostMistakes(
    INode primary, PostgresSettings server, ZabbixSchema schema, HostsInWal wal, IProgress<OperationMessage>? messages)
{
    private readonly AuditLog _log = new(primary, server, schema);
    private readonly HostClues _clues = new(primary, server, schema);
    private readonly HashSet<string> _renamed = [];
    private readonly List<string> _namesakes = [];
    private Hosts? _hosts;

    public required UndoOptions Options { get; init; }

    /// <summary>The end of the oldest backup. The audit log may have older deletions, which cannot be undone.</summary>
    public DateTimeOffset Earliest { get; init; }

    /// <summary>The new hosts that have the names of deleted ones, and will be renamed.</summary>
    public QuestionPart Renames => new(
        "Renames", _renamed.Count == 0 ? [] : [$"the new host {HostMistake.List(_renamed)}, to NAME-new-ID"]);

    /// <summary>
    /// Earlier hosts with the chosen names. A user may have deleted a newcomer to free its name, and mean the original.
    /// </summary>
    public QuestionPart Namesakes => new("Beware", _namesakes);

    /// <summary>Finds the last deletion or unlinking of each name. The newest transaction comes first.</summary>
    /// <exception cref="DrException"><c>DeletionUnknown</c>, <c>HostExists</c>, <c>VisibleNameTaken</c>.</exception>
    public async Task<IReadOnlyList<HostMistake>> ByNamesAsync(
        IReadOnlyList<HostName> names, bool takesAllMatches, CancellationToken cancellation)
    {
        var hosts = await ReadHostsAsync(cancellation).ConfigureAwait(false);
        var deletions = await _log.OfDeletionsAsync(names.Select(name => name.Prefix), cancellation)
            .ConfigureAwait(false);
        var found = new List<(uint Transaction, DateTimeOffset Time, HostName Name, ZabbixAuditEntry[] Hosts)>();
        foreach (var name in takesAllMatches ? names.SelectMany(name => Expand(name, deletions, hosts)) : names)
        {
            var matches = deletions.Where(entry => name.Matches(entry.Name)).ToList();
            var last = matches.LastOrDefault(entry => name.Pattern is null || IsWanted(hosts, entry));
            if (hosts.Templates.Contains(name.Text) && !(Options.IsValuesOnly && hosts.NameOf(last) is not null))
            {
                // An earlier template with this name may have been deleted. Then only a later unlinking counts.
                var unlinking = await FindUnlinkingAsync(name.Text, last?.Time, cancellation).ConfigureAwait(false)
                    ?? throw HostErrors.HostExists(primary, name.Text, name.Text, isTemplate: true);
                found.Add((unlinking.Xid, unlinking.Time, name, []));
                continue;
            }

            if (Options.IsValuesOnly && (last is null || !hosts.Has(last)))
            {
                throw matches.Count == 0
                    ? HostErrors.DeletionUnknown(primary, name.Text)
                    : HostErrors.ValuesWithoutItem($"restored host {name.Text}");
            }

            if (!Options.IsValuesOnly && hosts.NameOf(last ?? matches.LastOrDefault()) is { } back)
            {
                throw HostErrors.HostExists(primary, name.Text, back, isBack: true);
            }

            if (last is null)
            {
                var taken = hosts.Names.FirstOrDefault(name.Matches);
                throw taken is null || matches.Count == 0 && name.Pattern is not null
                    ? HostErrors.DeletionUnknown(primary, name.Text)
                    : HostErrors.HostExists(primary, name.Text, taken);
            }

            var missing = RequireFree(
                hosts, matches.Where(entry => entry.Xid == last.Xid && IsSameRequest(entry, last)));
            var transaction = await wal.TransactionOfAsync(last, cancellation).ConfigureAwait(false)
                ?? await FindInWalAsync(last, cancellation).ConfigureAwait(false);
            found.Add((transaction, last.Time, name, missing));
            _namesakes.AddRange(
                from entry in Enumerable.Reverse(matches).DistinctBy(one => one.ResourceId)
                where !hosts.Has(entry) && entry.Xid is not null
                    && Array.Exists(missing, host => host.Name == entry.Name && host.ResourceId != entry.ResourceId)
                select $"an earlier {entry.Name} was deleted at {entry.Time:u}; for that one: -TargetXid {entry.Xid}");
        }

        await RequirePossibleAsync([.. found.SelectMany(one => one.Hosts)], cancellation).ConfigureAwait(false);
        var others = deletions.Where(entry => !hosts.Has(entry) && names.Any(name => name.Matches(entry.Name)))
            .Select(entry => entry.Name).Except(found.SelectMany(one => one.Hosts).Select(entry => entry.Name));
        WarnOfOthers([.. others.Except(hosts.Names)], takesAllMatches);
        return
        [
            .. found.GroupBy(one => one.Transaction).OrderByDescending(same => same.First().Time).Select(same =>
            {
                HostName[] asked = [.. same.Select(one => one.Name)];
                ZabbixAuditEntry[] deleted = [.. same.SelectMany(one => one.Hosts)];
                var action = deleted.Length > 0
                    ? BringBack(deleted)
                    : $"Link Zabbix template {HostMistake.List(asked.Select(name => name.Text))} again, "
                        + "if this transaction unlinked it";
                return new HostMistake(same.Key, same.First().Time, asked, action) { Deletions = deleted };
            }),
        ];
    }

    /// <summary>Describes a known transaction. The audit log need not have it.</summary>
    /// <exception cref="DrException"><c>HostExists</c>, <c>VisibleNameTaken</c>, <c>NothingToRestore</c>.</exception>
    public async Task<HostMistake> ByTransactionAsync(
        uint transaction, IReadOnlyList<HostName> names, CancellationToken cancellation)
    {
        var hosts = await ReadHostsAsync(cancellation).ConfigureAwait(false);
        var deletions = await _log.OfDeletionsAsync(transaction, cancellation).ConfigureAwait(false);
        var asked = deletions.Where(entry => names.Count == 0 || names.Any(name => name.Matches(entry.Name))).ToList();
        var missing = RequireFree(hosts, asked);
        if (asked.Count > 0 && missing.Length == 0)
        {
            throw Options.IsValuesOnly
                ? HostErrors.ValuesWithoutItem($"restored host {HostMistake.List(asked.Select(entry => entry.Name))}")
                : HostErrors.NothingToRestore(transaction);
        }

        await RequirePossibleAsync(missing, cancellation).ConfigureAwait(false);
        var what = names.Count == 0 ? "" : $" of {HostMistake.List(names.Select(name => name.Text))}";
        var action = missing.Length > 0 ? BringBack(missing) : $"Undo the deletion or unlinking{what} in Zabbix";
        return new HostMistake(transaction, deletions is [var first, ..] ? first.Time : null, names, action)
        {
            Deletions = missing,
        };
    }

    /// <summary>Refuses if another host has the name of a deleted one that is not back yet.</summary>
    /// <exception cref="DrException"><c>HostNameTaken</c>, <c>VisibleNameTaken</c>.</exception>
    public async Task RequireFreeNamesAsync(ZabbixAuditEntry[] deletions, CancellationToken cancellation)
    {
        if (deletions.Length == 0)
        {
            return;
        }

        var hosts = await ReadHostsAsync(cancellation).ConfigureAwait(false);
        var missing = Array.FindAll(deletions, entry => !hosts.Has(entry));
        if (missing.Select(entry => entry.Name).Where(name => IsTaken(hosts, name)).ToList() is [_, ..] taken)
        {
            throw HostErrors.HostNameTaken(primary, HostMistake.List(taken));
        }

        await RequireVisibleNamesAsync(missing, cancellation).ConfigureAwait(false);
    }

    private async Task RequireVisibleNamesAsync(ZabbixAuditEntry[] hosts, CancellationToken cancellation)
    {
        var taken = await _clues.TakenNamesAsync(hosts.Select(host => host.ResourceId ?? 0), _renamed, cancellation)
            .ConfigureAwait(false);
        if (taken.Count > 0)
        {
            throw HostErrors.VisibleNameTaken(primary, HostMistake.List(taken));
        }
    }

    private void WarnOfOthers(List<string> names, bool takesAllMatches)
    {
        if (names.Count > 0 && !Options.IsValuesOnly)
        {
            var warning = takesAllMatches
                ? $"These match too, but were deleted before the oldest backup: {HostMistake.List(names)}."
                : "A wildcard selects only the last deletion. These match too, and stay deleted: "
                    + $"{HostMistake.List(names)}. To bring them back, repeat the command with -All.";
            messages?.Report(new OperationMessage(IsWarning: true, warning));
        }
    }

    // A name may have been deleted several times. Only its last host comes back.
    private IEnumerable<HostName> Expand(HostName name, IReadOnlyList<ZabbixAuditEntry> deletions, Hosts hosts) =>
        deletions.Where(entry => name.Matches(entry.Name)).GroupBy(entry => entry.Name)
            .Where(same => IsWanted(hosts, same.Last()) && same.Last().Time >= Earliest)
            .Select(same => new HostName(same.Key)).DefaultIfEmpty(name);

    // Values go to hosts that are back, and everything else to those that are not.
    private bool IsWanted(Hosts hosts, ZabbixAuditEntry deletion) => hosts.Has(deletion) == Options.IsValuesOnly;

    private bool IsTaken(Hosts hosts, string name)
    {
        if (Options.RenamesNewHost && hosts.Ordinary.Contains(name))
        {
            _renamed.Add(name);
            return false;
        }

        return hosts.Names.Contains(name);
    }

    /// <summary>The first line of the question.</summary>
    public static string BringBack(IEnumerable<ZabbixAuditEntry> hosts) =>
        $"Bring back Zabbix host {HostMistake.List(hosts.Select(host => host.Name))}, with items, triggers and values";

    // A compressed entry has no transaction.
    private static bool IsSameRequest(ZabbixAuditEntry one, ZabbixAuditEntry other) =>
        one.Xid is not null || one.RecordSet == other.RecordSet;

    private async Task<uint> FindInWalAsync(ZabbixAuditEntry deletion, CancellationToken cancellation)
    {
        var found = await wal.FindDeletionsAsync(deletion.Time, cancellation).ConfigureAwait(false);
        return found is [var only]
            ? only
            : throw HostErrors.DeletionUnplaced(primary, deletion.Name, deletion.Time, found.Length);
    }

    private Task<PgWalTransaction?> FindUnlinkingAsync(
        string template, DateTimeOffset? since, CancellationToken cancellation)
    {
        return wal.FindUnlinkingAsync(since, ChooseAsync, cancellation);

        async Task<PgWalTransaction?> ChooseAsync(List<PgWalTransaction> unlinkings)
        {
            var items = await _clues.ItemsAsync(template, cancellation).ConfigureAwait(false);
            var log = await _log.OfTransactionsAsync(
                unlinkings.Select(one => one.Xid), unlinkings[0].Time, unlinkings[^1].Time, cancellation)
                .ConfigureAwait(false);
            var entries = log.Entries.ToLookup(entry => entry.Xid);
            return unlinkings.FindLast(one => HostClues.MayHaveUnlinked(items, entries[one.Xid]));
        }
    }

    // Returns those that are not back yet.
    private ZabbixAuditEntry[] RequireFree(Hosts hosts, IEnumerable<ZabbixAuditEntry> deletions)
    {
        ZabbixAuditEntry[] missing = [.. deletions.Where(entry => IsWanted(hosts, entry))];
        return Array.Find(missing, entry => !hosts.Has(entry) && IsTaken(hosts, entry.Name)) is { Name: var taken }
            ? throw HostErrors.HostExists(primary, taken, taken)
            : missing;
    }

    private async Task RequirePossibleAsync(ZabbixAuditEntry[] deletions, CancellationToken cancellation)
    {
        var hosts = Array.FindAll(deletions, entry => entry.Resource == ZabbixAuditResource.Host);
        if (hosts.Length == 0 || Options.IsValuesOnly)
        {
            return;
        }

        await RequireVisibleNamesAsync(hosts, cancellation).ConfigureAwait(false);

        // The log does not tell which proxy a host had.
        var proxies = await _clues.DeletedProxiesAsync(hosts.Min(host => host.Time), cancellation)
            .ConfigureAwait(false);
        if (proxies.Count > 0)
        {
            var warning = $"Proxies or proxy groups that were deleted since: {HostMistake.List(proxies)}. If one "
                + "monitored these hosts, create it again first, with the same name. Otherwise the restore fails.";
            messages?.Report(new OperationMessage(IsWarning: true, warning));
        }
    }

    // A superuser who copies a table plans no query, and runs no function of its owner.
    private async Task<Hosts> ReadHostsAsync(CancellationToken cancellation)
    {
        if (_hosts is not null)
        {
            return _hosts;
        }

        var copy = $"COPY {schema.Quoted}.hosts (hostid, flags, status, host) TO STDOUT";
        var text = await new Psql(server).WithScript("the list of Zabbix's hosts", copy)
            .ReadAsync(primary, cancellation).ConfigureAwait(false);

        // Flags 2 and 6 mark a host prototype, and status 3 a template. Status 5 and 6 are the proxies of Zabbix 6.0.
        var rows = text.Split('\n').Select(line => line.Split('\t'))
            .Where(row => row is [_, not ("2" or "6"), not ("5" or "6"), _]).ToList();
        return _hosts = new Hosts(
            rows.ToDictionary(row => long.Parse(row[0], CultureInfo.InvariantCulture), row => row[3]),
            [.. rows.Select(row => row[3])],
            [.. rows.Where(row => row[2] == "3").Select(row => row[3])],
            [.. rows.Where(row => row is [_, "0", "0" or "1", _]).Select(row => row[3])]);
    }

    private sealed record Hosts(
        Dictionary<long, string> ById, HashSet<string> Names, HashSet<string> Templates, HashSet<string> Ordinary)
    {
        public bool Has(ZabbixAuditEntry deletion) => NameOf(deletion) is not null;

        public string? NameOf(ZabbixAuditEntry? deletion) => ById.GetValueOrDefault(deletion?.ResourceId ?? 0);
    }
}
