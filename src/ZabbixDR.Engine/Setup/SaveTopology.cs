namespace ZabbixDR.Engine.Setup;

/// <summary>Writes a topology to its file, completely or not at all, and reads it back.</summary>
public static class SaveTopology
{
    /// <summary>Requires that a file may be written there.</summary>
    /// <exception cref="DrException"><c>TopologyFileExists</c>, <c>TopologyFolderMissing</c>.</exception>
    public static void RequireFree(string path, bool replace)
    {
        if (!Directory.Exists(Path.GetDirectoryName(path)))
        {
            throw TopologyFolderMissing(path);
        }

        if (!replace && File.Exists(path))
        {
            throw TopologyFileExists(path);
        }
    }

    /// <summary>Writes the file and reads it back.</summary>
    /// <exception cref="DrException">
    /// <c>TopologyInvalid</c>, when the topology has errors: nothing is written. <c>TopologyFileExists</c>; those of
    /// the file system.
    /// </exception>
    public static TopologyReadResult Run(TopologyDraft draft, bool replace)
    {
        var path = draft.Topology.Path;
        var text = TopologyText.Of(draft);
        TopologyReader.Parse(path, text).Require();
        RequireFree(path, replace);
        try
        {
            WriteCompanions(draft);
            WholeFile.Write(path, System.Text.Encoding.UTF8.GetBytes(text), replace);
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw !replace && File.Exists(path)
                ? TopologyFileExists(path)
                : FileErrors.From("Writing the topology", path, error);
        }

        return TopologyReader.Read(path);
    }

    private static void WriteCompanions(TopologyDraft draft)
    {
        foreach (var folder in draft.Folders.Concat(draft.Files.Keys.Select(file => Path.GetDirectoryName(file)!)))
        {
            PrivateFolder.Create(folder);
        }

        foreach (var key in draft.Keys.Where(key => !File.Exists(key)))
        {
            KeyFile.Create(key);
        }

        foreach (var (path, text) in draft.Files.Where(file => !File.Exists(file.Key)))
        {
            WholeFile.Write(path, System.Text.Encoding.UTF8.GetBytes(text), replace: false);
        }
    }

    /// <error>The topology file exists, and -Force is missing.</error>
    private static DrException TopologyFileExists(string path) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Writing the topology {path}",
        "the file exists",
        "Choose another file, or replace this one with -Force.");

    /// <error>The folder of the new topology file does not exist.</error>
    private static DrException TopologyFolderMissing(string path) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Writing the topology {path}",
        "its folder does not exist",
        "Create the folder, or choose another.");
}
