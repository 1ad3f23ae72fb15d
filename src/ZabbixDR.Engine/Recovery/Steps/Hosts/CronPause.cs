using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Configuration.References;
using ZabbixDR.Engine.Recovery.Steps.Systemd;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>
/// A restored cron job is active at once. While the database is empty or down, a pg_dump would overwrite the last good
/// dump. So cron is stopped before the jobs are restored, and starts at the end of the rebuild.
/// </summary>
/// <param name="Unit">Its unit of cron.</param>
internal sealed record CronPause(INode Node, string Unit)
{
    private const string Why = "The restored jobs must not run before the database is back. Cron starts last.";

    private static readonly PathPatterns s_jobs = new(["/etc/crontab", "/etc/cron.*", "/var/spool/cron"]);

    /// <summary>Null if the old host had no job of the administrator, or cron is not among the services.</summary>
    public static CronPause? Of(NewHost host, IEnumerable<string> services) =>
        host.ArchivedFiles.Any(path => s_jobs.Include(path) && !NeededFiles.IsOfModule(path))
        && services.FirstOrDefault(IsCron) is { } cron
            ? new(host.Node, cron)
            : null;

    /// <summary>The services that need not wait.</summary>
    public static IReadOnlyList<string> Without(CronPause? cron, IEnumerable<string> services) =>
        [.. services.Where(unit => unit != cron?.Unit)];

    public static bool IsCron(string unit) => unit is "cron.service" or "crond.service";

    /// <summary>Starts a cron that is not paused. No service needs it, so this step can run beside any other.</summary>
    /// <returns>The step; null if cron is not among the services.</returns>
    public static DrPlanStep? StartUnpaused(INode node, IEnumerable<string> services, string run) =>
        StartServices.Plan(node, [.. services.Where(IsCron)], run) is { } step
            ? step with { Id = $"jobs-{node.Name}" }
            : null;

    /// <summary>An abandoned rebuild leaves cron enabled, but stopped. The next one must start it.</summary>
    public async Task<bool> IsStoppedAsync(CancellationToken cancellation) =>
        (await UnitReport.ReadAsync(Node, Unit, cancellation).ConfigureAwait(false)).IsDown;

    public DrPlanStep Stop() => StopUnit.Plan(Node, Unit, Why) with { Id = $"stop-cron-{Node.Name}" };

    public DrPlanStep Start(string run) => StartServices.Plan(Node, [Unit], run)! with
    {
        Id = $"cron-{Node.Name}",
        Why = "The database is back, so the restored jobs may run.",
    };
}
