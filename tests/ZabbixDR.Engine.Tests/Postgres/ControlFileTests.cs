using ZabbixDR.Engine.Postgres;

namespace ZabbixDR.Engine.Tests.Postgres;

public sealed class ControlFileTests
{
    private static readonly string s_folder = Path.Combine(AppContext.BaseDirectory, "Postgres", "Recorded");

    [Fact]
    public void A_primary_ends_at_the_checkpoint_of_its_stop_and_a_standby_where_it_must_replay_to()
    {
        var (primary, standby) = (Read("primary"), Read("standby"));

        Assert.Equal(
            (true, (1, PgLsn.Parse("0/15008B8")), 16777216L),
            (primary.IsOfStoppedPrimary, primary.End, primary.SegmentSize));
        Assert.Equal((false, (2, PgLsn.Parse("0/20008170"))), (standby.IsOfStoppedPrimary, standby.End));
    }

    [Theory]
    [InlineData(2, "0/EFFF818", true)]
    [InlineData(1, "0/EFFF818", true)]
    [InlineData(null, "0/EFFF818", true)]
    [InlineData(2, "0/F000028", false)]
    [InlineData(3, "0/EFFF818", false)]
    public void A_replay_misses_WAL_of_the_old_primary_unless_a_later_timeline_took_over(
        int? timeline, string end, bool isMissing)
    {
        var old = Read("primary") with { Timeline = 2, Checkpoint = PgLsn.Parse("0/10000028") };

        Assert.Equal(isMissing, old.WroteAfter(timeline, PgLsn.Parse(end)));
    }

    [Fact]
    public void What_is_no_control_file_is_recognised() =>
        Assert.Null(ControlFile.Parse(["pg_controldata: error: could not open file"]));

    [Theory]
    [InlineData("WARNING: Calculated CRC checksum does not match value stored in file.")]
    [InlineData("pg_controldata: warning: calculated CRC checksum does not match value stored in control file")]
    public void The_values_of_a_damaged_file_are_not_read(string warning) => Assert.Null(ControlFile.Parse(
    [
        "Min recovery ending loc's timeline:   4011234567",
        .. File.ReadAllLines(Path.Combine(s_folder, "controldata-primary.txt")),
        warning,
    ]));

    [Theory]
    [InlineData("19-garbled")]
    [InlineData("19-zeros")]
    public void A_file_with_a_damaged_version_is_not_read_either(string file) => Assert.Null(Read(file));

    [Fact]
    public void The_padded_positions_of_PostgreSQL_19_are_read() =>
        Assert.Equal((1, PgLsn.Parse("0/84FF48")), Read("19").End);

    [Theory]
    [InlineData("pg_controldata: warning: control file version (0) does not match the version understood", true)]
    [InlineData("pg_controldata: error: could not read file \"d/global/pg_control\": read 0 of 312", true)]
    [InlineData("pg_controldata: error: could not open file \"pg_control\" for reading: Permission denied", false)]
    [InlineData("sudo: unable to resolve host db", false)]
    public void Only_wrong_content_is_damage(string error, bool isDamaged) =>
        Assert.Equal(isDamaged, ControlFile.IsDamaged([error]));

    private static ControlFile Read(string server) =>
        ControlFile.Parse(File.ReadAllLines(Path.Combine(s_folder, $"controldata-{server}.txt")))!;
}
