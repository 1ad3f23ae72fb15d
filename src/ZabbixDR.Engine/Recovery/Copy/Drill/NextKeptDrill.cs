using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Recovery.Copy.Drill;

/// <summary>The drill of the kept set that has waited longest, to its own end.</summary>
/// <param name="Drill">The drill; null if no set can be drilled.</param>
/// <param name="PassedOver">The sets whose turn it was before, each with the reason why it cannot be drilled.</param>
public sealed record NextKeptDrill(RunDrill? Drill, IReadOnlyList<string> PassedOver)
{
    /// <summary>A set that cannot be drilled now, as without its programs, does not hold up the others.</summary>
    /// <exception cref="DrException">Those of <see cref="ReadRecoveryWindows"/>, <c>RunHoldsNode</c>.</exception>
    public static async Task<NextKeptDrill> PrepareAsync(
        DeploymentSession deployment, DrillRequest request, IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        var windows = await ReadRecoveryWindows.RunAsync(
            deployment, request.Repository, ReadRepositories.DefaultTimeLimit, cancellation).ConfigureAwait(false);
        var records = await KeptDrills.ReadAsync(deployment, cancellation).ConfigureAwait(false);
        var end = RecoverySearch.EndOfBackup;
        var sets = windows.Backups.Where(set => set.Label == (request.Set ?? set.Label)).ToList();
        if (request.Set is not null && !sets.Exists(set => set.IsKept))
        {
            messages?.Report(new(IsWarning: true, $"No kept backup has the label {request.Set}. Nothing is drilled."));
        }

        var passedOver = new List<string>();
        foreach (var set in KeptDrills.InTurn(sets, records))
        {
            try
            {
                var own = request with { Set = set.Label, Repository = set.Repository, Target = end, IsInTurn = true };
                var drill = await RunDrill.PrepareAsync(deployment, own, cancellation).ConfigureAwait(false);
                return new(drill, passedOver);
            }
            catch (DrException refusal) when (refusal.Kind == DrErrorKind.Precondition)
            {
                passedOver.Add($"{set.Label} in repository {set.Repository} ({refusal.Finding})");
            }
        }

        return new(null, passedOver);
    }

    /// <summary>
    /// The error for the sets that were not verified; null if there are none. No record tells of them, so the scheduled
    /// job must fail.
    /// </summary>
    /// <param name="result">The result of <see cref="Drill"/>; null if it did not run.</param>
    public DrException? Unverified(PgRestoreDrill? result)
    {
        List<string> sets = result is not null && RunDrill.IsUnfinished(result)
            ? [.. PassedOver, $"{result.Set} in repository {result.Repository} (its drill could not finish)"]
            : [.. PassedOver];
        return sets is [] ? null : KeptSetNotDrilled(sets);
    }

    /// <error>It was the turn of a kept backup set, but no drill of it could run to its end.</error>
    private static DrException KeptSetNotDrilled(List<string> sets) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        "Drilling the kept backups",
        $"it is not known whether these can be restored: {NameList.Of(sets, most: 3)}",
        "Give a node the programs, the disk space and the time that they need. Invoke-PgRestoreDrill -Immediate "
            + "-BackupSet LABEL shows what is missing. Or remove a set that you no longer need.");
}
