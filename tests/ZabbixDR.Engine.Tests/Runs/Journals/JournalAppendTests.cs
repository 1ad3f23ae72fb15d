using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Tests.Nodes;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Runs.Journals;

public sealed class JournalAppendTests
{
    [Theory]
    [InlineData("one\n", "two\n", 0, "one\ntwo\n")]
    [InlineData("one\n", "tw", 3, "one\ntw")]
    [InlineData("one\ntw", "two\n", 3, "one\ntw")]
    [InlineData("", "two\n", 3, "")]
    public async Task The_script_succeeds_only_if_both_lengths_fit(string before, string sent, int code, string after)
    {
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, before);
        await using var node = LocalNode.Here();
        using var input = new MemoryStream(System.Text.Encoding.UTF8.GetBytes(sent));
        var append = new ChangingCommand("sh", "-c", NodeScript.Read("append-journal.sh"), "sh", file, "4", "4");

        var result = await node.RunAsync(append with { Input = input, AcceptedExitCodes = [0, 3] }, default);

        var found = await File.ReadAllTextAsync(file);
        File.Delete(file);
        Assert.Equal((code, after), (result.ExitCode, found));
    }

    [Fact]
    public async Task Lines_in_an_argument_arrive_unchanged()
    {
        const string Line = "-n %s \\n '$x' ü\n";
        var (file, script) = (Path.GetTempFileName(), NodeScript.Read("append-journal.sh"));
        await using var node = LocalNode.Here();

        await node.RunAsync(new ChangingCommand("sh", "-c", script, "sh", file, "0", "17", Line), default);

        Assert.Equal(Line, await File.ReadAllTextAsync(file));
        File.Delete(file);
    }

    // Capitals in the copy survive only if its first line is not sent again.
    [Theory]
    [InlineData("")]
    [InlineData("{\"torn")]
    public async Task Only_new_lines_are_sent_unless_the_copy_has_another_length(string torn)
    {
        var (world, permit) = (new SimulatedDeployment(0), ChangePermit.AfterConsent("a test"));
        var nodes = await RunNodes.ReachAsync(
            world.Session, world.Session.Nodes.All, permit, new HashSet<string>(), null, default);
        await nodes.TakeAsync("run", null, default);
        var (journal, path) = (new JournalCopies(nodes, world.Here, [], null), $"{RunJournals.NodeFolder}/run.jsonl");
        var first = new JournalLine
        {
            Run = "run",
            Number = 1,
            At = DateTimeOffset.UnixEpoch,
            Event = JournalEvent.Taken,
            Operator = "jürgen",
        };
        var (second, marked) = (first with { Number = 2 }, first.ToJson().ToUpperInvariant());
        await journal.WriteAsync(first, null, default);
        world.Nodes[0].Files.Write(path, $"{marked}\n{torn}");

        await journal.WriteAsync(second, null, default);

        Assert.Equal($"{(torn is "" ? marked : first.ToJson())}\n{second.ToJson()}\n", world.Nodes[0].Files.Text(path));
    }
}
