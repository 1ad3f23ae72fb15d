namespace ZabbixDR.Engine.Configuration.Layout;

/// <summary>How each path that a node's services use comes back on a new host.</summary>
/// <param name="Paths">The links and folders that the archive has without the content behind them.</param>
/// <param name="DataLinks">The links in PostgreSQL's data directory, which only a restore of the data makes.</param>
/// <param name="Needs">What no backup brings back.</param>
/// <param name="Settings">The files and folders that the services read as settings.</param>
/// <param name="Excluded">What was left out beyond the paths in the topology: data, and the same behind links.</param>
internal sealed record HostLayout(
    IReadOnlyList<string> Paths,
    IReadOnlyList<LayoutEntry> DataLinks,
    IReadOnlyList<HostNeed> Needs,
    IReadOnlyList<string> Settings,
    IReadOnlyList<string> Excluded)
{
    /// <summary>Whether what was read from a manifest has all its parts.</summary>
    public bool IsWhole() => new[] { Paths, Settings, Excluded }.All(list => list?.All(one => one is ['/', ..]) is true)
        && DataLinks?.All(link => link is { Path: ['/', ..], Shape: not null }) is true
        && Needs?.All(need => need is { Kind: not null, Name: not null }) is true;
}
