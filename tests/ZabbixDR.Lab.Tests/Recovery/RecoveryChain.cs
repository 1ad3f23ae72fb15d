using System.Text.RegularExpressions;

namespace ZabbixDR.Lab.Tests;

/// <summary>
/// A deployment is adopted and goes through each disaster, with no reset and no step by hand between them. A writer
/// keeps its record outside of the cluster.
/// </summary>
public abstract partial class RecoveryChain(LabFixture fixture) : IAsyncLifetime
{
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(2);
    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-chain-").FullName;
    private readonly string? _stateHome = Environment.GetEnvironmentVariable("XDG_STATE_HOME");
    private readonly ModuleSession _session = ModuleSession.Open();

    // The rows that a recovery was asked to leave out, or that were never archived.
    private int[] _lost = [];

    protected TwoSiteLab Lab => fixture.Lab;

    private protected ConfirmedRows Rows { get; private set; } = null!;

    /// <summary>The limits of <see cref="RecoveryLoad"/>, by cmdlet.</summary>
    protected Dictionary<string, int> ProcessLimits { get; set; } = [];

    protected string TopologyFile => Path.Combine(_folder, "zabbixdr.yaml");

    /// <summary>The command that writes <see cref="TopologyFile"/> from the first server.</summary>
    protected string Discovery =>
        $"New-DrTopology {TopologyFile} -FromNode {Lab.Plan.ConnectAddress(Lab.Plan.FirstServer)} -User zabbixdr "
        + $"-IdentityFile {Lab.OperatorFolder}/id_ed25519 -KnownHostsFile {Lab.OperatorFolder}/known_hosts "
        + $"-SecretDirectory {_folder}";

    public async ValueTask InitializeAsync()
    {
        Environment.SetEnvironmentVariable("XDG_STATE_HOME", _folder);
        await Lab.WaitHealthyAsync();
        Rows = await ConfirmedRows.BeginAsync(Lab, TimeSpan.FromSeconds(0.5));
    }

