using System.Text.RegularExpressions;
using ZabbixDR.Engine.Files;

namespace ZabbixDR.Engine.Evidence.Runbook;

/// <summary>
/// A recovery by hand, from the folder Templates. The runbook and docs/recovery/by-hand are both made from these files.
/// </summary>
/// <param name="name">The name of its file, without the extension.</param>
internal sealed partial class Procedure(string name)
{
    private static readonly string[] s_shared =
        EmbeddedText.Read("shared-steps.md", typeof(Procedure)).Split("\n## ");

    private readonly string _text = EmbeddedText.Read($"{name}.md", typeof(Procedure));

    public string Title => _text["# ".Length.._text.IndexOf('\n', StringComparison.Ordinal)];

    /// <summary>How the disaster shows, as Markdown.</summary>
    public string Symptom => YouSee().Match(_text).Groups[1].Value;

    /// <summary>Its text below the heading, with the shared steps that it names.</summary>
    public string Text => Expand(_text[$"# {Title}".Length..]);

    /// <summary>The text below a second-level heading of shared-steps.md.</summary>
    public static string Shared(string heading) => Expand(
        s_shared.Single(part => part.StartsWith($"{heading}\n", StringComparison.Ordinal))[heading.Length..].Trim());

    // A block of commands that names no host continues the one before it.
    private static string Expand(string text) =>
        Continuation().Replace(SharedSteps().Replace(text, line => Shared(line.Groups[1].Value)), "");

    [GeneratedRegex(@"^\*\*You see:\*\* (.+)$", RegexOptions.Multiline)]
    private static partial Regex YouSee();

    [GeneratedRegex("^→ (.+)$", RegexOptions.Multiline)]
    private static partial Regex SharedSteps();

    [GeneratedRegex("^```\n\n```sh\n(?!# On )", RegexOptions.Multiline)]
    private static partial Regex Continuation();
}
