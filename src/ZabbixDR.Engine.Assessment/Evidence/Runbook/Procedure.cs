using System.Text.RegularExpressions;
using ZabbixDR.Engine.Files;

namespace ZabbixDR.Engine.Evidence.Runbook;

/// <summary>
/// A recovery by hand, from the folder Templates. The runbook and docs/recovery/by-hand are both made from these files.
/// </summary>
/// <param name="name">The name of its file, without the extension.</param>
/// <param name="layout">The layout, which has its shared steps.</param>
internal sealed partial class Procedure(string name, RunbookLayout layout)
{
    private readonly string _text = EmbeddedText.Read($"{name}.md", typeof(Procedure));

    public string Title => _text["# ".Length.._text.IndexOf('\n', StringComparison.Ordinal)];

    /// <summary>How the disaster shows, as Markdown.</summary>
    public string Symptom => YouSee().Match(_text).Groups[1].Value;

    /// <summary>Its text below the heading, with the shared steps that it names.</summary>
    public string Text => Expand(_text[$"# {Title}".Length..], layout);

    /// <summary>The text below a second-level heading of the shared steps.</summary>
    public static string Shared(string heading, RunbookLayout layout)
    {
        var section = layout.Steps.SelectMany(file => EmbeddedText.Read($"{file}.md", typeof(Procedure)).Split("\n## "))
            .First(part => part.StartsWith($"{heading}\n", StringComparison.Ordinal));
        return Expand(section[heading.Length..].Trim(), layout);
    }

    // A block of commands that names no host continues the one before it.
    private static string Expand(string text, RunbookLayout layout) =>
        Continuation().Replace(SharedSteps().Replace(text, line => Shared(line.Groups[1].Value, layout)), "");

    [GeneratedRegex(@"^\*\*You see:\*\* (.+)$", RegexOptions.Multiline)]
    private static partial Regex YouSee();

    [GeneratedRegex("^→ (.+)$", RegexOptions.Multiline)]
    private static partial Regex SharedSteps();

    [GeneratedRegex("^```\n\n```sh\n(?!# On )", RegexOptions.Multiline)]
    private static partial Regex Continuation();
}
