using ZabbixDR.Engine.Backups.Archiving;

namespace ZabbixDR.Engine.Tests.Backups.Archiving;

public sealed class ServerSettingsTests
{
    // After pg_createcluster 17 main.
    private const string Defaults =
        "archive_mode=off|archive_command=|archive_timeout=0|wal_level=replica|wal_log_hints=off|data_checksums=off";

    private const string Right = "archive_mode=on|archive_command=pgbackrest --stanza=zabbix archive-push %p|"
        + "archive_timeout=1min|wal_log_hints=on";

    private static readonly ArchivingTarget s_target = new("zabbix", null);

    [Theory]
    [InlineData("", "archive_mode archive_command archive_timeout wal_log_hints")]
    [InlineData("data_checksums=on", "archive_mode archive_command archive_timeout")]
    [InlineData(Right, "")]
    [InlineData($"{Right}|archive_mode=TRUE|wal_log_hints=yes", "")]
    [InlineData($"{Right}|archive_mode=always|wal_level=logical", "")]
    [InlineData($"{Right}|wal_level=minimal", "wal_level")]
    [InlineData($"{Right}|archive_command=cp %p /archive/%f", "archive_command")]
    public void Only_wrong_settings_are_changed(string configured, string changed) =>
        Assert.Equal(changed, Names(new ServerSettings(Values(""), Values(configured)).Changes(s_target)));

    [Fact]
    public void A_setting_that_waits_for_a_restart_is_not_set_again()
    {
        var settings = new ServerSettings(Values($"{Right}|archive_mode=off"), Values(Right));

        Assert.Empty(settings.Changes(s_target));
        Assert.True(ServerSettings.NeedsRestart(Assert.Single(settings.NotInEffect(s_target))));
    }

    [Fact]
    public void A_setting_that_the_next_start_would_turn_off_is_set_again()
    {
        var settings = new ServerSettings(Values(Right), Values($"{Right}|archive_mode=off"));

        Assert.Equal("archive_mode", Names(settings.Changes(s_target)));
        Assert.Empty(settings.NotInEffect(s_target));
    }

    private static string Names(IEnumerable<PgSettingChange> changes) =>
        string.Join(' ', changes.Select(change => change.Key));

    private static Dictionary<string, string> Values(string changed) =>
        $"{Defaults}|{changed}".Split('|', StringSplitOptions.RemoveEmptyEntries)
            .Select(setting => setting.Split('=', 2))
            .GroupBy(pair => pair[0]).ToDictionary(same => same.Key, same => same.Last()[1]);
}
