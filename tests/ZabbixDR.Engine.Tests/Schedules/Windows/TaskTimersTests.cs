using System.Reflection;
using System.Reflection.Emit;
using System.Xml.Linq;
using ZabbixDR.Engine.Checks.Readiness.Schedules;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Schedules;
using ZabbixDR.Engine.Schedules.OldJobs;
using ZabbixDR.Engine.Schedules.Windows;

namespace ZabbixDR.Engine.Tests.Schedules.Windows;

/// <summary>The schedule of a Windows management host. Only the Task Scheduler is a stand-in.</summary>
public sealed class TaskTimersTests : IAsyncLifetime
{
    private readonly string _name = $"test-{Guid.NewGuid():N}";
    private readonly string _file = Path.GetTempFileName();
    private readonly StandInScheduler _scheduler = new();
    private DeploymentSession _deployment = null!;

    private string Readiness => $"zabbixdr-{_name}-readiness";

    public async ValueTask InitializeAsync()
    {
        await File.WriteAllTextAsync(_file, $$"""
            version: 1
            name: {{_name}}
            access: { user: nobody }
            sites: { A: {} }
            nodes: { one: { site: A, address: one.invalid, roles: [scratch] } }
            configuration: { directory: archives }
            schedule: { configuration: 'Mon..Wed 03:05' }
            """);
        _deployment = DeploymentSession.Open(_file, new SessionAccess());

        // The tests do not run from a staged module, and a job without its module is broken.
        await File.WriteAllTextAsync(ModuleRun.OfThisSession(_deployment.Topology).Module, "");
    }

    public async ValueTask DisposeAsync()
    {
        await (await ReadAsync()).ToRemove(_ => true).RunAsync(ChangePermit.AfterConsent("test"), default);
        await _deployment.DisposeAsync();
        File.Delete(_file);
    }

    [Fact]
    public async Task Jobs_are_installed_once_and_removed_with_their_files()
    {
        Assert.All((await ReadAsync()).Jobs, job => Assert.Equal(DrScheduleState.Missing, job.State));

        var installed = await InstallAsync();

        Assert.Equal([DrScheduleState.Installed, DrScheduleState.Installed], installed.Select(job => job.State));
        Assert.All(installed, job => Assert.Equal((null, null), (job.LastRun, job.LastResult)));
        Assert.All(installed, job => Assert.Equal(new DateTime(2030, 1, 1), job.NextRun!.Value.LocalDateTime));
        Assert.True((await (await ReadAsync()).ToInstallAsync(_ => true, default)).IsRight);
        var scripts = Values(Readiness, "Arguments").Single().Split('"').Where(File.Exists).ToList();
        Assert.Equal(2, scripts.Count);

        await RemoveAsync(DrScheduledJob.Configuration);
        Assert.Equal([Readiness], _scheduler.Tasks.Keys);
        Assert.All(scripts, script => Assert.True(File.Exists(script)));

        await RemoveAsync(DrScheduledJob.Readiness);
        Assert.Empty(_scheduler.Tasks);
        Assert.DoesNotContain(scripts, File.Exists);
    }

    [Fact]
    public async Task A_job_whose_topology_has_moved_is_broken_until_it_is_installed_again()
    {
        await InstallAsync();
        await _deployment.DisposeAsync();
        File.Move(_file, $"{_file}.moved");
        _deployment = DeploymentSession.Open($"{_file}.moved", new SessionAccess());

        var (before, after) = ((await ReadAsync()).Jobs, await InstallAsync());

        File.Move($"{_file}.moved", _file);
        Assert.All(before, job => Assert.Equal((DrScheduleState.Broken, _file), (job.State, job.MissingFiles[0])));
        Assert.All(before, job => Assert.Equal($"the job cannot run without {_file}", job.BrokenReason));
        Assert.Equal([DrScheduleState.Installed, DrScheduleState.Installed], after.Select(job => job.State));
    }

