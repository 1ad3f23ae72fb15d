namespace ZabbixDR.Lab.Tests;

/// <summary>
/// The runbook is exported once. Then each disaster happens, with no reset between them, and only the printed commands
/// recover from it. A writer keeps its record outside of the cluster.
/// </summary>
[Collection(LabTestGroup.Name)]
[Trait(TestMethod.MinutesTrait, "15")]
[Trait("Category", "Extended")]
[Trait(TestRun.GenerationTrait, "reference")]
public sealed class RunbookByHandTests(LabFixture fixture, ITestOutputHelper output) : IAsyncLifetime
{
    private const string Key = "the key's $words, with \"quotes\" and spaces";
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(3);
    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-by-hand-").FullName;
    private RunbookAnswers _answers = null!;

    // The rows that a recovery was asked to leave out, or that were never archived.
    private int[] _lost = [];

    private TwoSiteLab Lab => fixture.Lab;

    public async ValueTask InitializeAsync() => await Lab.WaitHealthyAsync();

    public async ValueTask DisposeAsync()
    {
        Directory.Delete(_folder, recursive: true);
        await Lab.ResetAsync();
    }

    [Fact]
    public async Task The_printed_commands_recover_from_each_disaster_and_every_confirmed_row_is_accounted_for()
    {
        await ExportAsync();
        await using var rows = await ConfirmedRows.BeginAsync(Lab, TimeSpan.FromSeconds(1));
        await LoseSiteAndFailBackAsync(rows);
        await DeleteDataAsync(rows);
        await LoseEverythingAsync(rows);
        await LoseSiteForGoodAsync(rows);
        await LoseEtcdKeysAsync(rows);

        await Section("backups-fail", "pg-siteB").UntilAsync();
        await PatronictlAsync("pause", "--wait");
        var noPrimary = Section("no-primary");
        await noPrimary.UntilAsync("If there is a leader, and commits hang");
        await PatronictlAsync("edit-config", "--force", "-s", "synchronous_mode_strict=true");
        await noPrimary.UntilAsync();
        Assert.True(await rows.GrowsAsync(s_patience));
        Assert.Equal("pg-siteA", await Lab.LeaderAsync());
    }

    // The runbook is older than the switchover and than every backup.
    private async Task ExportAsync()
    {
        var key = Path.Combine(_folder, "key");
        LabSecrets.WritePrivate(key, Key);
        var topology = fixture.TopologyWith("directory: zabbix-config", $"directory: {_folder}\n  key: file:{key}");
        const string Script =
            """
            param($t, $d)
            Export-DrRunbook $d -Topology $t -WarningAction Stop
            Backup-DrConfiguration -Topology $t -Confirm:$false
            Invoke-PgBackRestBackup Full -Topology $t -Confirm:$false
            """;
        fixture.Session.Run(Script, topology, _folder).Require();
        _answers = await RunbookAnswers.ReadAsync(Lab);
        _answers.ArchiveKey = Key;
        await PatronictlAsync("switchover", "--force", "--candidate", "pg-siteB");
        await Lab.WaitHealthyAsync();
    }

    // Site B has the primary, and two of etcd's three members.
    private async Task LoseSiteAndFailBackAsync(ConfirmedRows rows)
    {
        await RequireServiceAsync(rows, "pg-siteB");
        await Lab.KillAsync("B");
        var typist = Section("site-B-lost");
        await typist.UntilAsync("Start its etcd hosts one at a time");
        await RequireServiceAsync(rows, "pg-siteA");

        await Lab.StartAsync("etcd-2");
        await typist.UntilAsync("Start its etcd hosts one at a time", "etcd-3");
        await Lab.StartAsync("etcd-3");
        await typist.UntilAsync("Remove the old members of etcd");
        await Lab.StartAsync("B");
        await typist.UntilAsync();
        await Lab.WaitHealthyAsync();
        await RequireServiceAsync(rows, "pg-siteB");
    }

    private async Task DeleteDataAsync(ConfirmedRows rows)
    {
        var (kept, items) = (rows.Count, await Lab.QueryAsync("pg-siteB", "zabbix", "SELECT count(*) FROM item_tag"));
        _answers.Target = DateTimeOffset.UtcNow;
        await Lab.QueryAsync("pg-siteB", "zabbix", "DROP TABLE item_tag");
        await Wait.UntilAsync("rows after the target", s_patience, () => rows.Count > kept + 2 ? null : "few", default);

        await Section("data-deleted", "pg-siteB").UntilAsync();

        await Lab.WaitHealthyAsync();
        await RequireServiceAsync(rows, "pg-siteB", lostAfter: kept);
        Assert.Contains(kept + 2, _lost);
        Assert.Equal(items, await Lab.QueryAsync("pg-siteA", "zabbix", "SELECT count(*) FROM item_tag"));
    }

