using System.Text;
using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Runs.Journals;

/// <summary>Reads and writes journals, on this machine and on nodes. Each run has one file.</summary>
internal static class RunJournals
{
    private const string Extension = ".jsonl";

    // A journal has a few KiB for each step. A file of this size is not a journal.
    private const int Largest = 60 * 1024 * 1024;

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
        var path = $"{NodeFolder}/{run}{Extension}";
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
                Title = $"a script that writes {path}",
            };
            if (await node.RunAsync(append, cancellation).ConfigureAwait(false) is { ExitCode: 0 })
            {
                return;
            }
        }

        await NodeFiles.WriteAsync(node, path, journal.ToArray(), s_readable, cancellation).ConfigureAwait(false);
    }

    /// <summary>Reads all journals of the current user on this machine, by run.</summary>
    /// <param name="journals">The journals.</param>
    /// <param name="failures">
    /// Takes the failure of each unreadable journal. A newer version of the module may have written it. It must not
    /// keep the others from being resumed.
    /// </param>
    public static IReadOnlyList<(string Run, IReadOnlyList<JournalLine> Lines)> ReadHere(
        ILineFiles journals, ICollection<DrException> failures)
    {
        var read = new List<(string, IReadOnlyList<JournalLine>)>();
        foreach (var (name, text) in journals.Read())
        {
            try
            {
                read.Add((name, Parse(journals.PathOf(name), text)));
            }
            catch (DrException failure)
            {
                failures.Add(failure);
            }
        }

        return read;
    }

    /// <summary>Reads all journals on a node, by run.</summary>
    public static async Task<IReadOnlyList<(string Run, IReadOnlyList<JournalLine> Lines)>> ReadOnAsync(
        INode node, CancellationToken cancellation)
    {
        if (await NodeFiles.StatAsync(node, NodeFolder, cancellation, user: null).ConfigureAwait(false) is null)
        {
            return [];
        }

        var read = new List<(string, IReadOnlyList<JournalLine>)>();
        var files = await NodeFiles.ListAsync(node, NodeFolder, cancellation, user: null).ConfigureAwait(false);
        foreach (var file in files.Where(file => file.Path.EndsWith(Extension, StringComparison.Ordinal)))
        {
            var content = await NodeFiles.ReadAsync(node, file.Path, Largest, cancellation, user: null)
                .ConfigureAwait(false);
            var lines = Parse(file.Path, Encoding.UTF8.GetString(content), node.Name);
            read.Add((UnixPath.Stem(file.Path), lines));
        }

        return read;
    }

    private static IReadOnlyList<JournalLine> Parse(string place, string text, string? node = null)
    {
        try
        {
            return JournalLine.ReadAll(text);
        }
        catch (InvalidDataException error)
        {
            throw JournalUnreadable(place, node, error);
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
