namespace ZabbixDR.Lab.Tests;

/// <summary>
/// A database host and a Zabbix host join etcd for this test. That is far quicker than a lab of the generation
/// colocated, on which the extended suite runs every recovery.
/// </summary>
[Collection(LabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "plain")]
public sealed class SeveralRolesTests(LabFixture fixture) : IAsyncLifetime
{
    private static readonly (string Host, string Member)[] s_added = [("pg-siteB", "etcd-4"), ("zbx-siteA", "etcd-5")];

    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-roles-").FullName;

    private TwoSiteLab Lab => fixture.Lab;

    public async ValueTask InitializeAsync()
    {
        await Lab.WaitHealthyAsync();
        foreach (var (host, member) in s_added)
        {
            await Lab.AddEtcdMemberAsync(host, member);
        }
    }

    public async ValueTask DisposeAsync()
    {
        Directory.Delete(_folder, recursive: true);
        foreach (var (host, _) in s_added)
        {
            await Lab.RemoveEtcdMemberAsync(host);
        }

        await Lab.WaitHealthyAsync();
    }

    [Fact]
    public async Task A_host_with_several_roles_is_one_node_and_is_checked_and_backed_up()
    {
        var (file, keys) = (Path.Combine(_folder, "zabbixdr.yaml"), Lab.OperatorFolder);
        var found = Assert.Single(fixture.Session.Run(
            $"New-DrTopology {file} -FromNode {Lab.Plan.FirstServer.Address} -User zabbixdr "
                + $"-IdentityFile {keys}/id_ed25519 -KnownHostsFile {keys}/known_hosts -SecretDirectory {_folder}")
            .Require().As<DrTopology>());
        File.Copy(Path.Combine(keys, "etcd-root-password"), found.Etcd!.Password!.Name);
        File.Copy(Path.Combine(keys, "pgbackrest-cipher-pass"), found.PgBackRest!.CipherPass!.Name);
        Assert.Equal(
            ["pg-siteB: Postgres, Etcd", "etcd-5: Etcd, ZabbixServer"],
            from node in found.Nodes where node.Roles.Count > 1 select $"{node.Name}: {string.Join(", ", node.Roles)}");

        using var session = ModuleSession.Open(file);
        var checks = session.Run("Test-DrNode pg-siteB, etcd-5; Test-DrTopology").Require().As<DrCheck>();
        Assert.Equal(2, checks.Count(check => check is { Id: "node.programs", Status: CheckStatus.Pass }));
        Assert.Equal(5, checks.Count(check => check is { Id: "etcd.members", Status: CheckStatus.Pass }));
        Assert.All(checks, one => Assert.True(one.Status is not (CheckStatus.Fail or CheckStatus.Error), $"{one}"));

        var scenario = Assert.Single(session.Run("Get-DrScenario -Timeout 30s").Require().As<DrScenario>());
        Assert.True(scenario.IsHealthy, scenario.Title);

        var archive = session.Run("(Backup-DrConfiguration).Path").Require().Output[0];
        const string List =
            "tail -n +2 $0 | openssl enc -d -aes-256-cbc -pbkdf2 -iter 10000 -md sha256 -pass file:$1 | tar -tz";
        var listed = await new ExternalCommand("sh", "-c", List, $"{archive}", found.Configuration!.Key!.Name)
            .RunCheckedAsync();
        Assert.Contains($"pg-siteB{Lab.HostPaths.EtcdFile}", listed.Output, StringComparison.Ordinal);
        Assert.Contains($"pg-siteB{Lab.HostPaths.PatroniFile}", listed.Output, StringComparison.Ordinal);

        session.Run("Save-EtcdSnapshot").Require();
        await ReadingLoad.RequireAsync(Lab, () => session.Run("Get-DrScenario").Require(), 190, 620);
        await ReadingLoad.RequireAsync(Lab, () => session.Run("Test-DrReadiness").Require(), 550, 2800);
    }
}
