using DiffPlex;
using DiffPlex.Chunkers;
using DiffPlex.Model;

namespace ZabbixDR.Engine.Configuration.Compare;

/// <summary>
/// Shows the lines in which two configuration files differ, as diff --unified does, with secrets masked.
/// </summary>
internal static class TextDifference
{
    /// <summary>The size up to which the content of a file is read.</summary>
    public const int Largest = 256 * 1024;

    /// <summary>
    /// The number of lines up to which files are compared line by line. The time grows with its square.
    /// </summary>
    public const int MostLines = 5000;

    // The unchanged lines around each change.
    private const int Context = 3;

    /// <summary>Returns the difference; null if a file is not text, is too large, or is hidden.</summary>
    /// <param name="path">The path of both files.</param>
    /// <param name="before">The content on the first side.</param>
    /// <param name="after">The content on the second side.</param>
    /// <param name="showsAllLines">Whether to show scripts and commands too, with only known secrets masked.</param>
    public static string? Of(string path, byte[] before, byte[] after, bool showsAllLines = false)
    {
        var (old, changed) = (Read(before), Read(after));
        return old is not null && changed is not null && IsShown(old) && IsShown(changed)
            ? SafeText.Of(Show(old, changed, showsAllLines ? SecretText.Of : SettingsText.Of))
            : null;

        bool IsShown(string text) =>
            showsAllLines ? !SecretText.IsHidden(path, text) : SettingsText.IsShown(path, text);
    }

    /// <summary>The text of a file; null if it is not text, or is too large.</summary>
    public static string? Read(byte[] content)
    {
        var bytes = content.AsSpan();
        var isShown = content.Length <= Largest && !bytes.Contains((byte)0) && bytes.Count((byte)'\n') <= MostLines;
        return isShown ? Encoding.UTF8.GetString(content) : null;
    }

    private static string Show(string before, string after, Func<IReadOnlyList<string>, IReadOnlyList<string>> mask)
    {
        if (before.EndsWith('\n') && after.EndsWith('\n'))
        {
            (before, after) = (before[..^1], after[..^1]);
        }

        var found = Differ.Instance.CreateDiffs(
            before, after, ignoreWhiteSpace: false, ignoreCase: false, LineChunker.Instance);
        if (found.DiffBlocks.Count == 0)
        {
            return "(only the line endings differ)";
        }

        var (old, changed) = (mask(found.PiecesOld), mask(found.PiecesNew));
        var text = new StringBuilder();
        foreach (var hunk in Hunks(found.DiffBlocks))
        {
            var (first, last) = (hunk[0], hunk[^1]);
            var from = Math.Max(0, first.DeleteStartA - Context);
            var to = Math.Min(old.Count, last.DeleteStartA + last.DeleteCountA + Context);
            var shift = first.InsertStartB - first.DeleteStartA;
            var end = last.InsertStartB + last.InsertCountB + to - last.DeleteStartA - last.DeleteCountA;
            text.Append(
                CultureInfo.InvariantCulture,
                $"@@ -{from + 1},{to - from} +{from + shift + 1},{end - from - shift} @@\n");
            var next = from;
            foreach (var block in hunk)
            {
                Append(text, ' ', old, next, block.DeleteStartA);
                Append(text, '-', old, block.DeleteStartA, block.DeleteStartA + block.DeleteCountA);
                Append(text, '+', changed, block.InsertStartB, block.InsertStartB + block.InsertCountB);
                next = block.DeleteStartA + block.DeleteCountA;
            }

            Append(text, ' ', old, next, to);
        }

        return text.ToString().TrimEnd('\n');
    }

    // Changes whose context would touch are shown together.
    private static List<List<DiffBlock>> Hunks(IEnumerable<DiffBlock> blocks)
    {
        var hunks = new List<List<DiffBlock>>();
        foreach (var block in blocks)
        {
            if (hunks is [.., [.., var last]]
                && block.DeleteStartA - last.DeleteStartA - last.DeleteCountA <= 2 * Context)
            {
                hunks[^1].Add(block);
            }
            else
            {
                hunks.Add([block]);
            }
        }

        return hunks;
    }

    private static void Append(StringBuilder text, char mark, IReadOnlyList<string> lines, int from, int to)
    {
        for (var index = from; index < to; index++)
        {
            text.Append(mark).Append(lines[index]).Append('\n');
        }
    }
}
