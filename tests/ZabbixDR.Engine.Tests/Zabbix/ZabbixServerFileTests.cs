using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Tests.Zabbix;

public sealed class ZabbixServerFileTests
{
    [Theory]
    [InlineData("Include=/z/d/a.conf", "a")]
    [InlineData("HANodeName=main\n Include = /z/d/*.conf", "a")]
    [InlineData("Include=/z/d/", "b")]
    [InlineData("Include=d", "b")]
    [InlineData("Include=/z/d\nHANodeName=main", "main")]
    [InlineData("# HANodeName=old\nInclude=/z/main.conf\nInclude=/z/none/*", "")]
    public async Task Included_files_count_where_they_are_named(string text, string name) =>
        Assert.Equal(name, (await ReadAsync(text))!.HaName);

    [Theory]
    [InlineData("", "localhost:5432")]
    [InlineData("DBHost=", "")]
    [InlineData("DBHost=/run/postgresql", "")]
    [InlineData("DBHost=a, b:5433\nDBPort=6432", "a:6432 b:5433")]
    [InlineData("DBHost=fd00::1,[fd00::2]:1", "[fd00::1]:5432 [fd00::2]:1")]
    public async Task DBHost_is_a_socket_an_address_or_a_list(string text, string addresses) =>
        Assert.Equal(addresses, string.Join(' ', (await ReadAsync(text))!.Databases));

    private static Task<ZabbixServerFile?> ReadAsync(string text)
    {
        var files = new Dictionary<string, string>
        {
            ["/z/main.conf"] = text,
            ["/z/d/a.conf"] = "HANodeName=a\r\n",
            ["/z/d/b.old"] = "HANodeName=b",
        };
        return ZabbixServerFile.ReadAsync(
            "/z/main.conf",
            path => Task.FromResult(files.GetValueOrDefault(path)),
            folder => Task.FromResult<IReadOnlyList<string>?>(folder == "/z/d" ? ["a.conf", "b.old"] : null));
    }
}
