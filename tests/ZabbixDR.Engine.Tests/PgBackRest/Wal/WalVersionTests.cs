using System.IO.Compression;
using System.Runtime.CompilerServices;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Recovery.Steps.SingleServer;
using ZabbixDR.Engine.Runs.Prerequisites;

namespace ZabbixDR.Engine.Tests.PgBackRest.Wal;

/// <summary>The scripts that read WAL, on recorded segments of a PostgreSQL 19 that has crashed twice.</summary>
public sealed class WalVersionTests : IDisposable
{
    private const string Before = "000000010000000000000009";
    private const string CrashAtStart = "00000001000000000000000A";
    private const string CrashWithin = "00000001000000000000000B";
    private readonly StandInPrograms _programs = new();

    public WalVersionTests()
    {
        _programs.Add("pgbackrest", """shift $(($# - 2)); cat "${0%/*}/$1" >"$2" """);
        var recorded = Path.Combine(AppContext.BaseDirectory, "PgBackRest", "Recorded", "postgresql-19");
        foreach (var file in Directory.EnumerateFiles(recorded))
        {
            using var packed = new GZipStream(File.OpenRead(file), CompressionMode.Decompress);
            using var segment = File.Create(Path.Combine(_programs.Folder, Path.GetFileNameWithoutExtension(file)));
            packed.CopyTo(segment);
        }
    }

    public void Dispose() => _programs.Dispose();

    [Theory]
    [InlineData(Before, CrashAtStart, "linked")]
    [InlineData(CrashAtStart, CrashWithin, "linked")]
    [InlineData(Before, CrashWithin, "broken")]
    public void A_crash_does_not_break_the_WAL(string before, string segment, string expected) =>
        Assert.Equal(expected, Run(Link(before, segment)).Output.Trim());

    [Fact]
    public void Records_after_a_crash_are_found()
    {
        var commits = WalAnswer.Parse(Run(Find(WalQuestion.Commits)).Lines)!.Commits;
        var points = WalAnswer.Parse(Run(Find(WalQuestion.RestorePoints)).Lines)!.RestorePoints;

        Assert.Equal(["0/B00068", "0/B08210"], commits.Select(commit => $"{commit.Lsn}"));
        Assert.Equal([new(PgLsn.Parse("0/B080C8"), "after")], points);
    }

    [Fact]
    public void WAL_of_a_newer_format_gets_a_reason_and_no_verdict()
    {
        using (var segment = File.OpenWrite(Path.Combine(_programs.Folder, CrashWithin)))
        {
            segment.Write([0x23, 0xD1]);
        }

        Assert.All([Link(CrashAtStart, CrashWithin), Find(WalQuestion.Commits)], command => Assert.Contains(
            "newer than that of PostgreSQL 19",
            PgBackRestErrors.SegmentUnreadable("db", command, Run(command)).Message,
            StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(19, null)]
    [InlineData(20, "WalFormatUnknown")]
    public void Unarchived_WAL_is_saved_only_in_a_known_format(int version, string? refusal)
    {
        var step = (SaveWal)RuntimeHelpers.GetUninitializedObject(typeof(SaveWal));

        Assert.Equal(refusal, Assert.Single(step.Needs().OfType<WalFormatNeeded>()).FindRefusal(version)?.Id);
    }

    private static ObservingCommand Find(WalQuestion wanted) =>
        new PgBackRestCommands("zabbix", "postgres", null).FindInSegment(1, CrashWithin, wanted, TimeSpan.Zero);

    private ObservingCommand Link(string before, string segment) =>
        WalBreak.Command(_programs.Folder, before, segment, 0, ["false"]);

    private CommandResult Run(ObservingCommand command)
    {
        var outcome = _programs.Run([command.Program, .. command.Arguments]);
        return new(0, outcome.Output, outcome.Error);
    }
}
