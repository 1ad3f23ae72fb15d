using System.Diagnostics;
using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Runs.Waits;

/// <summary>The script that reads the I/O counters, with processes that only have the names of the real ones.</summary>
public sealed class UnitTrafficTests
{
    [Fact]
    public async Task Only_a_process_that_copies_or_replays_data_counts()
    {
        string[] counted =
        [
            "postgres: zabbix: startup recovering 000000020000000000000013",
            "/usr/pgsql-17/bin/pg_rewind -D /data/patroni --source-server host=db",
            "/usr/bin/pgbackrest --pg1-path /data/patroni restore",
            "/usr/bin/python3 /usr/bin/barman-cloud-restore s3://bucket db latest /data/patroni",
        ];
        string[] ignored =
        [
            "/usr/bin/python3.13 /usr/bin/patroni /etc/patroni/patroni.yml",
            "/usr/bin/python3 -s /usr/bin/patroni /etc/patroni/patroni.yml",
            "/usr/libexec/platform-python /usr/bin/patroni /etc/patroni/patroni.yml",
            "/opt/venv/bin/python -m patroni /etc/patroni.yml",
            "python3 ./patroni.py postgres0.yml",
            "/usr/local/bin/patroni /etc/patroni.yml",
            "postgres: zabbix: zabbix zabbix 10.1.0.31(40000) SELECT",
        ];
        var processes = counted.Concat(ignored).Select(line => (Line: line, Process: Start(line))).ToList();
        await using var node = LocalNode.Here();
        try
        {
            // An empty prefix selects the processes of all units.
            var read = new ObservingCommand("sh", "-c", EmbeddedText.Read("unit-traffic.sh"), "sh", "");
            var ids = (await node.RunAsync(read, default)).Lines.Select(line => line.Split(' ')[0]).ToList();

            Assert.Equal(counted, processes.Where(one => ids.Contains($"{one.Process.Id}")).Select(one => one.Line));
        }
        finally
        {
            foreach (var (_, process) in processes)
            {
                process.Kill();
                process.Dispose();
            }
        }
    }

    private static Process Start(string commandLine)
    {
        var start = new ProcessStartInfo("bash", ["-c", "exec -a \"$0\" bash -c 'echo; read'", commandLine])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        var process = Process.Start(start)!;
        process.StandardOutput.ReadLine();
        return process;
    }
}
