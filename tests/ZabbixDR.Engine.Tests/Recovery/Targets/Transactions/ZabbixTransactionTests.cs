using System.Globalization;
using ZabbixDR.Engine.Recovery.Targets.Transactions;
using ZabbixDR.Engine.Recovery.ZabbixUndo.Change;
using ZabbixDR.Engine.Tests.PgBackRest;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Tests.Recovery.Targets.Transactions;

public sealed class ZabbixTransactionTests
{
    private static readonly ZabbixTables s_tables = new("zabbix", "public");
    private static readonly DateTimeOffset s_start = new(2026, 3, 14, 2, 0, 0, TimeSpan.Zero);
    private static readonly TransactionSearch s_search = new(s_start, s_start.AddHours(1));

    [Fact]
    public void What_was_asked_for_comes_first()
    {
        var deletion = Transaction(7, 0, "item_tag:5856 items:100 hosts:50") with
        {
            Audit =
            [
                .. Enumerable.Range(1, 100).Select(number => Entry(ZabbixAuditResource.Item, "cpu", number)),
                .. Enumerable.Range(1, 50).Select(number => Entry(ZabbixAuditResource.Host, $"web{number:00}", number)),
            ],
        };

        var plain = new TransactionFilter(s_search).ByAudit([deletion], s_tables);
        var search = s_search with { Name = name => name == "web37", Table = name => name == "items" };
        var asked = new TransactionFilter(search).ByAudit([deletion], s_tables);
        var other = new TransactionFilter(search with { User = user => user == "anna" }).ByAudit([deletion], s_tables);

        Assert.Equal(
            "Admin deleted 50 hosts: web01, web02, web03, …; deleted 100 items "
                + "(deleted 50 rows of public.hosts; and 2 more)",
            Assert.Single(plain).Summary);
        Assert.Equal(
            "Admin deleted 50 hosts: web37, web01, web02, …; deleted 100 items "
                + "(deleted 100 rows of public.items; and 2 more)",
            Assert.Single(asked).Summary);
        Assert.Empty(other);
    }

    [Theory]
    [InlineData("users", false, "8 9")]
    [InlineData("users", true, "7 8 9")]
    [InlineData("sessions", false, "7 8")]
    public void The_preparation_of_a_recovery_is_no_loss_of_users(string table, bool all, string expected)
    {
        PgWalTransaction[] committed =
        [
            Transaction(7, 0, "sessions:3 escalations:1 users:0 users_groups:-1"),
            Transaction(8, 1, "sessions:3 users:1"),
            Transaction(9, 2, "media:1 users:0"),
        ];

        var found = new TransactionFilter(s_search with { Table = name => name == table, All = all })
            .ByChanges(committed, null);

        Assert.Equal(expected, string.Join(' ', found.Select(one => one.Xid)));
    }

    [Theory]
    [InlineData(null, false, "8")]
    [InlineData(null, true, "7 8 9")]
    [InlineData("sessions", false, "7 8 9")]
    public void A_logout_and_a_renewed_cache_are_no_deletions(string? table, bool all, string expected)
    {
        var user = Entry(ZabbixAuditResource.User, "anna", 3);
        var logout = user with { Action = ZabbixAuditAction.Logout };
        PgWalTransaction[] committed =
        [
            Transaction(7, 0, "sessions:1 auditlog:-1") with { Audit = [logout] },
            Transaction(8, 1, "sessions:1 users:1 auditlog:-1") with { Audit = [user] },
            Transaction(9, 2, "item_template_cache:2"),
        ];
        var search = s_search with { Table = table is null ? null : name => name == table, All = all };

        var found = new TransactionFilter(search).ByAudit(committed, s_tables);

        Assert.Equal(expected, string.Join(' ', found.Select(one => one.Xid)));
    }

