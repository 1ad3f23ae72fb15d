using ZabbixDR.Engine.Recovery.ZabbixUndo.Change;
using ZabbixDR.Engine.Zabbix;
using static ZabbixDR.ZabbixAuditAction;
using static ZabbixDR.ZabbixAuditResource;

namespace ZabbixDR.Engine.Tests.Recovery.ZabbixUndo.Change;

public sealed class ZabbixChangeTests
{
    // A namespace hides this name.
    private const ZabbixAuditResource Host = ZabbixAuditResource.Host;

    [Theory]
    [InlineData(Host, """{"host.status":["update","1","0"]}""", "enable host a", null)]
    [InlineData(Item, """{"item.status":["update","0","1"]}""", "disable item a", null)]
    [InlineData(Sla, """{"sla.status":["update","0","1"]}""", "revert status of SLA a", null)]
    [InlineData(Host, """{"host.tags[7]":["delete"],"host.tags[8].tag":["add","x"],"host.name":["update","b","a"]}""",
        "revert tags, name of host a", null)]
    [InlineData(Housekeeping, """{"housekeeping.hk_history":["update","1d","31d"]}""",
        "revert hk_history of the housekeeping settings", null)]
    [InlineData(User, """{"user.passwd":["update","******","******"]}""",
        "revert passwd of user a", "the old password of user a")]
    [InlineData(ApiToken, """{"token.status":["update","1","0"]}""", "enable API token a", "the old API token a")]
    [InlineData(UserGroup, """{"usergroup.users_status":["update","1","0"]}""",
        "enable user group a", "the logins of user group a")]
    [InlineData(Item, """{"item.templateid":["update","0","50692"],"item.valuemapid":["update","0","1483"]}""",
        "restore the template link of item a", null)]
    [InlineData(Host, "", "revert host a", null)]
    [InlineData(Host, "[1]", "revert host a", null)]
    public void An_update_is_described_by_its_fields(
        ZabbixAuditResource resource, string details, string action, string? access)
    {
        var change = new ZabbixChange(7, [Entry(Update, resource, "a", details)]);

        Assert.Equal([action], change.Actions);
        Assert.Equal(access, change.Access.SingleOrDefault());
    }

    [Fact]
    public void What_the_user_chose_is_named_and_logged_before_what_went_with_it()
    {
        var change = new ZabbixChange(7, [Entry(Delete, ApiToken, "deploy"), Entry(Delete, User, "anna")]);

        Assert.Equal(["bring back user anna", "bring back API token deploy"], change.Actions);
        Assert.Equal(["API token deploy", "user anna"], change.Access);
        Assert.Equal([(Add, User, null, "anna")], change.Inverse);
    }

    [Fact]
    public void A_change_that_only_created_objects_has_their_names() => Assert.Equal(
        "it only created 2 hosts: a, b; item load",
        new ZabbixChange(
            7, [Entry(Add, Item, "load"), Entry(Add, Host, "a"), Entry(Add, Host, "b"), Entry(Update, HostGroup, "g")])
            .OnlyCreated);

    [Theory]
    [InlineData(5_040_000, false)]
    [InlineData(6_000_000, true)]
    [InlineData(6_040_000, true)]
    [InlineData(7_040_000, true)]
    [InlineData(7_050_124, false)]
    [InlineData(8_000_000, true)]
    [InlineData(8_020_000, false)]
    public void Only_the_released_schemas_from_6_to_8_are_known(int mandatory, bool isKnown) =>
        Assert.Equal(isKnown, ZabbixVersion.IsKnown(ZabbixVersion.Of(mandatory)));

    [Fact]
    public void The_prompt_has_each_transaction_and_begins_with_what_it_overwrites()
    {
        ZabbixAuditResource[] kinds = [Dashboard, Map, MediaType, Sla, Service, Proxy, ProxyGroup];
        var deletions = kinds.Select(kind => new ZabbixChange(7, [Entry(Delete, kind, "a")]));
        var update = new ZabbixChange(8, [Entry(Update, HostGroup, "g")]) { Tables = ["hosts_groups", "host_tag"] };

        var lines = ZabbixChange.ActionsOf([.. deletions, update]).ToList();

        Assert.Equal("revert rows of host_tag that the audit log does not explain (transaction 8)", lines[0]);
        Assert.Equal(("revert host group g", 9), (lines[1], lines.Count));
    }

    private static DetailedAuditEntry Entry(
        ZabbixAuditAction action, ZabbixAuditResource resource, string name, string details = "") => new(
        new()
        {
            Time = DateTimeOffset.UnixEpoch,
            User = "Admin",
            Address = "",
            Action = action,
            Resource = resource,
            Name = name,
            RecordSet = "set",
        },
        details);
}
