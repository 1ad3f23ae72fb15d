namespace ZabbixDR.Lab.Tests;

public sealed class SingleServerFirstStepsTests(LabFixture fixture) : SingleServerChain(fixture)
{
    [Fact]
    public async Task The_advice_leads_from_a_sudo_that_asks_for_a_password_to_a_protected_server()
    {
        var file = Path.Combine(Path.GetDirectoryName(TopologyFile)!, "sudo");
        await ShellAsync("echo zabbixdr:Rack-7 | chpasswd; sed -i s/NOPASSWD/PASSWD/ /etc/sudoers.d/zabbixdr");
        await File.WriteAllTextAsync(file, "Rack-7");
        File.SetUnixFileMode(file, UnixFileMode.UserRead);

        Refuse(Discovery, "BecomeRefused", "-BecomePassword file:");
        Assert.DoesNotContain(
            "Rack-7", Refuse($"{Discovery} -BecomePassword Rack-7", "BecomePasswordInvalid"), StringComparison.Ordinal);
        Run($"{Discovery} -BecomePassword file:{file}");

        await ProtectAsync("/mnt/backup/pgbackrest -RepositorySite external", isFirst: true);
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task The_search_names_drops_before_between_and_after_rewrites_of_the_catalogs()
    {
        await AdoptServerAsync();
        var start = DateTimeOffset.UtcNow;
        await DropAsync("a");
        await QueryAsync("VACUUM FULL");
        await QueryAsync("SELECT pg_switch_wal()");
        var rewritten = await AfterArchivingAsync();
        await DropAsync("b");
        var between = $"-After '{rewritten:O}' -Before '{DateTimeOffset.UtcNow:O}'";
        Assert.Equal(Drops("b"), Find($"-After '{rewritten:O}' -ArchiveWal"));
        await AfterArchivingAsync();
        await QueryAsync("VACUUM FULL");
        await QueryAsync("CLUSTER pg_class USING pg_class_oid_index");
        await DropAsync("c");

        Assert.Equal([.. Drops("a"), .. Drops("b"), .. Drops("c")], Find($"-After '{start:O}' -ArchiveWal"));
        Assert.Equal(["dropped public.whole_b"], Find($"{between} -Table whole_b"));
        await ShellAsync($"systemctl stop {Unit}");
        Assert.Equal(["dropped public.notes_b"], Find($"{between} -Table notes_b"));

        static string[] Drops(string name) =>
        [
            $"dropped public.notes_{name}", $"[retention] dropped partitions of public.days_{name}",
            $"dropped public.whole_{name}",
        ];
    }

    private Task<string> QueryAsync(string sql) => Lab.QueryAsync(Host, "zabbix", sql);

    // The search reads on until 5 s after its period.
    private async Task<DateTimeOffset> AfterArchivingAsync()
    {
        await Task.Delay(TimeSpan.FromSeconds(7));
        await QueryAsync("SELECT pg_switch_wal()");
        return DateTimeOffset.UtcNow;
    }

    private IEnumerable<string> Find(string arguments) =>
        Run($"Find-PgRecoveryTarget {arguments}").As<PgWalTransaction>()
            .Where(one => one.IsDestructive && one.Changes.Any(change => change.Fate != PgRelationFate.Rewritten))
            .Select(one => one.Summary.Split(';')[0]);

    private async Task DropAsync(string name)
    {
        await QueryAsync(
            $"""
            CREATE TABLE notes_{name} (id int PRIMARY KEY, note text);
            ALTER TABLE notes_{name} OWNER TO zabbix;
            CREATE TABLE days_{name} (day int PRIMARY KEY) PARTITION BY LIST (day);
            CREATE TABLE day_{name} PARTITION OF days_{name} DEFAULT;
            CREATE TABLE whole_{name} (day int) PARTITION BY LIST (day);
            CREATE TABLE part_{name} PARTITION OF whole_{name} DEFAULT
            """);
        await QueryAsync("CHECKPOINT");
        foreach (var table in (string[])["notes", "day", "whole"])
        {
            await QueryAsync($"DROP TABLE {table}_{name}");
        }
    }
}
