using ZabbixDR.Engine.Recovery.Targets.Transactions;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo;

/// <summary>A transaction of Zabbix, and the part of it to undo.</summary>
/// <param name="Transaction">Its number.</param>
/// <param name="Time">Its time, roughly; null if unknown.</param>
/// <param name="Names">The hosts and templates to bring back or link again; none for all.</param>
/// <param name="Action">What will be done, as the first line of the confirmation prompt.</param>
internal sealed record HostMistake(uint Transaction, DateTimeOffset? Time, IReadOnlyList<HostName> Names, string Action)
    : IMistake
{
    /// <summary>The audit entries of the hosts and templates that come back; none if the log has none.</summary>
    public IReadOnlyList<ZabbixAuditEntry> Deletions { get; init; } = [];

    public uint Xid => Transaction;

    public bool IsOfDiscovery { get => field || Deletions.Any(DiscoveryDeletions.IsOfServer); init; }

    /// <summary>Chooses among all that the copy shows of the transaction.</summary>
    /// <returns>What comes back, what stays away, and whether that is the whole transaction.</returns>
    /// <exception cref="DrException"><c>HostNotInTransaction</c>, <c>NothingToRestore</c>.</exception>
    public (int[] Wanted, int[] Others, bool IsEverything) Choose(IReadOnlyList<Loss> losses)
    {
        if (Names.FirstOrDefault(name => !losses.Any(loss => loss.Is(name))) is { } unknown)
        {
            throw HostErrors.HostNotInTransaction(Transaction, unknown.Text, losses);
        }

        var missing = losses.Where(loss => !loss.IsThere).ToList();
        var wanted = missing.FindAll(loss => Names.Count == 0 || Names.Any(loss.Is));
        if (wanted.Count == 0)
        {
            throw HostErrors.NothingToRestore(Transaction);
        }

        // A transaction that unlinks may also save other changes of the host's form. They stay.
        var others = missing.Except(wanted).Where(loss => !loss.IsPart).ToList();
        var isEverything = others.Count == 0 && losses.All(loss => loss is { IsThere: false, Template: null });
        return ([.. wanted.Select(loss => loss.Id)], [.. others.Select(loss => loss.Id)], isEverything);
    }

    /// <summary>The warning for deleted hosts that stay away; null if there are none.</summary>
    public string? StillDeleted(IEnumerable<Loss> losses, int[] others)
    {
        var names = losses.Where(loss => loss.Template is null).IntersectBy(others, loss => loss.Id)
            .Select(loss => loss.Name).ToList();
        return names.Count == 0
            ? null
            : $"Deleted at the same time, and still missing: {List(names)}. To bring them back: "
                + $"Restore-ZabbixHost -TargetXid {Transaction}";
    }

    /// <summary>The first names of a list, for a message.</summary>
    public static string List(IEnumerable<string> names) =>
        NameList.Of(names.Distinct().Order(StringComparer.Ordinal), most: 10);

    /// <summary>A host or template that the transaction deleted, or a link that it removed.</summary>
    /// <param name="Id">The number of its row in examine-deleted.sql.</param>
    /// <param name="Name">The technical name of the host or template.</param>
    /// <param name="Template">The template that was unlinked from it; null if it was deleted.</param>
    /// <param name="IsThere">Whether it is back already.</param>
    /// <param name="IsPart">Whether it is a discovered host that went with its prototype.</param>
    internal sealed record Loss(int Id, string Name, string? Template, bool IsThere, bool IsPart)
    {
        /// <summary>Whether a name stands for it.</summary>
        public bool Is(HostName name) => name.Matches(Name) || name.Matches(Template);

        /// <inheritdoc/>
        public override string ToString() => Template is null ? Name : $"the link of {Name} to {Template}";
    }
}
