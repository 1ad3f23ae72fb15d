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
    public async Task Queries_in_a_row_share_a_session_until_it_ends_or_is_closed()
    {
        var postgres = new PostgresClient(TopologyReader.Read(fixture.Lab.TopologyFile).Require().Postgres!);
        var first = await BackendAsync();
        Assert.Equal(first, await BackendAsync());

        await fixture.Lab.QueryAsync(Server, "postgres", $"SELECT pg_terminate_backend({first})");
        var second = await BackendAsync();
        await postgres.CloseIdleAsync();
        var third = await BackendAsync();
        await postgres.CloseIdleAsync();

        Assert.Distinct([first, second, third]);

        Task<int> BackendAsync() => postgres.ReadOneAsync(
            fixture.Nodes.Get(Server), "Asking", "SELECT pg_backend_pid()", row => row.GetInt32(0), default);
    }

    [Fact]
    public async Task Queries_continue_after_the_shared_session_has_ended()
    {
        const string Terminate =
            "SELECT bool_or(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE application_name = 'zabbixdr'";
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
