namespace ZabbixDR.Engine.Postgres;

/// <summary>A replication slot of one server.</summary>
/// <param name="IsActive">Whether a client reads from it now.</param>
/// <param name="RetainedBytes">The WAL that the server keeps for it.</param>
/// <param name="IsLimited">Whether max_slot_wal_keep_size bounds that.</param>
internal sealed record ReplicationSlot(string Name, bool IsActive, long RetainedBytes, bool IsLimited)
{
    public override string ToString() =>
        $"the {(IsActive ? "" : "inactive ")}replication slot {Name} retains {ByteSize.ToText(RetainedBytes)} of WAL";
}
