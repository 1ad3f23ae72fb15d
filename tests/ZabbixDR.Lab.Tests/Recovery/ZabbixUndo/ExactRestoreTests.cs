namespace ZabbixDR.Lab.Tests;

/// <summary>Hosts and templates come back exactly, whichever way they were deleted or unlinked.</summary>
[Collection(LabTestGroup.Name)]
public sealed class ExactRestoreTests(LabFixture fixture) : IAsyncLifetime
{
    private const string Restore = "param($h) Restore-ZabbixHost $h -Confirm:$false";
    private const string Items = "FROM items JOIN hosts USING (hostid) WHERE key_ = 'mail.u' AND host ~ '^mail-'";

    private readonly LabPgBackRest _pgBackRest = new(fixture.Lab);
    private readonly FrontendApi _frontend = new(fixture.Lab);
    private MailServers _mail = null!;
    private string _leader = "";
    private string[] _before = [];

    public async ValueTask InitializeAsync()
    {
        await fixture.Lab.WaitHealthyAsync();
        await _frontend.StartAsync();
        _leader = await fixture.Lab.LeaderAsync();
        _mail = new MailServers(fixture.Lab, _frontend, _leader);
        await _mail.DeleteAsync();
        await _mail.CreateAsync();
        _before = await _mail.DescribeAsync();
        fixture.Session.Run("Invoke-PgBackRestBackup Incr -Confirm:$false").Require();

        // The tests make a partitioned table of this name, and Zabbix 8.0 has a plain one.
        await _mail.QueryAsync("ALTER TABLE IF EXISTS history_json RENAME TO plain_json");
    }

