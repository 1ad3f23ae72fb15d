namespace ZabbixDR.Engine.Tests.Postgres;

public sealed class RecoveryTargetTests
{
    [Fact]
    public void A_time_keeps_its_microseconds_and_is_shown_in_UTC()
    {
        var moment = new DateTimeOffset(2026, 3, 14, 3, 40, 0, TimeSpan.FromHours(1)).AddMicroseconds(123456);

        var target = RecoveryTarget.To(moment, exclusive: false);

        Assert.Equal(("2026-03-14 02:40:00.123456+00", moment), (target.Value, target.AsTime));
        Assert.Null(target.AsLsn);
    }

    [Fact]
    public void What_is_left_out_is_reported() => Assert.Equal(
        ["just before transaction 7", "position 0/1F000028", "restore point x", "the end of the archived WAL"],
        new[]
        {
            RecoveryTarget.ToTransaction(7, exclusive: true),
            RecoveryTarget.To(PgLsn.Parse("0/1F000028"), exclusive: false),
            RecoveryTarget.ToName("x"),
            new RecoveryTarget(RecoveryTargetKind.Latest, null, false),
        }.Select(target => target.ToString()));
}
