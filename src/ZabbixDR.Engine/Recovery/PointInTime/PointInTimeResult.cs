using ZabbixDR.Engine.Recovery.PointInTime.Steps;
using ZabbixDR.Engine.Recovery.Steps.Files;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>Makes the result of a point-in-time recovery from its plan and the facts that its steps recorded.</summary>
internal static class PointInTimeResult
{
    /// <summary>Makes the result.</summary>
    /// <param name="run">The run of the plan, which has succeeded.</param>
    public static PgPointInTimeRestore Of(PointInTimeRequest request, DrPlan plan, DrRun run)
    {
        var facts = PointInTimeFacts.Of(run);
        var checks = facts.Where(fact => fact.Key.StartsWith(PointInTimeFacts.Check, StringComparison.Ordinal));
        return new PgPointInTimeRestore
        {
            Target = facts.TryGetValue(PointInTimeFacts.LaterTarget, out var later)
                ? new RecoveryTarget(RecoveryTargetKind.Time, later, IsExclusive: false)
                : request.Target,
            Stop = facts.GetValueOrDefault(PointInTimeFacts.Stop, ""),
            ReachedTime = PointInTimeFacts.Time(facts.GetValueOrDefault(PointInTimeFacts.ReachedTime)),
            ReachedLsn = facts.TryGetValue(PointInTimeFacts.ReachedLsn, out var lsn) ? PgLsn.Parse(lsn) : null,
            Node = plan.Step<RestoreBackupSet>().Node!,
            Set = request.Set ?? plan.Step<VerifyTargetReachable>().Request.Set!,
            Timeline = int.Parse(facts[PointInTimeFacts.Timeline], CultureInfo.InvariantCulture),
            Checks = checks.ToDictionary(
                fact => fact.Key[PointInTimeFacts.Check.Length..], fact => fact.Value, StringComparer.Ordinal),
            Findings = run.Findings,
            Backup = facts.GetValueOrDefault(PointInTimeFacts.Backup),
            KeptData = plan.Steps.OfType<MoveDataAside>().FirstOrDefault(move => !move.HasNoData)?.Aside,
            History = facts.TryGetValue(PointInTimeFacts.History, out var history)
                ? JsonSerializer.Deserialize<ZabbixHistoryRestore>(history, RunJson.Line)
                : null,
            HistoryFailure = facts.GetValueOrDefault(PointInTimeFacts.HistoryFailure),
            Id = run.Id,
            Runbook = run.Runbook,
            Title = run.Title,
            Status = run.Status,
            StartedAt = run.StartedAt,
            EndedAt = run.EndedAt,
            RecoveryTime = run.RecoveryTime,
            Outage = run.Outage,
            ZabbixOutage = run.ZabbixOutage,
            LastCommit = run.LastCommit,
            Lost = run.Lost,
            Impact = run.Impact,
            ToDo = run.ToDo,
            Operator = run.Operator,
            Steps = run.Steps,
            FoundAt = run.FoundAt,
        };
    }
}
