using ZabbixDR.Engine.Setup.Initialization;

namespace ZabbixDR.Engine.Initialization;

/// <summary>The user's choices for Initialize-DrDeployment.</summary>
/// <param name="Repository">The repository that the user has named; null for that of the topology.</param>
/// <param name="Switchover">Whether the primary is restarted after a switchover.</param>
/// <param name="ReplacesOtherArchiver">Whether the archive_command of another tool may be replaced.</param>
public sealed record InitializationRequest(GivenRepository? Repository, bool Switchover, bool ReplacesOtherArchiver);
