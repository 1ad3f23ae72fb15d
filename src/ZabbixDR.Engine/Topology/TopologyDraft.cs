namespace ZabbixDR.Engine.Topology;

/// <summary>A topology to write into a new file.</summary>
/// <param name="Notes">Hints for the user, by key. They become comments in the file.</param>
public sealed record TopologyDraft(DrTopology Topology, IReadOnlyDictionary<string, string> Notes)
{
    /// <summary>Folders on this machine to create with the file.</summary>
    public IReadOnlyList<string> Folders { get; init; } = [];

    /// <summary>Files that get a random key. One that exists keeps its content.</summary>
    public IReadOnlyList<string> Keys { get; init; } = [];

    /// <summary>Whether pgBackRest is known not to be set up, so that its repository can still be encrypted.</summary>
    public bool IsRepositoryNew { get; init; }

    /// <summary>Certificates that the file names, by path. A file that exists stays as it is.</summary>
    public IReadOnlyDictionary<string, string> Files { get; init; } = new Dictionary<string, string>();
}
