using ZabbixDR.Engine.Backups.Keeping;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Backups;

/// <summary>What pgBackRest on a node has read with a configuration file that is not in use yet.</summary>
public sealed class ConfigurationTrial
{
    internal ConfigurationTrial(SharedNode node, IReadOnlyList<RetentionChange> retentions) =>
        (Node, Retentions) = (node, retentions);

    /// <summary>What the file's retention means for the sets that it reaches, in each repository.</summary>
    internal IReadOnlyList<RetentionChange> Retentions { get; }

    internal SharedNode Node { get; }

    /// <summary>The repositories that have the stanza.</summary>
    internal IReadOnlyList<int> Opened { get; init; } = [];

    /// <summary>The repositories that are mounted, and lack it.</summary>
    internal IReadOnlyList<int> Empty { get; init; } = [];
}
