using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Local;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Nodes.Sudo;

namespace ZabbixDR.Engine.Tests.Configuration;

/// <summary>
/// A deployment of nodes that are all this machine. Their configuration is a folder of the test's, since Patroni's may
/// lie anywhere. The archives are encrypted.
/// </summary>
internal sealed class LocalConfiguration : IAsyncDisposable
{
    private readonly DirectoryInfo _home;

    public LocalConfiguration(string? parent = null)
    {
        _home = Directory.CreateDirectory(Path.Combine(parent ?? Path.GetTempPath(), $"zdr-config-{Guid.NewGuid():N}"));

        // Other accounts own some of the folders below.
        File.SetUnixFileMode(_home.FullName, (UnixFileMode)0b111_001_001);
        Folder = Directory.CreateDirectory(Path.Combine(_home.FullName, "etc")).FullName;
        var keyFile = Path.Combine(_home.FullName, "key");
        File.WriteAllText(keyFile, new string('k', 32));
        File.SetUnixFileMode(keyFile, UnixFileMode.UserRead);
        var topology = new DrTopology
        {
            Name = "local",
            Access = new AccessSettings { BecomeMethod = BecomeMethod.None },
            Path = Path.Combine(_home.FullName, "topology.yaml"),
            Sites = [new DrSite("A", null), new DrSite("B", null)],
            Nodes =
            [
                new DrTopologyNode("pg-a", "A", "10.1.0.21", null, [NodeRole.Postgres]),
                new DrTopologyNode("pg-b", "B", "10.2.0.21", null, [NodeRole.Postgres]),
            ],
            Patroni = new PatroniSettings { Scope = "local", ConfigFile = Folder },
        };

        // What this machine has beside the folder is no part of the tests.
        var others = ConfigurationPaths.For(topology.Nodes[0], topology).Select(path => path.Path)
            .Where(path => path != Folder);
        Topology = topology with
        {
            Configuration = new ConfigurationSettings(Path.Combine(_home.FullName, "archives"), null)
            {
                Key = new SecretReference(SecretSource.File, keyFile),
                Exclude = [.. others, $"{Folder}/excluded-*", $"pg-b:{Folder}/only-pg-a"],
            },
        };
        Nodes = new NodeSet(Topology, MakeNode);
    }

    /// <summary>The covered folder.</summary>
    public string Folder { get; }

    public DrTopology Topology { get; }

    public NodeSet Nodes { get; }

    public ConfigurationArchives Archives => new(Topology, Nodes, new SecretReader(null));

    public ConfigurationComparison Comparison => new(Archives);

    /// <summary>Backs up both nodes, or one.</summary>
    public async Task<string> BackUpAsync(string? only = null)
    {
        var topology = Topology with { Nodes = [.. Topology.Nodes.Where(node => only is null || node.Name == only)] };
        var archives = new ConfigurationArchives(topology, Nodes, new SecretReader(null));
        var outcome = await BackUpConfiguration.RunAsync(
            archives, archives.Directory(), false, 2, null, CancellationToken.None);
        Assert.Empty(outcome.Failures);
        return outcome.Backup!.Path;
    }

    /// <summary>A session without services and without a key: damage shows only where an archive is read.</summary>
    public DeploymentSession OpenWithoutKey() =>
        Open(Topology with { Configuration = Topology.Configuration! with { Key = null } });

    public static DeploymentSession Open(DrTopology topology) =>
        DeploymentSession.Of(topology, new DeploymentReach(MakeNode, null!, null!, null!, null!));

    public string Write(string name, string text)
    {
        var path = Path.Combine(Folder, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
        return path;
    }

    private static Node MakeNode(DrTopologyNode node) => new(
        node,
        new AccessSettings { BecomeMethod = BecomeMethod.None },
        new LocalTransport(node.Name),
        BecomePassword.None);

    public async ValueTask DisposeAsync()
    {
        await Nodes.DisposeAsync();
        _home.Delete(recursive: true);
    }
}
