using System.Formats.Tar;
using System.IO.Compression;
using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Configuration.Tar;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Local;
using ZabbixDR.Engine.Nodes.Sudo;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Tests.Configuration;

public sealed class LocalFilesTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    [Fact]
    public async Task The_files_of_a_management_host_without_Linux_are_stored_without_a_command()
    {
        Directory.CreateDirectory($"{_folder}/hooks/old");
        string[] stored = [$"{_folder}/ca.pem", $"{_folder}/hooks/fence.ps1"];
        foreach (var file in stored.Append($"{_folder}/hooks/old/fence.ps1"))
        {
            await File.WriteAllTextAsync(file, file);
        }

        var topology = TopologyReader.Parse($"{_folder}/zabbixdr.yaml", $$"""
            version: 1
            name: here
            access: { user: nobody }
            sites: { A: {} }
            nodes: { one: { site: A, address: one.invalid, roles: [scratch] } }
            zabbix: { tls: { ca: ca.pem, certificate: gone.pem } }
            configuration:
              directory: .
              include: ['localhost:{{_folder}}/hooks', 'localhost:{{_folder}}/*.pem']
              exclude: ['localhost:{{_folder}}/hooks/old']
            """).Require();
        var here = new Node(
            ConfigurationPaths.ThisMachine,
            topology.Access,
            new LocalTransport("localhost", isLinux: false),
            BecomePassword.None);

        await using var spool = await NodeSpool.ReadHereAsync(
            ConfigurationSource.Of(here, topology, includeHostKeys: false), _folder, default);

        Assert.Equal(stored, spool.Entries.Select(entry => entry.Path));
        Assert.Equal([$"{_folder}/gone.pem has no file"], spool.Errors);
        spool.Stream.Position = 0;
        await using var reader = new TarReader(new GZipStream(spool.Stream, CompressionMode.Decompress, true));
        var first = (await reader.GetNextEntryAsync())!;
        Assert.Equal($"localhost{stored[0]}", first.Name);
        Assert.Equal(stored[0], await new StreamReader(first.DataStream!).ReadToEndAsync());
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);
}
