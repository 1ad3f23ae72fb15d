namespace ZabbixDR.Engine.Files;

/// <summary>
/// Text files in the user's state folder: <c>$XDG_STATE_HOME/zabbixdr</c> (XDG Base Directory Specification), or
/// <c>%LOCALAPPDATA%</c> on Windows.
/// </summary>
internal sealed class StateFiles : ILineFiles
{
    private readonly string _folder;
    private readonly string _extension;

    /// <summary>Selects the files.</summary>
    /// <param name="folder">Their folder within the state folder.</param>
    public StateFiles(string folder, string extension)
    {
        _folder = folder;
        _extension = extension;
    }

    /// <summary>The journals of runs.</summary>
    public static StateFiles Runs { get; } = new("runs", ".jsonl");

    // Read each time: the environment of a session may change.
    private string Folder => Path.Combine(StateHome(), "zabbixdr", _folder);

    public void Append(string name, string line) => AppendedLine.Write(PathOf(name), line);

    public IReadOnlyList<string> Names() => Directory.Exists(Folder)
        ? [.. Directory.EnumerateFiles(Folder, "*" + _extension).Select(file => Path.GetFileNameWithoutExtension(file))]
        : [];

    public Stream Open(string name) => SmallFile.Open(PathOf(name));

    public string PathOf(string name) => Path.Combine(Folder, name + _extension);

    // .NET takes an exclusive flock for FileShare.None, which the kernel releases when the process dies.
    public IDisposable? Hold(string name)
    {
        try
        {
            PrivateFolder.Create(Path.GetDirectoryName(MarkOf(name))!);
            return new FileStream(
                MarkOf(name), FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, 1, FileOptions.DeleteOnClose);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public bool IsHeld(string name)
    {
        try
        {
            File.OpenRead(MarkOf(name)).Dispose();
            return false;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return error.GetType() == typeof(IOException);
        }
    }

    // A script may read or copy all files of the folder, and would fail on a locked one.
    private string MarkOf(string name) => Path.Combine($"{Folder}-held", name);

    private static string StateHome()
    {
        if (OperatingSystem.IsWindows())
        {
            return Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData);
        }

        var state = Environment.GetEnvironmentVariable("XDG_STATE_HOME");
        return state?.Length > 0 && Path.IsPathFullyQualified(state)
            ? state
            : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".local", "state");
    }
}