    public async ValueTask DisposeAsync()
    {
        await _mail.QueryAsync(
            "DROP TABLE IF EXISTS history_json; ALTER TABLE IF EXISTS plain_json RENAME TO history_json");
        await _mail.DeleteAsync();
        await _frontend.StopAsync();
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task Hosts_of_a_mass_deletion_come_back_one_by_one_and_so_does_their_deleted_template()
    {
        var hasChunks = await _mail.QueryAsync("SELECT count(*) FROM pg_extension WHERE extname ~ 'timescale'") == "1";
        await AddValuesAsync();
        await _frontend.DeleteAsync("host", _mail.Hosts);

        // As the housekeeper and the nightly retention job do.
        await _mail.QueryAsync(
            $"""
            DELETE FROM history_uint WHERE itemid IN (SELECT itemid FROM history_json);
            DELETE FROM history_json;
            DROP TABLE history_json_1970;
            {(hasChunks ? "SELECT drop_chunks('history_uint', older_than => 86400)" : "")}
            """);
        await _pgBackRest.ArchiveWalAsync(_leader);

        var one = fixture.Session.Run(Restore, "mail-2").Require();

        Assert.Equal(["mail-2"], Assert.Single(one.As<ZabbixHostRestore>()).Hosts);
        Assert.Equal("mail-2", await _mail.QueryAsync("SELECT host FROM hosts WHERE host ~ '^mail-' AND flags <> 2"));
        Assert.Equal("0", await _mail.QueryAsync("SELECT count(*) FROM hstgrp WHERE name = 'Mail pool a'"));
        Assert.Equal("1|a\u200eb", await _mail.QueryAsync("SELECT count(*), min(value->>0) FROM history_json"));
        Assert.Equal(
            hasChunks ? "0" : "1", await _mail.QueryAsync("SELECT count(*) FROM history_uint WHERE clock = 1"));
        string[] tables = hasChunks ? ["history_json", "history_uint"] : ["history_json"];
        Assert.Equal(
            [
                "Links on maps that also need a host that is still deleted: 1. They come back with it.",
                "Trigger dependencies that also need a host that is still deleted: 1. They come back with it.",
                "Triggers that also need a host that is still deleted: 1. They come back with it.",
                "Deleted at the same time, and still missing: mail-1, mail-3. To bring them back: "
                    + $"Restore-ZabbixHost -TargetXid {one.As<ZabbixHostRestore>()[0].Transaction}",
                .. tables.Select(table => $"Values of {table} that were left out: 1, from 1970-01-01 00:00:01Z to "
                    + "1970-01-01 00:00:01Z. Their partition or chunk was dropped since."),
            ],
            one.Warnings);

        var rest = fixture.Session.Run(Restore, "MAIL-*").Require();

        Assert.Equal(["mail-1", "mail-3", "mail-box-a"], Assert.Single(rest.As<ZabbixHostRestore>()).Hosts);
        Assert.All(rest.Warnings, warning => Assert.StartsWith("Values of", warning, StringComparison.Ordinal));
        Assert.Equal(_before, await _mail.DescribeAsync());
        Assert.Equal("3", await CountRecentValuesAsync());

        await _frontend.DeleteTemplateWithoutClearAsync(_mail.Template);
        await RequireUndoneAsync(["Mail"]);
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_template_that_was_deleted_and_cleared_comes_back_with_the_values_of_its_hosts()
    {
        await AddValuesAsync();
        await _frontend.DeleteAsync("template", _mail.Template);
        await _mail.QueryAsync("DELETE FROM history_uint WHERE itemid IN (SELECT itemid FROM history_json)");

        await RequireUndoneAsync(["Mail", "mail-box-a"]);

        Assert.Equal("3", await CountRecentValuesAsync());
        await _mail.QueryAsync("DELETE FROM history_uint WHERE clock = 1");
    }

    [Theory]
    [Trait("Category", "Extended")]
    [InlineData("templateids")]
    [InlineData("templateids_clear")]
    public async Task An_unlinked_template_is_linked_again_by_its_name(string parameter)
    {
        await UnlinkAsync(parameter);
        if (!await _frontend.IsZabbix6Async())
        {
            await UnlinkAnotherAsync();
        }

        await RequireUndoneAsync(parameter == "templateids" ? [] : ["mail-box-a"]);
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_piped_unlinking_is_refused_while_a_key_is_taken_and_can_be_undone_for_one_host()
    {
        const string Piped =
            """
            param($h)
            @(Find-PgRecoveryTarget -After 5m -Table hosts_templates)[-1] |
                Restore-ZabbixHost $h -Confirm:$false
            """;
        await UnlinkAsync("templateids_clear");
        await _frontend.CreateTrapperItemAsync(_mail.Hosts[2], "mail.u");
        await _pgBackRest.ArchiveWalAsync(_leader);

        var refused = fixture.Session.Run(Piped, "Mail").SingleError;
        var restored = fixture.Session.Run(Piped, "mail-2").Require().As<ZabbixHostRestore>();

        Assert.Contains(
            "Host mail-3 has another item with the key mail.u", refused.Exception.Message, StringComparison.Ordinal);
        Assert.Equal(["mail-2"], Assert.Single(restored).Relinked);
        Assert.Equal("mail-2", await _mail.QueryAsync($"SELECT host {Items} AND items.templateid IS NOT NULL"));
    }

    // Each host has a value of 1970 and one of now, in a table of Zabbix and in one that a later version adds.
    private Task<string> AddValuesAsync() => _mail.QueryAsync(
        $"""
        SET ROLE zabbix;
        CREATE TABLE history_json (itemid bigint, clock int, ns int, value jsonb) PARTITION BY RANGE (clock);
        CREATE TABLE history_json_1970 PARTITION OF history_json FOR VALUES FROM (0) TO (86400);
        CREATE TABLE history_json_later PARTITION OF history_json FOR VALUES FROM (86400) TO (MAXVALUE);
        INSERT INTO history_json
        SELECT itemid, unnest(ARRAY[1, extract(epoch FROM now())::int]), 0, '["a\u200eb"]' {Items};
        INSERT INTO history_uint (itemid, clock, ns, value) SELECT itemid, clock, ns, 0 FROM history_json
        """);

    private Task<string> CountRecentValuesAsync() =>
        _mail.QueryAsync($"SELECT count(*) FROM history_uint WHERE clock > 1 AND itemid IN (SELECT itemid {Items})");

    private async Task UnlinkAsync(string parameter) => await _frontend.AskAsync(
        "host.massremove",
        $$"""{"hostids":[{{string.Join(',', _mail.Hosts)}}],"{{parameter}}":[{{_mail.Template}}]}""");

    private async Task UnlinkAnotherAsync()
    {
        var template = await _frontend.CreateAsync("template", """{"host":"Other","groups":[{"groupid":"1"}]}""");
        await _frontend.CreateTrapperItemAsync(template, "other");
        var host = await _frontend.CreateAsync(
            "host", $$"""{"host":"other-1","groups":[{"groupid":"2"}],"templates":[{"templateid":"{{template}}"}]}""");
        await _frontend.AskAsync("host.update", $$"""{"hostid":"{{host}}","templates":[]}""");
        await _frontend.DeleteAsync("host", host);
        await _frontend.DeleteAsync("template", template);
    }

    private async Task RequireUndoneAsync(string[] back)
    {
        await _pgBackRest.ArchiveWalAsync(_leader);

        var run = fixture.Session.Run(Restore, "Mail").Require();

        var restored = Assert.Single(run.As<ZabbixHostRestore>());
        Assert.Equal(back, restored.Hosts);
        Assert.Equal(["mail-1", "mail-2", "mail-3"], restored.Relinked);
        Assert.DoesNotContain(run.Warnings, warning => !warning.Contains("WAL", StringComparison.Ordinal));
        Assert.Equal(_before, await _mail.DescribeAsync());
        await _mail.RequireInheritanceAsync();
    }
}
