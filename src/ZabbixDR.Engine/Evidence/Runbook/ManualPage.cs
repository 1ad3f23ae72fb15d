using System.Text.RegularExpressions;
using ZabbixDR.Engine.Files;

namespace ZabbixDR.Engine.Evidence.Runbook;

/// <summary>A page of docs/recovery. These files are embedded, so the runbook has no text of its own.</summary>
/// <param name="name">The name of its file, without the extension.</param>
internal sealed partial class ManualPage(string name)
{
    private readonly string _text = EmbeddedText.Read($"{name}.md");

    /// <summary>Its heading.</summary>
    public string Title => _text["# ".Length.._text.IndexOf('\n', StringComparison.Ordinal)];

    /// <summary>How the disaster shows, as Markdown.</summary>
    public string Symptom => YouSee().Match(_text).Groups[1].Value;

    /// <summary>
    /// Its text below the heading, without the sections on the module, and with the shared steps that it links to. A
    /// block of commands that names no host continues the one before it.
    /// </summary>
    public string ByHand =>
        Continuation().Replace(Expand(WithTheModule().Replace(_text[$"# {Title}".Length..], "")), "");

    /// <summary>The text below a heading of the second level.</summary>
    public string Section(string heading) =>
        Expand(_text.Split("\n## ").Single(part => part.StartsWith($"{heading}\n", StringComparison.Ordinal))
            [heading.Length..].Trim());

    private static string Expand(string text) => SharedSteps().Replace(
        text, link => new ManualPage(link.Groups["page"].Value).Section(link.Groups["heading"].Value));

    [GeneratedRegex(@"^\*\*You see:\*\* (.+)$", RegexOptions.Multiline)]
    private static partial Regex YouSee();

    [GeneratedRegex(@"^## With the module.*?(?=^## |\z)", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex WithTheModule();

    [GeneratedRegex(@"^→ \[(?<heading>.+)\]\((?<page>[\w-]+)\.md#[\w-]+\)$", RegexOptions.Multiline)]
    private static partial Regex SharedSteps();

    [GeneratedRegex("^```\n\n```sh\n(?!# On )", RegexOptions.Multiline)]
    private static partial Regex Continuation();
}
