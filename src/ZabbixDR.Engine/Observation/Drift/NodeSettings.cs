using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Observation.Drift;

/// <summary>What the configuration files of a node say: those on its host, or those in an archive.</summary>
internal sealed record NodeSettings(DrTopologyNode Node, IReadOnlyList<Setting> Settings)
{
    public string Name => Node.Name;

    /// <summary>The path of the archive; null for the files on the host.</summary>
    public string? Archive { get; init; }

    public IReadOnlyList<CertificateFile> Certificates { get; init; } = [];

    /// <summary>The repositories of the topology that the node reaches itself, as its files describe them.</summary>
    public IReadOnlyList<(RepositorySettings Stated, PgBackRestFile File)> Repositories { get; init; } = [];

    /// <summary>The parts that could not be read, by the id of their result in Test-DrTopology.</summary>
    public IReadOnlyList<(string Id, DrException Failure)> Unread { get; init; } = [];

    /// <summary>The host's own files that stay, because they correct those of the archive.</summary>
    public IReadOnlyList<string> Kept { get; init; } = [];

    /// <summary>The files that the settings and the certificates come from.</summary>
    public IEnumerable<string> Files =>
        Settings.SelectMany(setting => setting.Files).Union(Certificates.SelectMany(file => file.Files));

    public Setting? Find(string name) => Settings.FirstOrDefault(setting => setting.Name == name);
}
