using ZabbixDR.Engine.Backups.Archiving;
using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Initialization;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Schedules;
using ZabbixDR.Engine.Setup.Initialization;

namespace ZabbixDR.Engine.Tests.Setup;

public sealed class InitializationStepsTests : IDisposable
{
    private const string Archiving = "Enable-PgWalArchiving";
    private const string SetUp = $"Install-PgBackRestConfiguration Initialize-PgBackRestStanza {Archiving}";
    private const string Backup = "Invoke-PgBackRestBackup";
    private const string Snapshot = "Save-EtcdSnapshot";
    private const string Archive = "Backup-DrConfiguration";
    private const string Drill = "Invoke-PgRestoreDrill";
    private const string Schedule = $"Install-DrSchedule {Archive}";

    private const string Common =
        """
        version: 1
        name: zabbix
        access: { user: zabbixdr }
        pgbackrest:
          stanza: zabbix
          repository: { type: posix, path: /mnt/backup }

        """;

    private const string SingleServer =
        $$"""
        {{Common}}
        nodes:
          db: { address: 10.1.0.11, roles: [postgres] }
        postgres: { version: 17, unit: postgresql@17-main.service }

        """;

    private const string Cluster =
        $$"""
        {{Common}}
        sites: { A: {} }
        nodes:
          db: { site: A, address: 10.1.0.11, roles: [postgres, etcd] }
        postgres: { version: 17 }
        patroni: { scope: zabbix }
        etcd: {}

        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("initialization").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(SingleServer, $"{SetUp} {Backup} {Archive} {Drill} {Schedule}")]
    [InlineData(Cluster, $"{SetUp} {Backup} {Snapshot} {Archive} {Drill} {Schedule}")]
    public void A_new_deployment_needs_every_step_of_its_layout(string topology, string expected) =>
        Assert.Equal(expected, Needed(Open(topology), checks: null, isArchiving: false));

    [Theory]
    [InlineData("backup.exists", CheckStatus.Pass, "")]
    [InlineData("backup.exists", CheckStatus.Fail, $"{Backup} {Drill}")]
    [InlineData("backup.age", CheckStatus.Warn, "")]
    [InlineData("backup.full-age", CheckStatus.Fail, $"{Backup} {Drill}")]
    [InlineData("recovery.window", CheckStatus.Error, $"{Backup} {Drill}")]
    [InlineData("etcd.snapshot-age", CheckStatus.Warn, Snapshot)]
    [InlineData("repository.copies", CheckStatus.Warn, $"{Snapshot} {Archive}")]
    [InlineData("configuration.current", CheckStatus.Warn, Archive)]
    [InlineData("recovery.drill", CheckStatus.Warn, Drill)]
    [InlineData("recovery.drill", CheckStatus.Skipped, "")]
    [InlineData("schedule.verify", CheckStatus.Fail, Schedule)]
    public void A_protected_deployment_repeats_only_the_steps_that_resolve_a_finding(
        string id, CheckStatus status, string expected)
    {
        var check = new DrCheck { Id = id, Status = status, Finding = "found" };

        Assert.Equal(expected, Needed(Protected(), [check], isArchiving: true));
    }

    [Fact]
    public void The_configuration_is_archived_again_after_archiving_was_turned_on() =>
        Assert.Equal($"{Archiving} {Archive}", Needed(Protected(), [], isArchiving: false));

    [Fact]
    public void A_first_key_needs_new_copies_although_all_checks_pass() =>
        Assert.Equal($"{Snapshot} {Archive}", Needed(Open(Cluster), [], isArchiving: true));

    // The result of a misspelled id would be missing, and its step would count as done.
    [Fact]
    public void Each_check_that_decides_a_step_exists() =>
        Assert.Empty(InitializationSteps.CheckIds.Except(ReadinessChecks.Ids));

    private static string Needed(TopologyChanges file, DrCheck[]? checks, bool isArchiving)
    {
        var changes = TopologyDefaults.ForArchives(file);
        var steps = new InitializationSteps(file.Topology, changes, checks, new DeploymentSchedule([], []))
            .List([], new PlannedArchiving(isArchiving), switchover: false);
        return string.Join(' ', steps.Where(one => one.IsNeeded).Select(one => one.Step.Command));
    }

    private TopologyChanges Protected()
    {
        TopologyDefaults.ForArchives(Open(Cluster)).Save();
        return TopologyChanges.Of($"{_folder}/zabbixdr.yaml");
    }

    private TopologyChanges Open(string text)
    {
        File.WriteAllText($"{_folder}/zabbixdr.yaml", text);
        return TopologyChanges.Of($"{_folder}/zabbixdr.yaml");
    }

    private sealed record PlannedArchiving(bool IsDone) : IWalArchiving
    {
        public string Scope => "zabbix";

        public IReadOnlyList<string> Warnings => [];

        public bool ReplacesOtherArchiver => false;

        public string Title { get; } = "";

        public IEnumerable<string> Actions { get; } = [];

        public string Describe() => "";

        public Task<PgWalArchiving> ReportAsync(CancellationToken cancellation) => throw new NotSupportedException();

        public Task<PgWalArchiving> RunAsync(
            ChangePermit permit, IProgress<OperationProgress> progress, CancellationToken cancellation) =>
            throw new NotSupportedException();
    }
}
