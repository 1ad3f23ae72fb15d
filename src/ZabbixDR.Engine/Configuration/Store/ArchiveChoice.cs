using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Configuration.Services;

namespace ZabbixDR.Engine.Configuration.Store;

/// <summary>
/// Chooses the newest archive that has the files of a node. If services or their main files had been lost before
/// that archive was made, an older one that has them is better.
/// </summary>
internal sealed class ArchiveChoice(INode node, DrTopology topology)
{
    private readonly List<MainFile> _files = [.. ConfigurationPaths.MainFiles(node.Definition, topology)];
    private readonly List<string> _lost = [];
    private readonly ServiceHistory _services = new(topology);
    private string? _newest;
    private List<MainFile> _missing = [];

    public INode Node => node;

    /// <summary>The path of the archive; null if none has the node.</summary>
    public string? Path { get; private set; }

    /// <summary>Whether no older archive can be a better choice.</summary>
    public bool IsFinal => Path is not null && _missing.Count == 0 && _services.IsFinal;

    /// <summary>Why a newer archive was not chosen.</summary>
    public string Reason => _lost.Count == 0
        ? $"Newer archives do not have the files of {node.Name}."
        : $"Newer archives do not have {string.Join(", ", _lost)} of {node.Name}. "
            + $"If that is intended: -ArchivePath {_newest}.";

    /// <summary>Considers the next archive. They come newest first.</summary>
    /// <param name="path">The path of the archive.</param>
    /// <param name="manifest">Its manifest; null if it cannot be read.</param>
    public void Consider(string path, ConfigurationManifest? manifest)
    {
        if (manifest?.Find(node.Name) is null)
        {
            return;
        }

        var missing = _files.FindAll(file => file.In(manifest) is null);
        var services = _services.Consider(path, manifest.Find(node.Name), manifest.FormatVersion >= 3);
        if (Path is null || missing.Count < _missing.Count || (missing.Count == _missing.Count && services.Count > 0))
        {
            _newest ??= path;
            _lost.AddRange(_missing.Except(missing).Select(file => file.In(manifest)!).Concat(services).Except(_lost));
            (Path, _missing) = (path, missing);
        }
    }
}
