namespace ZabbixDR.Lab.Tests;

/// <summary>CI begins with the demo itself, but does not read the verdict that it shows.</summary>
[Collection(LabTestGroup.Name)]
[Trait("Category", "Extended")]
[Trait(TestRun.GenerationTrait, "plain")]
public sealed class DemoTests(LabFixture fixture) : IAsyncLifetime
{
    // The versions of the lab's packages, its etcd's initial state, and the disk of the machine that runs it. And a
    // lab has nobody to alert.
    private static readonly string[] s_ofTheLab =
        ["etcd.versions", "etcd.upgrade", "etcd.bootstrap", "node.room", "monitoring.receiver"];

    private TwoSiteLab Lab => fixture.Lab;

    public async ValueTask InitializeAsync() => await Lab.EnsureResetAsync();

    public async ValueTask DisposeAsync() => await Lab.ResetAsync();

    [Fact]
    public async Task The_demo_brings_its_table_back_and_leaves_only_findings_that_the_lab_causes()
    {
        await new ExternalCommand([.. ThisProgram.Argv, "session", "--name", Lab.Plan.Name, "--examples"])
        {
            Limit = TimeSpan.FromMinutes(10),
            WorkingDirectory = Lab.OperatorFolder,
        }.RunCheckedAsync();

        using var session = ModuleSession.Open(Lab.TopologyFile);
        var findings = session.Run("(Test-DrReadiness | Where-Object Status -notin Pass, Skipped).Id").Require();
        Assert.Empty(findings.As<string>().Except(s_ofTheLab));
    }
}
