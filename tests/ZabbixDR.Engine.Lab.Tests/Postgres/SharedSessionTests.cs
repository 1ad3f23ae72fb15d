using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Lab.Tests.Postgres;

/// <summary>The PostgreSQL session that the checks of one run share.</summary>
[Collection(EngineLabTestGroup.Name)]
public sealed class SharedSessionTests(EngineLabFixture fixture)
{
    private const string Server = "pg-siteB";

    [Fact]
    public async Task Queries_continue_after_the_shared_session_has_ended()
    {
        const string Terminate =
            "SELECT bool_and(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE application_name = 'zabbixdr'";
        var postgres = new PostgresClient(TopologyReader.Read(fixture.Lab.TopologyFile).Require().Postgres!);
        await using var shared = new SharedReads();
        var before = await ReadAsync();

        Assert.Equal("t", await fixture.Lab.QueryAsync(Server, "postgres", Terminate));

        var after = await Task.WhenAll(ReadAsync(), ReadAsync(), ReadAsync());
        Assert.All(after, status => Assert.Equal(before.SystemIdentifier, status.SystemIdentifier));

        Task<PostgresStatus> ReadAsync() =>
            shared.Start(() => postgres.GetStatusAsync(fixture.Nodes.Get(Server), CancellationToken.None));
    }
}
