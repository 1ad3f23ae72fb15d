using System.Text;
using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Runs.Journals;

public sealed class RunCatalogTests
{
    private static readonly string s_released = Path.Combine(AppContext.BaseDirectory, "Released");

    private static string[] Released => Directory.GetFiles(s_released, "*.jsonl", SearchOption.AllDirectories);

    [Fact]
    public void The_outline_of_each_released_journal_has_the_request_and_the_state_of_its_run()
    {
        Assert.All(Released, file =>
        {
            var (whole, outline) = (Merge(File.ReadAllText(file)), Merge(JournalOutline.Of(File.ReadAllBytes(file))));

            Assert.Empty(outline.Plan.Steps);
            Assert.Equal(Facts(whole), Facts(outline));
        });

        static object Facts(RunHistory run) => (
            run.Plan.Id, run.Plan.Undoes, run.Plan.Request?.GetType(), run.Plan.Observed.Count, run.Status,
            run.Lines[0].At, string.Join(' ', run.Lines.Where(IsTaking).Select(line => line.Fence)));

        static bool IsTaking(JournalLine line) => line.Event == JournalEvent.Taken;
    }

    [ProgramFact("awk", "mawk")]
    public async Task A_node_makes_the_same_outlines_as_this_machine()
    {
        await using var node = LocalNode.Here();
        foreach (var folder in Released.GroupBy(file => Path.GetDirectoryName(file)!))
        {
            var outlines = await JournalOutline.ReadOnAsync(node, folder.Key, CancellationToken.None);

            Assert.Equal(
                folder.Select(file => (Path.GetFileNameWithoutExtension(file), Of(file))).Order(),
                outlines.Select(one => (one.Run, one.Outline.Trim())).Order());
        }

        static string Of(string file) => JournalOutline.Of(File.ReadAllBytes(file)).Trim();
    }

    [Theory]
    [InlineData(49, 1)]
    [InlineData(3, 2)]
    public async Task One_run_of_many_needs_only_its_journal_and_that_of_the_run_that_has_overtaken_it(
        int number, int journals)
    {
        var here = new Journals(Enumerable.Range(0, 50).Select(one => Copy("Failover", one)));
        var catalog = await RunCatalog.OpenAsync(here, null, [], CancellationToken.None);
        here.Opened.Clear();

        var run = Assert.Single(await catalog.ReadAsync(Named(catalog, number), CancellationToken.None));

        Assert.Equal(journals, here.Opened.Count);
        Assert.Equal(number == 49 ? null : Id(number + 1), run.OvertakenBy);
    }

    [Fact]
    public async Task Runs_that_are_read_alone_or_in_parts_are_related_as_when_all_are_read_together()
    {
        string[] kinds = ["ConfigurationRestore", "Failover", "Undo", "EtcdRestore", "Switchback", "Undo", "Undo"];
        var texts = Enumerable.Range(0, 25).Select(one => Copy(kinds[one % kinds.Length], one)).ToList();
        var all = texts.Select(one => Merge(one.Text)).Reverse().ToList();
        WholeRuns.Relate(all);
        var catalog = await RunCatalog.OpenAsync(new Journals(texts), null, [], CancellationToken.None);

        var listed = await catalog.DescribeAsync(catalog.Outlines, CancellationToken.None);

        Assert.Contains(listed, run => run.Status == DrRunStatus.Undone);
        Assert.Equal(all.Select(run => Facts(run.Describe())), listed.Select(Facts));
        foreach (var (outline, run) in catalog.Outlines.Zip(listed))
        {
            Assert.Equal(Facts(run), Facts(Assert.Single(await catalog.DescribeAsync([outline], default))));
        }

        static object Facts(DrRun run) => (run.Id, run.Status, run.UndoneBy, run.OvertakenBy, run.CanUndo);
    }

    [Fact]
    public async Task A_journal_of_a_newer_version_or_beyond_the_limit_does_not_hide_the_others()
    {
        // A broken last line alone would be that of a power failure.
        const string Newer = """{"plan":{"steps":[{"$type":"NotYetKnown"}]}}""" + "\n{}\n";
        var large = new string(' ', RunJournals.Largest + 1);
        var here = new Journals([("newer", Newer), ("large", large), Copy("Failover", 1)]);

        var catalog = await RunCatalog.OpenAsync(here, null, [], CancellationToken.None);

        Assert.Equal(Id(1), Assert.Single(catalog.Outlines).Plan.Id);
        Assert.Collection(
            catalog.Failures,
            failure => Assert.Contains("larger than 60 MiB", failure.Message, StringComparison.Ordinal),
            failure => Assert.Contains("newer", failure.Message, StringComparison.Ordinal));
    }

    private static string Id(int number) => $"20260101T000000Z-{number:x4}";

    private static IEnumerable<RunHistory> Named(RunCatalog catalog, int number) =>
        KnownRuns.Named(Id(number))(catalog.Outlines);

    private static RunHistory Merge(string text) => RunHistory.Merge([(RunHistory.Here, JournalLine.ReadAll(text))])!;

    // A released run, on another day. An undo undoes the run before it, or tries again what that undo did.
    private static (string Name, string Text) Copy(string kind, int number)
    {
        var lines = JournalLine.ReadAll(File.ReadAllText(Path.Combine(s_released, "1.1.0/finished", $"{kind}.jsonl")));
        var back = number % 7 == 6 ? 2 : 1;
        var undone = kind == "Undo" ? Id(number - back) : null;
        var moved = lines.Select(line => line with
        {
            Run = Id(number),
            At = DateTimeOffset.UnixEpoch.AddDays(number) + (line.At - lines[0].At),
            Plan = line.Plan is { } plan ? plan with { Id = Id(number), Undoes = undone } : null,
        });
        return (Id(number), string.Concat(moved.Select(line => $"{line.ToJson()}\n")));
    }

    private sealed class Journals(IEnumerable<(string Name, string Text)> files) : ILineFiles
    {
        private readonly Dictionary<string, string> _files = files.ToDictionary();

        public List<string> Opened { get; } = [];

        public void Append(string name, string line) => throw new NotSupportedException();

        public IReadOnlyList<string> Names() => [.. _files.Keys];

        public Stream Open(string name)
        {
            Opened.Add(name);
            return new MemoryStream(Encoding.UTF8.GetBytes(_files[name]));
        }

        public string PathOf(string name) => name;
    }
}
