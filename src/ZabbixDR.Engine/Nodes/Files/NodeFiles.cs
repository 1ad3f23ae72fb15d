namespace ZabbixDR.Engine.Nodes.Files;

/// <summary>
/// Reads and writes files on a node. Paths are absolute and may contain any character except NUL. A name that is not
/// UTF-8 appears changed and cannot be used as a path. Every member also throws the errors of <see cref="INode"/>, and
/// <c>NodePathInvalid</c>, <c>NodeFileMissing</c>, <c>NodeFileForbidden</c>, <c>NodeFileFailed</c>.
/// </summary>
public static class NodeFiles
{
    private const string Root = "root";

    /// <summary>Reads the attributes of a file. Links are not followed.</summary>
    /// <param name="user">
    /// The user that reads; null for the login user. On NFS with root_squash, root may see less than the owner of the
    /// files. The same holds for the other members.
    /// </param>
    /// <returns>The file; null if it does not exist. If that is unknown, an error is thrown.</returns>
    public static async Task<NodeFile?> StatAsync(
        INode node, string path, CancellationToken cancellation, string? user = Root)
    {
        RequirePath(node, path);
        var command = Command(user, "stat", NodeFileFields.OfStat, "--", path);
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        if (IsMissing(result))
        {
            return null;
        }

        ThrowIfFailed(node, result, $"Reading the attributes of {path}");
        return NodeFileFields.FromStat(path, Raw(result));
    }

    /// <summary>Lists a directory by name, without its subdirectories' content.</summary>
    /// <param name="user">The user that reads.</param>
    public static async Task<IReadOnlyList<NodeFile>> ListAsync(
        INode node, string directory, CancellationToken cancellation, string? user = Root)
    {
        RequirePath(node, directory);

        // The slash at the end makes find fail for a path that is not a directory.
        string[] arguments = [directory + "/", "-mindepth", "1", "-maxdepth", "1", "-printf", NodeFileFields.OfFind];
        var result = await node.RunAsync(Command(user, "find", arguments), cancellation).ConfigureAwait(false);
        ThrowIfFailed(node, result, $"Listing {directory}");
        return NodeFileFields.FromFind(directory, Raw(result));
    }

    /// <summary>
    /// Lists the names in a directory; none if the directory does not exist. Unlike find, this also works for a user
    /// who may not enter the login user's home.
    /// </summary>
    /// <param name="user">The user that reads.</param>
    public static async Task<IReadOnlyList<string>> NamesAsync(
        INode node, string directory, CancellationToken cancellation, string? user = Root)
    {
        const int Unlisted = 2;
        RequirePath(node, directory);
        var command = Command(user, "ls", "--", directory) with { AcceptedExitCodes = [0, Unlisted] };
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        if (IsMissing(result))
        {
            return [];
        }

        ThrowIfFailed(node, result, $"Listing {directory}");
        return result.Lines;
    }

    /// <summary>Reads a small file.</summary>
    /// <param name="limit">The maximum size in bytes. The content is held in memory.</param>
    /// <param name="user">The user that reads.</param>
    /// <exception cref="DrException"><c>NodeFileTooLarge</c>.</exception>
    public static async Task<byte[]> ReadAsync(
        INode node, string path, int limit, CancellationToken cancellation, string? user = Root)
    {
        RequirePath(node, path);
        using var content = new MemoryStream();
        var result = await node.RunAsync(Head(user, path, limit), content, cancellation).ConfigureAwait(false);
        ThrowIfFailed(node, result, $"Reading {path}");
        return content.Length <= limit
            ? content.ToArray()
            : throw NodeFileErrors.NodeFileTooLarge(node.Name, path, limit);
    }

    /// <summary>Reads a configuration file; null if it does not exist.</summary>
    /// <param name="path">The file: UTF-8, at most 1 MiB.</param>
    /// <param name="user">The user that reads.</param>
    /// <exception cref="DrException"><c>NodeFileTooLarge</c>.</exception>
    public static async Task<string?> ReadTextAsync(
        INode node, string path, CancellationToken cancellation, string? user = Root)
    {
        const int Limit = 1024 * 1024;
        RequirePath(node, path);
        var inventory = user is null
            ? await NodeInventory.ForAsync(node, path, cancellation).ConfigureAwait(false)
            : null;
        if (inventory is not null && inventory.TryGetText(path, out var known))
        {
            return known;
        }

        var result = await node.RunAsync(Head(user, path, Limit), cancellation).ConfigureAwait(false);
        if (IsMissing(result))
        {
            return null;
        }

        ThrowIfFailed(node, result, $"Reading {path}");
        var text = Raw(result);
        return text.Length <= Limit ? text : throw NodeFileErrors.NodeFileTooLarge(node.Name, path, Limit);
    }

    /// <summary>Passes on each line of a file of any length, as root; none if the file does not exist.</summary>
    internal static async Task ReadLinesAsync(
        INode node, string path, Action<string> onLine, CancellationToken cancellation)
    {
        RequirePath(node, path);
        var command = Command(Root, "cat", "--", path) with { TimeLimit = TimeSpan.FromMinutes(5) };
        var result = await node.RunAsync(command, onLine, cancellation).ConfigureAwait(false);
        if (!IsMissing(result))
        {
            ThrowIfFailed(node, result, $"Reading {path}");
        }
    }

