using ZabbixDR.Engine.Recovery.Targets.Transactions;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo.Change;

/// <summary>A transaction of Zabbix as its audit log tells it, and what an undo does, in Zabbix's words.</summary>
internal sealed record ZabbixChange : IMistake
{
    private const int MostLines = 6;
    private const int MostNames = 5;
    private const string BringBack = "bring back";

    /// <param name="xid">The transaction.</param>
    /// <param name="entries">Its entries of the audit log, in their order.</param>
    public ZabbixChange(uint xid, IReadOnlyCollection<DetailedAuditEntry> entries)
    {
        Xid = xid;
        Entries = [.. entries.Where(one => one.Entry.Action <= ZabbixAuditAction.Delete)];
        IsOfDiscovery = Entries.Any(one => DiscoveryDeletions.IsOfServer(one.Entry));
        Cleared = [.. entries.Where(one => one.Entry.Action == ZabbixAuditAction.HistoryClear)];
    }

    public uint Xid { get; }

    /// <summary>The entries that add, update or delete something; none if the log was off.</summary>
    public IReadOnlyList<DetailedAuditEntry> Entries { get; }

    /// <summary>The entries of the items whose history it cleared.</summary>
    public IReadOnlyList<DetailedAuditEntry> Cleared { get; }

    public bool IsOfDiscovery { get; init; }

    /// <summary>The number of rows that the WAL shows as deleted; 0 if its WAL was not read.</summary>
    public long DeletedRows { get; init; }

    /// <summary>Whether the undo looks for its values too, so that it may be without configuration.</summary>
    public bool MayBeOfValues { get; init; }

    public bool ChangesDiscoveryRule => Entries.Any(one => DiscoveryRuleChanges.IsChange(one.Entry));

    public bool ChangesStoragePeriod => Entries.Any(one => one.Entry.Resource == ZabbixAuditResource.Housekeeping
        || Fields(one).Any(set => set.Name is "history" or "trends"));

    public bool ChangesPeriodOfItems =>
        ChangesStoragePeriod && Entries.Any(one => one.Entry.Resource == ZabbixAuditResource.Item);

    public bool MayHaveLostValues => Entries.Count == 0 || DeletedHosts.Any() || ChangesPeriodOfItems
        || Entries.Any(one =>
            one.Entry.Action == ZabbixAuditAction.Delete && DiscoveryDeletions.TableOf(one.Entry) == "items");

    /// <summary>What the undo does if it leaves the configuration as it is.</summary>
    public string ValuesAction =>
        Cleared.Count > 0 ? $"bring back the values of {Objects(Cleared)}" : "bring back the missing values";

    /// <summary>What it created; null if it did more, or that is not known.</summary>
    public string? OnlyCreated => Entries.Any(IsAdded) && Entries.All(one => IsAdded(one) || IsOfMembers(one))
        ? $"it only created {string.Join("; ", Groups.Where(one => one.All(IsAdded)).Take(MostLines).Select(Objects))}"
        : null;

    /// <summary>The entries of the hosts and templates that it deleted.</summary>
    public IEnumerable<ZabbixAuditEntry> DeletedHosts =>
        Entries.Where(IsOfHost).Select(one => one.Entry).Where(entry => entry.Action == ZabbixAuditAction.Delete);

    /// <summary>Whether it may have added or renamed a host or template.</summary>
    public bool MayHaveTakenName => Entries.Count == 0
        || Entries.Where(IsOfHost).Any(one => IsAdded(one) || Fields(one).Any(set => set.Name is "host" or "name"));

    /// <summary>What the undo does, such as "enable 3 hosts: web01, web02, web03".</summary>
    public IReadOnlyList<string> Actions
    {
        get
        {
            List<string> lines = [.. Groups.Select(group => $"{group.Key.Verb} {Objects(group)}")];
            return lines.Count switch
            {
                0 => ["revert what it deleted or changed; the audit log does not say what that is"],
                > MostLines => [.. lines.Take(MostLines), "and related objects"],
                _ => lines,
            };
        }
    }

    /// <summary>The tables of the configuration that the WAL shows as changed.</summary>
    public IReadOnlyList<string> Tables { get; init; } = [];

    /// <summary>The most rows that the WAL shows as changed in one of these tables.</summary>
    public long MostRows { get; init; }

    // A mass update of hosts logs at most their groups, and a link to a template has no entry.
    private IEnumerable<string> Unexplained => Tables.Where(table => Entries.Count == 0
        || (table is "host_tag" or "hostmacro" or "host_inventory" or "interface" or "hosts_templates"
            && !Entries.Any(one => IsOfHost(one) || one.Entry.Resource == ZabbixAuditResource.HostPrototype)));

    /// <summary>
    /// All that the undo of some changes does. A small screen shows only the first lines. So what overwrites or removes
    /// comes first, then the main object of each transaction, and then what went with these.
    /// </summary>
    public static IEnumerable<string> ActionsOf(IReadOnlyList<ZabbixChange> changes)
    {
        var unlogged = changes.Where(change => change.Entries.Count == 0 || change.Unexplained.Any())
            .GroupBy(change => NameList.Of(change.Unexplained, MostNames), change => $"{change.Xid}")
            .Select(same => $"revert {(same.Key is "" ? "rows" : $"rows of {same.Key}")} that the audit log does "
                + $"not explain (transaction {NameList.Of(same, MostNames)})");
        var logged = changes.SelectMany(change => change.Groups.Select((group, index) => (Group: group, Index: index)))
            .GroupBy(one => one.Group.Key)
            .OrderBy(same => (same.Key.Verb == BringBack, same.All(one => one.Index > 0), same.Key.Rank));
        return unlogged.Concat(logged.Select(same => $"{same.Key.Verb} {Objects(same.SelectMany(one => one.Group))}"));
    }

