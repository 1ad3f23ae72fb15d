using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Backups.Archiving;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Output;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Backups;

public sealed class BackupConnectionsTests
{
    // pgbackrest check (2.55.1), with an IP address in pg1-host and with pg2 left out.
    private const string WrongName = """
        WARN: unable to check pg1: [CryptoError] unable to find hostname '10.77.1.21' in certificate common name or subject alternative names
        WARN: unable to check pg2: [DbConnectError] unable to connect to 'dbname='postgres' port=5433 host='/dev/null'': connection to server on socket "/dev/null/.s.PGSQL.5433" failed: Not a directory
        ERROR: [027]: no database found
        """;

    [Theory]
    [InlineData(WrongName, true, false)]
    [InlineData("ERROR: [027]: primary database not found", false, false)]
    [InlineData("ERROR: [041]: unable to load info file '/dev/null/trial/archive/main/archive.info'", false, true)]
    [InlineData("ERROR: [037]: check command requires option: pg1-path", true, false)]
    [InlineData("", true, false)]
    public void Only_the_two_expected_ends_of_a_trial_are_a_success(string log, bool isBroken, bool isPrimary)
    {
        var tried = ServerConnection.Parse(new(1, "a"), log);

        Assert.Equal((isBroken, isPrimary), (tried.IsBroken, tried.IsPrimary));
    }

    [Fact]
    public void An_error_that_finds_no_database_has_the_cause_from_the_warning_before_it()
    {
        var failure = PgBackRestErrors.From(
            "a", new ChangingCommand("pgbackrest"), 56, BackupConsole.ErrorIn(WrongName));

        Assert.Equal("ServerConnectionFailed", failure.Id);
        Assert.Contains("a name in the server's certificate", failure.Remedy);
        Assert.DoesNotContain("/dev/null", failure.Message);
    }

    [Fact]
    public void The_servers_are_those_of_the_stanza_under_old_and_new_names()
    {
        var text = ConfigurationText.Parse("[global]\npg3-path=/x\n[main]\ndb-path=/data\npg2-host=b\npg2-path=/data");

        Assert.Equal([new(1, null), new(2, "b")], ServerEntry.In(text, "main"));
    }

    [Theory]
    [InlineData("10.0.0.1", true)]
    [InlineData("PG-A.example.org", true)]
    [InlineData("database1", true)]
    [InlineData("192.168.0.1", true)]
    [InlineData("10.0.0.2", false)]
    [InlineData("other.example.org", false)]
    public async Task A_host_is_known_by_each_of_its_names_and_addresses(string host, bool isMeant)
    {
        var server = new TextNode(new("pg-a", "A", "10.0.0.1", null, []), ("-I", "10.0.0.1 192.168.0.1 \n"));
        var asking = new TextNode(new("backup", "A", "10.0.0.9", null, []), ("database1", "10.0.0.1 STREAM\n"));

        Assert.Equal(isMeant, await HostNames.FindAsync(asking, host, [server], default) is not null);
    }

    [Theory]
    [InlineData(2, 1, "1b 2a")]
    [InlineData(0, 1, "1b 2a")]
    [InlineData(1, 3, "1a 3b")]
    [InlineData(3, 2, "b a")]
    public void A_server_keeps_its_number_as_long_as_there_is_a_first_one(int a, int b, string expected)
    {
        var numbered = PgBackRestEntries.Numbered(
            [new(null, null, "a"), new(null, null, "b")],
            server => (server.DataDirectory == "a" ? a : b) is > 0 and var number ? new(number, "name") : null);

        Assert.Equal(expected, string.Join(' ', numbered.Select(one => $"{one.Number}{one.DataDirectory}")));
    }

    [Fact]
    public void A_merge_leaves_no_server_under_two_numbers()
    {
        const string Old = "[main]\npg1-host=gone\npg1-path=/d/\npg2-host=b\npg2-path=/d\n";
        ConfigurationEntry[] wanted =
            [new("main", "pg1-host", "b", "", false), new("main", "pg1-path", "/d", "", false)];

        Assert.Equal("[main]\npg1-host=b\npg1-path=/d/\n", $"{ConfigurationMerge.Of(Old, "", "main", wanted)}");
    }

    [Fact]
    public void An_archive_command_with_the_full_path_of_the_segment_stays()
    {
        const string Push = "pgbackrest --stanza=main archive-push /var/lib/postgresql/17/main/pg_wal/%f";

        var target = new ArchivingTarget("main", null) { Postgres = new() { Version = 17 } };
        Assert.Equal(Push, target.PushInsteadOf(Push));
        Assert.False((target with { Postgres = new() { Version = 18 } }).IsPush(Push));
    }
}