    /// <summary>Copies a file's content into a stream.</summary>
    /// <param name="destination">The stream. After an error it contains a part of the file.</param>
    /// <param name="timeLimit">The time limit. Choose it by the size of the file and the speed of the network.</param>
    /// <param name="user">The user that reads.</param>
    public static async Task CopyToAsync(
        INode node, string path, Stream destination, TimeSpan timeLimit,
        CancellationToken cancellation, string? user = Root)
    {
        RequirePath(node, path);
        var command = Command(user, "cat", "--", path) with { TimeLimit = timeLimit };
        var result = await node.RunAsync(command, destination, cancellation).ConfigureAwait(false);
        ThrowIfFailed(node, result, $"Reading {path}");
    }

    /// <summary>The SHA-256 of a file's content, as 64 lower-case hexadecimal digits.</summary>
    /// <param name="timeLimit">The time limit. Choose it by the size of the file: some hundred MiB a second.</param>
    /// <param name="user">The user that reads.</param>
    public static async Task<string> Sha256Async(
        INode node, string path, TimeSpan timeLimit, CancellationToken cancellation, string? user = Root)
    {
        const int Digits = 64;
        RequirePath(node, path);

        // Without --zero, a name with a newline or backslash is escaped, and a backslash precedes the digits.
        var command = Command(user, "sha256sum", "--zero", "--", path) with { TimeLimit = timeLimit };
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        ThrowIfFailed(node, result, $"Reading {path}");
        return result.Output[..Digits];
    }

    /// <summary>
    /// Writes a small file completely or not at all, with <see cref="IChangingNode.WriteFileAsync"/>, and converts its
    /// errors.
    /// </summary>
    /// <param name="attributes">Owner, group and mode.</param>
    /// <exception cref="DrException"><c>NodeDiskFull</c>, <c>NodeOwnerUnknown</c>: nothing was left behind.</exception>
    public static Task WriteAsync(
        IChangingNode node, string path, byte[] content, FileAttributesOnNode attributes,
        CancellationToken cancellation)
    {
        var stream = new MemoryStream(content, writable: false);
        return WriteAsync(node, path, stream, content.Length, attributes, TimeSpan.FromSeconds(30), cancellation);
    }

    /// <summary>Writes a file of any length completely or not at all.</summary>
    /// <param name="content">The content, from the stream's current position.</param>
    /// <param name="length">The number of bytes to write. If the stream has fewer, nothing is written.</param>
    /// <param name="attributes">Owner, group and mode.</param>
    /// <param name="timeLimit">The time limit. Choose it by the length and the speed of the network.</param>
    /// <exception cref="DrException"><c>NodeDiskFull</c>, <c>NodeOwnerUnknown</c>: nothing was left behind.</exception>
    public static async Task WriteAsync(
        IChangingNode node, string path, Stream content, long length, FileAttributesOnNode attributes,
        TimeSpan timeLimit, CancellationToken cancellation)
    {
        RequirePath(node, path);
        try
        {
            await node.WriteFileAsync(path, content, length, attributes, timeLimit, cancellation).ConfigureAwait(false);
        }
        catch (DrException failure) when (failure.Kind == DrErrorKind.Remote)
        {
            throw failure.ProgramError.Length == 0
                ? NodeFileErrors.NodeFileFailed(node.Name, $"Writing {path}", failure.CameBack, failure)
                : NodeFileErrors.From(node.Name, $"Writing {path}", failure.ProgramError, failure);
        }
    }

    // One byte more than the limit shows that the file is too large.
    private static ObservingCommand Head(string? user, string path, int limit) =>
        Command(user, "head", "-c", (limit + 1L).ToString(CultureInfo.InvariantCulture), "--", path);

    // Not SafeText: the text may be written back, and NUL separates fields.
    private static string Raw(CommandResult result) => Encoding.UTF8.GetString(result.Bytes);

    private static bool IsMissing(CommandResult result) =>
        result.ExitCode != 0
        && result.Error.TrimEnd().EndsWith(": No such file or directory", StringComparison.Ordinal);

    // All these programs exit with 1 after a failure, and give the reason on standard error.
    private static ObservingCommand Command(string? user, string program, params string[] arguments) =>
        new(program, arguments) { User = user, AcceptedExitCodes = [0, 1], IsSteady = true };

    private static void ThrowIfFailed(INode node, CommandResult result, string tried)
    {
        if (result.ExitCode != 0)
        {
            throw NodeFileErrors.From(node.Name, tried, result.Error);
        }
    }

    private static void RequirePath(INode node, string path)
    {
        if (!path.StartsWith('/') || path.EndsWith('/') || path.Contains('\0', StringComparison.Ordinal))
        {
            throw NodeFileErrors.NodePathInvalid(node.Name, path);
        }
    }
}
