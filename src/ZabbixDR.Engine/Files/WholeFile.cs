namespace ZabbixDR.Engine.Files;

/// <summary>Writes a small file on this machine completely and to disk, or not at all.</summary>
internal static class WholeFile
{
    private const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead;

    /// <summary>Writes the file.</summary>
    /// <param name="path">The absolute path.</param>
    /// <param name="content">The whole content.</param>
    /// <param name="replace">Whether to replace an existing file.</param>
    /// <param name="mode">The mode, whatever the umask is; null for 0640 under the umask.</param>
    /// <exception cref="IOException">
    /// The write failed, or the file exists and <paramref name="replace"/> is false. Nothing is left behind.
    /// </exception>
    public static void Write(string path, ReadOnlySpan<byte> content, bool replace, UnixFileMode? mode = null)
    {
        var part = $"{path}.{Guid.NewGuid():N}.part";
        try
        {
            var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
            if (!OperatingSystem.IsWindows())
            {
                options.UnixCreateMode = Mode;
            }

            using (var stream = new FileStream(part, options))
            {
                if (mode is { } exact && !OperatingSystem.IsWindows())
                {
                    File.SetUnixFileMode(stream.SafeFileHandle, exact);
                }

                stream.Write(content);
                stream.Flush(flushToDisk: true);
            }

            File.Move(part, path, replace);
            DirectorySync.Flush(Path.GetDirectoryName(path)!);
        }
        finally
        {
            File.Delete(part);
        }
    }
}
