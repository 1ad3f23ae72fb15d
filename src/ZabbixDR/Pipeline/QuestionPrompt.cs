using System.Collections.ObjectModel;
using System.Management.Automation.Host;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Pipeline.Output;

namespace ZabbixDR.Pipeline;

/// <summary>Asks a question on one screen. A last choice shows all that does not fit, and asks again.</summary>
internal static class QuestionPrompt
{
    /// <summary>Asks, and returns the index of the answer among the given choices.</summary>
    /// <param name="host">The session's host.</param>
    /// <param name="choices">The answers.</param>
    /// <param name="usual">The answer that Enter gives; -1 for none.</param>
    /// <exception cref="PipelineStoppedException">Ctrl+C.</exception>
    public static int Ask(PSHost host, UserQuestion question, IReadOnlyList<ChoiceDescription> choices, int usual)
    {
        var screen = Terminal.SizeOf(host);
        Collection<ChoiceDescription> all = [.. choices, new("&Details", "Show everything, and ask again.")];
        if (host.Name == "ConsoleHost" && host.UI.SupportsVirtualTerminal)
        {
            all = [.. KeepGaps(all, screen.Width)];
        }

        var caption = Terminal.Wrap(question.Text, screen.Width);
        var chosen = host.UI.PromptForChoice(caption, QuestionText.OnOneScreen(question, screen), all, usual);
        while (chosen == choices.Count)
        {
            host.UI.WriteLine(Everything(question, screen.Width));
            chosen = host.UI.PromptForChoice("", Terminal.Wrap(question.Question, screen.Width), all, usual);
        }

        return chosen < 0 ? throw new PipelineStoppedException() : chosen;
    }

    /// <summary>The details, then the uncut summary: a long text scrolls its beginning away.</summary>
    public static string Everything(UserQuestion question, int columns) =>
        (question.Details is { } details ? $"{details}\n\n" : "") + QuestionText.Whole(question, columns);

    // The console trims the choice that begins a new line, so the next one sticks to it. An escape sequence that shows
    // nothing protects the spaces. "[?] Help" cannot be protected, so the last choice moves to its line.
    private static IEnumerable<ChoiceDescription> KeepGaps(Collection<ChoiceDescription> choices, int width)
    {
        var column = 0;
        foreach (var choice in choices)
        {
            var length = "[K]   ".Length + choice.Label.Length - "&".Length;
            var wraps = column + length + (choice == choices[^1] ? "[?] Help ".Length : 0) >= width;
            var gap = new string(' ', Math.Max(2, width - column - length));
            column = wraps ? length + gap.Length : column + length;
            yield return wraps ? new($"{choice.Label}{gap}\e[0m", choice.HelpMessage) : choice;
        }
    }
}
