using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Observation;

/// <summary>The configuration of the Zabbix server on one node.</summary>
/// <param name="Settings">Its settings. The file has a password, so a user who only observes cannot read it.</param>
internal sealed record ZabbixReading(DrTopologyNode Node, Fact<ZabbixServerSettings> Settings)
{
    public string Name => Node.Name;

    public static async Task<ZabbixReading> ReadAsync(DrTopology topology, INode node, Deadline deadline)
    {
        var path = SettingsReader.ZabbixPath(topology);
        return new ZabbixReading(
            node.Definition,
            topology.Postgres?.MonitorUser is not null
                ? default
                : await deadline.AskAsync(node.Name, $"Reading {path}", ReadFileAsync).ConfigureAwait(false));

        async Task<ZabbixServerSettings> ReadFileAsync(CancellationToken cancellation)
        {
            var file = await new SettingsReader(topology, node, cancellation).ZabbixFileAsync().ConfigureAwait(false);
            return new ZabbixServerSettings(file?.HaName, file?.Setting("DBUser"), file?.Databases ?? [])
            {
                Folders = [.. FoldersOf(file)],
                HistoryStores = file is null ? [] : [.. HistoryStore.In(file)],
            };
        }
    }

    private static IEnumerable<string> FoldersOf(ZabbixServerFile? file) =>
        new[] { UnixFolder(file?.Setting("LogFile")), UnixFolder(file?.Setting("PidFile")), file?.Setting("SocketDir") }
            .OfType<string>().Where(folder => folder.StartsWith('/'));

    private static string? UnixFolder(string? file) => file is ['/', ..] ? AsOwner.FolderOf(file) : null;
}

/// <summary>What the rules need of a Zabbix server's configuration.</summary>
/// <param name="HaName">HANodeName; empty without high availability, and null if the file does not exist.</param>
/// <param name="User">DBUser.</param>
/// <param name="Databases">The TCP addresses in DBHost.</param>
internal sealed record ZabbixServerSettings(string? HaName, string? User, IReadOnlyList<DatabaseAddress> Databases)
{
    /// <summary>The folders in which it writes.</summary>
    public IReadOnlyList<string> Folders { get; init; } = [];

    public IReadOnlyList<HistoryStore> HistoryStores { get; init; } = [];
}
