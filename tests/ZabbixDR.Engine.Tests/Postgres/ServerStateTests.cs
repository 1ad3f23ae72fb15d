using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Postgres;

/// <summary>What a recovery may conclude from what a server says, and from what keeps it from being asked.</summary>
[Trait("Category", "Slow")]
public sealed class ServerStateTests
{
    private readonly SimulatedDeployment _world = new(0);

    private INode Node => _world.Session.Nodes.With(NodeRole.Postgres)[0];

    [Fact]
    public async Task A_server_that_cannot_be_reached_answers_no_query()
    {
        foreach (var failure in new[]
        {
            PostgresErrors.From(Node, "Asking", new TimeoutException()),
            PostgresErrors.From(Node, "Asking", new IOException("broken")),
        })
        {
            var state = await ServerState.ReadAsync(new Silent(failure), Node, CancellationToken.None);

            Assert.Same(failure, state.Unknown);
            Assert.Same(failure, Assert.Throws<DrException>(() => state.Status));
            Assert.Same(failure, Assert.Throws<DrException>(() => state.IsStopped));
            Assert.Same(failure, Assert.Throws<DrException>(() => state.IsWritable));
        }
    }

    [Fact]
    public async Task One_is_stopped_where_nothing_listens_and_no_process_works_on_its_data()
    {
        var silent = new Silent(PostgresErrors.PostgresNotRunning(Node, "/run/postgresql", new IOException()));

        Assert.True((await ServerState.ReadAsync(silent, Node, "/elsewhere", CancellationToken.None)).IsStopped);

        // The simulated server runs: the socket that was asked is not its own.
        var hidden = (await ServerState.ReadAsync(
            silent, Node, SimulatedPostgres.Directory, CancellationToken.None)).Unknown;
        Assert.Equal(("ServerHidden", Node.Name), (hidden?.Id, hidden?.Node));
    }

    [Fact]
    public async Task One_that_starts_between_the_two_questions_is_asked_again()
    {
        var starting = new Starting(_world.Session.Postgres);

        var state = await ServerState.ReadAsync(starting, Node, SimulatedPostgres.Directory, CancellationToken.None);

        Assert.Null(state.Unknown);
        Assert.NotNull(state.Status);
    }

    private sealed class Starting(PostgresClient started) : PostgresClient(new PostgresSettings { Version = 17 })
    {
        private int _questions;

        public override Task<PostgresStatus> GetStatusAsync(INode node, CancellationToken cancellation) =>
            _questions++ == 0
                ? Task.FromException<PostgresStatus>(
                    PostgresErrors.PostgresNotRunning(node, "/run/postgresql", new IOException()))
                : started.GetStatusAsync(node, cancellation);
    }

    private sealed class Silent(DrException failure) : PostgresClient(new PostgresSettings { Version = 17 })
    {
        public override Task<PostgresStatus> GetStatusAsync(INode node, CancellationToken cancellation) =>
            Task.FromException<PostgresStatus>(failure);
    }
}
