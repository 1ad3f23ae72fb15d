using System.Diagnostics;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Postgres;

public sealed class ServerProcessesTests
{
    [RootFact]
    public async Task A_server_is_found_after_an_update_has_replaced_its_program()
    {
        var data = Directory.CreateTempSubdirectory("zabbixdr-processes-").FullName;
        const string Script = "cp /bin/sh postgres && exec ./postgres -c 'rm postgres; echo replaced; read -r line'";
        using var server = Process.Start(new ProcessStartInfo("sh", ["-c", Script])
        {
            WorkingDirectory = data,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        try
        {
            Assert.Equal("replaced", await server.StandardOutput.ReadLineAsync());
            await using var node = LocalNode.Here();

            Assert.Equal([$"{server.Id}"], await ServerProcesses.ListAsync(node, data, CancellationToken.None));
        }
        finally
        {
            server.Kill();
            Directory.Delete(data, recursive: true);
        }
    }
}
