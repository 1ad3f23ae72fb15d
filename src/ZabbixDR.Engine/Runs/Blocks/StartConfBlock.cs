namespace ZabbixDR.Engine.Runs.Blocks;

/// <summary>
/// The second half of the fence of a Debian instance. When postgres runs pg_ctlcluster, that starts the server without
/// systemd, and so past <see cref="ServiceBlock"/>. It obeys the first mode in start.conf. So the fence puts a line
/// "disabled" before the administrator's own. Other units have no such file, and nothing is done for them.
/// </summary>
internal static class StartConfBlock
{
    private const string Mark = " of ZabbixDR";

    private const string Script =
        $"""
        set -e
        [ -e "$1" ] || exit 0
        [ -s "$1" ] || echo auto >"$1"
        sed -i -e "$2" -e '/{Mark}$/d' -- "$1"
        sync -- "$1"
        """;

    /// <summary>The command that sets it, for a plan.</summary>
    public static IEnumerable<string> SetCommands(string unit) =>
        PathFor(unit) is { } path ? [$"(write) {path}: a first line \"disabled\""] : [];

    /// <summary>The command that removes it, for a plan or a person.</summary>
    public static IEnumerable<string> LiftCommands(string unit) =>
        PathFor(unit) is { } path ? [$"sed -i '/{Mark}$/d' {path}"] : [];

    public static async Task<bool> IsMissingAsync(INode node, string unit, CancellationToken cancellation) =>
        PathFor(unit) is { } path
        && await NodeFiles.ReadTextAsync(node, path, cancellation).ConfigureAwait(false) is { } text
        && !text.Contains(Mark, StringComparison.Ordinal);

    /// <summary>Sets it, after the stop: pg_ctlcluster need not obey for a disabled instance.</summary>
    public static Task SetAsync(IChangingNode node, string unit, string run, CancellationToken cancellation) =>
        EditAsync(node, unit, $"1i disabled # Fenced by run {run}{Mark}", cancellation);

    public static Task LiftAsync(IChangingNode node, string unit, CancellationToken cancellation) =>
        EditAsync(node, unit, "", cancellation);

    /// <summary>The path of start.conf if that file has the fence; null otherwise.</summary>
    public static async Task<string?> FindAsync(INode node, string unit, CancellationToken cancellation) =>
        PathFor(unit) is { } path
        && await NodeFiles.ReadTextAsync(node, path, cancellation).ConfigureAwait(false) is { } text
        && text.Contains(Mark, StringComparison.Ordinal)
            ? path
            : null;

    private static string? PathFor(string unit) =>
        DebianCluster.OfUnit(unit) is { } instance ? $"{instance.ConfigDirectory}/start.conf" : null;

    private static Task EditAsync(IChangingNode node, string unit, string addition, CancellationToken cancellation)
    {
        if (PathFor(unit) is not { } path)
        {
            return Task.CompletedTask;
        }

        var edit = AsOwner.Run(AsOwner.FolderOf(path), "sh", "-c", Script, "zabbixdr", path, addition);
        return node.RunAsync(edit with { Title = $"an edit of {path}" }, cancellation);
    }
}
