using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;

namespace ZabbixDR.Engine.Tests.Nodes.Files;

public sealed class NodeInventoryTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr inventory ").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("one.json", true, "a\0b\nä")]
    [InlineData("link.json", true, "a\0b\nä")]
    [InlineData("empty.json", true, "")]
    [InlineData("missing.json", true, null)]
    [InlineData("absent/lock", true, null)]
    [InlineData("folder.json", false, null)]
    [InlineData("folder.json/inner.json", false, null)]
    [InlineData("other.txt", false, null)]
    public async Task It_tells_the_text_or_the_absence_of_the_files_it_covers(string name, bool tells, string? text)
    {
        await File.WriteAllTextAsync($"{_folder}/one.json", "a\0b\nä");
        await File.WriteAllTextAsync($"{_folder}/empty.json", "");
        File.CreateSymbolicLink($"{_folder}/link.json", "one.json");
        Directory.CreateDirectory($"{_folder}/folder.json");

        Assert.Equal((tells, text), await AskAsync(name));
    }

    [Fact]
    public async Task Without_any_file_each_one_is_absent() => Assert.Equal((true, null), await AskAsync("one.json"));

    [Theory]
    [InlineData("one.json", "one.json")]
    [InlineData("absent", "absent/lock")]
    public async Task A_file_that_cannot_be_read_is_not_called_absent(string loop, string name)
    {
        File.CreateSymbolicLink($"{_folder}/{loop}", loop);

        Assert.Equal((false, null), await AskAsync(name));
    }

    [RootFact]
    public async Task An_owner_with_a_large_id_does_not_matter()
    {
        await using var node = LocalNode.Here();
        var write = new ChangingCommand("install", "-o", "3000000000", "/dev/null", $"{_folder}/one.json");
        await node.RunAsync(write, default);

        Assert.Equal((true, ""), await AskAsync("one.json"));
    }

    private async Task<(bool, string?)> AskAsync(string name)
    {
        await using var node = LocalNode.Here();
        var inventory = await NodeInventory.ReadAsync(node, [$"{_folder}/*.json", $"{_folder}/absent/lock"], default);
        return (inventory.TryGetText($"{_folder}/{name}", out var text), text);
    }
}
