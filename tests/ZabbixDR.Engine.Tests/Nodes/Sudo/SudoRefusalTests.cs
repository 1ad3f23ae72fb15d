using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Processes;

namespace ZabbixDR.Engine.Tests.Nodes.Sudo;

/// <summary>
/// What sudo says in the place of a command is no answer of that command, whose exit code 1 may be one.
/// </summary>
public sealed class SudoRefusalTests
{
    private static readonly ObservingCommand s_test = new("test", "-e", "/etc/x")
    {
        User = "root",
        AcceptedExitCodes = [0, 1],
    };

    // sudo 1.9.13p3 with LC_ALL=C; the fifth is from its source (plugins/sudoers/logging.c).
    [Theory]
    [InlineData("sudo: a password is required\n", "BecomeRefused")]
    [InlineData("sudo: sorry, you must have a tty to run sudo\n", "SudoNeedsTerminal")]
    [InlineData(
        "sudo: unable to resolve host pg-a: Name or service not known\nsudo: a password is required\n",
        "BecomeRefused")]
    [InlineData(
        "Sorry, user zabbixdr is not allowed to execute '/usr/bin/test -e /etc/x' as root on pg-a.\n", "BecomeRefused")]
    [InlineData("zabbixdr is not in the sudoers file.\n", "BecomeRefused")]
    [InlineData("sudo: test: command not found\n", "ProgramMissing")]
    public void A_refusal_is_reported_as_one(string error, string id)
    {
        var end = new ProcessEnd(1, null);

        Assert.True(NodeErrors.IsSudoRefusal(s_test, end, error));
        Assert.Equal(id, NodeErrors.From("pg-a", s_test, end, error, "zabbixdr").Id);
    }

    [Theory]
    [InlineData("")]
    [InlineData("sudo: unable to resolve host pg-a: Name or service not known\n")]
    [InlineData("sudo: unable to resolve host pg-a: Name or service not known\ntest: extra argument\n")]
    public void A_commands_own_end_is_its_answer(string error) =>
        Assert.False(NodeErrors.IsSudoRefusal(s_test, new ProcessEnd(1, null), error));

    [Fact]
    public void A_sudo_that_wants_a_terminal_is_reported_with_the_line_that_changes_it() =>
        Assert.Contains(
            "\"Defaults:zabbixdr !requiretty\"",
            NodeErrors.From(
                "pg-a",
                s_test,
                new ProcessEnd(1, null),
                "sudo: sorry, you must have a tty to run sudo",
                "zabbixdr").Message,
            StringComparison.Ordinal);
}
