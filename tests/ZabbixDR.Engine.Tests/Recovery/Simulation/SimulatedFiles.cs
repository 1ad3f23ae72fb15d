using System.Text;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>What lies at a path of a simulated node.</summary>
/// <param name="Content">A file's bytes; null for a directory.</param>
/// <param name="Owner">Whose it is.</param>
/// <param name="Data">The data of an etcd member, where the directory is one.</param>
/// <param name="Cluster">The data of PostgreSQL, where the directory is one.</param>
internal sealed record SimulatedFile(
    byte[]? Content, string Owner, EtcdData? Data = null, PostgresData? Cluster = null)
{
    public string? Text => field ??= Content is null ? null : Encoding.UTF8.GetString(Content);
}

/// <summary>The files of a simulated node. A rename takes along what lies below, as rename(2) does.</summary>
internal sealed class SimulatedFiles
{
    private readonly SortedList<string, SimulatedFile> _files = new(StringComparer.Ordinal);

    public IEnumerable<KeyValuePair<string, SimulatedFile>> All => _files;

    public IEnumerable<PostgresData> Clusters => _files.Values.Select(file => file.Cluster).OfType<PostgresData>();

    public IEnumerable<EtcdData> Data => _files.Values.Select(file => file.Data).OfType<EtcdData>();

    public SimulatedFile? Find(string path) => _files.GetValueOrDefault(path);

    public bool Has(string path) => _files.ContainsKey(path);

    public string? Text(string path) => Find(path)?.Text;

    public IEnumerable<string> In(string directory) =>
        _files.Keys.Where(path => IsBelow(path, directory) && path.IndexOf('/', directory.Length + 1) < 0).ToList();

    public void MakeDirectory(string path, string owner = "root", EtcdData? data = null, PostgresData? cluster = null)
    {
        MakeParents(path);
        _files[path] = new SimulatedFile(null, owner, data, cluster);
    }

    public void Write(string path, byte[] content, string owner = "root")
    {
        MakeParents(path);
        _files[path] = new SimulatedFile(content, owner);
    }

    public void Write(string path, string content) => Write(path, Encoding.UTF8.GetBytes(content));

    /// <summary>As whom root writes at a path: the first on the way there whose folder is not root's.</summary>
    public string OwnerOf(string path) =>
        _files.Where(
            file => file.Value.Content is null
                && file.Value.Owner != "root"
                && IsBelow(path, file.Key))
            .Select(file => file.Value.Owner).FirstOrDefault()
            ?? "root";

    public void Remove(string path)
    {
        foreach (var one in Below(path))
        {
            _files.Remove(one);
        }
    }

    public void Move(string from, string to)
    {
        foreach (var one in Below(from))
        {
            _files[to + one[from.Length..]] = _files[one];
            _files.Remove(one);
        }
    }

    private List<string> Below(string path) => [.. _files.Keys.Where(one => one == path || IsBelow(one, path))];

    private static bool IsBelow(string path, string directory) =>
        path.Length > directory.Length + 1
            && path[directory.Length] == '/'
            && path.StartsWith(directory, StringComparison.Ordinal);

    private void MakeParents(string path)
    {
        for (var end = path.LastIndexOf('/'); end > 0; end = path.LastIndexOf('/', end - 1))
        {
            _files.TryAdd(path[..end], new SimulatedFile(null, "root"));
        }
    }
}
