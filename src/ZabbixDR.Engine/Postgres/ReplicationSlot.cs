namespace ZabbixDR.Engine.Postgres;

/// <summary>A replication slot of one server.</summary>
/// <param name="Name">Its name.</param>
/// <param name="IsActive">Whether a client reads from it now.</param>
/// <param name="RetainedBytes">The WAL that the server keeps for it.</param>
/// <param name="IsLimited">Whether max_slot_wal_keep_size bounds that.</param>
internal sealed record ReplicationSlot(string Name, bool IsActive, long RetainedBytes, bool IsLimited)
{
    /// <summary>How to get rid of a slot that nobody needs.</summary>
    public string Remedy =>
        $"If nobody needs slot {Name}, remove it from slots in Patroni's configuration (patronictl edit-config), or "
        + $"if it is not there, run SELECT pg_drop_replication_slot('{Name}'). The next checkpoint frees its WAL. "
        + "max_slot_wal_keep_size limits every slot. Never delete files in pg_wal.";

    public override string ToString() =>
        $"the {(IsActive ? "" : "inactive ")}replication slot {Name} retains {ByteSize.ToText(RetainedBytes)} of WAL";
}
