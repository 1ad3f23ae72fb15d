using ZabbixDR.Engine.Recovery.ZabbixUndo;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Recovery.ZabbixUndo;

public sealed class HostMistakeTests
{
    private static readonly HostMistake.Loss[] s_deletion =
    [
        new(1, "web01", null, IsThere: false, IsPart: false),
        new(2, "web02", null, IsThere: false, IsPart: false),
        new(3, "vm of web02", null, IsThere: false, IsPart: true),
    ];

    private static readonly HostMistake.Loss[] s_unlinking =
    [
        new(1, "web01", "Mail", IsThere: false, IsPart: false),
        new(2, "web01", "Web", IsThere: false, IsPart: false),
        new(3, "web02", "Mail", IsThere: true, IsPart: false),
    ];

    [Theory]
    [InlineData("", "1,2,3||True")]
    [InlineData("web01 web02", "1,2||True")]
    [InlineData("web02", "2|1|False")]
    public void Hosts_that_are_not_named_stay_away_and_discovered_ones_follow_their_host(string names, string choice) =>
        Assert.Equal(choice, Choose(names, s_deletion));

    [Theory]
    [InlineData(0, "has no transaction that deleted hosts then", "may not have archived it yet")]
    [InlineData(2, "has 2 transactions that deleted hosts then", "specify the ID with -TargetXid")]
    public void A_deletion_that_is_not_archived_is_distinguished_from_an_ambiguous_one(
        int found, string finding, string advice)
    {
        var error = HostErrors.DeletionUnplaced(LocalNode.Here(), "web01", DateTimeOffset.UnixEpoch, found);

        Assert.EndsWith(finding, error.Finding, StringComparison.Ordinal);
        Assert.Contains(advice, error.Message, StringComparison.Ordinal);
        Assert.Contains("-Table hosts -ArchiveWal", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "1,2||False")]
    [InlineData("web01", "1,2||False")]
    [InlineData("Mail", "1|2|False")]
    public void A_link_is_named_by_its_host_or_its_template(string names, string choice) =>
        Assert.Equal(choice, Choose(names, s_unlinking));

    [Fact]
    public void What_was_deleted_from_a_host_after_it_came_back_does_not_come_back_with_the_next() =>
        Assert.Equal("2||False", Choose("web02", [s_deletion[0] with { IsThere = true }, s_deletion[1]]));

    [Theory]
    [InlineData("mail", "HostNotInTransaction")]
    [InlineData("web02", "NothingToRestore")]
    public void A_name_with_nothing_to_restore_is_refused(string name, string id) =>
        Assert.Equal(id, Assert.Throws<DrException>(() => Choose(name, s_unlinking)).Id);

    [Fact]
    public void Deleted_hosts_that_stay_away_are_named_and_links_are_not()
    {
        var mistake = new HostMistake(7, null, [], "");

        Assert.Equal(
            "Deleted at the same time, and still missing: web01. To bring them back: Restore-ZabbixHost -TargetXid 7",
            mistake.StillDeleted(s_deletion, [1]));
        Assert.Null(mistake.StillDeleted(s_unlinking, [2]));
    }

    [Theory]
    [InlineData(ZabbixAuditAction.Update, "ping queue", true)]
    [InlineData(ZabbixAuditAction.Delete, "ping queue size other", true)]
    [InlineData(ZabbixAuditAction.Delete, "ping other", false)]
    [InlineData(ZabbixAuditAction.Add, "other", true)]
    [InlineData(ZabbixAuditAction.Delete, "", true)]
    public void An_unlinking_that_logged_other_items_was_of_another_template(
        ZabbixAuditAction action, string logged, bool mayBe)
    {
        var entries = logged.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(name => new ZabbixAuditEntry
        {
            Time = default,
            User = "Admin",
            Address = "",
            Action = action,
            Resource = ZabbixAuditResource.Item,
            Name = name,
            RecordSet = "",
        });

        Assert.Equal(mayBe, HostClues.MayHaveUnlinked(["ping", "queue", "size"], entries));
    }

    private static string Choose(string names, HostMistake.Loss[] losses)
    {
        var asked = names.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(name => new HostName(name));
        var (wanted, others, isEverything) = new HostMistake(7, null, [.. asked], "").Choose(losses);
        return $"{string.Join(',', wanted)}|{string.Join(',', others)}|{isEverything}";
    }
}
