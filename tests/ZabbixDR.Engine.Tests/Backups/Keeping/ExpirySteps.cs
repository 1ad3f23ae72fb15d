using Microsoft.Extensions.Time.Testing;
using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Backups.Keeping;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Keeping;
using ZabbixDR.Engine.PgBackRest.Output;
using ZabbixDR.Engine.Schedules;
using ZabbixDR.Engine.Tests.Topology;

namespace ZabbixDR.Engine.Tests.Backups.Keeping;

/// <summary>
/// Plans the expiry that follows a backup, in the module and in the scheduled job, and requires that they agree.
/// </summary>
internal sealed class ExpirySteps : IDisposable
{
    public const string Refused = "nothing expires";

    private const string Stanza = "zabbix";

    private readonly StandInPrograms _programs = new();
    private readonly string _script;

    // The backup has succeeded, and the expiry prints its steps instead of running them.
    public ExpirySteps() => _script = _programs.Add(
        "plan",
        $$"""
        cd {{_programs.Folder}}
        {{JobPrograms.PgBackRestFunctions}}
        {{KeepingJobs.Functions}}
        has_all_files() { true; }
        date() { cat now; }
        record_history() { record=$(read_sets "$1" 'END { print recorded_history() }'); }
        read_info() { cat info; }
        try_expire() { case $* in '') cat report ;; "$(cat limits)") cat raised ;; *) echo "limits $*" >&2 ;; esac; }
        run_expire() { echo expire; }
        apply_retention() { eval "$expiry"; }
        configuration=pgbackrest.conf stanza={{Stanza}} repository=1 keeps_backups= limits= expiry=$1
        back_up true
        """);

    public void Dispose() => _programs.Dispose();

    /// <summary>The steps as the job words them, or <see cref="Refused"/>.</summary>
    public string[] Of(ModelRepository repository)
    {
        var steps = OfModule(repository);
        Assert.Equal(steps, OfJob(repository, repository.Info));
        return steps;
    }

    public string[] OfModule(ModelRepository repository)
    {
        var sets = repository.Read();
        var expiries = PrepareAsync(repository, sets).GetAwaiter().GetResult();
        if (expiries is not [var expiry] || KeepValidSets.Why(sets, expiries) is not null
            || !PgBackRestFile.Parse(repository.Configuration, Stanza).ExpiresAfterBackup)
        {
            return [Refused];
        }

        var fulls = expiry.Plan?.WalOfFulls;
        return
        [
            .. expiry.Copy is var (holder, record)
                ? new[] { $"annotate --set={holder.Label} --annotation=zabbixdr-retention={record.Text}" }
                : [],
            .. (expiry.Plan?.ToAnnotate ?? [])
                .Select(set => $"annotate --set={set.Label} --annotation=zabbixdr-past-retention=y"),
            .. (expiry.Plan?.ToRemove ?? []).Select(set => $"expire --set={set.Label}"),
            fulls is null ? "expire" : $"expire --repo1-retention-archive={fulls} --repo1-retention-archive-type=full",
        ];
    }

    public IReadOnlyList<Expiry> Prepare(ModelRepository repository) =>
        PrepareAsync(repository, repository.Read()).GetAwaiter().GetResult()!;

    /// <summary>The labels of the sets that the module removes.</summary>
    public IEnumerable<string> GoingIn(ModelRepository repository) =>
        Prepare(repository).SelectMany(expiry => expiry.Sets).Select(set => set.Label);

    public string[] OfJob(ModelRepository repository, string info)
    {
        Write("report", repository.DryRun);
        var retention = ExpireReport.Read(repository.DryRun.Split('\n')).RetentionOf(1);
        var raised = CountedSets.Raise(retention, repository.Read(), repository.Now).Options(1).ToList();
        Write("raised", repository.DryRunWith(raised));
        Write("limits", string.Join(' ', raised));
        Write("now", $"{repository.Now.ToUnixTimeSeconds()}");
        Write("info", info);
        Write("pgbackrest.conf", repository.Configuration);
        var (rules, now) = (KeepingJobs.RulesOf(repository.Settings), repository.Now.ToUnixTimeSeconds());
        var expire = repository.Settings.KeepsBackups
            ? $"""plan_expiry {rules} {now} "$(dry_run)" "$(cat info)" """
            : "expire_by_pgbackrest";
        var (_, output, error) = _programs.Run(["env", "LC_ALL=C", "sh", _script, expire]);
        Assert.Equal("", error);
        var lines = output.Split('\n')[..^1].Where(line => !line.Contains("do not count")).ToArray();
        var isRefused = lines is [] || lines[0].Contains("nothing was expired", StringComparison.OrdinalIgnoreCase);
        return isRefused && lines.Length <= 1 ? [Refused] : lines;
    }

    private async Task<IReadOnlyList<Expiry>?> PrepareAsync(
        ModelRepository repository, IReadOnlyList<PgBackRestBackup> sets)
    {
        var limits = RetentionRecord.LimitsOf(repository.Settings).Replace("=", ": ").Replace(",", ", ");
        var keep = repository.Settings.KeepsBackups ? ", keep: true" : "";
        var file = Write("zabbixdr.yaml", $$"""
            {{TopologySamples.SingleServer}}
            pgbackrest:
              stanza: {{Stanza}}
              repository: { type: posix, path: /backup }
              retention: { {{limits}}{{keep}} }
            """);
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        await using var deployment = DeploymentSession.Open(file, new SessionAccess());
        var node = new DryRunNode(deployment.Nodes.All[0].Definition, repository.DryRunWith);
        Clock.Provider = new FakeTimeProvider(repository.Now);
        var (request, content) = (new ExpireRequest(null, 1, TimeSpan.FromMinutes(1)), new StanzaContent(sets, []));
        var (expiries, _) = await DrException.TryAsync(
            () => Expiry.PrepareAsync(deployment, node, request, content, CancellationToken.None));
        return expiries;
    }

    private string Write(string name, string text)
    {
        var file = Path.Combine(_programs.Folder, name);
        File.WriteAllText(file, text);
        return file;
    }

    private sealed class DryRunNode(DrTopologyNode definition, Func<IEnumerable<string>, string> report) : INode
    {
        public DrTopologyNode Definition => definition;

        public Task<CommandResult> RunAsync(
            ObservingCommand command, Action<string> onLine, CancellationToken cancellation)
        {
            Array.ForEach(report(command.Arguments).Split('\n'), onLine);
            return Task.FromResult(new CommandResult(0, "", ""));
        }

        public Task<CommandResult> RunAsync(ObservingCommand command, CancellationToken cancellation) =>
            throw new NotSupportedException();

        public Task<CommandResult> RunAsync(
            ObservingCommand command, Stream destination, CancellationToken cancellation) =>
            throw new NotSupportedException();

        public Task<Stream> ConverseAsync(ObservingCommand command, CancellationToken cancellation) =>
            throw new NotSupportedException();
    }
}
