using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.Everything;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Tests.Recovery.Targets;

public sealed class RepositoryDamageTests
{
    private const string Old = "20260301-010000F", New = "20260308-010000F";
    private const string Monday = New + "_20260309-010000I", Tuesday = New + "_20260310-010000I";
    private const string Stored = "repo1: 17-1/0000000100000000/000000010000000000000009-"
        + "b128200820fae0f244bacb2cfbdd577e322c28c5.zst";

    private readonly ArchivedCluster _cluster = Filled(new());

    [Theory]
    [InlineData(Tuesday, $"unable to open missing file '/backup/z/{Tuesday}/bundle/1'", Monday)]
    [InlineData(Tuesday, $"unable to open missing file '/backup/z/{New}/bundle/1'", Old)]
    [InlineData(Tuesday, "zst error: [-20] Data corruption detected", Old)]
    [InlineData(Old, "zst error: [-20] Data corruption detected", null)]
    public async Task The_next_set_is_older_and_avoids_the_damaged_file(string set, string error, string? next) =>
        Assert.Equal(next, RepositoryDamage.Of(await _cluster.ReadAsync(), Failed(set), error).Other?.Label);

    [Fact]
    public async Task A_set_before_a_gap_does_not_reach_as_far() =>
        Assert.Null(RepositoryDamage.Of(await _cluster.Lose(1, 2).ReadAsync(), Failed(New), $"/{New}/").Other);

    [Theory]
    [InlineData(9)]
    [InlineData(10)]
    public async Task An_unreadable_segment_is_a_gap_also_if_it_is_the_last(int number)
    {
        var segment = Damaged(number);
        var windows = await _cluster.ReadAsync(damaged: segment);

        var damage = RepositoryDamage.Of(windows, Failed(Tuesday), segment.Reason, segment);

        Assert.Equal((null, ArchivedCluster.At(number - 1)), (damage.Other, damage.Gap!.UpperEdge));
        Assert.Contains($"{segment}", new ChooseRecoveryPath(windows, Failed(Tuesday), null).Choose().Reason);
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, null)]
    public async Task Another_repository_is_advised_only_if_it_reaches_as_far(bool lacksEnd, int? advised)
    {
        var cluster = Filled(new() { LostInSecond = lacksEnd ? [new(1, 9), new(1, 10)] : [] });

        var windows = await cluster.ReadAsync(damaged: Damaged(9));
        var damage = RepositoryDamage.Of(windows, Failed(Tuesday), Damaged(9).Reason, Damaged(9));

        Assert.Equal((advised, lacksEnd), (damage.Other?.Repository, damage.Gap is not null));
    }

    [Fact]
    public async Task A_repository_that_is_behind_does_not_win_over_one_with_a_later_gap()
    {
        var windows = await Filled(new() { LostInSecond = [new(1, 9), new(1, 10)] }).ReadAsync(damaged: Damaged(10));
        var search = new RecoverySearch(RecoveryTarget.Latest, null, null, null) { StopsAtGap = true };

        Assert.Equal(1, new ChooseRecoveryPath(windows, search, null).Choose().Path!.Set.Repository);
    }

    [Fact]
    public async Task A_time_after_a_gap_needs_the_switch_and_ends_before_the_gap()
    {
        var target = RecoveryTarget.To(ArchivedCluster.At(9.5), exclusive: false);

        Assert.Null((await _cluster.Lose(1, 9).JudgeAsync(target)).Path);
        var path = (await _cluster.JudgeAsync(target, stopsAtGap: true)).Path!;
        Assert.Equal(ArchivedCluster.At(8), path.Gap!.UpperEdge);
        Assert.Equal(path.Gap.UpperEdgeLsn, path.TargetFor(target).AsLsn);
    }

    [Theory]
    [InlineData("[CryptoError] unable to flush", true)]
    [InlineData("[FormatError] unexpected eof in compressed data", true)]
    [InlineData("[FileReadError] unable to read 'x': [5] Input/output error", true)]
    [InlineData("[FileReadError] timeout after 60000ms waiting for read from 's3:443'", false)]
    [InlineData("[CryptoError] unable to verify certificate presented by 's3:443'", false)]
    [InlineData("[FileOpenError] unable to open file 'x' for read: [13] Permission denied", false)]
    [InlineData("[FileWriteError] unable to write 'x': [28] No space left on device", false)]
    public void The_log_gives_the_message_of_pgBackRest_and_only_damage_is_a_gap(string error, bool isDamage)
    {
        var log = RecoveryLog.Read([
            "ERROR: [042]: unable to get 000000010000000000000009:", $"       {Stored} {error}",
            "2026-03-14 02:40:00.000 UTC [7] FATAL:  could not restore file \"000000010000000000000009\" from archive: "
            + "command not executable",
        ]);

        Assert.EndsWith($"{error})", log.Fatal);
        Assert.Equal(isDamage, Assert.IsType<UnreadableSegment>(log.Cause).IsDamaged);
    }

    [Fact]
    public void The_advised_rebuild_keeps_its_parameters_as_text() => Assert.Equal(
        "Restore-DrCluster -Node '01' -TargetTime '1970-01-01 00:00:00.000000+00' -ArchivePath '/o''neil/$a'",
        new ClusterRestoreRequest("01", null) { Time = DateTimeOffset.UnixEpoch, ArchivePath = "/o'neil/$a" }
            .Command().ToString());

    private static ArchivedCluster Filled(ArchivedCluster cluster) => cluster.Write(1, 1, 1, 10)
        .Set(Old, 1, 1, 0).Set(New, 1, 4, 3).Set(Monday, 1, 5, 4, builtOn: New).Set(Tuesday, 1, 6, 5, builtOn: New);

    private static RecoverySearch Failed(string set) => new(RecoveryTarget.Latest, set, 1, null);

    private static UnreadableSegment Damaged(int number) =>
        new($"00000001{number:X16}", UnreadableSegment.WrongContent);
}
