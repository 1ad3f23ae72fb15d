using ZabbixDR.Engine.Recovery.Copy.Drill;
using ZabbixDR.Engine.Recovery.Table;

namespace ZabbixDR.Engine.Tests.Recovery.Table;

public sealed class TableTextTests
{
    [Theory]
    [InlineData("größe", "public", "größe")]
    [InlineData("My Schema.My Table", "My Schema", "My Table")]
    [InlineData("zbx.v1.0", "zbx", "v1.0")]
    [InlineData("\"v1.0\"", "public", "v1.0")]
    [InlineData("\"a.b\".\"say \"\"x\"\"\"", "a.b", "say \"x\"")]
    [InlineData("it's \"a.b\"", "public", "it's \"a.b\"")]
    [InlineData("end.", "public", "end.")]
    public void A_name_is_split_at_its_first_dot_outside_quotes(string table, string schema, string name)
    {
        var request = new TableRequest(table, null, new DrillRequest());

        Assert.Equal((schema, name), (request.Schema, request.Name));
        Assert.Equal(table, request.WithoutSchema.Name);
    }

    [Theory]
    [InlineData(31, false)]
    [InlineData(32, true)]
    public void The_length_of_a_name_counts_in_bytes(int letters, bool isTooLong) => Assert.Equal(
        isTooLong, new TableRequest("t", "x" + new string('ö', letters), new DrillRequest()).TooLong is not null);

    [Fact]
    public void Only_the_commands_of_pg_dump_itself_are_removed_from_a_dump()
    {
        const string Comment = "COMMENT ON TABLE t IS 'a\r\n\\restrict me\n\\unrestrict me\n\u200F';\n";

        Assert.Equal(
            $"--\n\n{Comment}", TableCopy.WithoutRestriction($"--\n\n\\restrict k3y\n{Comment}\\unrestrict k3y\n"));
        Assert.Equal(Comment, TableCopy.WithoutRestriction(Comment));
    }
}