    public async ValueTask DisposeAsync()
    {
        await (Rows?.DisposeAsync() ?? default);
        Environment.SetEnvironmentVariable("XDG_STATE_HOME", _stateHome);
        Directory.Delete(_folder, recursive: true);
        await Lab.ResetAsync();
        _session.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>Adopts a deployment that pgBackRest already backs up, step by step.</summary>
    /// <param name="addition">What the operator appends to the discovered topology file.</param>
    protected async Task<DrTopology> AdoptAsync(string addition = "")
    {
        var found = Discover();
        ChangeTopology(text => text + addition);
        RequireNoFailure("Test-DrTopology");
        Run("Enable-PgWalArchiving; Invoke-PgBackRestBackup Full; Save-EtcdSnapshot; Backup-DrConfiguration");
        RequireNoFailure("Test-DrReadiness");
        Run("Invoke-PgRestoreDrill");
        Assert.Equal(CheckStatus.Pass, Assert.Single(Run("Test-DrReadiness recovery.drill").As<DrCheck>()).Status);
        await RequireServiceAsync();
        return found;
    }

    /// <summary>Runs Initialize-DrDeployment until the deployment is ready, and then removes its schedule.</summary>
    protected async Task ProtectAsync(string arguments, bool isFirst = false)
    {
        // These jobs would be installed on the machine that runs the tests.
        const string Jobs = "(?m)^  (etcd-snapshot|configuration|restore-drill|readiness): \".*";
        ChangeTopology(text => Regex.Replace(text, Jobs, "  $1: never"));
        var comments = File.ReadLines(TopologyFile).Where(line => line.Contains('#')).ToList();
        var promised = isFirst ? ReadSetupFindings() : [];

        var summary = Assert.Single(Run($"Initialize-DrDeployment {arguments}").As<DrReadinessSummary>());

        Assert.Empty(summary.Findings.Select(one => (one.Id, one.Status)).Intersect(promised));
        Assert.Null(summary.SetupAdvice);
        Assert.True(summary.IsReady, string.Join('\n', summary.Findings.Select(one => $"{one.Id}: {one.Finding}")));
        Assert.Equal(comments, File.ReadLines(TopologyFile).Where(line => line.Contains('#')));
        Assert.All(Run("Get-DrConfigurationBackup").As<DrConfigurationBackup>(), one => Assert.True(one.IsEncrypted));
        Assert.Contains("already set up", Preview($"Initialize-DrDeployment {arguments}"), StringComparison.Ordinal);

        // A job that starts during a later disaster would make the test depend on the time of day.
        Run("Uninstall-DrSchedule");
        await RequireServiceAsync();
    }

    // Without backups, nothing but what Initialize-DrDeployment resolves may fail.
    private List<(string, CheckStatus)> ReadSetupFindings()
    {
        var summary = Assert.Single(Run("Test-DrReadiness -Summary").As<DrReadinessSummary>());
        Assert.StartsWith("Run Initialize-DrDeployment -Repository", summary.SetupAdvice, StringComparison.Ordinal);
        Assert.Empty(summary.Findings.Except(summary.SetupFindings).Where(one => one.Status != CheckStatus.Warn)
            .Select(one => $"{one}"));
        return [.. summary.SetupFindings.Select(one => (one.Id, one.Status))];
    }

    /// <summary>Writes the topology file, and supplies the secrets that it names.</summary>
    protected DrTopology Discover()
    {
        var found = Assert.Single(Run(Discovery).As<DrTopology>());
        Supply(found.Etcd?.Password, "etcd-root-password");
        Supply(found.Patroni?.RestPassword, "patroni-rest-password");
        Supply(found.PgBackRest!.CipherPass, "pgbackrest-cipher-pass");
        return found;

        void Supply(SecretReference? place, string secret)
        {
            // Discovery creates the passphrase of a new repository itself.
            if (place is not null && !File.Exists(place.Name))
            {
                File.Copy(Path.Combine(Lab.OperatorFolder, secret), place.Name);
            }
        }
    }

    protected async Task RecoverToPointInTimeAsync(Func<Task>? afterTarget = null)
    {
        var (kept, lostEarlier) = (Rows.Count, _lost.Length);
        var target = DateTimeOffset.UtcNow;
        await Wait.UntilAsync("rows after the target", s_patience, () => Rows.Count > kept + 2 ? null : "few", default);
        await (afterTarget?.Invoke() ?? Task.CompletedTask);
        var run = await RecoverAsync($"Restore-PgPointInTime '{target:O}'");
        var result = Assert.Single(run.As<PgPointInTimeRestore>());
        await RequireServiceAsync(lostAfter: kept);

        // The row after the kept ones may have been under way at the target.
        Assert.Contains(kept + 2, _lost);
        RequireNear("loss", result.Lost, Rows.Between(_lost[lostEarlier] - 1, _lost[^1]));
        RequireNear("outage", result.Outage, Rows.OutageAfter(_lost[^1]));
    }

    /// <summary>Loses site B, which has the primary, for good. Then fails over, rebuilds it and fails back.</summary>
    /// <param name="replicated">The last row that site A is known to have; null if it has every confirmed one.</param>
    /// <param name="rebuild">Replaces and restores the site; by default at its old addresses.</param>
    protected async Task LoseSiteBAsync(int? replicated = null, Func<Task>? rebuild = null)
    {
        RunReadiness();
        var before = Rows.Count;
        await Lab.KillAsync("B");
        var run = await RecoverAsync("Invoke-DrFailover -To A -Fenced B");
        var failover = Assert.Single(run.As<DrRun>());

        // Whether a step stalls, or a repository answers late, depends on the load of the machine.
        var warnings = run.Warnings.Where(text => !text.StartsWith("No progress", StringComparison.Ordinal)
            && !text.Contains(" repository", StringComparison.Ordinal)).ToList();
        Assert.True(warnings.Count <= 1, string.Join('\n', warnings));
        Assert.Contains(failover.ToDo, task => task.Contains("keep the fence", StringComparison.Ordinal));
        await RequireServiceAsync(site: "A", lostAfter: replicated);
        if (replicated is null)
        {
            var gaps = Enumerable.Range(before, Rows.Count - before).Select(Rows.OutageAfter);
            RequireNear("outage", failover.Outage, gaps.MaxBy(gap => gap.Most));
        }

        await (rebuild ?? RebuildInPlaceAsync)();
        await RequireServiceAsync(site: "A");

        await RecoverAsync("Invoke-DrSwitchback B");
        await RequireServiceAsync(site: "B");

        async Task RebuildInPlaceAsync()
        {
            await Lab.ReplaceAsync("B");
            await RecoverAsync("Restore-DrSite B");
        }
    }

    /// <summary>The topology lacks the standby, as if it had joined later. Then it is added.</summary>
    protected async Task RefuseWithoutStandbyInTopologyAsync()
    {
        var (whole, leader) = (await File.ReadAllTextAsync(TopologyFile), await Lab.LeaderAsync());
        var standby = Lab.Plan.WithRole(LabPlan.PostgresRole).First(host => host.Name != leader).Name;
        ChangeTopology(text => Regex.Replace(text, $@"\n  {standby}:.*(\n    .*)*", ""));
        Refuse("Restore-PgPointInTime -Latest", "TopologyDiffers", $"Patroni has the member {standby}");
        Assert.Contains(standby, Findings("topology.current"));
        Assert.Equal(leader, await Lab.LeaderAsync());
        ChangeTopology(_ => whole);
    }

    /// <summary>Moves the repository, and takes no new archive. The old repository keeps its backups.</summary>
    protected async Task MoveRepositoryAsync()
    {
        const string Moved = "/mnt/backup/moved";
        await Lab.ExecCheckedAsync(await Lab.LeaderAsync(), "install", "-d", "-o", "postgres", "-g", "postgres", Moved);
        ChangeTopology(text => text.Replace("/mnt/backup/pgbackrest", Moved));
        var said = Run("Install-PgBackRestConfiguration -Merge 6>&1").Output;
        Run("Initialize-PgBackRestStanza; Invoke-PgBackRestBackup Full");
        Assert.Single(said, line => $"{line}".Contains("Backup-DrConfiguration"));
        Assert.Contains(Moved, Findings("recovery.rebuild"));
    }

    /// <summary>A rebuild must be refused for an outdated archive. Types the commands of its advice.</summary>
    protected void FollowAdvice(string command, params string[] named)
    {
        var lines = Refuse(command, "ConfigurationArchiveDiffers", named).Split("\n  ");
        foreach (var advised in lines.Where(line => line.Contains(" -Node '")))
        {
            Run(advised);
        }
    }

    protected string Refuse(string command, string id, params string[] named)
    {
        var error = _session.Run($"$ConfirmPreference = 'None'; {command}").SingleError;
        var message = error.Exception.Message;
        Assert.True(error.FullyQualifiedErrorId.Split(',')[0] == id && named.All(message.Contains), message);
        return message;
    }

    /// <summary>What a command shows with -WhatIf, with one space for each line break or indentation.</summary>
    protected string Preview(string command)
    {
        var earlier = _session.Shown.Count;
        Run($"{command} -WhatIf");
        return Regex.Replace(string.Join(' ', _session.Shown.Skip(earlier)), @"\s+", " ");
    }

    protected string Findings(string id) => string.Join(
        '\n',
        Run($"Test-DrReadiness {id}").As<DrCheck>().Where(check => check.Status is CheckStatus.Warn or CheckStatus.Fail)
            .Select(check => check.Finding));

    /// <summary>Waits for a scenario with these words in its title.</summary>
    protected async Task<DrScenario> ScenarioAsync(string title)
    {
        DrScenario found = null!;
        await Wait.UntilAsync($"the scenario '{title}'", s_patience, Look, default);
        return found;

        string? Look() => (found = Run("Get-DrScenario").As<DrScenario>()[0]).Title.Contains(title)
            ? null
            : $"{found.Title}; {found.Cause}; {found.Next}";
    }

    protected void ChangeTopology(Func<string, string> change)
    {
        File.WriteAllText(TopologyFile, change(File.ReadAllText(TopologyFile)));
        Run($"Connect-DrDeployment {TopologyFile}");
    }

    /// <param name="prepare">Works on the new hosts. It gets the rebuild's command, and returns the last one.</param>
    /// <param name="replace">Replaces all hosts; by default at their old addresses.</param>
    protected async Task LoseEverythingAsync(Func<string, Task<string>>? prepare = null, Func<Task>? replace = null)
    {
        RunReadiness();
        var archived = Rows.Count;
        await ArchiveAsync(await Lab.LeaderAsync());
        await Task.WhenAll(Lab.Plan.Sites.Select(site => Lab.KillAsync(site)));
        var status = Assert.Single(Run("Get-DrStatus").As<DrStatus>());
        Assert.Null(status.Primary);
        Assert.True(status.IsRestoreUnknown);
        await (replace ?? ReplaceInPlaceAsync)();

        var first = Lab.Plan.FirstServer.Name;
        var command = $"Restore-DrCluster {first}";
        await RecoverAsync(prepare is null ? command : await prepare(command));
        await RequireServiceAsync(lostAfter: archived);
        Assert.Equal(first, await Lab.LeaderAsync());
        await Lab.WaitHealthyAsync();

        async Task ReplaceInPlaceAsync()
        {
            foreach (var site in Lab.Plan.Sites)
            {
                await Lab.ReplaceAsync(site);
            }
        }
    }

    // A user's hourly job has run before any disaster, so each recovery must work with what the checks leave behind.
    protected void RunReadiness() => RequireNoFailure("Test-DrReadiness | Where-Object Id -eq zabbix.database-path");

    /// <summary>Turns on the copies in the repository.</summary>
    protected void KeepCopiesInRepository()
    {
        ChangeTopology(RepositoryOnly.TurnOn);
        Run("Save-EtcdSnapshot; Backup-DrConfiguration");
        Assert.Equal(CheckStatus.Pass, Assert.Single(Run("Test-DrReadiness repository.copies").As<DrCheck>()).Status);
    }

    /// <summary>Deletes the topology, its secrets, the archives and the journals, and brings them back.</summary>
    protected void LoseManagementHost(string repository)
    {
        var key = Assert.Single(Run($"Get-DrTopology {TopologyFile}").As<DrTopology>()).Configuration!.Key!.Name;
        RepositoryOnly.Keep(key);
        Directory.Delete(_folder, recursive: true);
        var host = Assert.Single(Run(RepositoryOnly.Command(Lab, _folder, repository)).As<DrManagementHost>());
        Assert.Equal(TopologyFile, host.Path);
        Run($"Connect-DrDeployment {TopologyFile}");
    }

    protected void RequireNoFailure(string command)
    {
        var checks = Run(command).As<DrCheck>();
        Assert.NotEmpty(checks);

        // Assert.Empty cuts each finding after 50 characters.
        var failures =
            checks.Where(check => check is { Status: CheckStatus.Fail or CheckStatus.Error, IsAccepted: false })
            .Select(check => $"{check.Status} {check.Id} {check.Node}: {check.Finding}").ToList();
        Assert.True(failures.Count == 0, string.Join('\n', failures.Prepend($"{command}:")));
    }

    /// <summary>The writer goes on, Zabbix stores new values, and no row is missing without a reason.</summary>
    /// <param name="site">The site that must have the primary.</param>
    /// <param name="lostAfter">The last row that must be kept by a recovery that may lose later ones.</param>
    protected async Task RequireServiceAsync(string? site = null, int? lostAfter = null)
    {
        var since = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        Assert.True(await Rows.GrowsAsync(s_patience), "no row is written");
        var leader = await Lab.LeaderAsync();
        Assert.True(site is null || Lab.Plan.Host(leader).Site == site, $"{leader} is not at site {site}");
        await UntilAsync("a value of Zabbix", leader, $"SELECT count(*) > 0 FROM history WHERE clock >= {since}");

        var missing = await Rows.MissingAsync();
        var gap = missing.Except(_lost).ToArray();
        if (gap.Length > 0)
        {
            Assert.True(gap[0] > lostAfter, $"rows {gap[0]} to {gap[^1]} are lost");
            Assert.Equal(Enumerable.Range(gap[0], gap.Length), gap);
        }

        Assert.Empty(_lost.Except(missing));
        _lost = missing;
    }

    private static void RequireNear(string figure, TimeSpan? reported, (TimeSpan Least, TimeSpan Most) logged)
    {
        var tolerance = TimeSpan.FromSeconds(3);
        Assert.True(
            reported >= logged.Least - tolerance && reported <= logged.Most + tolerance,
            $"the result gives the {figure} as {reported}, and the writer's log as {logged.Least} to {logged.Most}");
    }

    private async Task ArchiveAsync(string primary)
    {
        var segment = await Lab.QueryAsync(primary, "zabbix", "SELECT pg_walfile_name(pg_switch_wal())");
        await UntilAsync("the archive", primary, $"SELECT last_archived_wal >= '{segment}' FROM pg_stat_archiver");
    }

    private Task UntilAsync(string what, string server, string query) => Wait.UntilAsync(
        what,
        s_patience,
        async stop => await Lab.QueryAsync(server, "zabbix", query, stop) == "t" ? null : "not yet",
        default);

    private protected async Task<ScriptRun> RecoverAsync(string command) =>
        ProcessLimits.TryGetValue(command.Split(' ')[0], out var limit)
            ? await RecoveryLoad.RequireAsync(Lab, limit, () => Run(command))
            : Run(command);

    private protected ScriptRun Run(string command) =>
        _session.Run($"$ConfirmPreference = 'None'; {command}").Require();
}
