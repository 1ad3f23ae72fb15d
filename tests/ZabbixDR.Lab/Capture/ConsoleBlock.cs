using System.Security.Cryptography;
using System.Text;

namespace ZabbixDR.Lab;

/// <summary>A block of sample output in a page of the manual. Its lines with a prompt are the commands.</summary>
/// <param name="page">The page, relative to the repository.</param>
/// <param name="firstCommand">The block's first command, which identifies it in the page.</param>
internal sealed class ConsoleBlock(string page, string firstCommand)
{
    private const string Opening = "```console\n";

    // DocumentTests compares each block with this file, so that a sample cannot be edited by hand.
    private static readonly string s_checksums = Repository.In("tests/ZabbixDR.Lab/Capture/checksums.txt");

    public IReadOnlyList<string> Commands =>
    [
        .. Split().Block.Split('\n').Where(line => line.StartsWith(Terminal.Prompt, StringComparison.Ordinal))
            .Select(line => line[Terminal.Prompt.Length..]),
    ];

    public void Replace(string screen)
    {
        if (Array.Find([Repository.Root, LabHome.Root], screen.Contains) is { } path)
            throw new LabException($"the output of {firstCommand} has a path of this machine, {path}:\n{screen}");
        var (before, _, after) = Split();
        File.WriteAllText(Repository.In(page), before + screen + after);

        var name = $" {page} {firstCommand}";
        var checksum = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(screen)))[..16];
        var others = File.ReadAllLines(s_checksums).Where(line => !line.EndsWith(name, StringComparison.Ordinal));
        File.WriteAllLines(
            s_checksums, others.Append(checksum + name).OrderBy(line => line[16..], StringComparer.Ordinal));
    }

    private (string Before, string Block, string After) Split()
    {
        var text = File.ReadAllText(Repository.In(page));
        var opening = text.IndexOf($"{Opening}{Terminal.Prompt}{firstCommand}\n", StringComparison.Ordinal);
        if (opening < 0) throw new LabException($"{page} has no console block that begins with {firstCommand}");
        var start = opening + Opening.Length;
        var end = text.IndexOf("\n```\n", start, StringComparison.Ordinal);
        return (text[..start], text[start..end], text[end..]);
    }
}
