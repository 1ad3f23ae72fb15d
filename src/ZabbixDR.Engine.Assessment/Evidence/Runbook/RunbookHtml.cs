using System.Net;
using System.Text.RegularExpressions;
using Markdig;
using ZabbixDR.Engine.Files;

namespace ZabbixDR.Engine.Evidence.Runbook;

/// <summary>Joins the pages into one HTML file, which needs no other file.</summary>
internal static partial class RunbookHtml
{
    private static readonly MarkdownPipeline s_markdown =
        new MarkdownPipelineBuilder().UsePipeTables().DisableHtml().Build();

    /// <summary>Makes the file.</summary>
    /// <param name="pages">The pages as Markdown, by name.</param>
    public static string Of(string title, IReadOnlyList<(string Name, string Text)> pages)
    {
        var sections = pages.Select(
            page => $"<section id=\"{page.Name}\">\n{Markdown.ToHtml(page.Text, s_markdown)}</section>\n");
        var body = pages.Aggregate(string.Concat(sections), (text, page) => text.Replace(
            $"href=\"{page.Name}.md\"", $"href=\"#{page.Name}\"", StringComparison.Ordinal));
        return $"""
            <!doctype html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <title>{WebUtility.HtmlEncode(title)}</title>
            <style>
            {EmbeddedText.Read("runbook.css", typeof(RunbookHtml))}</style>
            </head>
            <body>
            {Comment().Replace(body, comment => $"<i>{comment}</i>")}</body>
            </html>

            """;
    }

    // What is not typed looks different from what is. Only code has lines that begin so.
    [GeneratedRegex("(?<=^|\"language-sh\">)# .*", RegexOptions.Multiline)]
    private static partial Regex Comment();
}
