using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Tests.Observation;

namespace ZabbixDR.Engine.Tests.Cluster;

/// <summary>The primary is on timeline 2 since segment 8, and has segments from 10 on. The backup began in 3.</summary>
public sealed class ResetGuardTests
{
    private const long Size = WalSegment.DefaultSize;
    private static readonly TimelinePath s_path = TimelinePath.Parse("1\t0/8000100\tno recovery target", 2)!;
    private static readonly LoginResult s_accepted = new(LoginOutcome.Accepted, "");

    [Fact]
    public void A_standby_with_nothing_of_its_own_is_rebuilt() =>
        Assert.Null(ResetGuard.Evaluate("b", s_accepted, Check(archivedUpTo: 9), discardWal: false));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void No_switch_deletes_a_standby_whose_login_fails(bool isRefused) => Assert.Equal(
        "ReplicationLoginFails",
        Refusal(new(isRefused ? LoginOutcome.Refused : LoginOutcome.Unreachable, "no"), Check(9), discardWal: true));

    [Fact]
    public void A_WAL_gap_after_the_backup_stops_a_rebuild_from_it()
    {
        var check = Check(archivedUpTo: 5);

        Assert.Equal("BackupCannotFollow", Refusal(s_accepted, check, discardWal: true));
        Assert.EndsWith("has segment 000000010000000000000006", check.BackupFault, StringComparison.Ordinal);
    }

    [Fact]
    public void Segments_that_the_archive_lacks_are_deleted_only_on_request()
    {
        var check = Check(archivedUpTo: 5, isFromBackup: false);

        Assert.Equal("ReplicaHasUniqueWal", Refusal(s_accepted, check, discardWal: false));
        Assert.StartsWith("2 WAL", ResetGuard.Evaluate("b", s_accepted, check, true), StringComparison.Ordinal);
    }

    [Fact]
    public void Segments_that_have_expired_after_a_kept_set_are_not_unique() =>
        Assert.Null(Check(archivedUpTo: 9, hasKeptSet: true).UniqueWal);

    [Theory]
    [InlineData("0/8000000", false)]
    [InlineData("0/8000200", true)]
    public void A_former_primary_with_WAL_after_the_fork_has_unique_WAL(string end, bool isUnique)
    {
        var control = new ControlFile("in archive recovery", 1, PgLsn.Parse("0/7000000"), 1, PgLsn.Parse(end), Size);

        var check = Check(archivedUpTo: 9, control: control);

        Assert.Equal((isUnique, isUnique), (check.Divergence is not null, check.UniqueWal is not null));
    }

    [Theory]
    [InlineData("in production", "7")]
    [InlineData("shut down", "8")]
    public void A_crashed_primary_and_another_database_are_not_deleted_unasked(string state, string database)
    {
        var control = new ControlFile(state, 1, PgLsn.Parse("0/7000000"), 0, default, Size)
        {
            SystemIdentifier = database,
        };

        Assert.Equal("ReplicaHasUniqueWal", Refusal(s_accepted, Check(9, control: control), discardWal: false));
    }

    [Fact]
    public void A_backup_with_damaged_pages_is_no_source() => Assert.EndsWith(
        "has damaged pages", Check(archivedUpTo: 9, hasPageErrors: true).BackupFault, StringComparison.Ordinal);

    private static string Refusal(LoginResult login, RebuildCheck check, bool discardWal) =>
        Assert.Throws<DrException>(() => ResetGuard.Evaluate("b", login, check, discardWal)).Id;

    private static RebuildCheck Check(
        int archivedUpTo, bool isFromBackup = true, ControlFile? control = null, bool hasPageErrors = false,
        bool hasKeptSet = false)
    {
        var readings = new SampleDeployment().Readings;
        var set = readings.Backups.Value!.Backups[0] with
        {
            Timeline = 1,
            WalStart = new WalSegment(1, 3).Name(Size),
            LsnStop = "0/3000100",
            HasPageErrors = hasPageErrors,
        };
        var kept = set with { WalStart = new WalSegment(1, 0).Name(Size), StoppedAt = default, IsPastRetention = true };
        var backups = new StanzaContent(hasKeptSet ? [kept, set] : [set], []) { Repositories = [1] };
        var files = Enumerable.Range(3, archivedUpTo - 2).Select(number => s_path.At(number, Size).Name(Size))
            .Select(name => new RepositoryFile($"17-1/{name[..16]}/{name}-{new string('a', 40)}.gz", 100, default));
        var wal = new ClusterWal(Size, s_path, [new(2, 10), new(2, 11)], WalArchive.Of(files, Size));
        var state = new DeploymentState(readings with { Backups = new(backups) });
        return RebuildCheck.Of(state, wal, [new(1, 1), new(1, 6), new(1, 7)], control, isFromBackup);
    }
}
