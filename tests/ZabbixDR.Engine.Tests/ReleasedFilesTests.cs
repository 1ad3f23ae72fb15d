using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Checks.Management;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Recovery.Copy.Drill;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Approval;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Migrations;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Schedules;
using ZabbixDR.Engine.Tests.Configuration;
using ZabbixDR.Engine.Tests.Nodes;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Tests;

/// <summary>The files that releases wrote: see tests/Released.</summary>
public sealed class ReleasedFilesTests
{
    private static readonly string s_folder = Path.Combine(AppContext.BaseDirectory, "Released");

    public static TheoryData<string> Files(string pattern) =>
    [
        .. Directory.GetDirectories(s_folder)
            .Where(release => Directory.Exists(Path.GetDirectoryName(Path.Combine(release, pattern))))
            .SelectMany(release => Directory.GetFiles(release, pattern))
            .Select(file => Path.GetRelativePath(s_folder, file)),
    ];

    [Theory]
    [MemberData(nameof(Files), "plans/*.json")]
    public void A_plan_is_read_with_every_value(string file)
    {
        var plan = PlanFile.Read(PathOf(file));

        Assert.Equal(plan.Runbook, Assert.IsAssignableFrom<RecoveryRequest>(plan.Request).Runbook);
        Assert.All(plan.Steps, step => Assert.IsAssignableFrom<RunStep>(step));
        AssertKept(JsonNode.Parse(Text(file)), JsonSerializer.SerializeToNode(plan, RunJson.Readable));
    }

    // The other properties with a node's name hold names in Patroni, or nodes that the operator has fenced.
    [Theory]
    [MemberData(nameof(Files), "plans/*.json")]
    public void A_step_declares_each_node_that_it_stores(string file)
    {
        var plan = PlanFile.Read(PathOf(file));
        var nodes = plan.Steps.Select(step => step.Node).OfType<string>().ToHashSet();
        string[] members =
        [
            "FreeLeaderKey.survivors", "PromoteSurvivor.members", "VerifyNoOtherLeader.members",
            "SwitchPrimary.leader", "SwitchPrimary.candidate",
        ];

        Assert.Empty(
            from step in plan.Steps.Cast<RunStep>()
            from property in JsonSerializer.SerializeToNode<DrPlanStep>(step, RunJson.Line)!.AsObject()
            let name = $"{step.GetType().Name}.{property.Key}"
            from value in property.Value as JsonArray ?? new JsonArray(property.Value?.DeepClone())
            where nodes.Contains($"{value}") && !members.Contains(name)
                && !step.OtherNodes().Append(step.Node).Contains($"{value}")
            select name);
    }

    [Fact]
    public void A_node_named_like_an_account_is_not_needed_by_the_steps_of_that_account()
    {
        var plan = PlanFile.Read(PathOf("1.1.0/plans/PointInTime.json"));
        var found = new RunLeftovers { Silent = ["postgres", "pg-siteB"] };

        Assert.Equal(["pg-siteB"], new RunOptions(RunHistory.Begin(plan), found).Missing);
    }

    [Theory]
    [MemberData(nameof(Files), "journals/*")]
    public void An_interrupted_journal_is_read_with_every_value_and_has_a_next_step(string file)
    {
        var (written, read) = (Lines(file), JournalLine.ReadAll(Text(file)));

        Assert.Equal(written.Length, read.Count);
        Assert.All(read, (line, index) => AssertKept(JsonNode.Parse(written[index]), JsonNode.Parse(line.ToJson())));

        // A resumed run writes the copies on the nodes again.
        var rewritten = JournalLine.ReadAll(string.Concat(read.Select(line => line.ToJson() + "\n")));
        var history = RunHistory.Merge([(RunHistory.Here, read), ("node", rewritten)])!;
        Assert.Empty(history.DisputedBy);
        Assert.NotNull(history.Describe().At);
    }

    [Theory]
    [MemberData(nameof(Files), "finished/*")]
    public void A_finished_journal_is_read_with_every_value(string file) => Assert.All(
        Lines(file).Zip(JournalLine.ReadAll(Text(file))),
        line => AssertKept(JsonNode.Parse(line.First), JsonNode.Parse(line.Second.ToJson())));

