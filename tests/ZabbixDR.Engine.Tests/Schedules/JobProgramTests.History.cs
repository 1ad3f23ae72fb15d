using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.Tests.Backups.Keeping;

namespace ZabbixDR.Engine.Tests.Schedules;

// A history is written as the server reports it: the timeline, and after each | a line of its history file.
public sealed partial class JobProgramTests
{
    private const string OnSecond = "version=1,timeline=2,1=0/5000000";

    [Theory]
    [InlineData("00000001")]
    [InlineData("00000003|1\t0/7000000\tno recovery target specified")]
    [InlineData("00000002|1\t0/7000000\tno recovery target specified")]
    public async Task A_server_that_a_recovery_has_replaced_takes_no_backup_and_expires_nothing(string history)
    {
        SetHistory(OnSecond, history);

        foreach (var job in new[] { "diff-backup", "verify", "full-backup" })
        {
            Assert.Equal(1, await RunAsync(job));
        }

        Assert.Equal("", Calls);
        Assert.Contains("ERROR: another server has replaced this one", Log, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, "00000001", "version=1,timeline=1")]
    [InlineData(OnSecond, "00000002|1\t0/05000000\tbefore transaction 7", OnSecond)]
    [InlineData(OnSecond, "00000002", OnSecond)]
    [InlineData(
        OnSecond,
        "0000000A|# note|1\t0/5000000\tx||2\t1/A0\tat restore point \"a b\"",
        "version=1,timeline=10,1=0/5000000,2=1/A0")]
    public async Task The_new_backup_records_the_history_of_the_server(string? recorded, string history, string record)
    {
        SetHistory(recorded, history);

        Assert.Equal(0, await RunAsync());

        Assert.StartsWith($"backup\n--annotation=zabbixdr-history={record}\n", Calls, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_backup_of_a_recovery_by_the_runbook_puts_its_timeline_in_service()
    {
        var repository = SetHistory("version=1,timeline=1", "00000001");
        repository.Take('F').Timeline = 2;
        repository.Sets[^1].Annotations["zabbixdr-run"] = "by-hand";
        File.WriteAllText(InFolder("info"), repository.Info);

        Assert.Equal(1, await RunAsync());

        Assert.Equal("", Calls);
        Assert.Equal("version=1,timeline=2", HistoryRecord.In(repository.Read(), 1)?.Text);
    }

    [Fact]
    public async Task A_server_that_one_repository_knows_as_replaced_backs_up_into_no_other()
    {
        File.WriteAllText(InFolder("unaware"), SetHistory(null, "00000001").Info);
        SetHistory(OnSecond, "00000001");
        _programs.Add(
            "pgbackrest",
            $"""
            cd {_folder.FullName}
            case $* in *--repo=1*' info') cat unaware ;; *' info') cat info ;; *) echo "$*" >>calls ;; esac
            """);
        const string Two = "repositories: { 1: { type: posix, path: /r }, 2: { type: posix, path: /s } }";

        Assert.Equal(1, await RunAsync(settings: Two));

        Assert.Equal("", Calls);
        Assert.Contains("repository 2 has timeline 2 in service", Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_higher_timeline_that_is_not_recorded_does_not_stop_the_jobs()
    {
        var repository = SetHistory("version=1,timeline=1", "00000001");
        repository.Take('F').Timeline = 2;
        File.WriteAllText(InFolder("info"), repository.Info);

        Assert.Equal(0, await RunAsync());

        Assert.StartsWith("backup\n", Calls, StringComparison.Ordinal);
    }

    // The server's timeline began at the time 1000, in segment 5.
    [Theory]
    [InlineData(9, 1000, 1100, 0)]
    [InlineData(9, 1001, 1100, 1)]
    [InlineData(4, 1001, 1100, 0)]
    [InlineData(9, 1001, 1700, 0)]
    public async Task A_copy_does_not_take_over_while_the_server_in_service_archives(
        int segment, int written, int own, int code)
    {
        SetHistory("version=1,timeline=1", "00000002|1\t0/5000000\tx");
        File.WriteAllText(
            InFolder("listing"),
            $$$"""
            {"0000000100000000/00000001000000000000000{{{segment}}}-ab":{"type":"file","size":9,"time":{{{written}}}},
            "00000002.history":{"type":"file","size":41,"time":1000},
            "0000000200000000/000000020000000000000005-ab":{"type":"file","size":9,"time":{{{own}}}}}
            """.ReplaceLineEndings(""));

        Assert.Equal(code, await RunAsync());

        Assert.Equal(code == 0, Calls.StartsWith("backup", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_warning_at_the_login_does_not_make_the_primary_a_replica()
    {
        AddPsql("echo 'WARNING:  database \"postgres\" has a collation version mismatch' >&2; echo f");

        Assert.Equal(0, await RunAsync());

        Assert.StartsWith("info\nbackup\n", Calls, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("echo 'FATAL:  sorry, too many clients already' >&2; exit 2")]
    [InlineData("echo 'Welcome'")]
    public async Task A_job_that_cannot_tell_its_role_fails(string psql)
    {
        AddPsql(psql);

        Assert.Equal(1, await RunAsync());

        Assert.Contains("ERROR: it is unknown whether this node is the primary", Log, StringComparison.Ordinal);
        Assert.Equal("", Calls);
    }

    // The answer about the history is the file "history". Without it, the server has another database than the stanza.
    private void AddPsql(string role) => _programs.Add(
        "psql",
        $"""
        case $* in *pg_control_system*) cat {InFolder("history")} 2>/dev/null || echo 00000001 1; exit ;; esac
        {role}
        """);

    private ModelRepository SetHistory(string? recorded, string history)
    {
        var repository = ExpiryCaseTests.Make(ModelRepository.WithKeep() with { RetentionKeep = false }, "F2027-01-01");
        repository.Sets[0].Timeline = 1;
        if (recorded is not null)
        {
            repository.Sets[0].Annotations["zabbixdr-history"] = recorded;
        }

        File.WriteAllText(InFolder("info"), repository.Info);
        File.WriteAllText(InFolder("dry-run"), repository.DryRun);
        File.WriteAllText(InFolder("listing"), "{}");
        File.WriteAllText(InFolder("history"), history.Insert(8, " 7711102339239284894").Replace('|', '\n'));
        _programs.Add(
            "pgbackrest",
            $"""
            cd {_folder.FullName}
            case $* in
            *--dry-run*) exec cat dry-run ;;
            *' info') exec cat info ;;
            *repo-get*) exec cat manifest ;;
            *repo-ls*) exec cat listing ;;
            esac
            for last; do :; done; echo "$last" >>calls
            """);
        return repository;
    }
}
