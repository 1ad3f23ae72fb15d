using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Sudo;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Tests.Nodes.Sudo;

/// <summary>The program of the profile observe, run here with programs that print what they are given.</summary>
public sealed class ObservingProgramTests : IDisposable
{
    private static readonly PgBackRestCommands s_commands = new("zabbix-1", "postgres", "/etc/pgbackrest/own.conf");
    private readonly StandInPrograms _programs = new();
    private readonly string _program;

    public ObservingProgramTests()
    {
        foreach (var name in new[] { "pgbackrest", "sed", "stat", "ls", "sh" })
        {
            _programs.Add(
                name, """printf '%s\n' "${0##*/}" "$@"; printf 'variable %s\n' "$PGBACKREST_CONFIG" "$HOME" """);
        }

        var text = ObservingProgram.Text(PgBackRestQuestions.Of(s_commands, ["/etc/pgbackrest/own.conf"]));
        Assert.Contains("PATH=/usr/sbin:", text, StringComparison.Ordinal);
        _program = _programs.Add(
            "observe",
            text.Replace("PATH=/usr/sbin:", $"PATH={_programs.Folder}:/usr/sbin:", StringComparison.Ordinal));
    }

    public static TheoryData<string> Questions =>
        new(Asked.Keys);

    private static Dictionary<string, ObservingCommand> Asked => new[]
    {
        s_commands.Info(null),
        s_commands.Info(2),
        s_commands.Info(2, "20261122-010203F"),
        s_commands.Info(2, "20261122-010203F_20261123-010203I"),
        s_commands.InfoOfAll(null),
        s_commands.InfoOfAll(3),
        s_commands.Stanzas(null),
        s_commands.Stanzas(9),
        s_commands.ListArchive(1, default),
        s_commands.ListManifests(1, default),
        s_commands.Verify(1, default),
        s_commands.ReadHistory(1, "17-1", 10),
        s_commands.ReadHistory(1, "17-12", 10),
        s_commands.ReadHistory(1, "9.6-1", 10),
        s_commands.ReadSetLine(1, "20261122-010203F"),
        s_commands.FindInSegment(1, "00000002000000000000000F", WalQuestion.LastCommit, default),
        s_commands.FindInSegment(1, "00000002000000000000000F", WalQuestion.RestorePoints, default),
        s_commands.FindInSegment(1, "00000002000000000000000F", WalQuestion.CommitOf(1234), default),
        s_commands.FindInSegment(
            1, "00000002000000000000000F", WalQuestion.Commits, default, "000000030000000000000010"),
        s_commands.FindInSegment(
            1,
            "00000002000000000000000F",
            WalQuestion.Commits,
            default,
            ["000000030000000000000010", "000000030000000000000012"]),
        s_commands.ReadConfiguration("/etc/pgbackrest/own.conf"),
        s_commands.DescribeConfiguration("/etc/pgbackrest/own.conf"),
        s_commands.ListIncluded(),
    }.ToDictionary(command => command.Question!, StringComparer.Ordinal);

    public void Dispose() => _programs.Dispose();

    [Theory]
    [MemberData(nameof(Questions))]
    public void A_query_runs_the_command_that_others_send_and_nothing_of_the_environment_reaches_it(string question)
    {
        var command = Asked[question];

        var answer = _programs.Run(
            ["env", "PGBACKREST_CONFIG=/tmp/own", "HOME=/tmp/own", "/bin/sh", _program, question]);

        Assert.Equal((0, ""), (answer.Code, answer.Error));
        Assert.Equal(
            string.Concat(
                [
                    .. new[] { command.Program }.Concat(command.Arguments).Select(argument => argument + "\n"),
                    "variable \nvariable \n",
                ]),
            answer.Output);
    }

    [Theory]
    [InlineData("")]
    [InlineData("info")]
    [InlineData("info/zabbix-2")]
    [InlineData("info/zabbix-1/0")]
    [InlineData("info/zabbix-1/1/")]
    [InlineData("info/zabbix-1/1/20261122-010203F;id")]
    [InlineData("info/zabbix-1/1 --config=/tmp/own")]
    [InlineData("info/zabbix-1\n")]
    [InlineData("wal/zabbix-1/1/00000002000000000000000F/lasting")]
    [InlineData("configuration/etc/shadow")]
    [InlineData("configuration/etc/pgbackrest/../shadow")]
    [InlineData("*")]
    [InlineData("info/zabbix-1", "1")]
    [InlineData("info/zabbix-1", "")]
    public void Whatever_else_it_is_asked_it_runs_nothing(params string[] arguments)
    {
        var refused = _programs.Run(["/bin/sh", _program, .. arguments]);

        Assert.Equal((127, ""), (refused.Code, refused.Output));
        Assert.Contains("New-DrSudoRule", refused.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void Each_rule_has_one_argument_that_no_blank_and_no_length_can_slip_into()
    {
        var questions = PgBackRestQuestions.Of(s_commands, ["/etc/pgbackrest/own.conf"]).ToList();

        Assert.NotEmpty(questions);
        Assert.All(questions, question => Assert.Matches(@"^[A-Za-z0-9._/\[\]-]+$", question.Pattern));
    }
}