    [Theory]
    [InlineData("7.5.0.500", "7.6", "the job's PowerShell 7.5 (PWSH) is too old for its module, which needs 7.6")]
    [InlineData("7.6.0.500", "7.10", "the job's PowerShell 7.6 (PWSH) is too old for its module, which needs 7.10")]
    [InlineData("7.6.0.500", "7.6", null)]
    [InlineData("7.4.0.500", "7.4", null)]
    public async Task A_job_whose_PowerShell_is_too_old_for_its_module_is_broken_until_it_is_installed_again(
        string version, string needed, string? finding)
    {
        var folder = Directory.CreateTempSubdirectory("zabbixdr-pwsh");
        var own = ModuleRun.OfThisSession(_deployment.Topology);
        var other = own with { PowerShell = $"{folder}/link", Module = $"{folder}/ZabbixDR.psd1" };
        var home = folder.CreateSubdirectory("7");
        await File.WriteAllTextAsync($"{home}/pwsh", "");
        File.CreateSymbolicLink(other.PowerShell, "7/pwsh");
        await File.WriteAllTextAsync(other.Module, $"@{{\r\n    PowerShellVersion = '{needed}'\r\n}}");
        var library = new PersistedAssemblyBuilder(
            new AssemblyName($"System.Management.Automation, Version={version}"), typeof(object).Assembly);
        library.DefineDynamicModule("library");
        library.Save($"{home}/System.Management.Automation.dll");
        await InstallAsync();
        foreach (var script in Values(Readiness, "Arguments").Single().Split('"').Where(File.Exists))
        {
            var text = await File.ReadAllTextAsync(script);
            await File.WriteAllTextAsync(script, text.Replace(own.In("@run@"), other.In("@run@")));
        }

        var (before, after) = ((await ReadAsync()).Jobs, await InstallAsync());

        folder.Delete(recursive: true);
        Assert.Equal([finding is not null], before.Select(job => job.State == DrScheduleState.Broken).Distinct());
        Assert.Equal([DrScheduleState.Installed, DrScheduleState.Installed], after.Select(job => job.State));
        if (finding is not null)
        {
            var check = Assert.Single(ScheduledJobRuns.Evaluate([before[0]], unread: null, DateTimeOffset.UtcNow));
            Assert.Equal((CheckStatus.Fail, finding.Replace("PWSH", other.PowerShell)), (check.Status, check.Finding));
        }
    }

    [Fact]
    public async Task A_task_has_the_days_and_times_of_the_topology()
    {
        await InstallAsync();

        var configuration = $"zabbixdr-{_name}-configuration";
        Assert.Equal(["2024-01-01T03:05:00"], Values(configuration, "StartBoundary"));
        Assert.Equal(["Monday", "Tuesday", "Wednesday"], Days(configuration));
        Assert.Empty(Values(configuration, "Interval"));
        Assert.Equal(["2024-01-01T00:30:00"], Values(Readiness, "StartBoundary"));
        Assert.Equal(["PT1H"], Values(Readiness, "Interval"));
        Assert.Equal(7, Days(Readiness).Count());
    }

    [Theory]
    [InlineData("T00:30", "T00:45", true, DrScheduleState.Changed)]
    [InlineData("<Sunday />", "", true, DrScheduleState.Changed)]
    [InlineData("<Enabled>true", "<Enabled>false", true, DrScheduleState.Changed)]
    [InlineData("S4U", "S4U", false, DrScheduleState.Stopped)]
    [InlineData("S4U", "Password", true, DrScheduleState.Installed)]
    public async Task A_change_by_hand_is_seen_and_corrected(string old, string now, bool isOn, DrScheduleState state)
    {
        await InstallAsync();
        var task = _scheduler.Tasks[Readiness];
        (task.Xml, task.Enabled) = (task.Xml.Replace(old, now, StringComparison.Ordinal), isOn);

        Assert.Equal(state, (await ReadAsync()).Jobs[^1].State);
        Assert.Equal(DrScheduleState.Installed, (await InstallAsync())[^1].State);
        Assert.Equal(state == DrScheduleState.Installed, _scheduler.Tasks[Readiness] == task);
    }

