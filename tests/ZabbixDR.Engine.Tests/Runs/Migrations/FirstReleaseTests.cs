using System.Text.Json;
using System.Text.Json.Nodes;
using YamlDotNet.RepresentationModel;
using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Approval;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Tests.Configuration;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Runs.Migrations;

/// <summary>The formats that only the first release wrote: see tests/Released/0.1.0-3cbae3c.</summary>
public sealed class FirstReleaseTests
{
    private const string Archive = "zabbix-config-20261226T090619Z.tar.gz";
    private static readonly ChangePermit s_permit = ChangePermit.AfterConsent("a test");

    [Theory]
    [InlineData("EtcdFresh", """{"type":"EtcdFreshRequest","snapshot":"SNAPSHOT","force":true}""")]
    [InlineData("EtcdRepair", """{"type":"EtcdRepairRequest","survivor":"etcd-1","fenced":[],"survivorOnly":false}""")]
    [InlineData("EtcdRestore", """{"type":"EtcdRestoreRequest","snapshot":"SNAPSHOT","force":false}""")]
    [InlineData("PointInTimeUndo", """{"type":"UndoRequest","run":"20261226T092019Z-1db6"}""")]
    [InlineData(
        "PointInTime",
        """
        {"type":"PointInTimeRequest","target":{"kind":"Name","value":"PostgreSQL","isExclusive":false},
         "set":"20261226-090208F","repository":1,"timeline":2,"node":"pg-siteA"}
        """)]
    public void A_YAML_plan_is_read_whole_and_its_request_has_all_inputs(string runbook, string request)
    {
        var path = PathOf($"plans/{runbook}.yaml");
        var yaml = new YamlStream();
        yaml.Load(new StringReader(File.ReadAllText(path)));

        var plan = SavedPlan.Read(path).Plan;

        var read = JsonSerializer.SerializeToNode(plan, RunJson.Line)!;
        var inputs = ((YamlMappingNode)yaml.Documents[0].RootNode["inputs"]).Children;
        var snapshot = inputs.TryGetValue("snapshot", out var file) ? $"{file}" : "";
        Assert.All(
            JsonNode.Parse(request.Replace("SNAPSHOT", snapshot, StringComparison.Ordinal))!.AsObject(),
            value => Assert.Equal(value.Value!.ToJsonString(), read["request"]![value.Key]!.ToJsonString()));
        inputs.Clear();
        read["plan"] = plan.Id;
        read["createdAt"] = $"{plan.CreatedAt:O}";
        AssertKept(yaml.Documents[0].RootNode, read);
    }

    [Theory]
    [InlineData("runbook: PointInTime", "runbook: Other", "RunbookUnknown")]
    [InlineData("  target: PostgreSQL", "", "PlanInputMissing")]
    [InlineData("repository: \"1\"", "repository: one", "PlanInputMissing")]
    [InlineData("deployment: lab", "", "PlanFileInvalid")]
    [InlineData("deployment: lab", "deployment: [", "PlanFileInvalid")]
    [InlineData("deployment: lab", "deployment: lab\nloop: &loop [*loop]", "PlanFileInvalid")]
    public void A_damaged_YAML_plan_is_refused(string old, string damaged, string error)
    {
        var text = File.ReadAllText(PathOf("plans/PointInTime.yaml")).Replace(old, damaged, StringComparison.Ordinal);
        var path = Path.GetTempFileName();
        File.WriteAllText(path, text);

        var refusal = Record.Exception(() => SavedPlan.Read(path));

        File.Delete(path);
        Assert.Equal(error, Assert.IsType<DrException>(refusal).Id);
    }

