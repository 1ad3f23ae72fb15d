using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Runs.Journals;

/// <summary>Reads and writes journals, on this machine and on nodes. Each run has one file.</summary>
internal static class RunJournals
{
    public const string Extension = ".jsonl";

    /// <summary>The limit in bytes. A journal has a few KiB for each step, so a larger file is not a journal.</summary>
    public const int Largest = 60 * 1024 * 1024;

    private const int OtherLength = 3;

    // Input is sent only once the command runs, a round trip later than an argument. But sudo logs each argument.
    private const int LongestArgument = 4096;
    private static readonly string s_append = NodeScript.Read("append-journal.sh");

    // Readable for everybody: a journal contains no secrets, and commands of any user check the lock in the same
    // directory.
    private static readonly FileAttributesOnNode s_readable = new(
        "root", "root",
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead);

    /// <summary>The directory on a node. It is created when a run takes the node's lock.</summary>
    public static string NodeFolder => $"{NodeLock.Folder}/runs";

    /// <summary>Appends a line to the journal on this machine, and flushes it to disk.</summary>
    /// <exception cref="DrException"><c>JournalUnwritable</c>.</exception>
    public static void AppendHere(ILineFiles journals, JournalLine line)
    {
        try
        {
            journals.Append(line.Run, line.ToJson());
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw JournalUnwritable(journals.PathOf(line.Run), error);
        }
    }

    /// <summary>
    /// Brings a node's copy up to date. If it has the <paramref name="known"/> number of bytes, the rest is appended.
    /// Any other copy is replaced, so that one with a torn or missing line is complete again.
    /// </summary>
    public static async Task WriteOnAsync(
        IChangingNode node, string run, ReadOnlyMemory<byte> journal, int known, CancellationToken cancellation)
    {
        var path = PathOnNode(run);
        if (known > 0)
        {
            using var rest = new MemoryStream(journal[known..].ToArray());
            string[] text = rest.Length <= LongestArgument ? [Encoding.UTF8.GetString(rest.ToArray())] : [];
            string[] arguments = ["-c", s_append, "zabbixdr", path, $"{known}", $"{rest.Length}", .. text];
            var append = new ChangingCommand("sh", arguments)
            {
                User = "root",
                Input = text is [] ? rest : null,
                AcceptedExitCodes = [0, OtherLength],
                IsRepeatable = true,
                Title = $"a script that writes {path}",
            };
            if (await node.RunAsync(append, cancellation).ConfigureAwait(false) is { ExitCode: 0 })
            {
                return;
            }
        }

        await NodeFiles.WriteAsync(node, path, journal.ToArray(), s_readable, cancellation).ConfigureAwait(false);
    }

    /// <summary>The ids of the current user's journals on this machine.</summary>
    /// <exception cref="DrException">Those of <see cref="FileErrors"/>.</exception>
    public static IReadOnlyList<string> NamesHere(ILineFiles journals)
    {
        try
        {
            return journals.Names();
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From("Listing the journals", journals.PathOf("*"), error);
        }
    }

    /// <summary>Reads a journal of this machine into a buffer, which serves for the next one too.</summary>
    /// <exception cref="DrException"><c>JournalUnreadable</c>.</exception>
    public static ReadOnlySpan<byte> ReadHere(ILineFiles journals, string run, MemoryStream buffer)
    {
        try
        {
            using var file = journals.Open(run);
            SmallFile.Read(file, buffer, Largest);
            return buffer.GetBuffer().AsSpan(0, (int)buffer.Length);
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw JournalUnreadable(journals.PathOf(run), null, error);
        }
    }

    /// <summary>The path of a run's journal on a node.</summary>
    public static string PathOnNode(string run) => $"{NodeFolder}/{run}{Extension}";

    /// <summary>Parses a journal, as <see cref="JournalLine.ReadAll"/> does.</summary>
    /// <exception cref="DrException"><c>JournalUnreadable</c>.</exception>
    public static IReadOnlyList<JournalLine> Parse(
        string path, string? node, ReadOnlySpan<byte> journal, IDictionary<string, JournalLine> known)
    {
        try
        {
            return JournalLine.ReadAll(Encoding.UTF8.GetString(journal), known);
        }
        catch (InvalidDataException error)
        {
            throw JournalUnreadable(path, node, error);
        }
    }

    /// <error>The journal cannot be written, so the step did not start.</error>
    private static DrException JournalUnwritable(string file, Exception cause) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Writing the journal {file}",
        $"{cause.Message}; the step was not started",
        "Free disk space, or grant write access to the file. A step starts only after it is written to the journal.",
        cause);

    /// <error>A journal cannot be read.</error>
    private static DrException JournalUnreadable(string place, string? node, Exception cause) => DrException.Of(
        DrErrorKind.InvalidData,
        node,
        $"Reading the journal {place}",
        cause.Message,
        "Keep the file, but move it away. Then check the other copies of the run.",
        cause);
}
