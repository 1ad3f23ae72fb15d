using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>What the simulated PostgreSQL servers answer on a connection.</summary>
internal sealed class SimulatedPostgresClient(SimulatedDeployment world)
    : PostgresClient(new PostgresSettings { Version = 17 })
{
    public override Task<PostgresStatus> GetStatusAsync(INode node, CancellationToken cancellation) =>
        AskAsync(node, () => new PostgresStatus(
            world.Broken == Breakage.PrimaryNotLookedAt ? node.Name != "pg-a" : !IsPrimary(node),
            TimelineOf(node),
            new PgLsn(0x3000000),
            "7"));

    public override Task<PgWalReceiver?> GetReceiverAsync(INode node, CancellationToken cancellation)
    {
        lock (world.Life.Gate)
        {
            world.Life.Point();
            return Task.FromResult(
                !Runs(node) || IsPrimary(node)
                    ? null
                    : new PgWalReceiver { Status = "streaming", Timeline = TimelineOf(node) });
        }
    }

    public override Task<IReadOnlyList<PgWaitingWal>> GetWaitingWalAsync(INode node, CancellationToken cancellation) =>
        AskAsync<IReadOnlyList<PgWaitingWal>>(node, () => []);

    internal override Task<T> ReadInDatabaseAsync<T>(
        INode node, Func<PostgresSession, Task<T>> read, CancellationToken cancellation) =>
        AskAsync(node, () => (T)Read(typeof(T), node));

    internal override Task<T> ReadInAsync<T>(
        INode node,
        string? database,
        Func<PostgresSession, CancellationToken, Task<T>> read,
        CancellationToken cancellation) =>
        typeof(T) == typeof(Version)
            ? AskAsync(node, () => (T)(object)new Version(7, 0))
            : base.ReadInAsync(node, database, read, cancellation);

    private object Read(Type answer, INode node) => answer switch
    {
        _ when answer == typeof(IReadOnlyList<ZabbixHaNode>) => world.Zabbix.ReadHaNodes(node.Name),
        _ when answer == typeof(DatabaseSoftware) => new DatabaseSoftware([], ""),
        _ => throw new UnknownToSimulationException($"the query for {answer}"),
    };

    private Task<T> AskAsync<T>(INode node, Func<T> answer)
    {
        lock (world.Life.Gate)
        {
            world.Life.Point();
            return Runs(node)
                ? Task.FromResult(answer())
                : Task.FromException<T>(
                    world.Node(node.Name) is { IsOff: true } off
                        ? off.Silence
                        : PostgresErrors.PostgresNotRunning(node, "/var/run/postgresql", new IOException()));
        }
    }

    private bool Runs(INode node) => world.Patroni.Serves(world.Node(node.Name), SimulatedPostgres.Directory);

    private bool IsPrimary(INode node) => world.Patroni.Primaries.Contains(node.Name);

    private int TimelineOf(INode node) => SimulatedPostgres.In(world.Node(node.Name))?.Timeline ?? 0;
}
