using System.Text.Json.Serialization;
using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Configuration.Others;
using ZabbixDR.Engine.Configuration.References;
using ZabbixDR.Engine.Configuration.Services;

namespace ZabbixDR.Engine.Configuration.Archive;

/// <summary>One node in the manifest.</summary>
/// <param name="Name">The node's name. Its files are in the archive under <c>NAME/</c>.</param>
/// <param name="Roles">Its roles. They determine the paths.</param>
/// <param name="Read">False if the archive has no file of it.</param>
/// <param name="Asked">The paths to back up. They may have wildcards.</param>
/// <param name="Absent">The optional paths that do not exist.</param>
/// <param name="Errors">What is missing or doubtful, one sentence each; empty if there is no error.</param>
/// <param name="Entries">Its entries, in the order of the archive.</param>
internal sealed record ManifestNode(
    string Name,
    string Site,
    IReadOnlyList<NodeRole> Roles,
    bool Read,
    IReadOnlyList<string> Asked,
    IReadOnlyList<string> Absent,
    IReadOnlyList<string> Errors,
    IReadOnlyList<ManifestEntry> Entries)
{
    /// <summary>What a rebuild needs beside the files; null if it could not be read.</summary>
    public NodeFacts? Facts { get; init; }

    /// <summary>What its units, jobs and configuration files name. Null in older archives.</summary>
    public NodeReferences? References { get; init; }

    /// <summary>Whether the files, from an archive without a manifest, may as well be another node's.</summary>
    [JsonIgnore]
    public bool IsGuessed { get; init; }

    /// <summary>Null in format 1, and if the node could not be searched.</summary>
    public HostLayout? Layout { get; init; }

    /// <summary>Its address in the topology; null in format 1.</summary>
    public string? Address { get; init; }

    /// <summary>The rules of a pg_hba.conf in the data directory, without their options.</summary>
    public IReadOnlyList<string>? HbaRules { get; init; }

    /// <summary>Its services beside those of its roles. Null before format 3, and if they could not be read.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public HostServices? Services { get; init; }

    /// <summary>Null before format 4, without configuration.hostFiles, and if they could not be read.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public OtherFiles? Others { get; init; }

    /// <summary>Its entries and those of its other files, in the order of the archive.</summary>
    public IReadOnlyList<ManifestEntry> AllEntries() => Others is null ? Entries : [.. Entries, .. Others.Entries];

    /// <summary>The links and folders that are archived without the content behind them, from the top.</summary>
    public IEnumerable<ManifestEntry> LayoutEntries() =>
        Entries.IntersectBy(Layout?.Paths ?? [], entry => entry.Path).Where(NodeReferences.PermitsAlone);

    /// <summary>The entries that are not only layout.</summary>
    public IEnumerable<ManifestEntry> ContentEntries() => Entries.ExceptBy(Layout?.Paths ?? [], entry => entry.Path);
}
