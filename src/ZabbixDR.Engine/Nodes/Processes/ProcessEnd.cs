namespace ZabbixDR.Engine.Nodes.Processes;

/// <summary>The end of a program.</summary>
/// <param name="ExitCode">
/// The exit code; null if a signal ended the program, or the connection broke before its end.
/// </param>
/// <param name="Signal">The name of the signal without SIG; null if no signal ended the program.</param>
internal sealed record ProcessEnd(int? ExitCode, string? Signal);
