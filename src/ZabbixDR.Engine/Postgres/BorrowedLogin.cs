using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Postgres;

/// <summary>The login of a program on a node to the PostgreSQL server of the same node.</summary>
/// <param name="Host">An address of that node; null for the Unix socket.</param>
/// <param name="Role">The database role.</param>
/// <param name="Password">Its password; null if the program has none.</param>
internal sealed record BorrowedLogin(string? Host, string Role, Secret? Password);