    [Theory]
    [InlineData(3, 0, -1, DrScheduleResult.Succeeded, "the end")]
    [InlineData(4, 0x41301, -1, DrScheduleResult.Running, "the end")]
    [InlineData(3, 1, -1, DrScheduleResult.Failed, "ERROR: no quorum")]
    [InlineData(3, 0x41306, -1, DrScheduleResult.Failed, "it was interrupted")]
    [InlineData(3, unchecked((int)0x80070569), 1, DrScheduleResult.Failed, "the Task Scheduler reports 0x80070569")]
    public async Task The_last_result_is_the_schedulers_and_the_message_is_of_that_run(
        int state, int code, int minutesAfterLog, DrScheduleResult result, string message)
    {
        await InstallAsync();
        await File.WriteAllTextAsync(TaskTimers.LogOf(Readiness), "ERROR: no quorum\r\nthe end\r\n");
        var task = _scheduler.Tasks[Readiness];
        (task.State, task.LastTaskResult, task.LastRunTime) = (state, code, DateTime.Now.AddMinutes(minutesAfterLog));

        var job = (await ReadAsync()).Jobs[^1];

        Assert.Equal((result, task.LastRunTime), (job.LastResult, job.LastRun?.LocalDateTime));
        Assert.StartsWith(message, job.Message, StringComparison.Ordinal);
        Assert.Equal(
            ($"Start-DrSchedule {job.Node} -Job Readiness", TaskTimers.LogOf(Readiness)), ScheduledHost.ByHand(job));
    }

    [Fact]
    public async Task A_job_that_is_started_returns_the_result_of_that_run()
    {
        await InstallAsync();
        var schedule = await ReadAsync();

        var job = await schedule.RunJobAsync(DrScheduledJob.Readiness, ChangePermit.AfterConsent("test"), default);

        Assert.Equal((DrScheduledJob.Readiness, DrScheduleResult.Succeeded), (job.Job, job.LastResult));
        Assert.Null((await ReadAsync()).Jobs[0].LastResult);
    }

    [Theory]
    [InlineData("", "none", DrScheduleState.Installed)]
    [InlineData("# other\n", "none", DrScheduleState.Outdated)]
    [InlineData("# other\n", "right", DrScheduleState.Outdated)]
    [InlineData("# other\n", "as before", DrScheduleState.Changed)]
    public async Task A_program_of_another_version_is_distinguished_from_one_that_was_edited(
        string added, string checksum, DrScheduleState state)
    {
        await InstallAsync();
        var script = Values(Readiness, "Arguments").Single().Split('"').First(File.Exists);
        var installed = await File.ReadAllTextAsync(script);
        var program = added + installed[..installed.LastIndexOf("# SHA-256", StringComparison.Ordinal)];
        await File.WriteAllTextAsync(script, checksum switch
        {
            "none" => program,
            "right" => HostFile.WithChecksum(program),
            _ => added + installed,
        });

        Assert.All((await ReadAsync()).Jobs, job => Assert.Equal(state, job.State));
        Assert.All(await InstallAsync(), job => Assert.Equal(DrScheduleState.Installed, job.State));
    }

