namespace ZabbixDR.Engine.Store;

/// <summary>Lists and sorts backup files, both the module's own and those of an administrator's script.</summary>
public static class StoredBackups
{
    /// <summary>The path on the management host, or NODE:PATH.</summary>
    public static string LocationOf(IStoredBackup file) => file.Node is null ? file.Path : $"{file.Node}:{file.Path}";

    /// <summary>Sorts by time. A file on this machine comes before its copies.</summary>
    public static List<T> NewestFirst<T>(IEnumerable<T> files)
        where T : IStoredBackup =>
    [
        .. NewestFirst(files, file => file.CreatedAt, file => Path.GetFileName(file.Path))
            .ThenBy(file => file.Node, StringComparer.Ordinal),
    ];

    // A file from the future is the last one, or it would be the newest one for years. Within one second, the later
    // files have -2 and so on in their names.
    internal static IOrderedEnumerable<T> NewestFirst<T>(
        IEnumerable<T> files, Func<T, DateTimeOffset?> timeOf, Func<T, string> nameOf) =>
        files.OrderBy(file => IsInFuture(timeOf(file))).ThenByDescending(timeOf)
            .ThenByDescending(file => nameOf(file).Length).ThenByDescending(nameOf, StringComparer.Ordinal);

    /// <summary>Whether a time shows a wrong clock. Another machine that makes backups may be a little ahead.</summary>
    internal static bool IsInFuture(DateTimeOffset? time) => time > Clock.Now.AddDays(1);

    /// <summary>Lists all nodes at once. A node that fails does not affect the others.</summary>
    internal static async Task<(List<T> Files, List<(string Node, DrException Failure)> Unlisted)> ListAsync<T>(
        IEnumerable<INode> nodes,
        Func<INode, CancellationToken, Task<IReadOnlyList<T>>> list,
        CancellationToken cancellation)
    {
        var (files, unlisted) = (new List<T>(), new List<(string, DrException)>());
        var outcomes = nodes.ForEachAsync(list, NodeFanOut.DefaultThrottleLimit, cancellation);
        await foreach (var (node, found, failure) in outcomes.ConfigureAwait(false))
        {
            files.AddRange(found ?? []);
            unlisted.AddRange(failure is null ? [] : [(node.Name, failure)]);
        }

        return (files, unlisted);
    }
}
