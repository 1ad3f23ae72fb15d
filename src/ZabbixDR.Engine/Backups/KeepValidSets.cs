using ZabbixDR.Engine.Backups.Keeping;
using ZabbixDR.Engine.PgBackRest.Info;

namespace ZabbixDR.Engine.Backups;

/// <summary>
/// Protects the intact sets. While the database is damaged, retention replaces sound sets with damaged ones,
/// until no sound one is left for a recovery. The scheduled jobs have the same rules in expiry-jobs.sh.
/// </summary>
internal static class KeepValidSets
{
    /// <summary>
    /// Gives the reason why expiries must not run; null if they may. A kept set that the retention has passed counts as
    /// removed, because it restores only to its own end.
    /// </summary>
    public static string? Why(IEnumerable<PgBackRestBackup> sets, IReadOnlyList<Expiry> expiries)
    {
        var going = expiries.SelectMany(one => one.Report.Sets).ToList();
        return expiries is [{ Request.Label: not null }]
            ? Why(sets.Where(set => !set.IsPastRetention), going, isNamed: true)
            : Why(sets, going, isNamed: false);
    }

    /// <summary>Gives the reason why sets must not be removed.</summary>
    /// <param name="sets">All sets.</param>
    /// <param name="going">The sets to remove, by repository and label.</param>
    /// <param name="isNamed">Whether the user named the set to remove. Otherwise the retention chose it.</param>
    /// <returns>The reason, as a clause; null where the sets may be removed.</returns>
    public static string? Why(
        IEnumerable<PgBackRestBackup> sets, IReadOnlyCollection<(int Repository, string Label)> going, bool isNamed)
    {
        foreach (var repository in sets.GroupBy(set => set.Repository))
        {
            var all = repository.OrderBy(set => set.StoppedAt).ToList();
            var staying = all.Where(set => !going.Contains((set.Repository, set.Label))).ToList();
            var leavingSound = all.Except(staying).Where(IsSound).ToList();

            // After a PostgreSQL upgrade, the last set of the old version may expire.
            var newest = all.Max(set => set.DatabaseId);
            if (leavingSound.Exists(set => set.DatabaseId == newest && !set.IsOutsideHistory)
                && !staying.Exists(set => set.DatabaseId == newest && IsSound(set) && !set.IsOutsideHistory))
            {
                return $"no intact set would be left in repository {repository.Key}";
            }

            if (!isNamed && !IsSound(all[^1]))
            {
                return $"the newest set in repository {repository.Key}, {all[^1].Label}, {SetDamage.Describe(all[^1])}";
            }

            // pgBackRest refuses this itself from 2.60 on (checksum-page-error).
            if (!isNamed && leavingSound.Count > 0 && staying is [{ IsDamaged: true }, ..])
            {
                var (oldest, damage) = (staying[0].Label, SetDamage.Describe(staying[0]));
                return $"the oldest set that would be left in repository {repository.Key}, {oldest}, {damage}";
            }
        }

        return null;
    }

    private static bool IsSound(PgBackRestBackup set) => !set.IsDamaged;
}
