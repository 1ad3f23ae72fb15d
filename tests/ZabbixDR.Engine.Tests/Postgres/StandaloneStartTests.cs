using System.Diagnostics;
using System.Text.RegularExpressions;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Postgres;

/// <summary>Runs standalone-server.sh with this machine's PostgreSQL, which prints a setting and ends.</summary>
[Trait("Category", "Slow")]
public sealed class StandaloneStartTests
{
    // PostgreSQL reads the control file before it prints this setting, and checks the sizes of pg_wal against it.
    private const string WithoutConfiguration =
        """
        set -eu; exec 2>&1; bin=$(ls -d /usr/lib/postgresql/*/bin/initdb | tail -n 1); bin=${bin%/*}
        folder=$(mktemp -d); trap 'rm -r "$folder"' EXIT; cd "$folder"
        LC_ALL=C "$bin/initdb" -N -A trust --wal-segsize=64 data >/dev/null
        rm data/postgresql.conf
        sh -c "$1" zabbixdr "$bin" "$folder/data" '' '' "$folder" -c "data_directory=$folder/data" -C wal_segment_size
        """;

    [Fact]
    public void The_values_of_a_damaged_control_file_do_not_reach_the_server()
    {
        using var programs = new StandInPrograms();
        programs.Add("pg_controldata", """cat "$2/global/pg_control" """);
        programs.Add("postgres", """case $1 in -C) exit 1 ;; esac; printf '%s\n' "$@" """);
        string[] data = [Data("19"), Data("19-garbled")];
        var script = StandaloneServer.Prelude + NodeScript.Read("standalone-server.sh");

        var started = programs.Run(["sh", "-c", script, "zabbixdr", programs.Folder, .. data, "", programs.Folder]);

        Assert.Equal(
            ["max_connections=100", "wal_level=replica", "wal_log_hints=off"],
            started.Output.Split('\n').Where(line => Regex.IsMatch(line, "^(max_connections|wal_l)")).Order());

        string Data(string name)
        {
            var folder = Directory.CreateDirectory($"{programs.Folder}/{name}/global").Parent!.FullName;
            File.WriteAllText($"{folder}/PG_VERSION", "19");
            var recorded = Path.Combine(AppContext.BaseDirectory, "Postgres", "Recorded", $"controldata-{name}.txt");
            File.Copy(recorded, $"{folder}/global/pg_control");
            return folder;
        }
    }

    [ProgramFact("pg_ctlcluster", "postgresql")]
    public void A_backup_with_large_segments_starts_without_a_configuration_file()
    {
        var script = StandaloneServer.Prelude + NodeScript.Read("standalone-server.sh");

        // PostgreSQL refuses to run as root.
        string[] user = Environment.IsPrivilegedProcess ? ["runuser", "-u", "nobody", "--"] : [];
        var start = new ProcessStartInfo("env", [.. user, "sh", "-c", WithoutConfiguration, "sh", script])
        {
            RedirectStandardOutput = true,
        };
        using var shell = Process.Start(start)!;

        Assert.Equal($"{64 << 20}", shell.StandardOutput.ReadToEnd().Trim());
    }
}
