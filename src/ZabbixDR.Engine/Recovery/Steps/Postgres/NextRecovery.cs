using ZabbixDR.Engine.Recovery.Acceptance;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>What a recovery must do differently after its data has failed the acceptance test.</summary>
/// <param name="Failure">The failure, with what is left.</param>
/// <param name="Timeline">The timeline to follow. The rejected data has begun another one.</param>
internal sealed record NextRecovery(DrException Failure, int? Timeline)
{
    /// <summary>An older set that reaches the same point; null to keep the set.</summary>
    public PgBackRestBackup? Set { get; init; }

    public bool AcceptsLoss { get; init; }

    public bool AcceptsDamage { get; init; }

    /// <summary>Returns null for any other failure.</summary>
    public static async Task<NextRecovery?> FindAsync(
        DeploymentSession deployment, DrPlan plan, RecoverySearch search, DrException failure, CancellationToken stop)
    {
        switch (failure.Cause)
        {
            case CommitsOnTimeline newer:
                return new(failure, newer.Timeline);
            case MissedCommits:
                return new(failure, RecoverToTarget.TimelineOf(plan)) { AcceptsLoss = true };
            case UnloggedTables:
                return new(failure, RecoverToTarget.TimelineOf(plan)) { AcceptsDamage = true };
            case not DamagedData:
                return null;
        }

        var next = new NextRecovery(failure, RecoverToTarget.TimelineOf(plan));
        var left = await plan.Step<RestoreBackupSet>()
            .FindDamageAsync(deployment, search with { Timeline = next.Timeline }, failure, stop).ConfigureAwait(false);
        next = next with { Set = left?.Other, AcceptsDamage = left?.Other is null };
        return left is null || failure.Cause is DamagedData { Repairs: [_, ..] }
            ? next
            : next with { Failure = failure.WithOnly($"{left.Finding} {failure.Remedy}") };
    }

    /// <summary>The error to show with the advice, which names the command unless it is a last resort.</summary>
    public DrException FailureBeside(NewAttempt advice) => Failure.Cause is UnloggedTables && !advice.IsLastResort
        ? Failure.WithOnly(AcceptanceErrors.SaveUnloggedRows)
        : Failure;

    /// <summary>The advice for the failed run.</summary>
    /// <param name="command">The recovery with these changes.</param>
    /// <param name="canServe">Whether the old data took writes until the run stopped it.</param>
    public NewAttempt Advise(AdvisedCommand command, bool canServe)
    {
        var (loses, accepting) = (Failure.Cause, AcceptsDamage) switch
        {
            (MissedCommits missed, _) => (missed.Loses, "AcceptLoss"),
            (UnloggedTables tables, _) => ($"the rows of the unlogged tables {tables.Listed}", "AcceptDamage"),
            (_, true) => ("what is in the damaged pages", "AcceptDamage"),
            _ => (null, null),
        };

        // A repair and a rollback lose nothing, so they come before any consent to a loss.
        return new(command, loses, canServe && Failure.Cause is not CommitsOnTimeline)
        {
            IsOnlyWay = true,
            ResumeSwitch = accepting,
            IsLastResort = Failure.Cause is DamagedData { Repairs: [_, ..] } || (canServe && accepting is not null),
        };
    }
}
