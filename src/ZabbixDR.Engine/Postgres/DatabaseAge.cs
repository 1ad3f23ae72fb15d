namespace ZabbixDR.Engine.Postgres;

/// <summary>How many transaction ids and multixact ids a database has used since its oldest unfrozen row.</summary>
internal sealed record DatabaseAge(string Database, long Transactions, long Multixacts);
