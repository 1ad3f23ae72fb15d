using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Tests.Runs.Waits;

/// <summary>The messages are from the source of bbolt 1.3 and 1.4, and of etcd 3.4, 3.5 and 3.6.</summary>
public sealed class EtcdDamageTests
{
    private const string Old = "2027-01-03 12:30:49.000000 C | ";

    [Theory]
    [InlineData("panic: assertion failed: Page expected to be: 3, but self identifies as 12346321392185780081")]
    [InlineData("panic: assertion failed: read: zero-length inode key")]
    [InlineData("panic: freepages: failed to get all reachable pages (page 5: multiple references)")]
    [InlineData("panic: pgid (9) above high water mark (7)")]
    [InlineData("panic: leading element count 18446744073709551615 overflows int")]
    [InlineData("panic: misplaced bucket header: 6b6579 -> 6b")]
    [InlineData("panic: unexpected number of key: 2")]
    [InlineData("panic: 8e9e05c52164694d state.commit 90 is out of range [0, 40]")]
    [InlineData("panic: tocommit(9) is out of range [lastIndex(0)]. Was the raft log corrupted, truncated, or lost?")]
    [InlineData("unexpected fault address 0x7f3c1c0a5000\nfatal error: fault")]
    [InlineData("panic: runtime error: index out of range [3]\n\ngoroutine 1 [running]:\ngo.etcd.io/bbolt.(*Tx).a()")]
    [InlineData(Old + "etcdserver: read wal error (walpb: crc mismatch) and cannot be repaired")]
    [InlineData(Old + "etcdserver: open wal error: wal: file not found")]
    [InlineData(Old + "etcdmain: database file (/var/lib/etcd/member/snap/db) of the backend is missing")]
    [InlineData(Old + "mvcc: cannot unmarshal event: proto: illegal wireType 7")]
    [InlineData("""{"level":"panic","ts":"x","msg":"failed to open database","error":"file size too small"}""")]
    [InlineData("""{"level":"panic","ts":"x","msg":"failed to open database","error":"version mismatch"}""")]
    [InlineData("""{"level":"fatal","ts":"x","msg":"failed to find a bucket"}""")]
    [InlineData("""{"level":"fatal","ts":"x","msg":"failed to unmarshal mvccpb.KeyValue","error":"unexpected EOF"}""")]
    [InlineData("""{"level":"panic","ts":"x","msg":"failed to recover v3 backend from snapshot"}""")]
    [InlineData("""{"level":"fatal","ts":"x","msg":"discovery failed","error":"a found data inconsistency with"}""")]
    public void A_damaged_database_WAL_or_snapshot_is_recognized(string log) =>
        Assert.Equal(FaultKind.DataDamaged, KindOf(log));

    [Theory]
    [InlineData(Old + "etcdserver: open wal error: open /var/lib/etcd/member/wal/0.wal: permission denied")]
    [InlineData(Old + "pkg/flags: conflicting environment variable \"ETCD_WAL_DIR\" is shadowed")]
    [InlineData("""{"level":"fatal","ts":"x","msg":"failed to open WAL","error":"fileutil: file already locked"}""")]
    [InlineData("panic: cannot open database at /var/lib/etcd/member/snap/db (cannot allocate memory)")]
    [InlineData("panic: runtime error: index out of range [3]\n\ngoroutine 1 [running]:\nmain.main()")]
    [InlineData("FATAL:  could not write to WAL page")]
    public void Other_failures_do_not_condemn_the_data(string log) =>
        Assert.NotEqual(FaultKind.DataDamaged, KindOf(log));

    private static FaultKind? KindOf(string log) =>
        ServiceError.In([.. log.Split('\n').Select(line => $"2027-01-03T12:30:49+00:00 etcd[117]: {line}")])?.Kind;
}
