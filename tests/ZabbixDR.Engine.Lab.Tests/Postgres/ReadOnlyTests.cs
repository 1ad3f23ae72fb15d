using ZabbixDR.Engine.Postgres;

namespace ZabbixDR.Engine.Lab.Tests.Postgres;

[Collection(EngineLabTestGroup.Name)]
public sealed class ReadOnlyTests(EngineLabFixture fixture)
{
    [Fact]
    public async Task The_server_refuses_the_write_of_each_kind_of_observing_call()
    {
        const string Write = "CREATE TEMP TABLE written ()";
        await using var nodes = fixture.NewNodes();
        var primary = EngineLabFixture.Changing(nodes, await fixture.Lab.LeaderAsync());
        var generation = fixture.Lab.Plan.Generation;
        var server = new PostgresSettings { Version = generation.PostgresVersion, Port = generation.PostgresPort };
        var write = Psql.OnCluster(server, Write);
        var calls = new[]
        {
            write.ToObserving(),
            Psql.StoredQuery(server.User, write.Arguments),
            AsOwner($"{Write};").ToObserving(),
        };

        foreach (var call in calls)
        {
            var refusal = await Assert.ThrowsAsync<DrException>(() => primary.RunAsync(call, default));
            Assert.Contains("read-only transaction", refusal.Message, StringComparison.Ordinal);
        }

        Assert.Equal(0, (await write.RunAsync(primary, default)).ExitCode);
        Assert.Equal("zabbix", await AsOwner("RETURN NEXT current_user;").ReadAsync(primary, default));

        Psql AsOwner(string body) => new Psql(server).WithScript("", OwnerCall.Script("zabbix", $"BEGIN {body} END"));
    }
}
