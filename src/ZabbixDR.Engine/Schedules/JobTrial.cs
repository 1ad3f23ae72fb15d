using ZabbixDR.Engine.Nodes.Local;
using ZabbixDR.Engine.Schedules.Windows;

namespace ZabbixDR.Engine.Schedules;

/// <summary>
/// Tries what the jobs of a host need, as they will find it: with their own PATH, and without the variables, the
/// ssh-agent and the open vault of this session. It changes nothing.
/// </summary>
/// <param name="jobs">The jobs to be installed there.</param>
internal sealed class JobTrial(DeploymentSession deployment, ScheduledHost host, IReadOnlyList<DrScheduledJob> jobs)
{
    private const string Obstacle = "obstacle: ";
    private readonly List<string> _warnings = [];

    /// <summary>The jobs whose timers are about to be set again.</summary>
    public IReadOnlyList<DrScheduledJob> Replaced { get; init; } = [];

    private DrTopology Topology => deployment.Topology;

    /// <summary>One sentence for each obstacle, with the jobs that it stops.</summary>
    public async Task<IReadOnlyList<string>> RunAsync(CancellationToken cancellation)
    {
        if (jobs.Count > 0)
        {
            await (host.IsManagement ? TryModuleAsync(cancellation) : TryPgBackRestAsync(cancellation))
                .ConfigureAwait(false);
        }

        return _warnings;
    }

    /// <summary>The secrets that jobs of the module read; no job stands for all of them.</summary>
    internal static IEnumerable<(string Key, SecretReference? Place, DrScheduledJob[] Jobs)> SecretsOf(
        DrTopology topology)
    {
        const DrScheduledJob Readiness = DrScheduledJob.Readiness;
        yield return ("access.identityPassphrase", topology.Access.IdentityPassphrase, []);
        yield return ("access.becomePassword", topology.Access.BecomePassword, []);
        yield return ("etcd.password", topology.Etcd?.Password, [DrScheduledJob.EtcdSnapshot, Readiness]);
        yield return ("configuration.key", topology.Configuration?.Key, [DrScheduledJob.Configuration, Readiness]);
        yield return ("patroni.rest.password", topology.Patroni?.RestPassword, [Readiness]);
        yield return ("monitoring.zabbix.psk", topology.Monitoring?.Zabbix?.Psk, [Readiness]);
        yield return ("monitoring.heartbeat", topology.Monitoring?.Heartbeat, [Readiness]);
        foreach (var repository in topology.PgBackRest?.Repositories ?? [])
        {
            yield return ($"key of repository {repository.Number}", repository.Key, [Readiness]);
            yield return ($"keySecret of repository {repository.Number}", repository.KeySecret, [Readiness]);
        }
    }

    private async Task TryModuleAsync(CancellationToken cancellation)
    {
        foreach (var (key, place, users) in SecretsOf(Topology).Where(secret => secret.Place is not null))
        {
            Warn(users, ObstacleOf(key, place!, cancellation));
        }

        // The Task Scheduler gives its jobs the user's own environment.
        if (TaskService.Here is { } service)
        {
            await TryTasksAsync(new TaskTimers(Topology.Name, service), cancellation).ConfigureAwait(false);
            return;
        }

        await TryAsync([], () => TryPowerShellAsync(cancellation)).ConfigureAwait(false);
        var archives = Topology.Configuration?.Directory;
        while (archives is not null && !Path.Exists(archives))
        {
            archives = Path.GetDirectoryName(archives);
        }

        foreach (var (key, folder, job) in Folders(archives).Where(one => one.Folder is not null))
        {
            var obstacle = $"{key} needs the directory {folder}, and write access to it for {Environment.UserName}.";
            await TestAsync([job], "test -d \"$1\" && test -w \"$1\"", folder!, obstacle, cancellation)
                .ConfigureAwait(false);
        }

        if (Topology.Monitoring?.Hook is { } hook)
        {
            await FindAsync([DrScheduledJob.Readiness], ThisMachine.ProgramOf(hook), "monitoring.hook", cancellation)
                .ConfigureAwait(false);
        }
    }

    private async Task TryTasksAsync(TaskTimers tasks, CancellationToken cancellation)
    {
        var run = ModuleRun.OfThisSession(Topology);
        Warn([], TaskTimers.PowerShellObstacle(run.PowerShell));
        foreach (var job in jobs)
        {
            // The module is on a share if the user's Documents folder is redirected.
            var folders = Folders(Topology.Configuration?.Directory).Where(one => one.Job == job);
            string?[] paths = [run.Module, run.Topology, .. folders.Select(one => one.Folder)];
            var obstacles = paths.Select(path => tasks.ShareObstacle(job, path, Replaced.Contains(job)));
            Warn([job], obstacles.OfType<string>().FirstOrDefault());
        }

        if (Topology.Monitoring?.Hook is { } hook
            && !await ThisMachine.HasProgramAsync(hook, cancellation).ConfigureAwait(false))
        {
            Warn([DrScheduledJob.Readiness], $"monitoring.hook needs the program {ThisMachine.ProgramOf(hook)}.");
        }
    }

    private (string Key, string? Folder, DrScheduledJob Job)[] Folders(string? archives) =>
    [
        ("etcd.snapshots.directory", Topology.Etcd?.SnapshotDirectory, DrScheduledJob.EtcdSnapshot),
        ("configuration.directory", archives, DrScheduledJob.Configuration),
        ("monitoring.prometheusFile", Path.GetDirectoryName(Topology.Monitoring?.PrometheusFile),
            DrScheduledJob.Readiness),
    ];