    [Theory]
    [InlineData("itmes", "No transaction matches -Table. The others changed public.items, public.hosts.")]
    [InlineData("items", null)]
    public void A_search_for_a_mistyped_table_names_the_changed_tables(string table, string? expected)
    {
        var messages = new Collected<OperationMessage>();

        new TransactionFilter(s_search with { Table = name => name == table })
            .ByChanges([Transaction(7, 0, "hosts:1"), Transaction(8, 1, "items:9 hosts:2")], messages);

        Assert.Equal(expected, messages.Find(message => message.IsNotice && !message.IsWarning)?.Text);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public void A_search_for_a_table_without_deletions_points_to_All(bool all, int hints)
    {
        var messages = new Collected<OperationMessage>();

        new TransactionFilter(s_search with { Table = name => name == "dbversion", All = all }).ByChanges([], messages);

        Assert.Equal(hints, messages.Count(one => one.IsNotice && one.Text.Contains("-All", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_search_for_a_dropped_table_names_the_transaction_and_the_command_that_finds_it()
    {
        var file = Change("gone", "0") with { Relation = "1663/5/9", File = "1663/5/9", Fate = PgRelationFate.Dropped };
        var warnings = new Collected<OperationMessage>();

        var found = new TransactionFilter(s_search with { Table = name => name == "gone" })
            .ByChanges([Transaction(7, 0, "items:1") with { Changes = [file] }], warnings);

        Assert.Empty(found);
        Assert.EndsWith(
            "7. To list the drops: Find-PgRecoveryTarget -After '2026-03-14 02:00:00Z' -ExcludeHousekeeping "
                + "| Where-Object IsDestructive",
            Assert.Single(warnings, one => one.IsWarning).Text,
            StringComparison.Ordinal);
    }

    [Fact]
    public void The_hosts_that_the_user_chose_come_before_those_that_they_had_discovered()
    {
        var deletion = Transaction(7, 0, "hosts:5") with
        {
            Audit =
            [
                Entry(ZabbixAuditResource.Host, "vm1", 1), Entry(ZabbixAuditResource.Host, "vm2", 2),
                Entry(ZabbixAuditResource.HostPrototype, "{#VM}", 3), Entry(ZabbixAuditResource.LldRule, "vms", 4),
                Entry(ZabbixAuditResource.Host, "web01", 5), Entry(ZabbixAuditResource.Host, "web02", 6),
            ],
        };

        Assert.Equal(
            "Admin deleted 2 hosts: web01, web02; deleted 1 LLD rule; deleted 2 discovered hosts; …",
            Assert.Single(new TransactionFilter(s_search).ByAudit([deletion], s_tables)).Activity);
    }

    [Theory]
    [InlineData(ZabbixAuditAction.Delete, ZabbixAuditResource.Proxy, "deleted 2 proxies: a, b")]
    [InlineData(ZabbixAuditAction.Add, ZabbixAuditResource.TemplateGroup, "added 2 template groups: a, b")]
    [InlineData(ZabbixAuditAction.HistoryClear, ZabbixAuditResource.Item, "cleared the history of 2 items: a, b")]
    [InlineData(ZabbixAuditAction.Update, ZabbixAuditResource.Housekeeping, "updated the housekeeping settings")]
    [InlineData(ZabbixAuditAction.Delete, (ZabbixAuditResource)56, "deleted 2 LLD rule prototypes: a, b")]
    [InlineData(ZabbixAuditAction.Logout, ZabbixAuditResource.User, "logged out")]
    [InlineData((ZabbixAuditAction)40, (ZabbixAuditResource)99, "did action 40 on 2 type 99 resources: a, b")]
    public void Each_entry_has_words(ZabbixAuditAction action, ZabbixAuditResource resource, string expected)
    {
        var transaction = Transaction(7, 0, "other:1") with
        {
            Audit =
                [Entry(resource, "b", 1) with { Action = action }, Entry(resource, "a", 2) with { Action = action }],
        };

        Assert.Equal($"Admin {expected}", ZabbixWords.Of(transaction, s_tables, _ => false));
    }

    [Theory]
    [InlineData("7", 1, 1, true)]
    [InlineData("8", 1, 1, false)]
    [InlineData("7", 3600, 2, false)]
    [InlineData("7", -1, 2, true)]
    [InlineData("compressed", -1, 1, true)]
    [InlineData("compressed", -300, 1, false)]
    [InlineData("compressed compressed", -1, 1, false)]
    public void An_entry_belongs_to_its_transaction_and_without_a_number_to_the_only_one_that_fits(
        string numbers, int seconds, int timeline, bool isJoined)
    {
        var entries = numbers.Split(' ').Select((number, index) => Entry(ZabbixAuditResource.Host, "a", 1) with
        {
            Xid = uint.TryParse(number, out var xid) ? xid : null,
            Time = s_start.AddSeconds(seconds),
            RecordSet = $"set{index}",
        });

        var joined = AuditedTransactions.Join(
            [Transaction(7, 0, "hosts:1 auditlog:-1")], [.. entries], s_tables, timeline);

        Assert.Equal(isJoined ? "Admin" : null, Assert.Single(joined).User);
        Assert.Equal(isJoined, AuditedTransactions.Warning(joined, isOff: false, s_tables) is null);
    }

    [Theory]
    [InlineData("history:60,history:60,history:1,history:60,history:3600", "+++++")]
    [InlineData("history:60,history:60,history:900000,history:60,history:60", "++-++")]
    [InlineData("history_text:4098,history_str:3923", "--")]
    [InlineData("history:9,history_uint:9,history_str:9,history_text:9,history_log:9,trends:9", "------")]
    [InlineData("history:5000,trends:70000,housekeeper:8000", "+-+")]
    [InlineData("events:300 alerts:900 event_tag:600,escalations:2,task:1 task_data:1", "+++")]
    [InlineData("events:80000,alerts:5,history:5 auditlog:-1,housekeeper:1 hosts:1", "----")]
    [InlineData("service_problem:2,service_problem:2 service_problem_tag:2,cep_window:1 cep_window_event:9", "+-+")]
    [InlineData("permission:2 hgset_group:2 hgset:1 ugset_group:1 ugset:1,hgset_group:1 hosts_groups:1", "+-")]
    [InlineData("lld_macro_export:2 ids:0,profiles:3 ids:0,dservices:2 dhosts:1 housekeeper:-3,ids:1", "+++-")]
    public void Only_the_pattern_of_the_housekeeper_is_marked(string transactions, string expected)
    {
        var all = transactions.Split(',').Select((changes, index) => Transaction((uint)index + 3, index, changes));

        var marks = ZabbixHousekeeper.Mark([.. all], s_tables)
            .Select(one => one.Housekeeping == PgHousekeeping.Housekeeper ? '+' : '-');

        Assert.Equal(expected, string.Concat(marks));
    }

    [Theory]
    [InlineData("items:1,hosts:1", 100, "")]
    [InlineData("items:1,hosts:1", 125, "3")]
    [InlineData("items:1,hosts:1", 200, "3 4")]
    [InlineData("items:1,unnamed:1,hosts:1", 900, "3")]
    public async Task A_result_appears_early_only_if_later_WAL_cannot_change_it(string changes, int read, string early)
    {
        List<PgWalTransaction> all =
        [
            .. changes.Split(',').Select((one, index) => Transaction((uint)index + 3, 10 * index, one))
                .Select(one => one with { Changes = [.. one.Changes.Select(WithoutName)] }),
        ];
        var received = new Collected<PgWalTransaction>();
        var results = new EarlyResults(s_search, s_tables, Task.FromResult, received);

        await results.OfferAsync(all, s_start.AddSeconds(read));
        await results.OfferAsync(all, s_start.AddSeconds(read));

        Assert.Equal(early, string.Join(' ', received.Select(one => one.Xid)));
        Assert.Equal(all, received.Concat(results.Unreported(all)));

        static PgRelationChange WithoutName(PgRelationChange change) =>
            change.Relation == "public.unnamed" ? change with { Relation = change.File } : change;
    }

    [Theory]
    [InlineData(null, 0)]
    [InlineData("hosts", 1)]
    public async Task A_series_of_the_housekeeper_that_continues_holds_back_only_a_search_that_shows_it(
        string? table, int early)
    {
        var series = Enumerable.Range(1, 100).Select(number => Transaction((uint)number + 4, 5 * number, "history:9"));
        List<PgWalTransaction> all = [Transaction(3, 0, "history:9"), Transaction(4, 1, "hosts:1"), .. series];
        var search = s_search with { Table = table is null ? null : name => name == table };
        var received = new Collected<PgWalTransaction>();

        await new EarlyResults(search, s_tables, SelectAsync, received).OfferAsync(all, all[^1].Time);

        Assert.Equal(early, received.ToList().Count);

        Task<IReadOnlyList<PgWalTransaction>> SelectAsync(IReadOnlyList<PgWalTransaction> some) =>
            Task.FromResult(new TransactionFilter(search).ByChanges(some, null));
    }

    [Fact]
    public async Task A_transaction_that_matches_only_after_later_results_have_appeared_is_still_returned()
    {
        var (drop, deletion) = (Transaction(3, 0, "history:1"), Transaction(4, 1, "hosts:1"));
        var results = new EarlyResults(s_search, s_tables, Task.FromResult, new Collected<PgWalTransaction>());

        await results.OfferAsync([deletion], s_start.AddHours(1));

        Assert.Equal([drop], results.Unreported([drop, deletion]));
    }

    [Fact]
    public void The_entries_of_discovery_go_to_the_earlier_transactions_that_deleted_as_many_objects()
    {
        ZabbixAuditEntry[] entries =
        [
            Lost(ZabbixAuditResource.Item, "a", 10), Lost(ZabbixAuditResource.Trigger, "b", 10),
            Lost(ZabbixAuditResource.Host, "c", 10), Lost(ZabbixAuditResource.Item, "d", 11),
        ];
        var discovery = new DiscoveryDeletions(s_tables);

        var joined = discovery.Join(
            [
                Transaction(4, -900, "items:1 item_discovery:1"), Transaction(5, 0, "items:1"),
                Transaction(6, 0, "items:2 item_discovery:2"), Transaction(7, 0, "items:1 item_discovery:1 triggers:1"),
                Transaction(8, 0, "items:1 item_discovery:1"), Transaction(9, 0, "hosts:1 host_discovery:1"),
                Transaction(10, 0, "auditlog:-3") with { Audit = entries[..3] },
            ],
            entries);

        Assert.Equal(
            ["", "", "", "ab", "d", "c", ""], joined.Select(one => string.Concat(one.Audit.Select(own => own.Name))));
        Assert.Null(discovery.Doubt(joined));
        Assert.EndsWith("swapped: 7, 8.", discovery.Doubt([joined[3]]), StringComparison.Ordinal);
    }

    // A lost rule is logged as an item. Its prototypes, and those of a lost host, are rows of the same tables.
    [Theory]
    [InlineData("hosts:2 host_discovery:2 items:4 item_discovery:4 triggers:1 graphs:1", "4 37 15 36 52 56 31 35")]
    [InlineData("items:3 item_discovery:3", "15 15 36")]
    [InlineData("hosts:1 host_discovery:1", "37")]
    public void The_entries_of_prototypes_and_rules_count_as_rows_of_their_tables(string changes, string resources)
    {
        var entries = resources.Split(' ').Select(code => Lost(Enum.Parse<ZabbixAuditResource>(code), code, 8))
            .ToList();

        var joined = new DiscoveryDeletions(s_tables).Join(
            [Transaction(7, 0, changes), Transaction(8, 0, $"auditlog:-{entries.Count}") with { Audit = entries }],
            entries);

        Assert.Equal([entries.Count, 0], joined.Select(one => one.Audit.Count));
    }

    [Fact]
    public void The_unlogged_deletion_of_groups_belongs_to_the_hosts_that_were_lost_just_before()
    {
        const string Groups = "hstgrp:1 group_discovery:1 hgset_group:2";
        var discovery = new DiscoveryDeletions(s_tables);

        var joined = discovery.Join(
            [
                Transaction(5, 0, Groups), Transaction(6, 0, "hosts:1 host_discovery:1"), Transaction(7, 0, Groups),
                Transaction(9, 0, Groups),
            ],
            [Lost(ZabbixAuditResource.Host, "vm-b", 8)]);

        Assert.Equal([7u], discovery.GroupsOf(joined));
        Assert.Empty(discovery.GroupsOf([joined[0]]));
    }

    [Fact]
    public void The_update_of_a_discovered_rule_goes_to_the_transaction_that_wrote_its_filter()
    {
        var update = Lost(ZabbixAuditResource.LldRule, "Tables of b", 9) with { Action = ZabbixAuditAction.Update };

        var joined = DiscoveredFilters.Join(
            [
                Transaction(4, -9, "item_condition:-1"), Transaction(5, 0, "item_condition:-1 ids:0"),
                Transaction(6, 0, "item_condition:-1 items:-1"), Transaction(7, 0, "item_condition:-1 auditlog:-1"),
                Transaction(8, 0, "items:0"), Transaction(9, 0, "auditlog:-1") with { Audit = [update] },
                Transaction(10, 0, "item_condition:-1"),
            ],
            s_tables);

        Assert.Equal(5u, Assert.Single(joined, one => one.Audit.Count > 0).Xid);
    }

    [Theory]
    [InlineData("Size of b.t1", "Databases,Tables of b")]
    [InlineData("Size of a.t2", "Tables of a,Tables of c,Tables of {#DB}")]
    [InlineData("Tables of {#DB}", "Size of a.t2,Tables of a,Tables of c")]
    [InlineData("Tables of c", "Size of a.t2,Tables of a,Tables of {#DB}")]
    public void A_change_belongs_to_what_nested_discovery_made_of_it(string name, string related)
    {
        ZabbixAuditEntry[] entries =
        [
            Update(Entry(ZabbixAuditResource.LldRule, "Databases", 1), 0),
            Lost(ZabbixAuditResource.Item, "Tables of b", 7), Lost(ZabbixAuditResource.Item, "Size of b.t1", 7),
            Update(Entry(ZabbixAuditResource.LldRulePrototype, "Tables of {#DB}", 2), 1),
            Update(Lost(ZabbixAuditResource.LldRule, "Tables of a", 8), 2),
            Update(Lost(ZabbixAuditResource.LldRule, "Tables of c", 9), 2),
            Lost(ZabbixAuditResource.Item, "Size of a.t2", 10) with { Time = s_start.AddSeconds(3) },
        ];
        NamedObject[] prototypes =
        [
            new(1, ZabbixAuditResource.Item, "Tables of {#DB}"), new(2, ZabbixAuditResource.Item, "Size of {#DB}.{#T}"),
            new(8, ZabbixAuditResource.Item, "Size of a.{#T}"), new(9, ZabbixAuditResource.Item, "Size of c.{#T}"),
        ];

        var found = DiscoveryRuleChanges.Related(s_search with { Name = one => one == name }, entries, prototypes);

        Assert.Equal(related, string.Join(',', found.Select(entry => entry.Name).Order(StringComparer.Ordinal)));

        static ZabbixAuditEntry Update(ZabbixAuditEntry entry, int second) =>
            entry with { Action = ZabbixAuditAction.Update, Time = s_start.AddSeconds(second) };
    }

    [Theory]
    [InlineData("items:1 item_discovery:1", ZabbixAuditAction.Delete, "", false)]
    [InlineData("items:2 item_discovery:2", ZabbixAuditAction.Delete, "", true)]
    [InlineData("hostmacro:1", ZabbixAuditAction.Delete, "", true)]
    [InlineData("hostmacro:1", ZabbixAuditAction.Update, "name", false)]
    [InlineData("hostmacro:1", ZabbixAuditAction.Update, "filter.conditions[3]", true)]
    [InlineData("item_condition:-1", ZabbixAuditAction.Update, "filter.conditions[3]", false)]
    public void An_undo_stops_at_entries_of_discovery_whose_transaction_it_lacks(
        string other, ZabbixAuditAction action, string field, bool stops)
    {
        var entry = Lost(ZabbixAuditResource.LldRule, "Tables of b", 8) with { Action = action };
        var logger = new ZabbixChange(8, [new(entry, $$"""{"discoveryrule.{{field}}":["add"]}""")]);

        var refusal = Record.Exception(() => LeftOutChanges.RequireHarmless(
            [(logger, Transaction(8, 0, "auditlog:-1") with { Audit = [entry] })],
            [Transaction(7, 0, other)],
            s_tables));

        Assert.Equal(stops ? "ChangeIncomplete" : null, (refusal as DrException)?.Id ?? refusal?.Message);
    }

    [Theory]
    [InlineData("hostmacro", true)]
    [InlineData("sessions", false)]
    public void An_undo_stops_at_a_truncated_table_of_the_configuration(string table, bool stops)
    {
        var truncation = Transaction(8, 0, "items:0") with
        {
            Changes = [Change(table, "0") with { Fate = PgRelationFate.Truncated }],
        };

        var refusal = Record.Exception(
            () => LeftOutChanges.RequireHarmless([(new ZabbixChange(8, []), truncation)], [], s_tables));

        Assert.Equal(stops ? "ChangeIncomplete" : null, (refusal as DrException)?.Id ?? refusal?.Message);
    }

    [Theory]
    [InlineData("Queues", "Queue (b),Queue (c)")]
    [InlineData("Queue (b)", "Queue (c),Queues")]
    [InlineData("Queue (old)", "")]
    [InlineData("Disk a", "")]
    public void The_change_of_a_rule_belongs_to_later_deletions_that_fit_its_prototypes(string name, string related)
    {
        ZabbixAuditEntry[] entries =
        [
            Lost(ZabbixAuditResource.Item, "Queue (old)", 5) with { Time = s_start.AddSeconds(-1) },
            Entry(ZabbixAuditResource.LldRule, "Queues", 1) with { Action = ZabbixAuditAction.Update },
            Lost(ZabbixAuditResource.Item, "Queue (b)", 7), Lost(ZabbixAuditResource.Item, "Queue (c)", 7),
            Lost(ZabbixAuditResource.Item, "Disk a", 8),
        ];

        var found = DiscoveryRuleChanges.Related(
            s_search with { Name = one => one == name }, entries, [new(1, ZabbixAuditResource.Item, "Queue ({#Q})")]);

        Assert.Equal(related, string.Join(',', found.Select(entry => entry.Name).Order(StringComparer.Ordinal)));
    }

    [Theory]
    [InlineData("hostmacro:1", true, "-All. At least these transactions have no entry: 7 in hostmacro.")]
    [InlineData("history:-9 triggers:0 item_rtdata:0 profiles:-1", true, null)]
    [InlineData("history:-9", false, "-All.")]
    public void A_search_by_user_says_what_it_may_have_missed(string changes, bool isWhole, string? end) =>
        Assert.Equal(
            end,
            AuditedTransactions.LeftOut([Transaction(7, 0, changes)], isWhole, s_tables)?.Split("hostmacro ")[1]);

    private static ZabbixAuditEntry Lost(ZabbixAuditResource resource, string name, uint xid) =>
        Entry(resource, name, xid) with { User = "System", Address = "", Xid = xid, RecordSet = $"set{xid}" };

    // A change is table:deleted. A negative number stands for inserted rows.
    private static PgWalTransaction Transaction(uint xid, int second, string changes) => new()
    {
        Time = s_start.AddSeconds(second),
        Xid = xid,
        Lsn = new PgLsn(xid),
        TargetTimeline = 1,
        DroppedDatabases = [],
        IsPartial = false,
        Changes = [.. changes.Split(' ').Select(word => word.Split(':')).Select(word => Change(word[0], word[1]))],
    };

    private static PgRelationChange Change(string table, string count)
    {
        var rows = long.Parse(count, CultureInfo.InvariantCulture);
        return new PgRelationChange
        {
            Relation = $"public.{table}",
            Database = "zabbix",
            File = $"file of {table}",
            Deleted = Math.Max(0, rows),
            Inserted = Math.Max(0, -rows),
        };
    }

    private static ZabbixAuditEntry Entry(ZabbixAuditResource resource, string name, long id) => new()
    {
        Time = s_start,
        User = "Admin",
        Address = "10.1.0.5",
        Action = ZabbixAuditAction.Delete,
        Resource = resource,
        ResourceId = id,
        Name = name,
        RecordSet = "set",
    };
}
