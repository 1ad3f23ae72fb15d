using ZabbixDR.Engine.Setup;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Tests.Setup;

public sealed class DraftKeysTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("draft keys ").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_new_topology_has_a_key_and_only_a_new_repository_gets_a_passphrase(bool isNew)
    {
        var topology = Save(isNew);

        Assert.Matches("^[0-9a-f]{64}$", File.ReadAllText(topology.Configuration!.Key!.Name));
        Assert.True(topology.Configuration.HostFiles);
        Assert.Equal(isNew, File.Exists(topology.PgBackRest!.CipherPass?.Name));
    }

    [Fact]
    public void A_second_discovery_keeps_the_key_of_the_archives()
    {
        var first = Save(isNew: true).Configuration!;
        var key = File.ReadAllText(first.Key!.Name);
        AddArchive();

        Assert.Equal(key, File.ReadAllText(Save(isNew: false).Configuration!.Key!.Name));
    }

    [Fact]
    public void Existing_archives_get_no_key_that_would_refuse_them()
    {
        AddArchive();

        Assert.Null(Save(isNew: false).Configuration!.Key);
    }

    private void AddArchive() =>
        File.WriteAllText($"{Directory.CreateDirectory($"{_folder}/zabbix-config").FullName}/old.tar.gz", "");

    private DrTopology Save(bool isNew)
    {
        DrTopologyNode[] nodes = [new("db", "A", "10.1.0.11", null, [NodeRole.Postgres])];
        var draft = AnswerDraft.Make($"{_folder}/zabbixdr.yaml", "zabbix", new() { User = "dr" }, nodes, 17, null);
        return SaveTopology.Run(DraftKeys.AddTo(draft with { IsRepositoryNew = isNew }, null), true).Require();
    }
}