    private string? ObstacleOf(string key, SecretReference place, CancellationToken cancellation)
    {
        if (place.Source == SecretSource.Env)
        {
            // Only Windows keeps variables for a user or the machine.
            var kept = Environment.GetEnvironmentVariable(place.Name, EnvironmentVariableTarget.User)
                ?? Environment.GetEnvironmentVariable(place.Name, EnvironmentVariableTarget.Machine);
            return kept is not null
                ? null
                : $"{key} is {place}, and a job does not have your session's environment variables. Put the "
                    + "secret into a file that only you can read, and write file:PATH in the topology.";
        }

        try
        {
            _ = place.Source == SecretSource.File ? deployment.Secrets.Read(place, key, cancellation) : null;
            return null;
        }
        catch (DrException failure)
        {
            return failure.Message;
        }
    }

    private async Task TryPowerShellAsync(CancellationToken cancellation)
    {
        var run = ModuleRun.OfThisSession(Topology);
        var vault = SecretsOf(Topology).Where(secret => secret.Place?.Source == SecretSource.Vault).ToList();

        // The serializer escapes all quotation marks.
        var names = JsonSerializer.Serialize(vault.Select(secret => secret.Place!.Name));
        var script = run.In(EmbeddedText.Read("job-trial.ps1").Replace("@vault@", names, StringComparison.Ordinal));
        var command = InJob(run.PowerShell, "-NoProfile", "-NonInteractive", "-Command", script) with
        {
            Title = $"{run.PowerShell} as a job starts it",
            TimeLimit = TimeSpan.FromMinutes(2),
        };
        var said = (await host.Node.RunAsync(command, cancellation).ConfigureAwait(false)).Lines;
        foreach (var line in said.Where(line => line.StartsWith(Obstacle, StringComparison.Ordinal)))
        {
            var words = line[Obstacle.Length..].Split(' ', 2);
            var (key, _, users) = int.TryParse(words[0], CultureInfo.InvariantCulture, out var index)
                ? vault[index]
                : ("without the variables and the ssh-agent of your session", null, []);
            Warn(users, $"{key}: {words[^1]}");
        }
    }

    private async Task TryPgBackRestAsync(CancellationToken cancellation)
    {
        var (node, postgres) = (host.Node, Topology.Postgres!);
        foreach (var program in new[] { "flock", "setpriv", deployment.PgBackRest.StanzasCommand(node).Program })
        {
            await FindAsync([], program, "a job", cancellation).ConfigureAwait(false);
        }

        // The other trials would only repeat that a program is missing.
        if (_warnings.Count > 0)
        {
            return;
        }

        if (node.Definition.Roles.Contains(NodeRole.Postgres))
        {
            // The jobs take psql from the PATH.
            var query = Psql.OnCluster(postgres, "SELECT 1").ToObserving() with { SearchedFirst = null };
            await TryAsync([], () => node.RunAsync(query, cancellation)).ConfigureAwait(false);
        }

        await TryAsync([], async () =>
        {
            var content = await deployment.PgBackRest.ReadAsync(node, null, cancellation).ConfigureAwait(false);
            content.Failures.ToList().ForEach(failure => Warn([], failure.Message));

            // info works without the stanza's section, and backup does not.
            var configuration = await deployment.SettingsOf(node, cancellation).PgBackRestAsync().ConfigureAwait(false);
            var stanza = deployment.PgBackRest.Stanza;
            if (!configuration.File.DataDirectories.ContainsKey(stanza))
            {
                Warn(
                    [DrScheduledJob.FullBackup, DrScheduledJob.DiffBackup],
                    $"{configuration.Path} has no pg1-path for the stanza {stanza}. Run Debug-DrDeployment.");
            }
        }).ConfigureAwait(false);
    }

    private Task FindAsync(DrScheduledJob[] users, string program, string user, CancellationToken cancellation) =>
        TestAsync(
            users,
            "case $1 in */*) test -x \"$1\" ;; *) command -v -- \"$1\" ;; esac",
            program,
            $"{user} needs the program {program}, which is not found with {JobPrograms.SearchPath}.",
            cancellation);

    private Task TestAsync(
        DrScheduledJob[] users, string test, string subject, string obstacle, CancellationToken cancellation) =>
        TryAsync(users, async () =>
        {
            var command = InJob("sh", "-c", $"{{ {test}; }} || exit 1", "sh", subject) with
            {
                AcceptedExitCodes = [0, 1],
            };
            var result = await host.Node.RunAsync(command, cancellation).ConfigureAwait(false);
            Warn(users, result.ExitCode == 0 ? null : obstacle);
        });

    private async Task TryAsync(DrScheduledJob[] users, Func<Task> trial)
    {
        try
        {
            await trial().ConfigureAwait(false);
        }
        catch (DrException failure)
        {
            Warn(users, failure.Message);
        }
    }

    private void Warn(DrScheduledJob[] users, string? obstacle)
    {
        var stopped = jobs.Where(job => users.Length == 0 || users.Contains(job)).ToList();
        if (obstacle is not null && stopped.Count > 0)
        {
            _warnings.Add($"{string.Join(", ", stopped)} on {host.Node.Name} would fail: {obstacle}");
        }
    }

    private static ObservingCommand InJob(params string[] command) => new("sh", JobPrograms.InJobEnvironment(command));
}
