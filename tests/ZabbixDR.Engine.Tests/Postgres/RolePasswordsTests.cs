using ZabbixDR.Engine.Postgres;

namespace ZabbixDR.Engine.Tests.Postgres;

public sealed class RolePasswordsTests
{
    // The query's answer has this form on PostgreSQL 17.
    private static readonly string[] s_before =
    [
        "postgres PASSWORD 'SCRAM-SHA-256$4096:a$b:c'",
        "zabbix PASSWORD 'SCRAM-SHA-256$4096:new$b:c'",
        "\"a PASSWORD b\" PASSWORD NULL",
        "made PASSWORD 'x'",
        "",
    ];
    private static readonly string[] s_recovered =
    [
        "postgres PASSWORD 'SCRAM-SHA-256$4096:a$b:c'",
        "zabbix PASSWORD 'SCRAM-SHA-256$4096:old$b:c'",
        "\"a PASSWORD b\" PASSWORD 'y'",
        "dropped PASSWORD 'z'",
        "",
    ];

    [Fact]
    public void Only_what_differs_is_set_and_no_hash_is_shown()
    {
        var difference = RolePasswords.Compare(s_before, s_recovered);

        Assert.Equal(["zabbix", "\"a PASSWORD b\""], difference.Changed);
        Assert.Equal(["made"], difference.Missing);
        Assert.Equal(["dropped"], difference.Returned);
        Assert.EndsWith(
            "\nALTER ROLE zabbix PASSWORD 'SCRAM-SHA-256$4096:new$b:c';\nALTER ROLE \"a PASSWORD b\" PASSWORD NULL;\n",
            difference.Statements,
            StringComparison.Ordinal);
        Assert.StartsWith("SET log_statement = 'none';", difference.Statements, StringComparison.Ordinal);
        Assert.Contains("track_utility = off;\nALTER ROLE", difference.Statements, StringComparison.Ordinal);
        Assert.DoesNotContain("SCRAM", difference.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("zabbix PASSWORD 'x'; COPY (SELECT 1) TO PROGRAM 'id'; --")]
    [InlineData("zabbix PASSWORD NULL\n\\! id")]
    public void What_is_no_hash_is_not_run(string answer) => Assert.Equal(
        "HashUnreadable", Assert.Throws<DrException>(() => RolePasswords.Compare([answer], s_recovered)).Id);
}
