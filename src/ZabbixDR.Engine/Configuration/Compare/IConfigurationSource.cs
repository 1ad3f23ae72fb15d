using ZabbixDR.Engine.Configuration.Archive;

namespace ZabbixDR.Engine.Configuration.Compare;

/// <summary>The configuration files of one node: as they are there, or in an archive.</summary>
internal interface IConfigurationSource
{
    /// <summary>Lists the files by path, with their attributes and hashes.</summary>
    Task<IReadOnlyDictionary<string, ManifestEntry>> ListAsync(CancellationToken cancellation);

    /// <summary>Reads the content of small files. Missing ones are left out.</summary>
    Task<IReadOnlyDictionary<string, byte[]>> ReadAsync(IReadOnlySet<string> paths, CancellationToken cancellation);
}
