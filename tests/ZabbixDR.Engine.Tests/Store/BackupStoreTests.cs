using System.Text.RegularExpressions;
using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Etcd.Snapshots;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Tests.Configuration;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Store;

public sealed class BackupStoreTests
{
    private static readonly ChangePermit s_permit = ChangePermit.AfterConsent("a test");

    [Fact]
    public async Task Snapshots_are_listed_newest_first_and_one_from_the_future_is_last()
    {
        await using var here = new LocalConfiguration();
        string[] names = ["20200102T000000Z-a-2", "20200102T000000Z-a", "20200101T000000Z-a", "21990101T000000Z-a"];
        var paths = names.Select(name => here.Write($"etcd-snapshot-{name}.db", new string('x', 64))).ToList();

        Assert.Equal(paths, SnapshotsHere.List(here.Folder, ["a"]).Select(file => file.Path));
    }

    [Fact]
    public async Task Expiry_reports_a_node_that_cannot_be_listed_unless_its_copy_has_failed_already()
    {
        await using var here = new LocalConfiguration();
        var settings = here.Topology.Configuration! with { Copies = ["pg-a"], KeepDays = 1 };
        var topology = here.Topology with { Configuration = settings };
        await using var nodes = new NodeSet(topology, node => new UnseenNode(node));
        var store = new ArchiveStore(new ConfigurationArchives(topology, nodes, new SecretReader(null)), here.Folder);

        var (_, alone) = await store.ExpireAsync(s_permit, shortens: false, default);
        var copies = await store.CopyAsync(here.Write("archive", "x"), "", s_permit, default);
        var (_, afterCopy) = await store.ExpireAsync(s_permit, shortens: false, default);

        Assert.Equal("pg-a", Assert.Single(alone).Node);
        Assert.Equal("pg-a", Assert.Single(copies).Failure?.Node);
        Assert.Empty(afterCopy);
    }

    [Theory]
    [InlineData(90, "from 90 to 7")]
    [InlineData(null, "from unlimited to 7")]
    public async Task A_shorter_keepDays_than_that_of_the_last_expiry_applies_only_with_consent(int? old, string change)
    {
        await using var here = new LocalConfiguration();
        here.Write("etc/a.conf", "a");
        var made = await here.BackUpAsync();
        var folder = Path.GetDirectoryName(made)!;
        var name = Regex.Replace(Path.GetFileName(made), @"\d{8}T", $"{DateTime.UtcNow.AddDays(-30):yyyyMMdd}T");
        var older = Path.Combine(folder, name);
        File.Copy(made, older);
        await using var nodes = new NodeSet(here.Topology, node => new UnseenNode(node));
        ArchiveStore StoreWith(int? days)
        {
            var topology = here.Topology with { Configuration = here.Topology.Configuration! with { KeepDays = days } };
            return new(new ConfigurationArchives(topology, nodes, new SecretReader(null)), folder);
        }

        Assert.Null(await StoreWith(old).DescribeShorteningAsync(default));
        await StoreWith(old).ExpireAsync(s_permit, shortens: false, default);

        Assert.Empty((await StoreWith(7).ExpireAsync(s_permit, shortens: false, default)).Removed);
        Assert.EndsWith($"{change}:\n  removes {older}", await StoreWith(7).DescribeShorteningAsync(default));
        await StoreWith(7).ExpireAsync(s_permit, shortens: true, default);
        Assert.False(File.Exists(older));
        Assert.Null(await StoreWith(7).DescribeShorteningAsync(default));
    }
}
