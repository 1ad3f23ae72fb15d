using System.Diagnostics;

namespace ZabbixDR.Lab.Tests;

/// <summary>An operator at a prompt and a writer outside of the cluster, on a lab whose storage is broken.</summary>
public abstract class StorageGround(LabFixture fixture, ITestOutputHelper output) : IAsyncLifetime
{
    private protected static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    // The output of a command that never ends is lost. Its warnings say what it waited for, so they are copied at once.
    private const string ShowWarnings = "ForEach-Object { "
        + "if ($_ -is [Management.Automation.WarningRecord]) { [Console]::Error.WriteLine($_.Message) }; $_ }";

    private OperatorShell? _shell;

    private protected static string[] Servers => ["pg-siteA", "pg-siteB"];

    private protected LabFixture Fixture => fixture;

    private protected TwoSiteLab Lab => fixture.Lab;

    public async ValueTask InitializeAsync()
    {
        await Lab.WaitHealthyAsync();
        if (await Lab.LeaderAsync() != "pg-siteA") await Lab.ResetAsync();
    }

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        if (_shell is not null) await _shell.DisposeAsync();
        await Lab.ResetAsync();
    }

    private protected async Task ConnectAsync(string topology)
    {
        _shell ??= await OperatorShell.OpenAsync(Lab, ModuleSession.Manifest, topology, default);
        if (Lab.FileServer.IsRunning) _shell.Limit = TimeSpan.FromMinutes(30);
        await TypeAsync($"$global:WarningPreference = 'Continue'; $null = Connect-DrDeployment '{topology}' 3>$null");
    }

    /// <returns>What the command printed, with its warnings.</returns>
    private protected async Task<string> TypeAsync(string command) => (await TryAsync(command)).OrThrow().Output.Trim();

    private protected async Task<CommandOutcome> TryAsync(string command)
    {
        var clock = Stopwatch.StartNew();
        var outcome = await _shell!.TypeAsync($". {{ {command} }} 3>&1 | {ShowWarnings} | Out-String -Width 1000");
        output.WriteLine($"PS> {command} ({clock.Elapsed.TotalSeconds:0} s)\n{outcome.Output.Trim()}{outcome.Error}");
        return outcome;
    }

    private protected async Task ExpectAsync(string command, string printed) =>
        Assert.Contains(printed, await TypeAsync(command), StringComparison.Ordinal);

    private protected async Task ExpectErrorAsync(string command, string printed) =>
        Assert.Contains(printed, (await TryAsync(command)).Error, StringComparison.Ordinal);

    /// <summary>Requires that no result of a Test- command is Fail or Error.</summary>
    private protected async Task ExpectNoFailureAsync(string command) => Assert.Empty(
        await TypeAsync($"{command} 3>$null | Where-Object Status -in Fail, Error | Format-List Id, Node, Finding"));

    private protected Task OnServersAsync(string script) =>
        Task.WhenAll(Servers.Select(host => Lab.ExecCheckedAsync(host, "sh", "-ec", script)));

    /// <summary>Waits until Get-DrScenario advises a command, and returns the scenario's title.</summary>
    private protected async Task<string> AdviceAsync(string next)
    {
        var title = "";
        await Wait.UntilAsync($"the advice {next}", Patience, AskAsync, default);
        return title;

        async Task<string?> AskAsync(CancellationToken stop)
        {
            title = await TypeAsync("Get-DrScenario | ForEach-Object { \"$($_.Title): $($_.Next)\" }");
            return title.Contains(next, StringComparison.Ordinal) ? null : title;
        }
    }

    /// <summary>Loses site A with the storage, and fails over as advised. No confirmed row may be lost.</summary>
    /// <returns>What the failover printed.</returns>
    private protected async Task<string> LoseSiteWithStorageAsync(
        Func<Task> loseStorage, string cause = "which does not answer")
    {
        await using var rows = await ConfirmedRows.BeginAsync(Lab, TimeSpan.FromSeconds(0.5));
        Assert.True(await rows.GrowsAsync(Patience));
        await loseStorage();
        await Lab.KillAsync("A");
        Assert.Contains("pg-siteB waits for repository 1", await AdviceAsync("waits for"), StringComparison.Ordinal);
        var (began, before) = (Stopwatch.StartNew(), rows.Count);
        var first = rows.GrowsAsync(Patience).ContinueWith(_ => began.Elapsed, TaskScheduler.Default);

        var said = await TypeAsync("Invoke-DrFailover -To B");

        output.WriteLine($"The first row came {(await first).TotalSeconds:0} s after the command.");
        Assert.Contains($"waits for repository 1, {cause}", said, StringComparison.Ordinal);
        Assert.Contains("has every confirmed commit", said, StringComparison.Ordinal);
        Assert.True(rows.Count > before, "no row is written");
        Assert.Equal((0, "pg-siteB"), (await rows.CountLostAsync(), await Lab.LeaderAsync()));
        return said;
    }

    /// <summary>A backup, a drill and a point-in-time recovery.</summary>
    private protected async Task BackUpAndRecoverAsync()
    {
        await TypeAsync("Invoke-PgBackRestBackup Full; Save-EtcdSnapshot; Backup-DrConfiguration");
        Assert.EndsWith("True", await TypeAsync("(Invoke-PgRestoreDrill).Passed"), StringComparison.Ordinal);
        await WitnessedRecovery.RunAsync(Lab, time => TypeAsync($"Restore-PgPointInTime '{time:O}'"));
    }

    /// <summary>Loses every host. Each row that was archived must be there after the rebuild.</summary>
    private protected async Task LoseEverythingAsync(Func<Task> rebuild)
    {
        await using var rows = await ConfirmedRows.BeginAsync(Lab, TimeSpan.FromSeconds(0.5));
        Assert.True(await rows.GrowsAsync(Patience));
        var (archived, primary) = (rows.Count, await Lab.LeaderAsync());
        var segment = await Lab.QueryAsync(primary, "zabbix", "SELECT pg_walfile_name(pg_switch_wal())");
        var query = $"SELECT last_archived_wal >= '{segment}' FROM pg_stat_archiver";
        await Wait.UntilAsync(
            "the archive",
            Patience,
            async stop => await Lab.QueryAsync(primary, "zabbix", query, stop) == "t" ? null : "not yet",
            default);
        await Task.WhenAll(Lab.Plan.Sites.Select(site => Lab.KillAsync(site)));
        foreach (var site in Lab.Plan.Sites) await Lab.ReplaceAsync(site);

        await rebuild();

        Assert.True(await rows.GrowsAsync(Patience), "no row is written");
        Assert.Equal(archived, await rows.CountAsync(1, archived));
    }
}
