using System.Diagnostics;
using System.Globalization;
using ZabbixDR.Engine.Recovery.Targets.Transactions;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Recovery.Targets.Transactions;

/// <summary>The script with this machine's pg_waldump, on segments of 1 MiB that different workers read.</summary>
[Trait("Category", "Slow")]
public sealed class ParallelWalDumpTests : IDisposable
{
    private const int Size = 1 << 20;

    // It prints the numbers of three transactions. Only a Unix socket is used.
    private const string Workload =
        """
        set -eu; cd "$1"; PATH=$2:$PATH; export LC_ALL=C PGHOST=$1 PGUSER=postgres
        initdb -N -A trust -U postgres --wal-segsize=1 data >/dev/null
        trap 'pg_ctl -D data -m immediate stop >/dev/null' EXIT
        pg_ctl -w -D data -l log start >/dev/null -o "-k $1 -c listen_addresses= -c fsync=off -c autovacuum=off \
            -c wal_keep_size=1GB -c max_prepared_transactions=1"
        psql -XAtq -v ON_ERROR_STOP=1 <<'END'
        CREATE TABLE a (n int PRIMARY KEY);
        CREATE TABLE b AS SELECT generate_series(1, 1000) n;
        SELECT pg_walfile_name(pg_current_wal_lsn());
        BEGIN;
        INSERT INTO a SELECT generate_series(1, 30000);
        SAVEPOINT kept; DELETE FROM b WHERE n <= 100; RELEASE kept;
        SAVEPOINT undone; DELETE FROM b; ROLLBACK TO undone;
        SELECT pg_logical_emit_message(true, 'long', repeat('x', 3000000)) AS ignored \gset
        UPDATE a SET n = -n WHERE n <= 9000;
        SELECT txid_current();
        COMMIT;
        BEGIN; DELETE FROM b WHERE n <= 107; SELECT txid_current(); PREPARE TRANSACTION 'late';
        DO $$ BEGIN FOR i IN 1..2000 LOOP
            INSERT INTO a SELECT generate_series(i * 100000, i * 100000 + 9); COMMIT;
        END LOOP; END $$;
        COMMIT PREPARED 'late';
        BEGIN; DELETE FROM b WHERE n = 1000; INSERT INTO a SELECT generate_series(30001, 50000);
        SELECT txid_current();
        COMMIT;
        SELECT pg_walfile_name(pg_switch_wal());
        END
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-wal-").FullName;

    private static string Bin =>
        Directory.GetDirectories("/usr/lib/postgresql").Select(folder => $"{folder}/bin")
            .Order(StringComparer.Ordinal).Last(folder => File.Exists($"{folder}/initdb"));

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [ProgramFact("pg_ctlcluster", "postgresql")]
    public async Task Each_row_is_counted_once_in_transactions_and_records_that_span_segments()
    {
        var printed = await RunWorkloadAsync();
        var (first, last) = (Convert.ToInt64(printed[0][^8..], 16), Convert.ToInt64(printed[4][^8..], 16));
        var search = new TransactionSearch(DateTimeOffset.UnixEpoch, DateTimeOffset.UtcNow.AddDays(1));

        var deletions = await FindAsync(search);
        var all = await FindAsync(search with { All = true, MinimumRows = 1 });

        Assert.True(last - first > 10, "The workload has too few segments.");
        Assert.Equal(
            [(printed[1], 30000, 9000, 100), (printed[2], 0, 0, 7), (printed[3], 20000, 0, 1)],
            deletions.Select(Counts));
        Assert.Equal(2000, all.Select(Counts).Count(one => one is (_, 10, 0, 0)));

        async Task<List<DumpedTransaction>> FindAsync(TransactionSearch criteria)
        {
            string[] fetch = ["sh", "-c", "cp \"$0/$1\" \"$2\"", $"{_folder}/data/pg_wal"];
            var command = WalDumpScript.Command(new(1, Size, [new(1, first, last)]), criteria, Bin, fetch, "");
            var result = await LocalNode.Here().RunAsync(command with { User = null }, CancellationToken.None);
            var lines = result.Lines.Select(WalDumpLine.Read).ToList();
            Assert.Equal((0, ""), (result.ExitCode, result.Error));
            Assert.Empty(lines.OfType<WalDumpLine.Complained>());
            return [.. lines.OfType<WalDumpLine.Found>().Select(line => line.Transaction)];
        }
    }

    private static (string Xid, long Inserted, long Updated, long Deleted) Counts(DumpedTransaction one) => (
        one.Xid.ToString(CultureInfo.InvariantCulture), one.Changed.Sum(rows => rows.Inserted),
        one.Changed.Sum(rows => rows.Updated), one.Changed.Sum(rows => rows.Deleted));

    // PostgreSQL refuses to run as root.
    private async Task<string[]> RunWorkloadAsync()
    {
        File.SetUnixFileMode(_folder, (UnixFileMode)0b111_111_111);
        string[] shell = ["sh", "-c", Workload, "sh", _folder, Bin];
        string[] words = Environment.IsPrivilegedProcess ? ["runuser", "-u", "nobody", "--", .. shell] : shell;
        var start = new ProcessStartInfo(words[0], words[1..]) { RedirectStandardOutput = true };
        using var process = Process.Start(start)!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.Equal(0, process.ExitCode);
        return output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
