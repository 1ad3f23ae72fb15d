using System.Diagnostics;
using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Configuration.Scripted;
using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Recovery.Steps.Configuration;

namespace ZabbixDR.Engine.Tests.Configuration.Scripted;

/// <summary>Archives that GNU tar makes in its default format, as a backup script does.</summary>
public sealed class ScriptedArchiveTests
{
    private const string Stamp = "20200314_030000";
    private const string Patroni = "patroni/etc/patroni/patroni.yml";

    [Theory]
    [InlineData(Patroni, "name: pg-b", "", "pg-b")]
    [InlineData(Patroni, "name: db1\nrestapi:\n  connect_address: 10.1.0.21:8008", "pg-b", "pg-a")]
    [InlineData(Patroni, "scope: zabbix", "pg-b", "pg-b")]
    [InlineData("pg-a/etc/patroni/patroni.yml", "scope: zabbix", "", "pg-a")]
    [InlineData(Patroni, "scope: zabbix", "", "pg-a pg-b")]
    public async Task It_is_listed_and_tested_with_its_node_and_no_retention_rule_sees_it(
        string name, string text, string folder, string nodes)
    {
        await using var here = new LocalConfiguration();
        here.Write($"{Stamp}/{name}.{new string('x', 120)}", "");
        var archive = await PackAsync(here, name, text, folder);

        var tested = await TestConfigurationBackup.RunAsync(here.Archives, null, archive, default);
        var (listed, _) = await ScriptedBackups.ListAsync(here.Archives, here.Archives.Directory(), default);
        var (expiring, _) = await new ArchiveStore(here.Archives, here.Archives.Directory()).ListAsync(false, default);

        Assert.Equal(
            (DrConfigurationBackupStatus.NoManifest, false, 2 * tested.Nodes.Count, nodes),
            (tested.Status, tested.HasManifest, tested.Files, string.Join(' ', tested.Nodes)));
        Assert.Equal(archive, Assert.Single(listed, one => one.Node is null).Path);
        Assert.Empty(expiring);
    }

    [Fact]
    public async Task One_that_is_cut_off_anywhere_or_changed_is_damaged()
    {
        await using var here = new LocalConfiguration();
        var archive = await PackAsync(here, Patroni, "name: pg-a");
        var whole = await File.ReadAllBytesAsync(archive);
        byte[] changed = [.. whole[..^8], (byte)~whole[^8], .. whole[^7..]];

        foreach (var damaged in Enumerable.Range(0, whole.Length).Select(length => whole[..length]).Append(changed))
        {
            await File.WriteAllBytesAsync(archive, damaged);
            var tested = await TestConfigurationBackup.RunAsync(here.Archives, null, archive, default);
            Assert.Equal(DrConfigurationBackupStatus.Damaged, tested.Status);
        }
    }

    [Fact]
    public async Task One_with_other_content_is_not_called_damaged()
    {
        await using var here = new LocalConfiguration();
        var archive = await PackAsync(here, "notes.txt", "x");

        var refused = await Assert.ThrowsAsync<DrException>(
            () => TestConfigurationBackup.RunAsync(here.Archives, null, archive, default));

        Assert.Equal("ConfigurationArchiveForeign", refused.Id);
    }

    [Fact]
    public async Task Files_of_an_unknown_host_are_restored_to_one_named_node_only()
    {
        await using var here = new LocalConfiguration();
        await using var session = here.OpenWithoutKey();
        var archive = await PackAsync(here, Patroni, "scope: zabbix");

        Assert.Single((await CheckAsync("pg-b")).Nodes);
        var refused = await Assert.ThrowsAsync<DrException>(() => CheckAsync("pg-a", "pg-b"));
        Assert.Equal("ConfigurationNodeUnclear", refused.Id);

        Task<ArchivesToRestore> CheckAsync(params string[] nodes) =>
            ArchivesToRestore.CheckAsync(session, nodes.ToDictionary(node => node, _ => archive), default);
    }

    private static async Task<string> PackAsync(LocalConfiguration here, string name, string text, string folder = "")
    {
        here.Write($"{Stamp}/{name}", text);
        var directory = Directory.CreateDirectory(Path.Combine(here.Archives.Directory(), folder));
        var archive = Path.Combine(directory.FullName, $"zabbix-config-{Stamp}.tar.gz");
        using var tar = Process.Start("tar", ["-czf", archive, "-C", here.Folder, Stamp]);
        await tar.WaitForExitAsync();
        return archive;
    }
}
