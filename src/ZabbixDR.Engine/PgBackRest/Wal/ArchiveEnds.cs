using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Repository;

namespace ZabbixDR.Engine.PgBackRest.Wal;

/// <summary>When the timelines of one archive began, and where they end, by the storage's clock.</summary>
internal sealed class ArchiveEnds
{
    private readonly Dictionary<string, DateTimeOffset> _histories = [];
    private readonly Dictionary<int, (string Name, DateTimeOffset Time)> _last = [];

    /// <param name="files">The history files, and at least the last folder of each timeline in question.</param>
    public ArchiveEnds(IEnumerable<RepositoryFile> files)
    {
        foreach (var file in files)
        {
            var name = file.Path[(file.Path.LastIndexOf('/') + 1)..];
            if (name.EndsWith(".history", StringComparison.Ordinal))
            {
                _histories[name] = file.Time;
            }
            else if (ArchiveFiles.SegmentIn(name) is { } segment && InfoReader.TimelineOf(segment) is { } timeline
                && string.CompareOrdinal(segment, _last.GetValueOrDefault(timeline).Name) > 0)
            {
                _last[timeline] = (segment, file.Time);
            }
        }
    }

    public IEnumerable<(int Timeline, string Name, DateTimeOffset Time)> LastSegments =>
        _last.Select(one => (one.Key, one.Value.Name, one.Value.Time));

    /// <summary>When a timeline's history file was archived; null if the archive lacks it.</summary>
    public DateTimeOffset? Begin(int timeline) =>
        _histories.TryGetValue($"{timeline:X8}.history", out var time) ? time : null;
}
