namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>A path, and the windows in which it was found.</summary>
internal sealed record FoundPath(RecoveryWindows Windows, RecoveryPath Path);
