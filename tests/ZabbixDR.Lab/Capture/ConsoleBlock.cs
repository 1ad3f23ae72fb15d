namespace ZabbixDR.Lab;

/// <summary>A block of sample output in a page of the manual. Its lines with a prompt are the commands.</summary>
/// <param name="file">The page.</param>
/// <param name="firstCommand">The block's first command, which identifies it in the page.</param>
internal sealed class ConsoleBlock(string file, string firstCommand)
{
    private const string Opening = "```console\n";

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
        File.WriteAllText(file, before + screen + after);
    }

    private (string Before, string Block, string After) Split()
    {
        var text = File.ReadAllText(file);
        var opening = text.IndexOf($"{Opening}{Terminal.Prompt}{firstCommand}\n", StringComparison.Ordinal);
        if (opening < 0) throw new LabException($"{file} has no console block that begins with {firstCommand}");
        var start = opening + Opening.Length;
        var end = text.IndexOf("\n```\n", start, StringComparison.Ordinal);
        return (text[..start], text[start..end], text[end..]);
    }
}
