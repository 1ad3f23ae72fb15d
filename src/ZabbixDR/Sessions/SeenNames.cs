using System.Collections.Concurrent;

namespace ZabbixDR.Sessions;

/// <summary>The names of the objects that commands returned in this process. Completion offers them.</summary>
internal static class SeenNames
{
    private static readonly ConcurrentDictionary<(string Topology, Type Type, string Name), bool> s_seen = new();

    /// <summary>Remembers the name of an object, if a parameter accepts it.</summary>
    /// <param name="topology">The topology of the deployment from which it comes.</param>
    /// <param name="result">The object.</param>
    public static void Add(DrTopology topology, object? result)
    {
        (Type Type, string Name)? seen = result switch
        {
            PgBackRestBackup backup => (typeof(PgBackRestBackup), backup.Label),
            DrRun run => (typeof(DrRun), run.Id),
            PgKeptData data => (typeof(PgKeptData), $"{data.Node}:{data.Path}"),
            EtcdSnapshot snapshot => (typeof(EtcdSnapshotFile), snapshot.Path),
            EtcdSnapshotFile { Node: null } file => (typeof(EtcdSnapshotFile), file.Path),
            DrConfigurationBackup { Node: null } backup => (typeof(DrConfigurationBackup), backup.Path),
            ZabbixHaNode server => (typeof(ZabbixHaNode), server.Name),
            _ => null,
        };
        if (seen is (var type, var name))
        {
            s_seen[(topology.Path, type, name)] = true;
        }
    }

    /// <summary>
    /// Returns the names of the objects of one type. Most names begin with a time: the newest is first.
    /// </summary>
    public static IEnumerable<string> Of<T>(DrTopology topology) =>
        s_seen.Keys.Where(seen => seen.Topology == topology.Path && seen.Type == typeof(T))
            .Select(seen => seen.Name).OrderDescending(StringComparer.Ordinal);
}
