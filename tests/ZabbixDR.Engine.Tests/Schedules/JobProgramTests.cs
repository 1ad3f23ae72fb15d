using ZabbixDR.Engine.Backups.Keeping;
using ZabbixDR.Engine.Checks.Readiness.Schedules;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Schedules;
using ZabbixDR.Engine.Tests.Backups.Keeping;
using ZabbixDR.Engine.Tests.Nodes;
using ZabbixDR.Engine.Tests.PgBackRest;
using ZabbixDR.Engine.Tests.PgBackRest.Info;
using ZabbixDR.Engine.Tests.Scripts;
using ZabbixDR.Engine.Tests.Topology;

namespace ZabbixDR.Engine.Tests.Schedules;

/// <summary>
/// The program of pgBackRest's jobs, as a node gets it, with other programs in place of the node's own.
/// </summary>
public sealed partial class JobProgramTests : IDisposable
{
    private const string KeepsBackups = "repository: { type: posix, path: /r, retention: { full: 2, keep: true } }";
    private const string EmptyStanza =
        """case $* in *' info') exec echo '"key":1,"status":{"code":2,' ;; *repo-ls*) exit ;; esac""";

    private readonly StandInPrograms _programs = new();
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("zabbixdr-jobs-");

    public JobProgramTests()
    {
        _programs.Add("systemctl", "exit 0");
        AddPsql("echo f");
        File.WriteAllText(InFolder("manifest"), MissingFilesTests.Manifest("10"));
        SetSets("false");
    }

    private string Calls => File.Exists(InFolder("calls")) ? File.ReadAllText(InFolder("calls")) : "";

    private string Log => File.ReadAllText(InFolder("schedule/lab-full-backup"));

