using ZabbixDR.Engine.PgBackRest.Keeping;
using ZabbixDR.Engine.Schedules;

namespace ZabbixDR.Engine.Tests.Backups.Keeping;

/// <summary>Plans an expiry in the module and in the scheduled job, and requires that they agree.</summary>
internal sealed class ExpirySteps : IDisposable
{
    public const string Refused = "nothing expires";

    private readonly StandInPrograms _programs = new();
    private readonly string _script;

    public ExpirySteps() => _script = _programs.Add(
        "plan", $"{KeepingJobs.Functions}\nplan_expiry \"$1\" \"$2\" \"$(cat \"$3\")\" \"$(cat \"$4\")\"");

    public void Dispose() => _programs.Dispose();

    /// <summary>The steps as the job words them, or <see cref="Refused"/>.</summary>
    public string[] Of(ModelRepository repository)
    {
        var plan = repository.Plan();
        var wal = $" --repo1-retention-archive={plan.WalOfFulls} --repo1-retention-archive-type=full";
        var isOutdated = RetentionRecord.Exceeding(repository.Settings, plan.Sets) is not null;
        string[] steps = plan.Unreadable is not null || isOutdated ? [Refused] :
        [
            .. plan.ToRecord(repository.Settings) is var (holder, record)
                ? new[] { $"annotate --set={holder.Label} --annotation=zabbixdr-retention={record.Text}" }
                : [],
            .. plan.ToAnnotate.Select(set => $"annotate --set={set.Label} --annotation=zabbixdr-past-retention=y"),
            .. plan.ToRemove.Select(set => $"expire --set={set.Label}"),
            $"expire{(plan.WalOfFulls is null ? "" : wal)}",
        ];
        Assert.Equal(steps, OfJob(repository, repository.Info));
        return steps;
    }

    public string[] OfJob(ModelRepository repository, string info)
    {
        var (reportFile, infoFile) = (Path.Combine(_programs.Folder, "report"), Path.Combine(_programs.Folder, "info"));
        File.WriteAllText(reportFile, repository.DryRun);
        File.WriteAllText(infoFile, info);
        var (rules, now) = (KeepingJobs.RulesOf(repository.Settings), $"{repository.Now.ToUnixTimeSeconds()}");
        var (code, output, error) = _programs.Run(["env", "LC_ALL=C", "sh", _script, rules, now, reportFile, infoFile]);
        Assert.Equal("", error);
        Assert.Equal(code != 0, output.StartsWith("ERROR: ", StringComparison.Ordinal));
        return code == 0 ? output.Split('\n')[..^1] : [Refused];
    }
}