    /// <summary>Who can log in again afterwards.</summary>
    public IEnumerable<string> Access => Entries.Count == 0
        ? ["a user, a password or an API token, if the change removed one"]
        : Entries.GroupBy(one => (Text: AccessOf(one), one.Entry.Resource)).Where(group => group.Key.Text is not null)
            .Select(group => $"{group.Key.Text}{Objects(group)}");

    /// <summary>The entries that the undo leaves in the audit log: those of the first action, reversed.</summary>
    public IEnumerable<(ZabbixAuditAction Action, ZabbixAuditResource Resource, long? ResourceId, string Name)> Inverse
        => (Groups.FirstOrDefault() ?? Enumerable.Empty<DetailedAuditEntry>())
            .Select(one => (Reverse(one.Entry.Action), one.Entry.Resource, one.Entry.ResourceId, one.Entry.Name))
            .DefaultIfEmpty((ZabbixAuditAction.Update, ZabbixAuditResource.Settings, null, ""));

    private IEnumerable<IGrouping<(string Verb, int Rank), DetailedAuditEntry>> Groups
    {
        get
        {
            var discovered = ZabbixWords.DiscoveredHosts([.. Entries.Select(one => one.Entry)]);
            return Entries.GroupBy(one => (Verb: VerbOf(one), Rank: ZabbixWords.Rank(one.Entry, discovered)))
                .OrderBy(group => group.Key.Rank);
        }
    }

    private static bool IsOfHost(DetailedAuditEntry one) =>
        one.Entry.Resource is ZabbixAuditResource.Host or ZabbixAuditResource.Template;

    private static bool IsAdded(DetailedAuditEntry one) => one.Entry.Action == ZabbixAuditAction.Add;

    // Zabbix logs a new host, template or user as an update of its groups too.
    private static bool IsOfMembers(DetailedAuditEntry one) => one.Entry is
    {
        Action: ZabbixAuditAction.Update,
        Resource: ZabbixAuditResource.HostGroup or ZabbixAuditResource.TemplateGroup or ZabbixAuditResource.UserGroup,
    };

    private static ZabbixAuditAction Reverse(ZabbixAuditAction action) => action switch
    {
        ZabbixAuditAction.Add => ZabbixAuditAction.Delete,
        ZabbixAuditAction.Delete => ZabbixAuditAction.Add,
        _ => action,
    };

    private static string Objects(IEnumerable<DetailedAuditEntry> entries) =>
        ZabbixWords.Objects([.. entries.Select(one => one.Entry)], MostNames);

    private static string VerbOf(DetailedAuditEntry one) => (one.Entry.Action, Fields(one).ToList()) switch
    {
        (ZabbixAuditAction.Delete, _) => BringBack,
        (ZabbixAuditAction.Add, _) => "remove",

        // An enabled object has status 0, but for these two.
        (_, [("status" or "users_status", "0" or "1") field])
            when one.Entry.Resource is not (ZabbixAuditResource.Sla or ZabbixAuditResource.Module) =>
            field.Old == "0" ? "enable" : "disable",
        (_, []) => "revert",

        // Zabbix logs an unlinking only as this change of what was inherited.
        (_, var fields) when fields.Exists(field => field is ("templateid", not (null or "0"))) =>
            "restore the template link of",
        (_, var fields) => $"revert {NameList.Of(fields.Select(field => field.Name).Distinct(), most: 4)} of",
    };

    private static string? AccessOf(DetailedAuditEntry one)
    {
        var fields = Fields(one).ToList();
        return (one.Entry.Action, one.Entry.Resource) switch
        {
            (ZabbixAuditAction.Delete, ZabbixAuditResource.User or ZabbixAuditResource.ApiToken) => "",
            (ZabbixAuditAction.Update, ZabbixAuditResource.User) when Has("passwd") => "the old password of ",
            (ZabbixAuditAction.Update, ZabbixAuditResource.User) when Has("usrgrps", "roleid") =>
                "the old permissions of ",
            (ZabbixAuditAction.Update, ZabbixAuditResource.ApiToken)
                when Has("token", "expires_at") || fields.Contains(("status", "0")) => "the old ",
            (ZabbixAuditAction.Update, ZabbixAuditResource.UserGroup) when fields.Contains(("users_status", "0")) =>
                "the logins of ",
            _ => null,
        };

        bool Has(params string[] names) => fields.Exists(field => names.Contains(field.Name));
    }

    private static IEnumerable<(string Name, string? Old)> Fields(DetailedAuditEntry one) =>
        DetailsOf(one).Select(field => (
            SafeText.Of(field.Key.Split('.', '[').ElementAtOrDefault(1) ?? field.Key),
            field.Value is [_, _, var old] ? $"{old}" : null));

    // The details are like {"host.status": ["update", "1", "0"], "host.tags[7]": ["delete"]} (CAudit.php).
    public static Dictionary<string, JsonElement[]?> DetailsOf(DetailedAuditEntry one)
    {
        try
        {
            return one.Details.Length == 0
                ? []
                : JsonSerializer.Deserialize<Dictionary<string, JsonElement[]?>>(one.Details) ?? [];
        }
        catch (JsonException)
        {
            return [];
        }
    }
}