    public void Dispose()
    {
        _programs.Dispose();
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task The_primary_takes_a_backup_and_expires_old_ones_afterwards()
    {
        Assert.Equal(0, await RunAsync());

        Assert.Equal(["info", "backup", "info", "expire"], Calls.Split('\n')[..^1]);
        Assert.Matches("^begun [0-9]+ [0-9]+\n(.*\n)*ended [0-9]+ 0\n$", Log);
    }

    [Fact]
    public async Task A_replica_and_a_server_without_Patroni_take_none()
    {
        _programs.Add("psql", "echo t");
        Assert.Equal(75, await RunAsync());
        Assert.Contains("this node is a replica", Log, StringComparison.Ordinal);

        AddPsql("echo f");
        _programs.Add("systemctl", "exit 3");
        Assert.Equal(75, await RunAsync());
        Assert.Contains("patroni.service does not run here", Log, StringComparison.Ordinal);
        Assert.Equal("", Calls);
    }

    [Fact]
    public async Task No_backup_starts_while_a_recovery_run_holds_the_node_and_none_can_begin_during_a_backup()
    {
        File.WriteAllText(InFolder("lock"), """{"run":"20260314T020000Z-cafe"}""");
        Assert.Equal(75, await RunAsync());
        Assert.Equal("", Calls);
        Assert.Contains("20260314T020000Z-cafe", Log, StringComparison.Ordinal);

        File.Delete(InFolder("lock"));
        _programs.Add("pgbackrest", $"flock -n -x {InFolder("flock")} true || echo refused >>{InFolder("calls")}");
        await RunAsync();
        Assert.StartsWith("refused", Calls, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("false", 0, true)]
    [InlineData("null false", 0, true)]
    [InlineData("true false false", 0, true)]
    [InlineData("false true", 1, false)]
    [InlineData("true", 1, false)]
    [InlineData("", 1, false)]
    public async Task Sets_expire_only_after_a_backup_without_page_errors(
        string sets, int code, bool isExpired)
    {
        SetSets(sets.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        File.WriteAllText(InFolder("dry-run"), "");

        Assert.Equal(code, await RunAsync());
        Assert.Equal(isExpired, Calls.Contains("expire", StringComparison.Ordinal));
        Assert.Equal(code != 0, Log.Contains("ERROR: the new backup", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    [InlineData(3, true)]
    public async Task The_sets_before_one_with_page_errors_expire_only_together_with_it(int due, bool isExpired)
    {
        // The recording has a full backup, its differential and incremental backup, and another full one.
        string[] labels =
            ["20261122-211136F", "20261122-211136F_20261122-211155D", "20261122-211136F_20261122-211203I"];
        var info = Recording.Text("2.55.1", "info-backup-running.json").Split("\"error\":false", 3);
        File.WriteAllText(InFolder("info"), $"{info[0]}\"error\":false{info[1]}\"error\":true{info[2]}");
        File.WriteAllLines(
            InFolder("dry-run"),
            labels[..due].Select(label => $"INFO: [DRY-RUN] repo1: remove expired backup {label}"));

        Assert.Equal(0, await RunAsync());

        Assert.Equal(isExpired, Calls.Contains("expire", StringComparison.Ordinal));
        Assert.Equal(!isExpired, Log.Contains("Nothing was expired", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_set_that_is_protected_while_another_one_is_removed_stays()
    {
        var repository = SetKeeping("F2027-01-01 F2027-01-02 F2027-01-08 F2027-01-15");
        repository.Sets.RemoveAt(1);
        repository.Sets[0].Annotations["zabbixdr-keep"] = "forever";
        File.WriteAllText(InFolder("info.1"), repository.Info);
        repository.Sets[0].Annotations["zabbixdr-past-retention"] = "y";
        File.WriteAllText(InFolder("info.2"), repository.Info);

        Assert.Equal(0, await RunAsync(settings: KeepsBackups));

        Assert.Collection(
            Calls.Split('\n')[..^1],
            call => Assert.Matches("--repo=1 --repo1-retention-full=9999999 .* expire --set=20270102-000000F$", call),
            call => Assert.Matches("--repo=1 .* annotate --set=20270101-000000F --annotation=", call),
            call => Assert.Matches("-full=9999999 .*-diff=9999999 .* expire --repo1-retention-archive=2 ", call));
    }

    [Theory]
    [InlineData("F2027-01-01 F2027-01-08 F2027-01-15", "ERROR: pgBackRest's expire --set=20270101-000000F had no", 1)]
    [InlineData("F2027-01-01 F2027-01-08=soon F2027-01-15", "ERROR: the mark of 20270108-000000F cannot be read", 0)]
    public async Task An_expiry_that_cannot_continue_fails_the_job(string sets, string message, int changes)
    {
        SetKeeping(sets);

        Assert.Equal(1, await RunAsync(settings: KeepsBackups));

        Assert.Contains(message, Log, StringComparison.Ordinal);
        Assert.Equal(changes, Calls.Count(sign => sign == '\n'));
    }

    [Theory]
    [InlineData(KeepsBackups, "keeps less than the repository has recorded (version=1,full=2,diff=1,yearly=10)")]
    [InlineData("", "this job's retention lacks keep")]
    public async Task A_job_with_an_outdated_retention_expires_nothing_and_says_why(string settings, string message)
    {
        var repository = SetKeeping("F2026-01-01 F2027-01-08 F2027-01-15");
        repository.Settings = repository.Settings with { RetentionYearly = 10 };
        File.WriteAllText(InFolder("info"), repository.Install().Info);

        Assert.Equal(1, await RunAsync(settings: settings));

        Assert.Contains(message, Log, StringComparison.Ordinal);
        Assert.Equal("", Calls);
    }

    [Theory]
    [InlineData("10 20_fsm", "--annotation=zabbixdr-missing-files=base/5/20\n", "the new backup lacks base/5/20")]
    [InlineData(null, "", "ERROR: it is unknown whether")]
    public async Task Nothing_expires_unless_the_new_set_has_each_file(string? files, string call, string message)
    {
        File.WriteAllText(InFolder("manifest"), files is null ? "" : MissingFilesTests.Manifest(files));

        Assert.Equal(1, await RunAsync());

        Assert.Equal($"info\nbackup\ninfo\n{call}", Calls);
        Assert.Contains(message, Log, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData('!')]
    [InlineData('?')]
    public async Task An_old_kept_set_does_not_let_the_last_recent_valid_one_expire(char damage)
    {
        SetKeeping($"F2026-01-01=forever F2027-01-01 F2027-01-08{damage} F2027-01-15");

        Assert.Equal(0, await RunAsync(settings: KeepsBackups));

        Assert.Equal("", Calls);
    }

    [Fact]
    public async Task A_failed_dry_run_of_the_expiry_fails_the_job()
    {
        // Without its file, the stand-in's dry run ends with an error.
        SetSets("false", "true", "false");

        Assert.Equal(1, await RunAsync());
        Assert.DoesNotContain("expire", Calls, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nothing_expires_where_the_configuration_turns_it_off()
    {
        var configuration = InFolder("pgbackrest.conf");
        File.WriteAllText(configuration, "[global:backup]\nexpire-auto = n\n");

        Assert.Equal(0, await RunAsync(settings: $"configFile: {configuration}"));
        Assert.DoesNotContain("expire", Calls, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Another_pgBackRest_is_no_failure_and_a_failed_backup_is_one()
    {
        _programs.Add("pgbackrest", "exit 50");
        Assert.Equal(75, await RunAsync());

        _programs.Add("pgbackrest", "echo 'P00  ERROR: [082]: WAL segment was not archived'; exit 82");
        Assert.Equal(1, await RunAsync());
        var run = JobRun.Parse(_programs.Run(["sh", "-c", JobRun.Script, "sh", InFolder("schedule/lab-full-backup")])
            .Output.TrimEnd('\0'));
        Assert.Equal(
            (DrScheduleResult.Failed, "P00  ERROR: [082]: WAL segment was not archived"), (run!.Result, run.Message));
        Assert.InRange((DateTimeOffset.UtcNow - run.Started!.Value).TotalSeconds, 0, 30);
    }

    [Fact]
    public async Task Without_the_standby_that_backup_standby_wants_the_primary_is_backed_up()
    {
        _programs.Add("pgbackrest", $"""
            case $* in *repo-get*) exec cat {InFolder("manifest")} ;; esac
            for last; do :; done; echo $last >>{InFolder("calls")}
            [ $last != info ] || cat {InFolder("info")}
            [ $last = backup ] || exit 0
            echo 'P00  ERROR: [056]: unable to find standby cluster - cannot proceed'; exit 56
            """);

        Assert.Equal(0, await RunAsync());
        Assert.Equal(["info", "backup", "--no-backup-standby", "info", "expire"], Calls.Split('\n')[..^1]);
    }

    [Fact]
    public async Task A_repository_whose_file_system_is_not_mounted_gets_no_backup()
    {
        Assert.Equal(
            1, await RunAsync(settings: $"repository: {{ type: posix, path: {_folder}/r, mount: {_folder} }}"));
        Assert.Equal("", Calls);
        Assert.Contains($"is not mounted on {_folder}", Log, StringComparison.Ordinal);

        Assert.Equal(
            0,
            await RunAsync(settings: "repository: { type: posix, path: /proc/r, mount: /proc, fileSystem: proc }"));
    }

    [Theory]
    [InlineData("status: ok", 0)]
    [InlineData("status: error", 1)]
    [InlineData("nothing", 1)]
    public async Task Verify_fails_on_its_report_and_not_on_its_exit_code(string report, int code)
    {
        _programs.Add("pgbackrest", $"{EmptyStanza}; echo 'P00   INFO: stanza: zabbix-cluster'; echo '  {report}'");

        Assert.Equal(code, await RunAsync("verify"));
    }

    [Fact]
    public async Task A_job_that_failed_still_fails_its_check_until_the_next_run_has_succeeded()
    {
        File.WriteAllText(InFolder("read"), JobRun.Script);
        var read = $"sh {InFolder("read")} {InFolder("schedule/lab-verify")} | tr -d '\\0' >{InFolder("seen")}";
        _programs.Add("pgbackrest", $"{EmptyStanza}; {read}; echo 'status: error'");

        await RunAsync("verify");
        Assert.Equal(CheckStatus.Pass, WhileItRan());
        await RunAsync("verify");
        Assert.Equal(CheckStatus.Fail, WhileItRan());

        CheckStatus WhileItRan()
        {
            var run = JobRun.Parse(File.ReadAllText(InFolder("seen")))!;
            var job = new DrSchedule
            {
                Node = "a",
                Job = DrScheduledJob.Verify,
                Schedule = "07:00",
                State = DrScheduleState.Installed,
                Unit = "zabbixdr-lab-verify",
                LastRun = run.Started,
                LastResult = run.Result,
                Message = run.Message,
            };
            Assert.Equal(DrScheduleResult.Running, run.Result);
            return ScheduledJobRuns.Evaluate([job], unread: null, DateTimeOffset.UtcNow)[0].Status;
        }
    }

    [Fact]
    public async Task A_job_records_its_full_backup_and_the_full_backups_that_it_expires()
    {
        var repository = SetKeeping("F2027-01-01 F2027-01-08 F2027-01-15");
        var (old, made) = (repository.Sets[0], repository.Sets[2]);
        var file = InFolder("kept-zabbix-cluster");
        File.WriteAllText(file, $"1 1 1 {old.Label} set {old.Stop.ToUnixTimeSeconds()} - -\n");
        repository.Sets.Remove(old);
        File.WriteAllText(InFolder("info.1"), repository.Info);

        Assert.Equal(0, await RunAsync(settings: KeepsBackups));

        var recorded = Assert.Single(new KeptRecord(File.ReadAllText(file)).Sets);
        Assert.Equal((1, made.Label, made.Stop), (recorded.Repository, recorded.Label, recorded.StoppedAt));
    }

    [Fact]
    public async Task A_job_that_still_runs_is_not_started_again()
    {
        var again = $"sh {InFolder("program")} full-backup >{InFolder("second")}";
        _programs.Add("pgbackrest", $"{again}; echo $? >>{InFolder("calls")}");

        await RunAsync();

        Assert.StartsWith("75\n", Calls, StringComparison.Ordinal);
        Assert.Contains("full-backup still runs", File.ReadAllText(InFolder("second")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_job_of_root_has_the_home_directory_of_root()
    {
        _programs.Add("pgbackrest", $"echo \"$HOME $USER\" >{InFolder("calls")}; exit 50");
        await File.WriteAllTextAsync(InFolder("program"), await ProgramAsync(""));

        _programs.Run(["env", "-u", "HOME", "-u", "USER", "sh", InFolder("program"), "full-backup"]);

        var home = File.ReadLines("/etc/passwd").Select(line => line.Split(':')).First(user => user[0] == "root")[5];
        Assert.Equal($"{home} root\n", Calls);
    }

    // The timer's state is "running" only if it has started the job.
    [Theory]
    [InlineData("running", 20, 0)]
    [InlineData("running", 4000, 1)]
    [InlineData("waiting", 20, 1)]
    public async Task Only_a_job_that_its_timer_starts_just_after_a_boot_waits_for_PostgreSQL(
        string timer, int uptime, int code)
    {
        _programs.Add("systemctl", $"case $* in show*) echo {timer} ;; esac");
        _programs.Add("sleep", $"echo slept >>{InFolder("waits")}");
        _programs.Add(
            "psql",
            $$"""
            [ "$(grep -cs . {{InFolder("waits")}})" = 3 ] || { echo 'the database system is starting up'; exit 2; }
            case $* in *pg_stat_wal_receiver*) echo t ;; *pg_control_system*) echo 00000001 1 ;; *) echo f ;; esac
            """);
        var started = long.Parse(File.ReadAllText("/proc/1/stat").Split(") ")[1].Split(' ')[19], null) / 100;
        File.WriteAllText(InFolder("uptime"), $"{started + uptime}.00 0.00\n");
        var program = (await ProgramAsync("")).Replace("/proc/uptime", InFolder("uptime"), StringComparison.Ordinal);
        await File.WriteAllTextAsync(InFolder("program"), program);

        Assert.Equal(code, _programs.Run(["sh", InFolder("program"), "full-backup"]).Code);
        Assert.Equal(code == 0, Calls.StartsWith("info\nbackup", StringComparison.Ordinal));
    }

    [Fact]
    public async Task With_a_repository_host_the_jobs_are_there_and_ask_for_no_primary()
    {
        var file = InFolder("whole.yaml");
        await File.WriteAllTextAsync(file, TopologySamples.Whole);
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        await using var deployment = DeploymentSession.Open(file, new SessionAccess());

        var hosts = deployment.Nodes.All.SelectMany(node => ScheduledHost.On(deployment, node)).ToList();

        Assert.Equal(["backup-1"], hosts.Select(host => host.Node.Name));
        var jobs = new JobPrograms(deployment).Of(hosts[0], ModuleRun.OfThisSession(deployment.Topology)).Single()
            .Text!.Split("work() {")[1];
        Assert.DoesNotContain("primary_only", jobs, StringComparison.Ordinal);
        Assert.Contains("mounted /backup/pgbackrest 'nfs* 10.9.0.1:/export/backup*'", jobs, StringComparison.Ordinal);
        Assert.Contains("as_user backrest pgbackrest", jobs, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_names_of_the_topology_reach_pgBackRest_as_text()
    {
        var configuration = InFolder("it's $(a) `b`;.conf");
        _programs.Add("pgbackrest", $"echo \"$1\" >>{InFolder("calls")}; {EmptyStanza}; echo 'status: ok'");

        Assert.Equal(0, await RunAsync("verify", $"configFile: \"{configuration}\""));

        Assert.Equal([$"--config={configuration}"], Calls.Split('\n')[..^1].Distinct());
        Assert.DoesNotMatch(@"\beval\b", await ProgramAsync(KeepsBackups));
    }

    [Fact]
    public async Task The_rules_are_read_from_this_program_and_from_that_of_1_3_0()
    {
        const string Released = @"'expire_unkept repo=1,full=2,diff=6 '\''as_user postgres pgbackrest --stanza=z";

        Assert.Equal(["repo=1,full=2,diff=6"], KeepingJobs.RulesIn(Released));
        Assert.Matches("^repo=1,full=2(,|$)", Assert.Single(KeepingJobs.RulesIn(await ProgramAsync(KeepsBackups))));
    }

    [ProgramFact("shellcheck", "shellcheck")]
    public async Task The_assembled_program_passes_ShellCheck()
    {
        var findings = await ShellCheck.FindAsync([new InlineScript("program", 1, await ProgramAsync(KeepsBackups))]);

        // The program lacks the comments of its scripts, which disable 2086 and 2254. Nested quoting causes 1003.
        Assert.DoesNotContain(findings, finding => finding.Code is not (2086 or 2254 or 1003));
    }

    [Fact]
    public void Another_administrator_reads_how_the_jobs_run_the_module()
    {
        var run = new ModuleRun("o'neill", "/opt/pwsh", "/home/o'neill/ZabbixDR.psd1", "/etc/zdr/a b.yaml");

        Assert.Equal(run, ModuleRun.Read(run.In("first\n$run = ConvertFrom-Json '@run@'\nlast")));
        Assert.Null(ModuleRun.Read("$run = ConvertFrom-Json 'no'"));
        Assert.Null(ModuleRun.Read(null));
    }

    private async Task<int> RunAsync(string job = "full-backup", string settings = "")
    {
        await File.WriteAllTextAsync(InFolder("program"), await ProgramAsync(settings));
        return _programs.Run(["sh", InFolder("program"), job]).Code;
    }

    // What info printed, with a set for each word.
    private void SetSets(params string[] errors)
    {
        var info = Recording.Text("2.55.1", "info.json").Split("\"error\":false");
        File.WriteAllText(InFolder("info"), info[0] + string.Join(info[1], errors.Select(word => $"\"error\":{word}")));
        _programs.Add(
            "pgbackrest",
            $"""
            case $* in *--dry-run*) exec cat {InFolder("dry-run")} ;; esac
            case $* in *repo-get*) exec cat {InFolder("manifest")} ;; esac
            for job; do :; done; echo $job >>{InFolder("calls")}; [ $job != info ] || cat {InFolder("info")}
            """);
    }

    // Only changes count as calls. After the Nth one, info prints the file info.N if there is one.
    private ModelRepository SetKeeping(string sets)
    {
        var repository = ExpiryCaseTests.Make(ModelRepository.WithKeep() with { RetentionDiff = 1 }, sets);
        File.WriteAllText(InFolder("info"), repository.Info);
        File.WriteAllText(InFolder("dry-run"), repository.DryRun);
        _programs.Add(
            "pgbackrest",
            $"""
            cd {_folder.FullName}
            case $* in
            *--dry-run*--repo1-retention-full=2*) exec cat dry-run ;;
            *' info') exec cat info ;;
            *' backup') exit ;;
            *repo-get*) exec cat manifest ;;
            esac
            echo "$*" >>calls
            next=info.$(wc -l <calls); [ ! -e $next ] || cp $next info
            """);
        return repository;
    }

    // root: the program changes to no other user then.
    private async Task<string> ProgramAsync(string settings)
    {
        const string Repository = "repository:\n    type: posix\n    path: /mnt/backup/pgbackrest\n    site: external";
        var file = InFolder("zabbixdr.yaml");
        var isRepository = settings.StartsWith("repositor", StringComparison.Ordinal);
        var text = TopologySamples.Lab
            .Replace("database: zabbix", "database: zabbix\n  user: root", StringComparison.Ordinal)
            .Replace(Repository, isRepository ? settings : $"{settings}\n  {Repository}", StringComparison.Ordinal);
        await File.WriteAllTextAsync(file, text);
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        await using var deployment = DeploymentSession.Open(file, new SessionAccess());
        var host = ScheduledHost.On(deployment, deployment.Nodes.Get("pg-siteA")).Single();
        return new JobPrograms(deployment).Of(host, ModuleRun.OfThisSession(deployment.Topology)).Single().Text!
            .Replace("/var/lib/zabbixdr", _folder.FullName, StringComparison.Ordinal)
            .Replace("PATH=/usr/local/sbin", $"PATH={_programs.Folder}:/usr/local/sbin", StringComparison.Ordinal);
    }

    private string InFolder(string name) => Path.Combine(_folder.FullName, name);
}
