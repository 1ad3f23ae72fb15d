using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Schedules;

/// <summary>The programs of scheduled jobs. Their commands are those that the module runs itself.</summary>
internal sealed class JobPrograms(DeploymentSession deployment)
{
    private const string Functions = ": @functions@";
    private const string Jobs = "    @jobs@) true ;;";

    private static readonly string[] s_scripts =
        ["common-jobs.sh", "backup-jobs.sh", "expiry-jobs.sh", "verify-jobs.sh"];

    /// <summary>The shell functions of pgBackRest's jobs that are the same on each node.</summary>
    public static string PgBackRestFunctions { get; } =
        ShellQuoting.Variables(
            ("missing_key", SetDamage.Key),
            ("faults_program", NodeScript.Read("repository-faults.awk")),
            ("segment_size_program", SegmentSizes.Script))
        + string.Join('\n', [MissingFiles.Function, .. s_scripts.Select(name => NodeScript.Read(name))])
        + $"\n{HistoryJobs.Functions}\n";

    /// <summary>The line that sets the PATH of all jobs.</summary>
    public static string SearchPath { get; } = EmbeddedText.Read("scheduled-jobs.sh").Split('\n')
        .First(line => line.StartsWith("PATH=", StringComparison.Ordinal));

    /// <summary>The arguments for sh that run a command with only the variables that a scheduled job has.</summary>
    public static string[] InJobEnvironment(params string[] command)
    {
        var script = "name=$(id -un) && home=$(getent passwd \"$name\" | cut -d: -f6) && cd / && "
            + $"exec env -i {SearchPath} LC_ALL=C TZ=UTC \"HOME=$home\" \"USER=$name\" \"$@\"";
        return ["-c", script, "sh", .. command];
    }

    public string PathOn(ScheduledHost host) => NodeInventory.JobProgram(deployment.Topology, host.IsManagement);

    /// <summary>The programs on a host.</summary>
    /// <param name="run">How the jobs run the module.</param>
    public IEnumerable<HostFile> Of(ScheduledHost host, ModuleRun run) =>
        host.IsManagement ? OfModule(host, run) : [OfPgBackRest(host)];

    private IEnumerable<HostFile> OfModule(ScheduledHost host, ModuleRun run)
    {
        var script = $"{PathOn(host)}.ps1";
        string[] command = [run.User, run.PowerShell, "-NoProfile", "-NonInteractive", "-File", script];
        var names = string.Join(" | ", host.Jobs.Select(time => NameOf(time.Job)));
        var start = $"as_user {ShellQuoting.Quote(command)}";

        // A deployment that stays unhealthy must still be reported soon.
        const string Wait = "wait_at_boot 'a healthy deployment' 600";
        var job = $"    {names})\n        {Wait}\n        {start} \"$job\"\n        ;;";
        var canBegin = ShellQuoting.Functions(("can_begin", $"{start} is-healthy"));
        yield return new HostFile(PathOn(host), Program(canBegin, job));
        yield return new HostFile(script, run.In(EmbeddedText.Read("scheduled-jobs.ps1")));
    }

    private HostFile OfPgBackRest(ScheduledHost host)
    {
        var files = deployment.Topology.PgBackRest!.ConfigFile is { } file
            ? [file]
            : PlatformLayout.Debian.PgBackRestConfigFiles;

        // Repositories with a host first: these are not the primary's.
        var repositories = RepositoryHost.ReachedBy(deployment.Topology, host.Node.Definition)
            .OrderBy(repository => repository.Host is null).ToList();
        var functions = PgBackRestFunctions
            + (repositories.Exists(one => one.KeepsBackups) ? $"{KeepingJobs.Functions}\n" : "")
            + ShellQuoting.Variables(
                ("configuration", string.Join(' ', [.. files, $"{PgBackRestSources.Folder}/*.conf"])),
                ("stanza", deployment.Topology.PgBackRest.Stanza),
                ("database", deployment.Topology.Postgres!.Database))
            + ShellQuoting.Functions(("can_begin", CanBegin(host.Node, repositories)))
            + string.Concat(repositories.Select(repository => UseRepository(host.Node, repository)));
        var jobs = string.Join('\n', host.Jobs.Select(time => Job(host.Node, repositories, time.Job)));
        return new HostFile(PathOn(host), Program(functions, jobs));
    }

    /// <summary>The name of a job on a host.</summary>
    public static string NameOf(DrScheduledJob job) => YamlSection.Dashed(job.ToString());

    private string Program(string functions, string jobs) => EmbeddedText.Read("scheduled-jobs.sh")
        .Replace("@deployment@", deployment.Topology.Name, StringComparison.Ordinal)
        .Replace(Functions, (AsOwner.UserFunction + functions).TrimEnd(), StringComparison.Ordinal)
        .Replace(Jobs, jobs, StringComparison.Ordinal);

