using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Shells;
using ZabbixDR.Engine.Postgres;

namespace ZabbixDR.Engine.Tests.Postgres;

public sealed class PsqlTests
{
    private static readonly PostgresSettings s_server = new() { Version = 17, Port = 5433, User = "dba" };

    [Fact]
    public void The_arguments_are_those_that_installed_jobs_and_stored_plans_have() => Assert.Equal(
        [
            "-XAtq", "-v", "ON_ERROR_STOP=1", "-h", "/var/run/postgresql", "-p", "5433",
            "-d", Psql.Connection(s_server, "postgres"), "-c", "CHECKPOINT", "-c", "SELECT 1",
        ],
        Psql.OnCluster(s_server, "CHECKPOINT", "SELECT 1").Arguments);

    [Fact]
    public void A_read_and_a_change_both_get_the_account_the_time_limit_and_the_script()
    {
        var psql = new Psql(s_server).WithScript("a test", "SELECT 'secret'", TimeSpan.FromHours(2));
        NodeCommand[] commands = [psql.ToObserving(), psql.ToChanging()];

        Assert.All(commands, command => Assert.Equal(
            ("dba", TimeSpan.FromHours(2), "SELECT 'secret'"),
            (command.User, command.TimeLimit, new StreamReader(command.Input!).ReadToEnd())));
        Assert.DoesNotContain("secret", $"{psql}", StringComparison.Ordinal);
    }

    [Fact]
    public void Only_a_read_uses_the_shared_shell()
    {
        var psql = new Psql(s_server).WithScript("a test", "SELECT 1");

        Assert.Equal((true, false), (ShellJob.Suits(psql.ToObserving()), ShellJob.Suits(psql.ToChanging())));
    }

    [Theory]
    [InlineData("/run/postgresql", "psql -p 5433 -c CHECKPOINT")]
    [InlineData("/pg/run", "psql -h /pg/run -p 5433 -c CHECKPOINT")]
    public void A_command_for_a_person_names_an_unusual_socket_directory(string socket, string text) => Assert.Equal(
        text, ShellQuoting.Quote(new Psql(s_server with { SocketDirectory = socket }, "CHECKPOINT").ByHand));
}