    private async Task LoseEverythingAsync(ConfirmedRows rows)
    {
        var archived = rows.Count;
        await Lab.ExecCheckedAsync(
            "pg-siteB", "runuser", "-u", "postgres", "--", "pgbackrest", "--stanza=zabbix-cluster", "check");
        await Task.WhenAll(Lab.Plan.Sites.Select(site => Lab.KillAsync(site)));
        foreach (var site in Lab.Plan.Sites)
        {
            await Lab.ReplaceAsync(site);
        }

        await RebuildAsync(Section("everything-lost", "pg-siteA"), [.. Lab.Hosts.Select(host => host.Name)]);

        await RequireServiceAsync(rows, "pg-siteA", lostAfter: archived);
        var status = await Lab.ExecCheckedAsync("etcd-1", "etcdctl", "auth", "status");
        Assert.Contains("Authentication Status: true", status.Output, StringComparison.Ordinal);
    }

    private async Task LoseSiteForGoodAsync(ConfirmedRows rows)
    {
        await Lab.KillAsync("A");
        await Section("site-A-lost").UntilAsync("If a replica does not follow after five minutes");
        await RequireServiceAsync(rows, "pg-siteB");

        await Lab.ReplaceAsync("A");
        string[] hosts = [.. Lab.Plan.HostOrSite("A").Select(host => host.Name)];
        await RebuildAsync(Section("host-lost", newHosts: hosts), hosts);
        await RequireServiceAsync(rows, "pg-siteB");
    }

    private async Task LoseEtcdKeysAsync(ConfirmedRows rows)
    {
        await Lab.ExecCheckedAsync("etcd-1", "etcdctl", "del", "--prefix", "/service/");

        await Section("etcd-data-lost", "pg-siteB").UntilAsync();

        await Lab.WaitHealthyAsync();
        await RequireServiceAsync(rows, "pg-siteB");
    }

    // The page says in words where to copy the archive.
    private async Task RebuildAsync(Typist typist, string[] hosts)
    {
        File.Copy(Directory.GetFiles(_folder, "*.enc").Single(), Lab.HostFile("pg-siteA", "/root/config.enc"));
        await typist.UntilAsync("Unpack the archive");
        foreach (var host in hosts.Where(host => host != "pg-siteA"))
        {
            File.Copy(Lab.HostFile("pg-siteA", "/root/config.tar.gz"), Lab.HostFile(host, "/root/config.tar.gz"));
        }

        await typist.UntilAsync();
        await Lab.WaitHealthyAsync();
    }

    private Typist Section(string name, string? primary = null, string[]? newHosts = null) => new(
        (host, argv, limit, input) => Lab.ExecAsync(host, argv, limit, input),
        File.ReadAllText(Path.Combine(_folder, $"{name}.md")),
        _answers.Answer,
        output.WriteLine)
    {
        Primary = primary,
        NewHosts = newHosts ?? [],
    };

    /// <summary>The writer goes on, Zabbix stores new values, and no row is missing without a reason.</summary>
    private async Task RequireServiceAsync(ConfirmedRows rows, string primary, int? lostAfter = null)
    {
        var stored = $"SELECT count(*) > 0 FROM history WHERE clock >= {DateTimeOffset.UtcNow.ToUnixTimeSeconds()}";
        Assert.True(await rows.GrowsAsync(s_patience), "no row is written");
        Assert.Equal(primary, await Lab.LeaderAsync());
        await Wait.UntilAsync(
            "a value of Zabbix",
            s_patience,
            async stop => await Lab.QueryAsync(primary, "zabbix", stored, stop) == "t" ? null : "none",
            default);

        var missing = await rows.MissingAsync();
        Assert.All(missing.Except(_lost), row => Assert.True(row > lostAfter, $"row {row} is lost"));
        _lost = missing;
    }

    private Task<CommandOutcome> PatronictlAsync(params string[] arguments) =>
        Lab.ExecCheckedAsync("pg-siteA", ["patronictl", .. arguments]);
}