    private string Job(INode node, List<RepositorySettings> repositories, DrScheduledJob job)
    {
        List<string> lines =
            ["wait_at_boot PostgreSQL 3600 && take_turns", job == DrScheduledJob.Verify ? "no_recovery" : "hold_lock"];

        // No other node takes the backup of a single server. If it is down, the job must fail instead of standing back.
        var takesTurns = deployment.Layout.HasPatroni;
        foreach (var repository in repositories)
        {
            if (takesTurns && repository.Host is null && !lines.Contains(PrimaryOnly))
            {
                lines.Add(PrimaryOnly);
            }

            // A recovery cannot write its record to a repository at the lost site. The others know better.
            var isFirst = repository == repositories.Find(one => one.Host is null);
            var later = repositories.SkipWhile(one => one != repository).Skip(1);
            lines.AddRange(later.Where(_ => isFirst).Select(Begin));
            lines.Add($"{Begin(repository)} && {Work(node, repository.Number, job)}");
        }

        lines.Add("return \"$failed\"");
        return $"    {NameOf(job)})\n{string.Concat(lines.Select(line => $"        {line}\n"))}        ;;";
    }

    // Patroni starts each server as a standby, and promotes one later. So a standby counts only once it streams.
    private string CanBegin(INode node, List<RepositorySettings> repositories)
    {
        const string HasRole = "SELECT NOT pg_is_in_recovery() "
            + "OR EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming')";
        var server = repositories.TrueForAll(repository => repository.Host is null)
            ? $"{AsUser(Psql.OnCluster(deployment.Topology.Postgres!, HasRole).ToChanging())} | grep -qx t"
            : AsUser(deployment.PgBackRest.On(node).Check(TimeSpan.FromMinutes(1)));
        return string.Join(" && ", [.. repositories.Where(one => one.Mount is not null).Select(Mounted), server]);
    }

    private string PrimaryOnly
    {
        get
        {
            var (topology, postgres) = (deployment.Topology, deployment.Topology.Postgres!);
            var unit = topology.Patroni?.Unit ?? PlatformLayout.Debian.PatroniUnit;
            var psql = Psql.OnCluster(postgres, "SELECT pg_is_in_recovery()");
            return $"{ShellQuoting.Quote(["primary_only", unit])} {AsUser(psql.ToChanging())}";
        }
    }

    private static string Begin(RepositorySettings repository) =>
        (repository.Mount is null ? "" : $"{Mounted(repository)} && ")
        + $"use_repository_{repository.Number} && in_service";

    private string Work(INode node, int repository, DrScheduledJob job)
    {
        var type = job == DrScheduledJob.FullBackup ? PgBackRestBackupType.Full : PgBackRestBackupType.Diff;
        var request = new BackupRequest(type, repository, BackupRequest.DefaultTimeLimit) { KeepsAll = true };
        return job == DrScheduledJob.Verify
            ? $"verify {AsUser(deployment.PgBackRest.VerifyCommand(node, repository))}"
            : $"back_up {AsUser(deployment.PgBackRest.On(node).Backup(request))}";
    }

    // The function that gives the scripts the variables and the commands of a repository.
    private string UseRepository(INode node, RepositorySettings repository)
    {
        const string Arguments = "\"$@\"";
        var (commands, number) = (deployment.PgBackRest.On(node), repository.Number);
        var (postgres, hasHost) = (deployment.Topology.Postgres!, repository.Host is not null);
        var plain = new ExpireRequest(null, number, ExpireRequest.DefaultTimeLimit);
        var expire = commands.Expire(repository.KeepsBackups ? plain.Guarded() : plain);
        var (asUser, files) = (AsUser(commands.User), ShellQuoting.Quote(commands.OnFiles(number)));
        var variables = ShellQuoting.Variables(
            ("repository", $"{number}"),
            ("has_host", hasHost ? "yes" : ""),
            ("keeps_backups", repository.KeepsBackups ? "yes" : ""),
            ("limits", string.Join(' ', plain.Counting(repository).Retention?.Options(number) ?? [])));
        var functions = ShellQuoting.Functions(
            ("read_info", AsUser(commands.Info(number))),
            ("on_files", $"{asUser} {files} {Arguments}"),
            ("run_annotate", $"{AsUser(commands.Annotate(number))} {Arguments}"),
            ("try_expire", $"{AsUser(commands.TryExpire(plain))} {Arguments}"),
            ("run_expire", $"{AsUser(expire)} {Arguments}"),
            ("apply_retention", repository.KeepsBackups ? KeepingJobs.Expire(repository) : "expire_by_pgbackrest"),

            // Root unpacks nothing.
            ("segment_size", $"{asUser} sh -c \"$segment_size_program\" sh {Arguments} {files}"),

            // A repository host cannot ask the server. It reads the log of the backup in place of the catalog.
            ("ask_history", hasHost ? "false" : AsUser(HistoryJobs.ReadHistory(postgres))),
            ("list_catalog", hasHost ? "cat \"$log\"" : AsUser(MissingFiles.ListCatalog(postgres))));
        return $"use_repository_{number}() {{\n{variables}{functions}}}\n";
    }

    private static string Mounted(RepositorySettings repository) =>
        ShellQuoting.Quote(["mounted", RepositoryGuard.DirectoryOf(repository), FileSystemOf(repository)]);

    // The type and the source, as a pattern of the shell.
    private static string FileSystemOf(RepositorySettings repository) => repository.Type == RepositoryType.Nfs
        ? $"nfs* {repository.Server}:{repository.Export?.TrimEnd('/')}*"
        : $"{RepositoryGuard.MountedTypeOf(repository) ?? "*"} *";

    private static string AsUser(NodeCommand command) => $"{AsUser(command.User!)} {command}";

    private static string AsUser(string user) => ShellQuoting.Quote(["as_user", user]);
}
