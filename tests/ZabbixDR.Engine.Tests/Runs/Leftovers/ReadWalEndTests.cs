using System.Diagnostics;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Runs.Leftovers;

/// <summary>The script against this machine's PostgreSQL. The server itself gives the expected positions.</summary>
[Trait("Category", "Slow")]
public sealed class ReadWalEndTests : IDisposable
{
    // The primary has 1 MiB segments in a linked pg_wal, and has recycled some. Only Unix sockets are used.
    private const string Primary =
        """
        initdb -N -A trust -U postgres --wal-segsize=1 -X "$PWD/wal" a >/dev/null
        printf '%s\n' "listen_addresses = ''" "unix_socket_directories = '$PWD'" fsync=off autovacuum=off \
            min_wal_size=16 >>a/postgresql.conf
        start a 1
        sql 1 'CREATE TABLE t AS SELECT generate_series(1, 100000) n'
        sql 1 CHECKPOINT

        """;

    private const string Functions =
        """
        set -eu; cd "$1"; PATH=$2:$PATH; export LC_ALL=C PGHOST=$1 PGUSER=postgres
        trap 'for d in a b; do pg_ctl -D $d -m immediate stop >/dev/null 2>&1 || true; done' EXIT
        start() { pg_ctl -w -D "$1" -l "$1.log" -o "-p $2" start >/dev/null; }
        sql() { psql -XAtq -p "$1" -c "$2"; }
        fill() { sql "$1" 'INSERT INTO t SELECT generate_series(1, 40000)'; }
        position() { sql "$1" 'SELECT pg_current_wal_flush_lsn()'; }

        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-wal-").FullName;

    private static string Bin =>
        Directory.GetDirectories("/usr/lib/postgresql").Select(folder => $"{folder}/bin")
            .Order(StringComparer.Ordinal).Last(folder => File.Exists($"{folder}/initdb"));

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [ProgramFact("pg_ctlcluster", "postgresql")]
    public void A_crashed_primary_ends_after_its_last_commit_and_not_in_a_recycled_segment()
    {
        var flushed = Prepare("fill 1; position 1");

        var server = Read("a");

        AssertEndsWithCommitAt(flushed, server);
        Assert.True(server.Control.Value!.End.Lsn < flushed);
        var last = Directory.GetFiles($"{_folder}/wal", "0*").Order(StringComparer.Ordinal).Last();
        Assert.True(Convert.ToInt64(last[^8..], 16) > flushed.Position >> 20, "No segment was recycled.");
        Assert.Equal("pg_waldump is not installed", Read("a", programs: _folder).WhyUnmeasured);

        File.Delete($"{_folder}/wal/0000000100000000{(flushed.Position >> 20) - 1:X8}");
        Assert.Equal("a segment in pg_wal is missing or damaged", Read("a").WhyUnmeasured);
    }

    [ProgramFact("pg_ctlcluster", "postgresql")]
    public void A_standby_ends_where_it_has_received_and_a_backup_is_recognized()
    {
        var flushed = Prepare(
            """
            pg_basebackup -p 1 -c fast -N -R -D b; pg_basebackup -p 1 -c fast -N -X none -D c 2>/dev/null
            start b 2; sql 2 'SELECT pg_wal_replay_pause()' >/dev/null; fill 1; end=$(position 1)
            until [ "$(sql 2 "SELECT pg_last_wal_receive_lsn() >= '$end'")" = t ]; do sleep 0.1; done
            echo "$end"
            """);

        var (standby, backup) = (Read("b"), Read("c"));

        AssertEndsWithCommitAt(flushed, standby);
        Assert.True(standby.Control.Value!.End.Lsn < flushed);
        Assert.Equal((false, true, false), (standby.IsRestored, backup.IsRestored, backup.WasPrimary));
        Assert.True(standby.Wal!.Covers(backup.Wal!));
    }

    [ProgramFact("pg_ctlcluster", "postgresql")]
    public void A_promoted_standby_ends_on_its_new_timeline_and_lacks_the_later_commits_of_the_old_one()
    {
        var flushed = Prepare(
            """
            pg_basebackup -p 1 -c fast -N -R -D b; start b 2; pg_ctl -w -D b promote >/dev/null
            sql 1 'INSERT INTO t VALUES (0)'; fill 2; position 2
            """);

        var (old, promoted) = (Read("a"), Read("b"));

        AssertEndsWithCommitAt(flushed, promoted);
        Assert.Equal((1, 2), (old.Wal!.Timeline, promoted.Wal!.Timeline));
        Assert.True(old.Wal.Position < promoted.Wal.Position && !promoted.Wal.Covers(old.Wal));
    }

    [Theory]
    [InlineData("0/1000028", 34, "0/1000050")]
    [InlineData("0/1001FD8", 40, "0/1002018")]
    [InlineData("0/1FFFFF0", 40, "0/2000040")]
    public void The_next_record_begins_aligned_and_after_the_page_headers(string start, long length, string next) =>
        Assert.Equal(PgLsn.Parse(next), WalEnd.AfterRecord(PgLsn.Parse(start), length, 16 << 20));

    // The background writer may add a record of its own after the commit.
    private static void AssertEndsWithCommitAt(PgLsn flushed, ServerData server)
    {
        Assert.InRange(server.Wal!.Position - flushed, 0, 200);
        Assert.InRange(flushed - server.Wal.QuietFrom, 1, 200);
    }

    // PostgreSQL refuses to run as root.
    private PgLsn Prepare(string script)
    {
        string[] shell = ["timeout", "120", "sh", "-c", Functions + Primary + script, "sh", _folder, Bin];
        if (Environment.IsPrivilegedProcess)
        {
            Run(["chown", "nobody", _folder]);
            shell = ["runuser", "-u", "nobody", "--", .. shell];
        }

        return PgLsn.Parse(Run(shell)[^1]);
    }

    private ServerData Read(string name, string? programs = null)
    {
        var data = $"{_folder}/{name}";
        var control = ControlFile.Parse(Run(["env", "LC_ALL=C", $"{Bin}/pg_controldata", "-D", data]))!;
        var command = ReadWalEnd.Command(programs ?? Bin, data, control);
        return ReadWalEnd.Add(new(name, null, new(control)), Run([command.Program, .. command.Arguments]));
    }

    private static string[] Run(string[] command)
    {
        var start = new ProcessStartInfo(command[0], command[1..]) { RedirectStandardOutput = true };
        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        Assert.Equal(0, process.ExitCode);
        return output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
