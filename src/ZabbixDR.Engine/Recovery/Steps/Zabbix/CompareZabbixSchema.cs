using System.Text.Json.Serialization;
using ZabbixDR.Engine.Recovery.Acceptance;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Steps.Zabbix;

/// <summary>
/// The last step before Zabbix starts. A plan cannot know the schema of recovered data, and packages may change before
/// a run is resumed. So this step decides whether an upgrade follows, says so, and backs up the old schema.
/// </summary>
internal sealed record CompareZabbixSchema : NodeStep
{
    private StepState _look = StepState.NotDone("they were not compared yet");

    /// <summary>The run's final backup, which then finds that it is done; null if the run takes none.</summary>
    public TakeFullBackup? Backup { get; init; }

    /// <summary>Whether the run is a rollback. That leaves the old data as it was, and starts no upgrade.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRollback { get; init; }

    /// <summary>Whether it fails unless the operator has agreed to an upgrade.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool RefusesUpgrade { get; init; }

    /// <summary>Whether an earlier step has compared them, which holds unless the run was interrupted.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsForResume { get; init; }

    /// <summary>The ids of the steps that start Zabbix; null in a plan that does not compare again.</summary>
    public IReadOnlyList<string>? Starts { get; init; }

    public static CompareZabbixSchema? PlanForResume(INode primary, IReadOnlyList<(INode Node, string Unit)> zabbix) =>
        zabbix.Count == 0 ? null : Plan(primary).Before(zabbix) with
        {
            What = "Compare Zabbix with its schema again, if the run was interrupted",
            RefusesUpgrade = true,
            IsForResume = true,
        };

    public static CompareZabbixSchema Plan(INode primary, TakeFullBackup? backup = null) => new()
    {
        Id = "compare-zabbix",
        Node = primary.Name,
        What = $"Compare Zabbix with its schema{(backup is null ? "" : ", and back up before an upgrade")}",
        Why = "A newer major version upgrades the schema at its start. Only a recovery undoes that.",
        Commands =
        [
            "(PostgreSQL) SELECT mandatory FROM dbversion", "(on the Zabbix servers) zabbix_server -V",
            .. (backup?.Commands ?? []).Select(command => $"(if a server is newer) {command}"),
        ],
        Idempotent = true,
        Proof = "The versions are equal, or a warning names them.",
        Undo = "Nothing to undo.",
        TimeLimit = backup?.TimeLimit ?? TimeSpan.FromMinutes(3),
        Backup = backup,
    };

    /// <summary>The step for a plan that starts these servers after it.</summary>
    public CompareZabbixSchema Before(IEnumerable<(INode Node, string Unit)> zabbix) =>
        this with { Starts = [.. zabbix.Select(server => UnfenceUnit.Plan(server.Node, server.Unit, "").Id)] };

    public override bool IsRepeatedBefore(IEnumerable<DrPlanStep> left) =>
        left.Any(step => Starts?.Contains(step.Id) is true);

    public override Task AbandonAsync(CancellationToken cancellation) =>
        Backup?.In(Deployment, RunNodes).AbandonAsync(cancellation) ?? Task.CompletedTask;

    public override Task<StepState> LookAsync(CancellationToken cancellation) =>
        Task.FromResult(IsForResume && Resumption is null ? StepState.Done("the run was not interrupted") : _look);

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var reading = DrException.TryAsync(() => ZabbixVersion.ReadAsync(Deployment.Postgres, Seen, cancellation));
        var servers = Deployment.Nodes.With(NodeRole.ZabbixServer).Where(node => RunNodes.IsReached(node.Name));
        var (installed, unread) = await SchemaMismatch.ReadInstalledAsync(Deployment.Topology, servers, cancellation)
            .ConfigureAwait(false);
        var (schema, failure) = await reading.ConfigureAwait(false);
        foreach (var what in failure is null ? unread : [$"the schema ({failure.Finding})"])
        {
            messages?.Report(new(IsWarning: true, $"A newer Zabbix upgrades the schema. Not compared: {what}."));
        }

        if (SchemaMismatch.Find(schema, installed) is not { } mismatch)
        {
            _look = StepState.Done("found no difference");
            return;
        }

        if ((IsRollback || RefusesUpgrade) && Resumption is not { AcceptsUpgrade: true }
            && mismatch is { IsUpgrade: true, IsTotal: true, IsHalfway: false })
        {
            throw mismatch.ZabbixWouldUpgrade(
                Node,
                $"PostgreSQL runs on the {(IsRollback ? "old" : "recovered")} data, and Zabbix stays stopped. Install "
                    + $"Zabbix {mismatch.Schema} again. To upgrade instead, give Resume-DrRun -UpgradeSchema.");
        }

        messages?.Report(new(IsWarning: true, $"The database has {mismatch}."));
        var text = $"The run found {mismatch}.";
        if (mismatch.IsUpgrade && Backup is not null && Resumption is not { SkipsBackup: true })
        {
            text += $" {await BackUpAsync(messages, cancellation).ConfigureAwait(false)}";
        }

        var facts = new Dictionary<string, string> { [StepState.ToDoFact] = $"{text} See zabbix-upgrade.md." };
        _look = StepState.Done(text) with { Facts = mismatch.IsUpgrade ? facts : [] };
    }

    private async Task<string> BackUpAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var backup = (Backup! with { IsBeforeZabbix = true }).In(Deployment, RunNodes);
        if (!(await backup.LookAsync(cancellation).ConfigureAwait(false)).IsDone)
        {
            await backup.DoAsync(messages, cancellation).ConfigureAwait(false);
        }

        var label = (await backup.LookAsync(cancellation).ConfigureAwait(false)).Facts[PointInTimeFacts.Backup];
        var fate = RepositoryHost.Demand(Deployment.Topology, Backup.Repository).KeepsBackups
            ? "is kept until you release it with Unprotect-PgBackRestBackup"
            : "expires with the retention";
        return $"The backup {label} is from before the upgrade, and {fate}.";
    }
}
