namespace ZabbixDR.Help;

/// <summary>A check, as one command returns it.</summary>
/// <param name="Command">The name of the cmdlet.</param>
/// <param name="Id">The id of the check.</param>
/// <param name="Text">What the check verifies, or the fault that it reports.</param>
/// <param name="Tries">The operation that a Pass vouches for; null where the command has no such column.</param>
public sealed record CheckHelp(string Command, string Id, string Text, string? Tries = null);
