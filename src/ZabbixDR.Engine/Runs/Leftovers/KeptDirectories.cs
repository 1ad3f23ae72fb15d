namespace ZabbixDR.Engine.Runs.Leftovers;

/// <summary>Finds the directories that recoveries have kept beside PostgreSQL's data directory.</summary>
internal static class KeptDirectories
{
    // After DATADIRECTORY: the data from before a recovery, the restored data of an undone run, the WAL of a foreign
    // timeline, and the restored data of a run that was given up without an undo.
    private static readonly string[] s_marks = [".before-", ".undone-", ".foreign-", ".new-"];

    /// <param name="data">The path of its data directory, without links.</param>
    public static async Task<IReadOnlyList<(string Path, string Run)>> ListAsync(
        INode node, string data, CancellationToken cancellation)
    {
        var parent = data[..Math.Max(1, data.LastIndexOf('/'))];
        var files = await NodeFiles.ListAsync(node, parent, cancellation).ConfigureAwait(false);
        return
        [
            .. from file in files
               where file.Kind == NodeFileKind.Directory
               from mark in s_marks
               where file.Path.StartsWith(data + mark, StringComparison.Ordinal)
               let run = file.Path[(data.Length + mark.Length)..]
               where RunIdentity.IsId(run)
               select (file.Path, run),
        ];
    }
}
