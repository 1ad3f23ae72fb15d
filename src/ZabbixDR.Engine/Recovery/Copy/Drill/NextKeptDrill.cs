using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Recovery.Copy.Drill;

/// <summary>The drill of the kept set that has waited longest, to its own end.</summary>
public static class NextKeptDrill
{
    /// <summary>
    /// A set that cannot be drilled now, as without its programs, is passed over with a warning. Returns null if no
    /// set is left.
    /// </summary>
    /// <exception cref="DrException">Those of <see cref="ReadRecoveryWindows"/>, <c>RunHoldsNode</c>.</exception>
    public static async Task<RunDrill?> PrepareAsync(
        DeploymentSession deployment, DrillRequest request, IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        var windows = await ReadRecoveryWindows.RunAsync(
            deployment, request.Repository, ReadRepositories.DefaultTimeLimit, cancellation).ConfigureAwait(false);
        var records = await KeptDrills.ReadAsync(deployment, cancellation).ConfigureAwait(false);
        var end = new RecoveryTarget(RecoveryTargetKind.Immediate, null, IsExclusive: false);
        var sets = windows.Backups.Where(set => set.Label == (request.Set ?? set.Label)).ToList();
        if (request.Set is not null && !sets.Exists(set => set.IsKept))
        {
            messages?.Report(new(IsWarning: true, $"No kept backup has the label {request.Set}. Nothing is drilled."));
        }

        foreach (var set in KeptDrills.InTurn(sets, records))
        {
            try
            {
                var own = request with { Set = set.Label, Repository = set.Repository, Target = end, IsInTurn = true };
                return await RunDrill.PrepareAsync(deployment, own, cancellation).ConfigureAwait(false);
            }
            catch (DrException refusal) when (refusal.Kind == DrErrorKind.Precondition)
            {
                var warning = $"The kept backup {set.Label} is not drilled. {refusal.Message}";
                messages?.Report(new(IsWarning: true, warning));
            }
        }

        return null;
    }
}
