using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Setup;

/// <summary>Where the copies of a lost management host are, and where they go.</summary>
/// <param name="Folder">The new folder of the topology.</param>
/// <param name="Address">A host with pgBackRest, or <c>local</c>.</param>
/// <param name="Access">The login there.</param>
/// <param name="Options">The repository's options, without <c>repoN-</c>.</param>
/// <param name="Key">configuration.key.</param>
public sealed record ManagementHostRequest(
    string Folder, string Address, AccessSettings Access, IReadOnlyDictionary<string, Secret> Options, Secret Key)
{
    /// <summary>The host's SSH port; null for that of ssh_config.</summary>
    public int? SshPort { get; init; }

    /// <summary>The account that runs pgBackRest.</summary>
    public string RunAs { get; init; } = "postgres";

    /// <summary>The stanza; null if only one has copies.</summary>
    public string? Stanza { get; init; }

    /// <summary>Takes only copies from before this time; null for all.</summary>
    public DateTimeOffset? Before { get; init; }
}
