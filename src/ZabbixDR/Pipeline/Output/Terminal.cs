using System.Management.Automation.Host;

namespace ZabbixDR.Pipeline.Output;

/// <summary>The screen of a host. A terminal breaks a long line at its last column, also inside a word.</summary>
internal static class Terminal
{
    private const int UsualColumns = 80;
    private const int UsualRows = 24;

    /// <summary>The size of the window; 80 by 24 for a host without one.</summary>
    public static Size SizeOf(PSHost? host) => WindowOf(host) ?? new Size(UsualColumns, UsualRows);

    /// <summary>True if a person reads the host's lines. A log keeps each message on one line.</summary>
    public static bool IsScreen(PSHost? host) => !Console.IsOutputRedirected && WindowOf(host) is not null;

    /// <summary>
    /// True if nothing can receive a command's results but its host: it is the first word of what was typed, and has no
    /// pipeline, redirection or -OutVariable. An assignment or a parenthesis would come before it.
    /// </summary>
    public static bool IsTypedAlone(InvocationInfo call) =>
        call is { CommandOrigin: CommandOrigin.Runspace, PipelineLength: 1, ScriptLineNumber: 1 }
        && string.IsNullOrEmpty(call.ScriptName)
        && call.Line.AsSpan(0, call.OffsetInLine - 1).IsWhiteSpace()
        && !call.Line.AsSpan().ContainsAny(">\n")
        && !call.BoundParameters.ContainsKey("OutVariable");

    /// <summary>The width of the screen; <see cref="int.MaxValue"/> for a log.</summary>
    public static int ColumnsOf(PSHost? host) => IsScreen(host) ? SizeOf(host).Width : int.MaxValue;

    /// <summary>Breaks the lines of a message between words, if they go to a screen.</summary>
    /// <param name="host">The session's host.</param>
    /// <param name="text">The message.</param>
    /// <param name="prefix">What the host writes before it.</param>
    public static string Fit(PSHost? host, string text, string prefix = "")
    {
        if (!IsScreen(host))
        {
            return text;
        }

        var lines = Wrap(prefix + text, SizeOf(host).Width);
        return prefix.Length == 0 ? lines : lines[prefix.TrimEnd().Length..].TrimStart(' ');
    }

    /// <summary>Breaks lines between words. A line continues a little to the right of its beginning.</summary>
    public static string Wrap(string text, int columns) => string.Join('\n', ScreenLines.Split(text).Select(line =>
    {
        var lines = new ScreenLines(columns);
        lines.Add(line, 0, line.Length - line.TrimStart().Length + 2);
        return lines.ToString();
    }));

    private static Size? WindowOf(PSHost? host)
    {
        try
        {
            return host?.UI?.RawUI?.WindowSize is { Width: > 20, Height: > 0 } size ? size : null;
        }
        catch (Exception error) when (error is RuntimeException or NotImplementedException or NotSupportedException)
        {
            return null;
        }
    }
}
