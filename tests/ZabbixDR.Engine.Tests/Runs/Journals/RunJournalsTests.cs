using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Tests.Runs.Journals;

public sealed class RunJournalsTests
{
    [Fact]
    public void A_journal_of_a_newer_version_does_not_hide_the_others()
    {
        var failures = new List<DrException>();
        var line = new JournalLine
        {
            Run = "good",
            Number = 1,
            At = DateTimeOffset.UnixEpoch,
            Event = JournalEvent.Begun,
            Operator = "o",
        };

        // A broken last line alone would be that of a power failure.
        var newer = """
            {"plan":{"steps":[{"$type":"NotYetKnown"}]}}
            {}
            """;

        var read = RunJournals.ReadHere(new Journals(("newer", newer), ("good", line.ToJson())), failures);

        Assert.Equal("good", Assert.Single(read).Run);
        Assert.Contains("newer", Assert.Single(failures).Message, StringComparison.Ordinal);
    }

    private sealed class Journals(params (string Name, string Text)[] files) : ILineFiles
    {
        public void Append(string name, string line) => throw new NotSupportedException();

        public IReadOnlyList<(string Name, string Text)> Read() =>
            [.. files.Select(file => (file.Name, $"{file.Text}\n"))];

        public string PathOf(string name) => name;
    }
}
