using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.PgBackRest.Info;

namespace ZabbixDR.Engine.Tests.PgBackRest;

public sealed class BackupSpaceEstimateTests
{
    private static readonly IReadOnlyList<PgBackRestBackup> s_recorded = InfoReader.Backups(
        InfoReader.Find(Recording.Bytes("2.55.1", "info.json"), "zabbix-cluster", "n"), "n");

    [Theory]
    [InlineData("FFFFD", PgBackRestBackupType.Full, "1,2,3")]
    [InlineData("FDID", PgBackRestBackupType.Diff, "1,3")]
    [InlineData("FD", PgBackRestBackupType.Incr, "")]
    [InlineData("", PgBackRestBackupType.Full, "")]
    public void The_estimate_goes_by_the_last_three_of_the_type(
        string types, PgBackRestBackupType wanted, string expected) =>
        Assert.Equal(
            expected,
            string.Join(',', BackupSpaceEstimate.Latest(wanted, [.. types.Select(Set)]).Select(set => set.Label)));

    [Fact]
    public void The_largest_counts_and_a_fifth_more()
    {
        var room = new BackupSpaceEstimate(
            [Set('F', 0) with { RepositoryBackupSize = 500 }, Set('F', 1) with { RepositoryBackupSize = 1000 }],
            "/backup",
            1199);

        Assert.Equal(1200, room.Estimate);
        Assert.Equal(
            "the last 2 sets of this type took up to 1000 B (0, 1); "
                + "with 20% more, the next one needs 1.2 KiB, and /backup has 1.2 KiB free",
            $"{room}");
    }

    [Fact]
    public void The_first_set_of_a_type_does_not_fit_into_a_full_directory()
    {
        var full = BackupSpaceEstimate.Of([], "/backup", 0);

        Assert.True(full?.Estimate > full?.Free);
        Assert.Equal("/backup has 0 B free, too little for any set", $"{full}");
        Assert.Null(BackupSpaceEstimate.Of([], "/backup", 1 << 30));
    }

    private static PgBackRestBackup Set(char type, int number) => s_recorded[0] with
    {
        Label = $"{number}",
        Type = type switch
        {
            'F' => PgBackRestBackupType.Full,
            'D' => PgBackRestBackupType.Diff,
            _ => PgBackRestBackupType.Incr,
        },
    };
}