    [Theory]
    [InlineData("journals/PointInTime.jsonl", DrRunStatus.Unfinished)]
    [InlineData("finished/EtcdRestore.jsonl", DrRunStatus.Succeeded)]
    public async Task A_run_is_listed_and_its_undo_is_refused_with_the_way_by_hand(string file, DrRunStatus status)
    {
        var world = WorldWith(file);
        var run = Assert.Single(await SimulatedRuns.ListAsync(world));

        var refusal = await Assert.ThrowsAsync<DrException>(
            () => UndoPlan.MakeAsync(world.Session, new(run.Id), CancellationToken.None));

        Assert.Equal((status, "UndoUnknown"), (run.Status, refusal.Id));
        Assert.Contains("0.1.0+3cbae3c", refusal.Message, StringComparison.Ordinal);
        Assert.Contains($"{run.Steps[0].What}. Undo: ", refusal.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Resuming_a_run_is_refused_before_anything_is_written()
    {
        var world = WorldWith("journals/PointInTime.jsonl");
        var (journal, files) = (Assert.Single(world.Here.Read()), FilesOf(world));

        var refusal = await Assert.ThrowsAsync<DrException>(() => RunControl.ResumeAsync(
            world.Session, new(journal.Name), s_permit, _ => { }, null, CancellationToken.None));

        Assert.Equal("PlanOutdated", refusal.Id);
        Assert.Equal([journal], world.Here.Read());
        Assert.Equal(files, FilesOf(world));
    }

    [Fact]
    public async Task A_journal_reaches_the_nodes_byte_for_byte()
    {
        var text = File.ReadAllText(PathOf("journals/PointInTime.jsonl"))
            .Replace("\"number\":2,", "\"number\": 2, \"unknownHere\": true,", StringComparison.Ordinal);
        var (world, lines) = (new SimulatedDeployment(0), JournalLine.ReadAll(text));
        var next = new JournalLine
        {
            Run = lines[0].Run,
            Number = 99,
            At = lines[^1].At,
            Event = JournalEvent.Taken,
            Operator = "a@b",
        };
        var nodes = await RunNodes.ReachAsync(
            world.Session, world.Session.Nodes.All, s_permit, new HashSet<string>(), null, default);
        await nodes.TakeAsync(next.Run, null, CancellationToken.None);

        await new JournalCopies(nodes, world.Here, lines, null).WriteAsync(next, null, CancellationToken.None);

        Assert.Equal(
            $"{text}{next.ToJson()}\n", world.Nodes[0].Files.Text($"{RunJournals.NodeFolder}/{next.Run}.jsonl"));
    }

    [Theory]
    [InlineData("lab", true)]
    [InlineData("other", false)]
    public async Task An_archive_is_listed_and_expired_only_by_the_deployment_of_its_manifest(string name, bool isOwn)
    {
        using var made = new LocalArchives();
        var settings = made.Topology.Configuration! with { KeepDays = 1 };
        var topology = made.Topology with { Name = name, Configuration = settings };
        var archives = new ConfigurationArchives(topology, made.Archives.Nodes, new SecretReader(null));
        var (old, damaged) = (In("zabbix-config-20200101T000000Z.tar.gz"), In("zabbix-config-20200102T000000Z.tar.gz"));
        Directory.CreateDirectory(made.Target);
        File.Copy(PathOf($"archives/{Archive}"), old);
        File.WriteAllText(damaged, "not an archive");

        var newest = await archives.FindNewestAsync(made.Target, CancellationToken.None);
        await BackUpConfiguration.RunAsync(archives, made.Target, false, 1, null, CancellationToken.None);
        await new ArchiveStore(archives, made.Target).ExpireAsync(s_permit, shortens: false, CancellationToken.None);

        Assert.Equal(isOwn ? old : null, newest?.Path);
        Assert.Equal((!isOwn, true), (File.Exists(old), File.Exists(damaged)));

        string In(string file) => Path.Combine(made.Target, file);
    }

    private static string PathOf(string file) =>
        Path.Combine(AppContext.BaseDirectory, "Released", "0.1.0-3cbae3c", file);

    private static SimulatedDeployment WorldWith(string journal)
    {
        var world = new SimulatedDeployment(0);
        foreach (var line in File.ReadLines(PathOf(journal)))
        {
            var own = line.Replace("\"deployment\":\"lab\"", "\"deployment\":\"simulated\"", StringComparison.Ordinal);
            world.Here.Append((string)JsonNode.Parse(line)!["run"]!, own);
        }

        return world;
    }

    private static List<string> FilesOf(SimulatedDeployment world) =>
        [.. world.Nodes.SelectMany(node => node.Files.All.Select(file => $"{node.Name}:{file.Key}"))];

    private static void AssertKept(YamlNode written, JsonNode? read)
    {
        switch (written)
        {
            case YamlMappingNode map:
                Assert.All(map.Children, pair => AssertKept(pair.Value, read?[$"{pair.Key}"]));
                break;
            case YamlSequenceNode list:
                Assert.Equal(list.Children.Count, read?.AsArray().Count);
                Assert.All(list.Children, (item, index) => AssertKept(item, read![index]));
                break;
            default:
                var flag = read is JsonValue value && value.TryGetValue<bool>(out var isSet) ? isSet : (bool?)null;
                Assert.Equal($"{written}", flag switch { true => "yes", false => "no", null => read?.ToString() });
                break;
        }
    }
}
