namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>Tells Zabbix's tables from others among the changes of a transaction.</summary>
/// <param name="Database">Zabbix's database.</param>
/// <param name="Schema">Zabbix's schema.</param>
internal sealed record ZabbixTables(string Database, string Schema)
{
    private readonly string _prefix = $"{Schema}.";

    /// <summary>The changed table without its schema; null if it is not in Zabbix's schema.</summary>
    public string? NameOf(PgRelationChange change) =>
        change.Database == Database && change.Table.StartsWith(_prefix, StringComparison.Ordinal)
            ? change.Table[_prefix.Length..]
            : null;

    /// <summary>The number of rows that a transaction deleted from some tables.</summary>
    public long Deleted(PgWalTransaction transaction, params string[] tables) =>
        transaction.Changes.Where(change => NameOf(change) is { } name && tables.Contains(name))
            .Sum(change => change.Deleted);

    /// <summary>The number of entries that a transaction wrote to the audit log.</summary>
    public long Logged(PgWalTransaction transaction) =>
        transaction.Changes.Where(change => NameOf(change) == "auditlog").Sum(change => change.Inserted);
}
