namespace ZabbixDR.Engine.Postgres;

/// <summary>How many transaction ids and multixact ids a database has used since its oldest unfrozen row.</summary>
internal sealed record DatabaseAge(string Database, long Transactions, long Multixacts)
{
    public const string Remedy = "Remove what blocks VACUUM: an old transaction (pg_stat_activity), a prepared one "
        + "(pg_prepared_xacts), or a slot's xmin (pg_replication_slots). Then run VACUUM in that database.";

    public long Age => Math.Max(Transactions, Multixacts);

    /// <summary>
    /// The ids until PostgreSQL refuses to assign more. It keeps a reserve before the wraparound, which version 14 has
    /// enlarged (SetTransactionIdLimit in varsup.c, SetMultiXactIdLimit in multixact.c).
    /// </summary>
    public long Left(int? version) =>
        int.MaxValue - (version < 14 ? Math.Max(Transactions + 1_000_000, Multixacts + 100) : Age + 3_000_000);

    public override string ToString() =>
        $"{(Age == Transactions ? "transaction id" : "multixact")} age {Age} in database {Database}";
}
