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

        var (_, alone) = await store.ExpireAsync(s_permit, default);
        var copies = await store.CopyAsync(here.Write("archive", "x"), "", s_permit, default);
        var (_, afterCopy) = await store.ExpireAsync(s_permit, default);

        Assert.Equal("pg-a", Assert.Single(alone).Node);
        Assert.Equal("pg-a", Assert.Single(copies).Failure?.Node);
        Assert.Empty(afterCopy);
    }
}
