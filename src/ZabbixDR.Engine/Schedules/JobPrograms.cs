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
        var wait = ShellQuoting.Quote(["wait_at_boot", "a healthy deployment", "600", $"{start} is-healthy"]);
        var job = $"    {names})\n        {wait}\n        {start} \"$job\"\n        ;;";
        yield return new HostFile(PathOn(host), Program("", job));
        yield return new HostFile(script, run.In(EmbeddedText.Read("scheduled-jobs.ps1")));
    }

    private HostFile OfPgBackRest(ScheduledHost host)
    {
        var files = deployment.Topology.PgBackRest!.ConfigFile is { } file
            ? [file]
            : PlatformLayout.Debian.PgBackRestConfigFiles;
        var configuration = ShellQuoting.Quote([string.Join(' ', [.. files, $"{PgBackRestSources.Folder}/*.conf"])]);
        var stanza = ShellQuoting.Quote([deployment.Topology.PgBackRest.Stanza]);
        var database = ShellQuoting.Quote([deployment.Topology.Postgres!.Database]);
        var functions = $"configuration={configuration} stanza={stanza} database={database}\n"
            + $"faults_program={ShellQuoting.Quote([NodeScript.Read("repository-faults.awk")])}\n"
            + $"{SegmentSizes.JobFunction}\n"
            + $"missing_key={SetDamage.Key}\n{MissingFiles.Function}\n{NodeScript.Read("backup-jobs.sh")}\n"
            + $"{HistoryJobs.Functions}\n";
        if (RepositoryHost.ReachedBy(deployment.Topology, host.Node.Definition).Any(one => one.KeepsBackups))
        {
            functions += $"{KeepingJobs.Functions}\n";
        }

        var jobs = string.Join('\n', host.Jobs.Select(time => Job(host.Node, time.Job)));
        return new HostFile(PathOn(host), Program(functions, jobs));
    }

    /// <summary>The name of a job on a host.</summary>
    public static string NameOf(DrScheduledJob job) => YamlSection.Dashed(job.ToString());

    private string Program(string functions, string jobs) => EmbeddedText.Read("scheduled-jobs.sh")
        .Replace("@deployment@", deployment.Topology.Name, StringComparison.Ordinal)
        .Replace(Functions, (AsOwner.UserFunction + functions).TrimEnd(), StringComparison.Ordinal)
        .Replace(Jobs, jobs, StringComparison.Ordinal);

    private string Job(INode node, DrScheduledJob job)
    {
        // Repositories with a host first: these are not the primary's.
        var repositories = RepositoryHost.ReachedBy(deployment.Topology, node.Definition)
            .OrderBy(repository => repository.Host is null).ToList();
        var wait = ShellQuoting.Quote(["wait_at_boot", "PostgreSQL", "3600", CanBegin(node, repositories)]);
        List<string> lines = [$"{wait} && take_turns", job == DrScheduledJob.Verify ? "no_recovery" : "hold_lock"];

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
            lines.AddRange(repositories.SkipWhile(one => one != repository).Skip(1).Where(_ => isFirst).Select(
                one => one.Mount is null ? InService(node, one) : $"{Mounted(one)} && {InService(node, one)}"));

            var work = job == DrScheduledJob.Verify ? Verify(node, repository) : BackUp(node, repository, job);
            work = $"{InService(node, repository)} && {work}";
            lines.Add(repository.Mount is null ? work : $"{Mounted(repository)} && {work}");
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
            return ShellQuoting.Quote(["primary_only", unit, AsUser(psql.ToChanging())]);
        }
    }

    private string InService(INode node, RepositorySettings repository)
    {
        var (commands, number) = (deployment.PgBackRest.On(node), repository.Number);
        var history = repository.Host is null ? AsUser(HistoryJobs.ReadHistory(deployment.Topology.Postgres!)) : "";
        var files = ShellQuoting.Quote(["as_user", commands.User, .. commands.OnFiles(number)]);
        return ShellQuoting.Quote(["in_service", $"{number}", AsUser(commands.Info(number)), files, history]);
    }

    private string BackUp(INode node, RepositorySettings repository, DrScheduledJob job)
    {
        var type = job == DrScheduledJob.FullBackup ? PgBackRestBackupType.Full : PgBackRestBackupType.Diff;
        var request = new BackupRequest(type, repository.Number, BackupRequest.DefaultTimeLimit) { KeepsAll = true };
        var plain = new ExpireRequest(null, repository.Number, ExpireRequest.DefaultTimeLimit);
        var commands = deployment.PgBackRest.On(node);
        var info = AsUser(commands.Info(repository.Number));
        var limits = string.Join(' ', plain.Counting(repository).Retention?.Options(repository.Number) ?? []);
        var dryRun = $"{AsUser(commands.TryExpire(plain))} $limits";
        var annotate = AsUser(commands.Annotate(repository.Number));
        var expire = repository.KeepsBackups
            ? KeepingJobs.Expire(repository, info, dryRun, AsUser(commands.Expire(plain.Guarded())), annotate)
            : $"keeps_nothing {repository.Number} && {AsUser(commands.Expire(plain))} $limits";
        var manifest = AsUser(commands.ReadManifest(repository.Number, "@label@"));
        var catalog = repository.Host is null ? AsUser(MissingFiles.ListCatalog(deployment.Topology.Postgres!)) : "";
        var backup = AsUser(commands.Backup(request));
        var keeping = repository.KeepsBackups ? $"{repository.Number}" : "";
        return $"limits='{limits}' && "
            + ShellQuoting.Quote(["back_up", backup, info, expire, dryRun, manifest, catalog, annotate, keeping]);
    }

    private string Verify(INode node, RepositorySettings repository)
    {
        var (commands, number) = (deployment.PgBackRest.On(node), repository.Number);
        var verify = AsUser(deployment.PgBackRest.VerifyCommand(node, number));
        var files = ShellQuoting.Quote(["as_user", commands.User, .. commands.OnFiles(number)]);
        return ShellQuoting.Quote(["verify", verify, AsUser(commands.Info(number)), files, $"{number}"]);
    }

    private static string Mounted(RepositorySettings repository) =>
        ShellQuoting.Quote(["mounted", RepositoryGuard.DirectoryOf(repository), FileSystemOf(repository)]);

    // The type and the source, as a pattern of the shell.
    private static string FileSystemOf(RepositorySettings repository) => repository.Type == RepositoryType.Nfs
        ? $"nfs* {repository.Server}:{repository.Export?.TrimEnd('/')}*"
        : $"{RepositoryGuard.MountedTypeOf(repository) ?? "*"} *";

    private static string AsUser(NodeCommand command) => $"as_user {ShellQuoting.Quote([command.User!])} {command}";
}
