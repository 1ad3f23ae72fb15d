using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Observation;

/// <summary>The backup set from which Patroni builds a standby with pgBackRest.</summary>
internal static class ReplicaBackup
{
    /// <summary>pgBackRest restores the newest set of the first repository that has one.</summary>
    public static PgBackRestBackup? Among(IEnumerable<PgBackRestBackup> sets) =>
        sets.OrderBy(set => set.Repository).ThenByDescending(set => set.StoppedAt).FirstOrDefault();

    /// <summary>
    /// Why a set gives no valid standby; null if it does. A set that ended after the primary had left its timeline, as
    /// after a point-in-time recovery, gives a server that never starts. Patroni tries it again and again, and never
    /// its next method.
    /// </summary>
    /// <param name="primary">The primary's timeline with its history.</param>
    public static string? WhyUnfit(PgBackRestBackup set, TimelinePath primary) => set switch
    {
        { HasPageErrors: true } => "has damaged pages",
        { IsDamaged: true } => SetDamage.Describe(set),
        { IsPastRetention: true } => "is past the retention, and the WAL after it has expired",
        _ when primary.Has(set) => null,
        _ => "is not in the primary's history",
    };
}
