using ZabbixDR.Engine.Recovery.Steps.Passwords;

namespace ZabbixDR.Engine.Tests.Recovery.Steps.Passwords;

public sealed class PasswordChoiceTests
{
    // printf oldzabbix | md5sum, and likewise for the password new.
    private const string OldHash = "md5c36d1681f122dcf24f2fbd08b85bab02";
    private const string NewHash = "md51a3656e9143796aa2397129782af14f1";

    [Theory]
    [InlineData(null, "old", "old")]
    [InlineData(null, "old", OldHash)]
    [InlineData("new", "new", "new")]
    [InlineData("new", "new", null)]
    [InlineData(NewHash, "new", NewHash)]
    public void A_role_gets_the_password_that_suits_all_its_services(string? expected, string own, string? pooler)
    {
        var choice = Choose(OldHash, own, pooler);

        Assert.Equal(expected, choice.Changes.SingleOrDefault()?.Password!.Reveal());
        Assert.Empty(choice.Warnings.Concat(choice.Obstacles));
    }

    [Theory]
    [InlineData(OldHash, "old", "keeps its password, which differs from the one used by PgBouncer")]
    [InlineData(null, "new", "has no password, and is not given the one used by Zabbix, PgBouncer")]
    public void A_role_that_may_be_right_is_left_alone_with_a_warning(string? hash, string own, string warning)
    {
        var choice = Choose(hash, own, "new");

        Assert.Empty(choice.Changes);
        Assert.Equal($"the role zabbix {warning}", Assert.Single(choice.Warnings));
    }

    [Fact]
    public void A_rebuild_sets_no_archived_password_and_stops_only_for_a_login_that_a_service_needs()
    {
        var hashes = new Dictionary<string, string?> { ["postgres"] = "current", ["zabbix"] = "current" };
        var choice = new PasswordChoice(
            hashes.Keys.Select(role => new ServiceLogin("a service", role, new("retired"), IsRequired: true)), hashes);

        choice.KeepAll(superuser: "postgres");

        Assert.Empty(choice.Changes);
        Assert.Contains("role zabbix", Assert.Single(choice.Obstacles));
        Assert.Contains("role postgres", Assert.Single(choice.Warnings));
    }

    [Fact]
    public void Different_passwords_of_which_none_works_stop_the_run() =>
        Assert.Single(Choose(OldHash, "new", "newer").Obstacles);

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public void A_missing_role_stops_the_run_only_if_a_service_requires_it(bool isRequired, int obstacles)
    {
        var choice = new PasswordChoice([new("Patroni", "later", null, isRequired)], new Dictionary<string, string?>());

        Assert.Equal((obstacles, 1 - obstacles), (choice.Obstacles.Count, choice.Warnings.Count));
    }

    [Fact]
    public void A_password_stays_text_in_SQL() => Assert.EndsWith(
        "ALTER ROLE \"zabbix\" PASSWORD 'it''s; --';\n",
        Choose(OldHash, "it's; --", null).Statements(),
        StringComparison.Ordinal);

    private static PasswordChoice Choose(string? hash, string own, string? pooler) => new(
        [Login("Zabbix", own), Login("PgBouncer", pooler)], new Dictionary<string, string?> { ["zabbix"] = hash });

    private static ServiceLogin Login(string source, string? password) =>
        new(source, "zabbix", password is null ? null : new(password), IsRequired: true);
}
