using ZabbixDR.Engine.Nodes.Sudo;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.PgBackRest;

/// <summary>The pgBackRest queries that read-only users may run.</summary>
internal static class PgBackRestQuestions
{
    // Placeholders for fields. None of them occurs elsewhere in a command.
    private const int Repository = 987654321;
    private const string Full = "any-full-backup";
    private const string Dependent = "any-dependent-backup";
    private const string Segment = "any-segment";
    private const string NextSegment = "any-next-segment";
    private const string LaterSegment = "any-later-segment";
    private const string Transaction = "any-transaction";
    private const string Last = "any-last";
    private const string Ends = "any-ends";
    private const string Points = "any-points";
    private const int Timeline = 0x7EEEEEEE;

    // The label of a backup set (pgBackRest, src/info/infoBackup.h): its stop time and F for a full backup. A dependent
    // backup has the label of its full backup, then its own stop time and D or I.
    private static readonly string s_time = $"{Digits(8)}-{Digits(6)}";

    // The name of an archive folder: PostgreSQL's version and the database's number in the stanza's history, such as
    // 9.6-1, 17-1, 17-12.
    private static readonly Dictionary<string, string> s_archives = new(StringComparer.Ordinal)
    {
        ["any-archive"] = $"{Digits(2)}-[0-9]",
        ["any-later-archive"] = $"{Digits(2)}-{Digits(2)}",
        ["any-old-archive"] = "[0-9].[0-9]-[0-9]",
    };

    private static readonly Dictionary<string, string> s_fields = new(s_archives, StringComparer.Ordinal)
    {
        // pgBackRest allows repositories 1 to 256.
        [$"{Repository}"] = "[1-9]",
        [Full] = $"{s_time}F",
        [Dependent] = $"{s_time}F_{s_time}[DI]",
        [Segment] = Hexadecimal(24),
        [NextSegment] = Hexadecimal(24),
        [LaterSegment] = Hexadecimal(24),
        [Last] = WalQuestion.LastCommit.Text,
        [Ends] = WalQuestion.Commits.Text,
        [Points] = WalQuestion.RestorePoints.Text,
        [Transaction] = string.Concat(Enumerable.Repeat("[0-9a-f]", 8)),
        [$"{Timeline:X8}"] = Hexadecimal(8),
    };

    /// <summary>The queries.</summary>
    public static IEnumerable<ObservingQuestion> Of(PgBackRestCommands commands, IEnumerable<string> configFiles) =>
        Commands(commands, configFiles).Select(command => new ObservingQuestion(command, s_fields));

    private static IEnumerable<ObservingCommand> Commands(
        PgBackRestCommands commands, IEnumerable<string> configFiles) =>
    [
        .. new int?[] { null, Repository }.SelectMany(repository => new[]
        {
            commands.Info(repository),
            commands.InfoOfAll(repository),
            commands.Stanzas(repository),
        }),
        .. new[] { Full, Dependent }
            .SelectMany(label => new[] { commands.Info(Repository, label), commands.ReadSetLine(Repository, label) }),
        commands.ListArchive(Repository, TimeSpan.Zero),
        commands.ListManifests(Repository, TimeSpan.Zero),
        commands.Verify(Repository, TimeSpan.Zero),
        .. s_archives.Keys.Select(archive => commands.ReadHistory(Repository, archive, Timeline)),
        .. s_archives.Keys.Select(archive => commands.ReadSegmentSize(Repository, archive, Segment)),
        .. from following in new string[][] { [], [NextSegment], [NextSegment, LaterSegment] }
           from wanted in new[] { Last, Ends, Points, Transaction }
           select commands.FindInSegment(Repository, Segment, new WalQuestion(wanted), TimeSpan.Zero, following),
        commands.ReadLink(Repository, Segment, NextSegment),
        .. configFiles
            .SelectMany(file => new[] { commands.ReadConfiguration(file), commands.DescribeConfiguration(file) }),
        commands.ListIncluded(),
    ];

    private static string Digits(int count) => string.Concat(Enumerable.Repeat("[0-9]", count));

    private static string Hexadecimal(int count) => string.Concat(Enumerable.Repeat("[0-9A-F]", count));
}
