namespace ZabbixDR.Engine.Postgres;

/// <summary>A setting of a server with its origin.</summary>
/// <param name="File">
/// The file that sets it; null if it has another origin, or if the login may not see the file.
/// </param>
/// <param name="PendingRestart">Whether a new value waits for a restart.</param>
internal sealed record PgSettingOrigin(string Name, string Value, string? File, bool PendingRestart);