    [Theory]
    [MemberData(nameof(Files), "journals/*")]
    public void The_final_backup_of_a_released_run_can_be_skipped(string file)
    {
        var history = RunHistory.Merge([(RunHistory.Here, JournalLine.ReadAll(Text(file)))])!;
        var endsWithBackup = history.Plan.Runbook is "PointInTime" or "ClusterRestore"
            && !OutdatedRun.IsOne(history.Plan);

        Assert.True(!endsWithBackup || history.FinalBackup is not null);
        Assert.True(history.Plan.Runbook != "SiteRestore" || history.FinalBackup is null);
        Assert.Equal(
            history.StepsLeft.Where(step => step != history.FinalBackup), history.SkippingBackup().StepsLeft);
    }

    [Theory]
    [MemberData(nameof(Files), "finished/*")]
    public void A_backup_is_due_only_after_a_released_run_that_skipped_its_own(string file) => Assert.Equal(
        file.Contains("SkippedBackup", StringComparison.Ordinal),
        RunHistory.Merge([(RunHistory.Here, JournalLine.ReadAll(Text(file)))])!.DueBackup is not null);

    // A journal has this status as a fact of a step that is done.
    [Theory]
    [InlineData("0.2.0-7db38639/journals/ClusterRestore.jsonl")]
    [InlineData("0.2.0-7db38639/finished/ConfigurationRestore.jsonl")]
    public void An_incomplete_step_is_still_shown_as_incomplete(string file)
    {
        var run = RunHistory.Merge([(RunHistory.Here, JournalLine.ReadAll(Text(file)))])!.Describe();

        var step = Assert.Single(run.Steps, one => one.Status == DrStepStatus.Incomplete);
        Assert.Contains("no_such_key", step.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Files), "stored-names.txt")]
    public void Stored_types_keep_their_names_and_require_no_new_property(string file)
    {
        var types = new HashSet<Type>();
        Collect(typeof(JournalLine), types);
        var released = Lines(file).Select(line => line.Split(' ')).ToDictionary(words => words[0], words => words[1..]);

        // A migration replaces or adds these.
        string[] migrated =
        [
            "VerifyLastCommit", "DrPlan.inputs", "DrPlanStep.kind", "DrPlanStep.arguments", "JoinMember.settings",
            "ForceNewCluster.settings", "RestoreBackupSet.set", "RestoreBackupSet.repository",
        ];

        Assert.All(released.ExceptBy(migrated, entry => entry.Key), entry =>
        {
            var type = Assert.Single(types, one => one.Name == entry.Key);
            var properties = RunJson.Line.GetTypeInfo(type).Properties.Where(one => one.Set is not null).ToList();
            var lost = entry.Value.Except(type.IsEnum ? type.GetEnumNames() : properties.Select(one => one.Name));
            var required = properties.Where(one => one.IsRequired).Select(one => one.Name);
            var added = required.Except(entry.Value).Except(released[nameof(DrPlanStep)]);
            Assert.Empty(lost.Concat(added).Select(name => $"{entry.Key}.{name}").Except(migrated));
        });
    }

    [ProgramFact("ssh-keygen")]
    public async Task The_signature_of_an_approved_plan_is_still_valid()
    {
        var saved = SavedPlan.Read(PathOf("1.0.0/approval/EtcdRestore.json"));
        var approval = Assert.Single(saved.Approvals);
        var message = PlanApproval.Message(saved.Content, approval.At);

        Assert.Null(await SshKeygen.VerifyAsync(PathOf("1.0.0/approval/allowed_signers"), approval, message, default));
    }

    [Theory]
    [MemberData(nameof(Files), "readiness-ids.txt")]
    public void Readiness_runs_every_released_check(string file) =>
        Assert.Empty(Lines(file).Except(ReadinessChecks.Ids));

    [Theory]
    [MemberData(nameof(Files), "archives/*")]
    public async Task An_archive_is_known_by_its_name_and_matches_its_manifest(string file)
    {
        var key = ArchiveName.IsSealed(file) ? "the-key-of-a-fixture-protects-nothing" : null;
        using var local = new LocalArchives(key);
        await using var archive = await ArchiveReader.OpenAsync(local.Archives, PathOf(file), CancellationToken.None);

        await archive.CheckAsync(CancellationToken.None);

        Assert.NotNull(new ArchiveName("lab").TimeOf(Path.GetFileName(file)));
        Assert.Equal(
            7,
            archive.Manifest.Nodes.Count(node => node.Entries.Any(one => one.Path is "/etc/hosts" or "/etc/zabbix")));
    }

    [Theory]
    [MemberData(nameof(Files), "topology*.yaml")]
    public void A_discovered_topology_is_valid(string file) => Assert.Equal(
        Lines(file).Count(line => line.StartsWith("    address: ", StringComparison.Ordinal)),
        TopologyReader.Parse(PathOf(file), Text(file)).Require().Nodes.Count);

    [Theory]
    [MemberData(nameof(Files), "records/drill.json")]
    public void The_record_of_a_drill_is_read_with_every_value(string file) => AssertKept(
        JsonNode.Parse(Text(file)),
        JsonSerializer.SerializeToNode(JsonSerializer.Deserialize<TestedRestore>(Text(file))));

    [Theory]
    [MemberData(nameof(Files), "records/readiness-lab.json")]
    public void The_record_of_the_management_host_is_read_with_every_value(string file)
    {
        var record = ManagementRecord.Parse("pg-siteA", file, Text(file));

        AssertKept(JsonNode.Parse(Text(file)), JsonNode.Parse(record.ToJson()));
        Assert.Empty(record.Results.Select(result => result.Id).Except(ReadinessChecks.Ids));
    }

    [Theory]
    [MemberData(nameof(Files), "records/lab-diff-backup")]
    public async Task The_record_of_a_scheduled_job_is_found_and_read(string file)
    {
        await using var node = LocalNode.Here();
        var read = new ObservingCommand("sh", "-c", JobRun.Script, "sh", PathOf(file));

        var printed = Encoding.UTF8.GetString((await node.RunAsync(read, CancellationToken.None)).Bytes);

        Assert.Equal(DrScheduleResult.Succeeded, JobRun.Parse(printed.TrimEnd('\0'))?.Result);
        Assert.Equal("/var/lib/zabbixdr/schedule/lab-diff-backup", JobRun.LogOf("zabbixdr-lab-diff-backup"));
    }

    private static string PathOf(string file) => Path.Combine(s_folder, file);

    private static string Text(string file) => File.ReadAllText(PathOf(file));

    private static string[] Lines(string file) => File.ReadAllLines(PathOf(file));

    // The reader skips a property that it does not know, so only writing it again shows the loss.
    private static void AssertKept(JsonNode? written, JsonNode? read)
    {
        switch (written)
        {
            case JsonObject plan when plan.Remove("inputs", out var inputs):
                AssertKept(inputs, read?["request"]?["inputs"]);
                AssertKept(plan, read);
                break;
            case JsonObject step when $"{step["type"]}" == "VerifyLastCommit" && step.Remove("file", out var file):
                Assert.Equal($"{file}", $"{read?["saved"]}/last-commit");
                step["type"] = "CheckRecoveredData";
                AssertKept(step, read);
                break;
            case JsonObject properties:
                Assert.All(properties.Select(one => one.Key), name => AssertKept(properties[name], read?[name]));
                break;
            case JsonArray when written.GetPath().EndsWith(".server.command", StringComparison.Ordinal):
                // StandaloneServer computes it from its other properties. No version reads it.
                break;
            case JsonArray items:
                Assert.Equal(items.Count, read?.AsArray().Count);
                Assert.All(Enumerable.Range(0, items.Count), index => AssertKept(items[index], read![index]));
                break;
            default:
                Assert.Equal(written?.ToString(), read?.ToString());
                break;
        }
    }

    private static void Collect(Type type, HashSet<Type> types)
    {
        if (!types.Add(type))
        {
            return;
        }

        var info = RunJson.Line.GetTypeInfo(type);
        Type?[] parts =
        [
            type.GetElementType(),
            .. type.GetGenericArguments(),
            .. info.Properties.Where(one => one.Set is not null).Select(one => one.PropertyType),
            .. info.PolymorphismOptions?.DerivedTypes.Select(one => one.DerivedType) ?? [],
        ];
        foreach (var part in parts.OfType<Type>())
        {
            Collect(part, types);
        }
    }
}
