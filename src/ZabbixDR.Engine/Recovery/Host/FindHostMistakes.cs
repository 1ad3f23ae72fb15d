using System.Globalization;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Host;

/// <summary>
/// Finds the transactions that a request means, and refuses what Zabbix's audit log and its hosts of now show to be
/// impossible.
/// </summary>
/// <param name="primary">The node of the primary.</param>
/// <param name="server">The connection settings.</param>
/// <param name="schema">Zabbix's schema.</param>
/// <param name="wal">Finds what the audit log does not tell.</param>
internal sealed class FindHostMistakes(INode primary, PostgresSettings server, ZabbixSchema schema, HostsInWal wal)
{
    private readonly AuditLog _log = new(primary, server, schema);

    /// <summary>Finds the last deletion or unlinking of each name. The newest transaction comes first.</summary>
    /// <exception cref="DrException"><c>DeletionUnknown</c>, <c>HostExists</c>.</exception>
    public async Task<IReadOnlyList<HostMistake>> ByNamesAsync(
        IReadOnlyList<HostName> names, CancellationToken cancellation)
    {
        var hosts = await ReadHostsAsync(cancellation).ConfigureAwait(false);
        var deletions = await _log.OfDeletionsAsync(names.Select(name => name.Prefix), cancellation)
            .ConfigureAwait(false);
        var found = new List<(uint Transaction, DateTimeOffset Time, HostName Name, string[] Hosts)>();
        foreach (var name in names)
        {
            var matches = deletions.Where(entry => name.Matches(entry.Name)).ToList();
            var last = matches.LastOrDefault(entry => name.Pattern is null || !hosts.Has(entry));
            if (hosts.Templates.Contains(name.Text))
            {
                // An earlier template with this name may have been deleted. Then only a later unlinking counts.
                var unlinking = await wal.FindUnlinkingAsync(last?.Time, cancellation).ConfigureAwait(false)
                    ?? throw HostErrors.HostExists(primary, name.Text, name.Text);
                found.Add((unlinking.Xid, unlinking.Time, name, []));
                continue;
            }

            if (last is null || hosts.Has(last))
            {
                var taken = hosts.Names.FirstOrDefault(name.Matches) ?? hosts.NameOf(last);
                throw taken is null || matches.Count == 0 && name.Pattern is not null
                    ? HostErrors.DeletionUnknown(primary, name.Text)
                    : HostErrors.HostExists(primary, name.Text, taken);
            }

            var missing = RequireFree(
                hosts, matches.Where(entry => entry.Xid == last.Xid && IsSameRequest(entry, last)));
            var transaction = last.Xid ?? await wal.FindDeletionAsync(last.Time, cancellation).ConfigureAwait(false)
                ?? throw HostErrors.DeletionUnplaced(primary, last.Name, last.Time);
            found.Add((transaction, last.Time, name, missing));
        }

        return
        [
            .. found.GroupBy(one => one.Transaction).OrderByDescending(same => same.First().Time).Select(same =>
            {
                HostName[] asked = [.. same.Select(one => one.Name)];
                string[] deleted = [.. same.SelectMany(one => one.Hosts)];
                var action = deleted.Length > 0
                    ? BringBack(deleted)
                    : $"Link Zabbix template {HostMistake.List(asked.Select(name => name.Text))} again, "
                        + "if the last transaction that unlinked a template was about it";
                return new HostMistake(same.Key, same.First().Time, asked, action);
            }),
        ];
    }

    /// <summary>Describes a known transaction. The audit log need not have it.</summary>
    /// <exception cref="DrException"><c>HostExists</c>, <c>NothingToRestore</c>.</exception>
    public async Task<HostMistake> ByTransactionAsync(
        uint transaction, IReadOnlyList<HostName> names, CancellationToken cancellation)
    {
        var hosts = await ReadHostsAsync(cancellation).ConfigureAwait(false);
        var deletions = await _log.OfDeletionsAsync(transaction, cancellation).ConfigureAwait(false);
        var asked = deletions.Where(entry => names.Count == 0 || names.Any(name => name.Matches(entry.Name))).ToList();
        var missing = RequireFree(hosts, asked);
        if (asked.Count > 0 && missing.Length == 0)
        {
            throw HostErrors.NothingToRestore(transaction);
        }

        var what = names.Count == 0 ? "" : $" of {HostMistake.List(names.Select(name => name.Text))}";
        var action = missing.Length > 0 ? BringBack(missing) : $"Undo the deletion or unlinking{what} in Zabbix";
        return new HostMistake(transaction, deletions is [var first, ..] ? first.Time : null, names, action);
    }

    private static string BringBack(IEnumerable<string> hosts) =>
        $"Bring back Zabbix host {HostMistake.List(hosts)}, with items, triggers and values";

    // A compressed entry has no transaction.
    private static bool IsSameRequest(ZabbixAuditEntry one, ZabbixAuditEntry other) =>
        one.Xid is not null || one.RecordSet == other.RecordSet;

    // Returns the names of those that are not back yet.
    private string[] RequireFree(Hosts hosts, IEnumerable<ZabbixAuditEntry> deletions)
    {
        string[] missing = [.. deletions.Where(entry => !hosts.Has(entry)).Select(entry => entry.Name)];
        return missing.FirstOrDefault(hosts.Names.Contains) is { } taken
            ? throw HostErrors.HostExists(primary, taken, taken)
            : missing;
    }

    // A superuser who copies a table plans no query, and runs no function of its owner.
    private async Task<Hosts> ReadHostsAsync(CancellationToken cancellation)
    {
        var copy = $"COPY {schema.Quoted}.hosts (hostid, flags, status, host) TO STDOUT";
        var text = await new PsqlScript("the list of Zabbix's hosts", copy).ReadAsync(primary, server, cancellation)
            .ConfigureAwait(false);

        // Flag 2 marks a host prototype, and status 3 a template.
        var rows = text.Split('\n').Select(line => line.Split('\t')).Where(row => row is [_, not "2", _, _]).ToList();
        return new Hosts(
            rows.ToDictionary(row => long.Parse(row[0], CultureInfo.InvariantCulture), row => row[3]),
            [.. rows.Select(row => row[3])],
            [.. rows.Where(row => row[2] == "3").Select(row => row[3])]);
    }

    private sealed record Hosts(Dictionary<long, string> ById, HashSet<string> Names, HashSet<string> Templates)
    {
        public bool Has(ZabbixAuditEntry deletion) => NameOf(deletion) is not null;

        public string? NameOf(ZabbixAuditEntry? deletion) => ById.GetValueOrDefault(deletion?.ResourceId ?? 0);
    }
}
