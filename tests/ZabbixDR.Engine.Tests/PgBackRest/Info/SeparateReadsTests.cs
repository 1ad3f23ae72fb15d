using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Tests.Time;

namespace ZabbixDR.Engine.Tests.PgBackRest.Info;

public sealed class SeparateReadsTests
{
    [Fact]
    public async Task A_repository_that_hangs_is_unknown_and_hides_no_other()
    {
        var time = new TestTime();
        var reading = Reads(hanging: 1).RunAsync(TimeSpan.Zero, default);
        await time.PassAsync(TimeSpan.FromMinutes(1));
        var content = await reading;

        Assert.Equal([2], content.Repositories);
        Assert.Contains("repository 1", Assert.Single(content.Failures).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_repository_that_has_answered_counts_when_the_time_is_over_first()
    {
        var time = new TestTime();
        using var deadline = Clock.Limit(TimeSpan.FromSeconds(5), default);
        var reading = Reads(hanging: 1).RunAsync(TimeSpan.FromSeconds(8), deadline.Token);
        await time.PassAsync(TimeSpan.FromSeconds(6));

        Assert.Equal([2], (await reading).Repositories);
    }

    [Fact]
    public async Task Repositories_that_all_answer_are_read_with_one_query()
    {
        var content = await Reads(hanging: 3).RunAsync(null, default);

        Assert.Equal([1, 2], content.Repositories);
        Assert.Empty(content.Failures);
    }

    [Fact]
    public void Only_the_late_calls_of_the_stanza_that_no_recovery_has_made_count()
    {
        string[] processes =
        [
            "     71 /usr/bin/pgbackrest --stanza zabbix archive-get 00000005.history pg_wal/RECOVERYHISTORY",
            "      1 pgbackrest --stanza=zabbix archive-push pg_wal/000000040000000000000009",
            "     90 pgbackrest --stanza=zabbix2 archive-push pg_wal/000000040000000000000009",
            "     90 pgbackrest --stanza=zabbix --repo=2 --delta restore",
            "     95 pgbackrest --stanza=zabbix archive-get:async 000000040000000000000009",
        ];

        var (call, age) = Assert.Single(ArchiveCalls.Late(processes, "zabbix"));
        Assert.Equal((ArchiveCalls.Get, 71), (call, (int)age.TotalSeconds));
    }

    [Theory]
    [InlineData("--repo=1", true)]
    [InlineData("--lock-path=/run/pgbackrest", true)]
    [InlineData("--repo=1 --no-archive-async", true)]
    [InlineData("--repo=1 --lock-path=/run/pgbackrest", true)]
    [InlineData("--io-timeout=5 --no-archive-async --repo=1", false)]
    [InlineData("--repo=1 --pg1-path=/data.new --lock-path=/var/lib/zabbixdr/server-1/lock", false)]
    public void A_plain_restore_command_may_name_its_repository(string options, bool isLate) => Assert.Equal(
        isLate,
        ArchiveCalls.Late([$"71 pgbackrest --stanza=z {options} archive-get 00000005.history x"], "z").Count > 0);

    [Fact]
    public void A_call_for_one_repository_with_a_time_limit_is_left_to_that_limit()
    {
        const string Call = "pgbackrest --stanza=z --repo=1 --no-archive-async archive-get 00000005.history x";

        Assert.Empty(ArchiveCalls.Late([$"9 timeout --foreground -s KILL 15 {Call}", $"9 {Call}"], "z"));
    }

    [Fact]
    public void A_call_may_have_its_stanza_from_the_environment() =>
        Assert.Single(ArchiveCalls.Late(["9 pgbackrest archive-get 00000005.history x"], "z"));

    private static SeparateReads Reads(int hanging) => new(
        [1, 2],
        async (asked, stop) =>
        {
            int[] repositories = asked is { } one ? [one] : [1, 2];
            await Task.Delay(repositories.Contains(hanging) ? Timeout.Infinite : 0, stop).ConfigureAwait(false);
            return new StanzaContent([], []) { Repositories = repositories };
        },
        (repository, waited) => PgBackRestErrors.RepositoryLate("pg-siteA", "zabbix", repository, waited));
}
