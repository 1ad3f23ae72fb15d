namespace ZabbixDR.Lab.Tests;

/// <summary>The examples of the package run as they are, in a real PowerShell, and leave a readable log.</summary>
[Collection(LabTestGroup.Name)]
[Trait("Category", "Extended")]
public sealed class ExampleScriptTests(LabFixture fixture, ITestOutputHelper output) : IAsyncLifetime
{
    private static readonly string s_module = Path.GetDirectoryName(ModuleSession.Manifest)!;
    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-examples-").FullName;

    private TwoSiteLab Lab => fixture.Lab;

    public async ValueTask InitializeAsync() => await Lab.WaitHealthyAsync();

    public ValueTask DisposeAsync()
    {
        Directory.Delete(_folder, recursive: true);
        return ValueTask.CompletedTask;
    }

    [PowerShellFact]
    public async Task The_nightly_script_takes_and_verifies_all_backups_and_ends_with_the_verdict()
    {
        var (before, report) = (NewestSet(), Path.Combine(_folder, "report.html"));

        // The lab's topology wants scheduled jobs, and has none.
        var log = await RunAsync(10, "nightly.ps1", "-Report", report);

        Assert.NotEqual(before, NewestSet());
        Assert.Matches($@"no fault affects\s+{NewestSet()}", log);
        Assert.Matches(@"(?s)Passed +: True.*\nValid .*\n\(here\) +Complete .*From \(UTC\).*Verdict : NOT READY", log);
        Assert.True(File.Exists(report));
    }

    [PowerShellFact]
    public async Task The_script_for_deleted_data_brings_back_a_table()
    {
        var leader = await Lab.LeaderAsync();
        await Lab.QueryAsync(leader, "zabbix", "CREATE TABLE public.example AS SELECT generate_series(1, 7) AS n");
        fixture.Session.Run("Invoke-PgBackRestBackup Incr -Confirm:$false").Require();
        var after = $"{DateTimeOffset.UtcNow:O}";
        await Lab.QueryAsync(leader, "zabbix", "DROP TABLE public.example");

        var log = await RunAsync(0, "deleted-data.ps1", "-Table", "example", "-After", after, "-Confirm:$false");

        var rows = await Lab.QueryAsync(leader, "zabbix", "SELECT count(*) FROM public.example");
        await Lab.QueryAsync(leader, "zabbix", "DROP TABLE public.example");
        Assert.Equal("7", rows);
        Assert.Matches(@"(?s)Reachable +: True.*Rows +: 7", log);
    }

    [PowerShellFact]
    public async Task The_script_for_deleted_data_brings_back_a_host()
    {
        var frontend = new FrontendApi(Lab);
        await frontend.StartAsync();
        try
        {
            var hosts = await frontend.CreateHostsAsync("example01");
            fixture.Session.Run("Invoke-PgBackRestBackup Incr -Confirm:$false").Require();
            var after = $"{DateTimeOffset.UtcNow:O}";
            await frontend.DeleteAsync("host", hosts);

            await RunAsync(0, "deleted-data.ps1", "-Name", "example01", "-After", after, "-Confirm:$false");

            var found = await frontend.AskAsync("host.get", """{"filter":{"host":"example01"}}""");
            Assert.Equal(hosts[0], $"{Assert.Single(found.EnumerateArray()).GetProperty("hostid")}");
            await frontend.DeleteAsync("host", hosts);
        }
        finally
        {
            await frontend.StopAsync();
        }
    }

    [PowerShellFact]
    public async Task The_script_for_a_lost_site_fails_over_and_takes_new_backups()
    {
        var before = NewestSet();
        try
        {
            await Lab.KillAsync("B");

            var log = await RunAsync(0, "site-loss.ps1", "-To", "A", "-Fenced", "B", "-Confirm:$false");

            Assert.Equal("f", await Lab.QueryAsync("pg-siteA", "zabbix", "SELECT pg_is_in_recovery()"));
            Assert.Matches(@"(?s)Succeeded.*pg-siteA +A +Leader.*Reachable +: True.*\nValid .*Next +: ", log);
            Assert.DoesNotMatch($@"Set +: {before}\n", log);
        }
        finally
        {
            await Lab.ResetAsync();
        }
    }

    [PowerShellFact]
    public async Task The_runbook_in_README_brings_back_a_deleted_host_and_then_the_database()
    {
        var readme = await File.ReadAllTextAsync(Repository.In("README.md"));
        var block = readme.Split("```powershell\nConnect-DrDeployment ./zabbixdr.yaml\n")[1].Split("```")[0];
        var paragraphs = block.Trim().Split("\n\n");
        var frontend = new FrontendApi(Lab);
        try
        {
            await frontend.StartAsync();
            var hosts = await frontend.CreateHostsAsync("web01");
            await TypeAsync(paragraphs[0]);
            await frontend.DeleteAsync("host", hosts);

            await TypeAsync(paragraphs[1]);

            const string Query = "SELECT hostid FROM hosts WHERE host = 'web01'";
            Assert.Equal(hosts[0], await Lab.QueryAsync(await Lab.LeaderAsync(), "zabbix", Query));

            const string Users = "SELECT count(*) FROM users";
            var users = await Lab.QueryAsync(await Lab.LeaderAsync(), "zabbix", $"{Users}; TRUNCATE users CASCADE");

            var log = await TypeAsync(paragraphs[2]);

            Assert.DoesNotMatch("WARNING: (not examined|users|all sessions|Zabbix's housekeeper|ids)", log);
            Assert.Equal(1, (await frontend.AskAsync("host.get", """{"limit":1}""")).GetArrayLength());
            Assert.Equal(users, await Lab.QueryAsync(await Lab.LeaderAsync(), "zabbix", Users));
        }
        finally
        {
            await Lab.ResetAsync();
        }
    }

    private string NewestSet() =>
        fixture.Session.Run("Get-PgBackRestBackup -Latest").Require().As<PgBackRestBackup>().Single().Label;

    private async Task<string> TypeAsync(string commands)
    {
        var script = Path.Combine(_folder, "typed.ps1");
        await File.WriteAllTextAsync(
            script,
            $"""
            param($Topology)
            $ErrorActionPreference = 'Stop'
            $global:PSDefaultParameterValues['*:Confirm'] = $false
            Connect-DrDeployment $Topology
            {commands}
            """);
        return await RunAsync(0, script);
    }

    private async Task<string> RunAsync(int exitCode, string script, params string[] arguments)
    {
        var file = Path.Combine(s_module, "manual", "examples", script);
        var command = new ExternalCommand(
        [
            PowerShellFactAttribute.Program!.FullName, "-NoProfile", "-NonInteractive", "-File", file,
            "-Topology", Lab.TopologyFile, .. arguments,
        ])
        {
            Limit = TimeSpan.FromMinutes(10),
            Variables = new Dictionary<string, string>
            {
                ["PSModulePath"] = Path.GetDirectoryName(s_module)!,
                ["XDG_STATE_HOME"] = _folder,
                ["NO_COLOR"] = "1",
            },
        };
        var outcome = await command.RunAsync();
        Assert.True(outcome.ExitCode == exitCode, $"Exit code {outcome.ExitCode}:\n{outcome.Output}{outcome.Error}");
        output.WriteLine(outcome.Output + outcome.Error);
        return outcome.Output;
    }
}
