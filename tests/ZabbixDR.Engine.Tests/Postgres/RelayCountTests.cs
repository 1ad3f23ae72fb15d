using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Tests.Observation;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Tests.Postgres;

public sealed class RelayCountTests
{
    [Fact]
    public async Task The_checks_of_one_run_open_one_relay_for_each_database_of_a_server()
    {
        var (postgres, node) = (new PostgresClient(new SampleDeployment().Topology.Postgres!), new StoppedServer());
        await using var shared = new SharedReads();

        var reads = shared.Start(() => new Task[]
        {
            ServerFacts.ReadAsync(postgres, node, "zabbix", default),
            WalSinceStart.ReadAsync(postgres, node, default),
            postgres.GetArchiverAsync(node, default),
            DatabaseSoftware.ReadAsync(postgres, node, default),
            ZabbixVersion.ReadAsync(postgres, node, default),
        });

        foreach (var read in reads)
        {
            Assert.Equal(PostgresErrors.NotRunningId, (await Assert.ThrowsAsync<DrException>(() => read)).Id);
        }

        Assert.Equal(2, node.Relays);
    }

    private sealed class StoppedServer : INode
    {
        private int _relays;

        public int Relays => _relays;

        public DrTopologyNode Definition { get; } = new("a", "A", "local", null, [NodeRole.Postgres]);

        public Task<Stream> ConverseAsync(ObservingCommand command, CancellationToken cancellation)
        {
            Interlocked.Increment(ref _relays);
            return Task.FromResult<Stream>(new MemoryStream("Connection refused\n"u8.ToArray()));
        }

        public Task<CommandResult> RunAsync(ObservingCommand command, CancellationToken cancellation) =>
            throw new NotSupportedException();

        public Task<CommandResult> RunAsync(
            ObservingCommand command, Action<string> onLine, CancellationToken cancellation) =>
            throw new NotSupportedException();

        public Task<CommandResult> RunAsync(
            ObservingCommand command, Stream destination, CancellationToken cancellation) =>
            throw new NotSupportedException();
    }
}
