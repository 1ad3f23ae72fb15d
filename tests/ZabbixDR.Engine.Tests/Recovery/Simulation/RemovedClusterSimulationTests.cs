namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>A point-in-time recovery after patronictl remove has deleted the configuration in etcd.</summary>
[Trait("Category", "Slow")]
public sealed class RemovedClusterSimulationTests
{
    [Theory]
    [InlineData("pg-a", SimulatedPatroni.Configuration)]
    [InlineData("pg-b", SimulatedPatroni.Configuration)]
    [InlineData("pg-a", """{"pause":true,"synchronous_mode":true,"ttl":20}""")]
    public async Task The_copy_of_any_server_comes_back_into_etcd_without_a_pause(string server, string copy)
    {
        var world = new SimulatedDeployment(0);
        world.Etcd.Serving!.Keys.Remove(SimulatedPatroni.ConfigurationKey);
        world.Node(server).Files.Write($"{SimulatedPostgres.Directory}/patroni.dynamic.json", copy);

        var run = await new SimulatedRuns(world).LiveAsync(SimulatedPlans.Recovery(world, "one"), int.MaxValue);

        Assert.Empty(world.Violations);
        Assert.Equal(DrRunStatus.Succeeded, run?.Status);
        Assert.Equal(SimulatedPatroni.Configuration, world.Etcd.Serving.Keys[SimulatedPatroni.ConfigurationKey]);
    }
}
