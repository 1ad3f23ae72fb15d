using ZabbixDR.Engine.Configuration.Tar;

namespace ZabbixDR.Engine.Configuration.Others;

/// <summary>Which of a host's other files the archive gets.</summary>
internal sealed partial record OtherFileChoice(IReadOnlyList<string> Paths, IReadOnlyList<LeftOutPath> LeftOut)
{
    /// <summary>The most that a node's other files may take.</summary>
    public const long Largest = 32 * 1024 * 1024;

    // Each entry costs time and a part of the manifest, even if it is empty.
    private const long PerEntry = 4096;

    /// <summary>Drops the data of databases and backups, and then the largest trees until the rest fits.</summary>
    /// <param name="scan">What the host has.</param>
    /// <param name="isSettled">Whether a path is archived or excluded already.</param>
    /// <param name="limit">The most bytes.</param>
    public static OtherFileChoice Of(HostScan scan, Func<string, bool> isSettled, long limit)
    {
        var data = scan.Sizes.Keys.Select(path => Data().Match(path)).Where(match => match.Success)
            .Select(match => match.Groups["folder"].Value).Where(folder => !Shared().IsMatch(folder)).ToHashSet();
        var wanted = scan.Sizes.Keys.Where(IsWanted).ToLookup(path => Garbled().IsMatch(path));
        List<LeftOutPath> left =
        [
            .. scan.Unlisted.Where(IsWanted).Select(path => new LeftOutPath(path, "too large or too slow to list")),
            .. wanted[true].Select(path => Garbled().Match(path).Value).Distinct()
                .Select(path => new LeftOutPath(path, "rename it: the name is not plain UTF-8", CanInclude: false)),
        ];
        var weights = new Dictionary<string, long> { ["/"] = 0 };
        foreach (var path in wanted[false])
        {
            Add(path, scan.Sizes[path] + PerEntry);
        }

        var children = weights.Keys.Where(path => path != "/").ToLookup(AsOwner.FolderOf);
        var dropped = new HashSet<string>();
        while (weights["/"] > limit)
        {
            var path = FindLargest("/");
            var size = scan.Sizes.Where(one => UnixPath.IsIn(one.Key, path)).Sum(one => one.Value);
            left.RemoveAll(one => UnixPath.IsIn(one.Path, path));
            left.Add(new(path, $"over the limit, with {ByteSize.ToText(size)}", size < NodeTar.Largest / 2));
            dropped.Add(path);
            Add(path, -weights[path]);
        }

        return new([.. wanted[false].Where(path => !WithAncestors(path).Any(dropped.Contains))], left);

        bool IsWanted(string path) => !WithAncestors(path).Any(data.Contains) && !isSettled(path);

        void Add(string path, long weight)
        {
            foreach (var one in WithAncestors(path).Append("/"))
            {
                weights[one] = weights.GetValueOrDefault(one) + weight;
            }
        }

        // The scripts beside a large folder are worth keeping. Half of a Python environment is not.
        string FindLargest(string path)
        {
            var child = children[path].MaxBy(one => weights[one]);
            var isWhole = weights.ContainsKey($"{path}/pyvenv.cfg") || UnixPath.Name(path) is "node_modules" or ".git";
            return child is not null && (Shared().IsMatch(path) || (!isWhole && weights[child] * 3 > weights[path]))
                ? FindLargest(child)
                : path;
        }
    }

    private static IEnumerable<string> WithAncestors(string path) => UnixPath.Ancestors(path).Append(path);

    // The data directories of PostgreSQL and etcd, pgBackRest's repositories, tablespaces and WAL segments.
    [GeneratedRegex(
        @"\A(?<folder>.*)/(global/pg_control|member/snap|backup/[^/]+/backup\.info)\z"
        + @"|\A(?<folder>.*/(PG_\d+_\d{9}|0000[0-9A-F]{20}([.-][^/]*)?))\z")]
    private static partial Regex Data();

    [GeneratedRegex(@"\A/(etc|opt|usr(/share|/lib|/local(/[^/]+)?)?|var(/lib|/spool)?)?\z")]
    private static partial Regex Shared();

    // The path up to the first name that has a line break, or bytes that are not UTF-8.
    [GeneratedRegex(@"\A.*?[\u0001\uFFFD][^/]*")]
    private static partial Regex Garbled();
}
