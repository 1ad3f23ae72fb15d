using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Tests.Recovery.PointInTime;

public sealed class UndoneChangesTests
{
    private static readonly DateTimeOffset s_time = new(2026, 3, 14, 2, 45, 12, TimeSpan.Zero);

    [Fact]
    public void Each_change_is_named_without_what_went_with_it()
    {
        const string Disabled = """{"host.status":["update","1","0"]}""";
        DetailedAuditEntry[] entries =
        [
            new(Entry("a", ZabbixAuditAction.Update, ZabbixAuditResource.Host, "web01"), Disabled),
            new(Entry("a", ZabbixAuditAction.Update, ZabbixAuditResource.Host, "web02"), Disabled),
            new(Entry("b", ZabbixAuditAction.Delete, ZabbixAuditResource.Item, "CPU load"), ""),
            new(Entry("b", ZabbixAuditAction.Delete, ZabbixAuditResource.Host, "db01"), ""),
            new(Entry("c", ZabbixAuditAction.Delete, ZabbixAuditResource.Item, "Free memory"), ""),
            new(Entry("d", ZabbixAuditAction.Delete, ZabbixAuditResource.Host, "db02"), ""),
        ];

        Assert.Equal(
            [
                "Admin disabled 2 hosts: web01, web02", "Admin deleted 2 hosts: db01, db02",
                "Admin deleted item Free memory",
            ],
            UndoneChanges.Describe(entries));
    }

    [Fact]
    public void Rows_without_an_entry_are_listed_unless_Zabbix_keeps_its_state_in_their_table()
    {
        string[] lines =
        [
            """{"Table" : "items", "Rows" : 2}""", """{"Table" : "triggers", "Rows" : 9}""",
            """{"Table" : "item_discovery", "Rows" : 9}""", """{"Table" : "item_tag", "Rows" : 4}""",
            """{"Table" : "hostmacro", "Rows" : 5, "Names" : ["{$A} of a","{$A} of b","{$A} of c"]}""",
        ];

        Assert.Equal(
            [
                "macros set without an audit entry: {$A} of a, {$A} of b, {$A} of c and 2 more",
                "rows written by discovery or without an audit entry: item_tag (4), items (2)",
            ],
            UnauditedChanges.Describe(lines));
    }

    [Theory]
    [InlineData(-3, 5317u, true)]
    [InlineData(0, 5316u, false)]
    [InlineData(1, 5316u, true)]
    [InlineData(0, null, true)]
    [InlineData(-1, null, false)]
    public void Near_the_target_the_transaction_of_an_entry_decides(int seconds, uint? transaction, bool isLost)
    {
        var entry = Entry("a", ZabbixAuditAction.Delete, ZabbixAuditResource.Host, "db01") with
        {
            Time = s_time.AddSeconds(seconds),
            Xid = transaction,
        };

        Assert.Equal(isLost, UndoneChanges.IsLost(entry, new RecoveryLoss("", s_time.AddSeconds(0.5), 5317)));
    }

    private static ZabbixAuditEntry Entry(
        string request, ZabbixAuditAction action, ZabbixAuditResource resource, string name) => new()
        {
            Time = s_time,
            User = "Admin",
            Address = "10.0.0.1",
            Action = action,
            Resource = resource,
            Name = name,
            RecordSet = request,
        };
}