    [Fact]
    public async Task A_refusal_names_the_task_and_the_remedy()
    {
        _scheduler.IsDenied = true;

        var error = await Assert.ThrowsAsync<DrException>(InstallAsync);

        Assert.Equal(("TaskSchedulerFailed", DrErrorKind.Permission), (error.Id, error.Kind));
        Assert.Contains($"Registering the task zabbixdr-{_name}", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_share_needs_a_task_with_a_password_and_there_is_no_cron()
    {
        await InstallAsync();
        var timers = new TaskTimers(_name, UseScheduler());

        Assert.Null(Obstacle(@"D:\metrics", isReplaced: true));
        Assert.Contains("/RP *", Obstacle(@"\\a\b", isReplaced: false), StringComparison.Ordinal);
        var task = _scheduler.Tasks[Readiness];
        task.Xml = task.Xml.Replace("S4U", "Password", StringComparison.Ordinal);
        Assert.Null(Obstacle(@"\\a\b", isReplaced: false));
        Assert.Contains("/RP *", Obstacle(@"\\a\b", isReplaced: true), StringComparison.Ordinal);
        Assert.Empty(await (await ReadAsync()).TryAsync(default));
        Assert.True((await HostCron.ReadAsync(_deployment, _deployment.Nodes.Here, false, default)).IsComplete);

        string? Obstacle(string path, bool isReplaced) =>
            timers.ShareObstacle(DrScheduledJob.Readiness, path, isReplaced);
    }

    [Theory]
    [InlineData(@"C:\Program Files\WindowsApps\Microsoft.PowerShell_7.6.2.0_x64__8wekyb3d8bbwe\pwsh.exe", false)]
    [InlineData(@"C:\Program Files\PowerShell\7\pwsh.exe", true)]
    public void PowerShell_from_the_Store_has_no_lasting_path(string program, bool lasts) =>
        Assert.Equal(lasts, TaskTimers.PowerShellObstacle(program) is null);

    [Fact]
    public async Task A_hook_without_its_program_is_an_obstacle()
    {
        await File.AppendAllTextAsync(_file, "\nmonitoring: { hook: /nonexistent/tell }");
        await _deployment.DisposeAsync();
        _deployment = DeploymentSession.Open(_file, new SessionAccess());

        var warning = Assert.Single(await (await ReadAsync()).TryAsync(default));

        Assert.EndsWith("monitoring.hook needs the program /nonexistent/tell.", warning, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("one.invalid", false)]
    [InlineData("two.invalid", true)]
    public async Task Jobs_from_another_topology_file_are_foreign_if_it_has_other_addresses(
        string address, bool isForeign)
    {
        await InstallAsync();
        var (first, second) = (_deployment, Path.GetTempFileName());
        await File.WriteAllTextAsync(second, (await File.ReadAllTextAsync(_file)).Replace("one.invalid", address));
        await using var other = _deployment = DeploymentSession.Open(second, new SessionAccess());
        try
        {
            var found = await ReadAsync();
            var wanted = await found.ToInstallAsync(_ => true, default);
            var all = await ReadSchedules.OfAllAsync(other, default);

            var state = isForeign ? DrScheduleState.Missing : DrScheduleState.Installed;
            Assert.Equal([state, state], found.Jobs.Select(job => job.State));
            Assert.Equal(isForeign, found.ToRemove(_ => true).IsRight);
            Assert.Equal(isForeign, wanted.Displaced.Any(warning => warning.Contains(_file)));
            Assert.Equal(isForeign ? "DeploymentNameInUse" : null, all.Conflict?.DeploymentNameInUse().Id);
        }
        finally
        {
            _deployment = first;
            File.Delete(second);
        }
    }

    private TaskService UseScheduler() => TaskService.Here = new TaskService(() => _scheduler);

    // It leaves the stand-in set for its caller.
    private Task<HostSchedule> ReadAsync()
    {
        UseScheduler();
        return ReadHereAsync();
    }

    private async Task<HostSchedule> ReadHereAsync()
    {
        var outcome = await ReadSchedules.OfNodesAsync(_deployment, [_deployment.Nodes.Here], default).SingleAsync();
        return (outcome.Value ?? throw outcome.Failure!).Single();
    }

    private async Task<IReadOnlyList<DrSchedule>> InstallAsync()
    {
        var wanted = await (await ReadAsync()).ToInstallAsync(_ => true, default);
        return await wanted.RunAsync(ChangePermit.AfterConsent("test"), default);
    }

    private async Task RemoveAsync(DrScheduledJob job) =>
        await (await ReadAsync()).ToRemove(one => one == job).RunAsync(ChangePermit.AfterConsent("test"), default);

    private IEnumerable<XElement> Elements(string task, string name) =>
        XElement.Parse(_scheduler.Tasks[task].Xml).Descendants().Where(one => one.Name.LocalName == name);

    private IEnumerable<string> Values(string task, string name) => Elements(task, name).Select(one => one.Value);

    private IEnumerable<string> Days(string task) =>
        Elements(task, "DaysOfWeek").Elements().Select(day => day.Name.LocalName);
}
