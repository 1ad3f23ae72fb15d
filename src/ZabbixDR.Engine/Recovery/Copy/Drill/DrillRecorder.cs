using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Recovery.Copy.Drill;

/// <summary>Records the result of a drill on its node, where readiness reads it.</summary>
internal sealed record DrillRecorder(
    DeploymentSession Deployment, DrillScript Script, IReadOnlyList<PgBackRestBackup> Sets)
{
    /// <summary>The drill has its result even without a record, so a failure is only a warning.</summary>
    public async Task WriteAsync(
        IChangingNode node, PgRestoreDrill result, IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        if (RunDrill.IsUnfinished(result))
        {
            return;
        }

        var set = Script.Path.Set;
        var (database, drill) = (set.SystemIdentifier, TestedRestore.Of(result, set.SystemIdentifier));

        // A drill may skip pg_amcheck. It must not clear the warning about a damaged index.
        var skipsChecksums = Script.Request.Skipped.Contains(PgDrillSubject.Checksums);
        var open = DrillRecords.Omitted(result.Checks, skipsChecksums, PostgresPrograms.VersionOf(set));
        try
        {
            // Readiness asks whether the recent backups restore. An old kept set says nothing about them.
            if (!set.IsPastRetention && !set.IsOfEarlierDatabase && !Script.Request.IsInTurn)
            {
                using var deadline = new Deadline(ReadDeployment.DefaultTimeLimit, cancellation);
                var before = await DrillRecords.ReadAsync(Deployment, _ => open.Count > 0, deadline)
                    .ConfigureAwait(false);
                if (drill.Keeping(before.FailedAmong(open, database)) is { } record)
                {
                    await record.WriteAsync(Deployment, node, cancellation).ConfigureAwait(false);
                }
            }

            // A failure on the way to a later target may be one of the WAL, which is not kept with the set.
            if (set.IsKept && (result.Passed || Script.Target.Kind == RecoveryTargetKind.Immediate))
            {
                var before = await KeptDrills.ReadAsync(Deployment, cancellation).ConfigureAwait(false);
                if (drill.Keeping(before.Of(set).FailedAmong(open, database)) is { } record)
                {
                    record = record with { Repository = set.Repository };
                    await KeptDrills.AddAsync(Deployment, node, record, Sets, cancellation).ConfigureAwait(false);
                }
            }
        }
        catch (DrException failure)
        {
            var warning = $"Test-DrReadiness will have no record of this drill. {failure.Message}";
            messages?.Report(new(IsWarning: true, warning));
        }
    }
}
