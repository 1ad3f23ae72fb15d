using System.Management.Automation.Host;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace ZabbixDR.Pipeline.Output;

/// <summary>
/// Lays out the default views, which FitViews.xslt derives from ZabbixDR.Format.ps1xml. PowerShell's own tables break
/// a name that is longer than its column, and in most cultures they break text in the middle of words.
/// </summary>
public static partial class ScreenText
{
    private const int UsualColumns = 80;

    // Text that needs several lines goes below its row, unless its column has this width.
    private const int Readable = 40;
    private const int DeepestIndent = 8;

    private static readonly ConditionalWeakTable<object, Table> s_tables = [];

    // What separates the next result from the one before; null if both are in the same table.
    [ThreadStatic]
    private static string? s_gap;

    // Those of the next result's table. Format-Table enters none, and so shows each finding whole.
    [ThreadStatic]
    private static RepeatedFindings? s_findings;

    /// <summary>Notes the table of the next result. PowerShell's groups have an empty line below a header.</summary>
    /// <param name="output">A syntax tree of the view, which PowerShell parses anew for each output.</param>
    /// <param name="table">The name of the table; empty if the result is not a row.</param>
    public static void Enter(object output, string table)
    {
        if (!s_tables.TryGetValue(output, out var last) || last.Name != table)
        {
            s_gap = string.IsNullOrEmpty(last?.Name) ? "" : "\n";
            s_tables.AddOrUpdate(output, last = new Table(table, new RepeatedFindings()));
        }

        s_findings = last.Findings;
    }

    /// <summary>The text of a check's row, or a reference if an earlier row has the same cause.</summary>
    public static string Once(PSObject check, string text)
    {
        var findings = Interlocked.Exchange(ref s_findings, null);
        return findings is null || Of("IsAccepted") == bool.TrueString
            ? text
            : findings.Shorten(Of("Status"), Of("Id"), Of("Node"), (Of("Cause"), Of("CauseNode")), text);

        string Of(string name) => $"{check.Properties[name]?.Value}";
    }

    /// <summary>Why a node is not reachable, or a reference if an earlier row has the same reason.</summary>
    public static string Once(string node, string address, string reason)
    {
        var general = RepeatedFindings.WithoutNode(address, reason);
        var shown = Interlocked.Exchange(ref s_findings, null)?.Shorten("", "", node, default, general);
        return shown is null || shown == general ? reason : shown;
    }

    /// <summary>The text before a result that begins or follows a table; null for any other.</summary>
    public static string? TakeGap() => Interlocked.Exchange(ref s_gap, null);

    /// <summary>The labels of a table, underlined.</summary>
    /// <param name="host">The session's host.</param>
    /// <param name="widths">The widths: negative for a column that is aligned right, 0 for the remaining room.</param>
    public static string Header(PSHost host, int[] widths, string[] labels) =>
        $"{Row(host, widths, labels)}\n{Row(host, widths, [.. labels.Select(label => new string('-', label.Length))])}";

    /// <summary>The last cell of a row for Format-Table. On a screen, its lines break between words.</summary>
    /// <param name="host">The session's host.</param>
    /// <param name="start">The column at which the cell begins.</param>
    public static string Cell(PSHost host, int start, string text) =>
        Terminal.IsScreen(host) ? Terminal.Wrap(text, ColumnsOf(host) - start) : text;

    /// <summary>
    /// A row of a table. A cell that is longer than its column moves the next ones to the right, unless it is a list
    /// whose items fit: these continue below the row. An indented last line of the first cell goes below the row too.
    /// </summary>
    /// <param name="host">The session's host.</param>
    /// <param name="widths">The widths, as for the header.</param>
    /// <param name="cells">The texts of the cells.</param>
    public static string Row(PSHost host, int[] widths, string[] cells)
    {
        var (columns, start) = (ColumnsOf(host), 0);
        var (row, indent) = (new ScreenLines(columns), Math.Min(Math.Abs(widths[0]) + 1, DeepestIndent));
        var first = cells[0].Split("\n  ", 2);
        var below = new List<(int Start, string[] Items)>();
        foreach (var (width, cell) in widths.Zip([first[0], .. cells[1..]]))
        {
            if (start + Math.Abs(width) > Math.Max(columns, UsualColumns))
            {
                break;
            }

            if (width != 0)
            {
                var items = ScreenLines.Split(cell);
                var text = string.Join(", ", items);
                if (ScreenLines.Length(text) > width && items.All(item => ScreenLines.Length(item) <= width))
                {
                    text = items[0];
                    below.Add((start, items[1..]));
                }

                row.Add(text, width < 0 ? start - width - ScreenLines.Length(text) : start, indent);
            }
            else if (row.RoomAt(start) >= Math.Min(Readable, ScreenLines.Split(cell).Max(ScreenLines.Length)))
            {
                row.Add(cell, start, start);
            }
            else if (cell.Length > 0)
            {
                row.Break();
                row.Add(cell, indent, indent);
            }

            start += Math.Abs(width) + 1;
        }

        AddBelow(row, below);
        if (first is [_, var remark])
        {
            row.Break();
            row.Add(remark, indent, indent);
        }

        return row.ToString();
    }

    /// <summary>A list of labelled values, without the empty ones.</summary>
    /// <param name="host">The session's host.</param>
    /// <param name="items">Labels and values in turn.</param>
    public static string List(PSHost host, string[] items)
    {
        var pairs = items.Chunk(2).Where(pair => !string.IsNullOrWhiteSpace(pair[1])).ToList();
        var width = pairs.Select(pair => pair[0].Length).DefaultIfEmpty().Max();
        return TakeGap() + string.Join('\n', pairs.Select(pair =>
        {
            var lines = new ScreenLines(ColumnsOf(host));
            lines.Add($"{pair[0].PadRight(width)} :", 0, 0);
            lines.Add(pair[1], width + 3, width + 3);
            return lines.ToString();
        }));
    }

    /// <summary>Free text. A long line continues below its beginning, after a label, a number or an arrow.</summary>
    /// <param name="host">The session's host.</param>
    public static string Text(PSHost host, string text) => string.Join('\n', ScreenLines.Split(text).Select(line =>
    {
        var lines = new ScreenLines(ColumnsOf(host));
        lines.Add(line, 0, Lead().Match(line).Length);
        return lines.ToString();
    }));

    private static void AddBelow(ScreenLines row, List<(int Start, string[] Items)> columns)
    {
        for (var line = 0; columns.Exists(column => line < column.Items.Length); line++)
        {
            row.Break();
            foreach (var (start, items) in columns.Where(column => line < column.Items.Length))
            {
                row.Add(items[line], start, start);
            }
        }
    }

    private static int ColumnsOf(PSHost host)
    {
        try
        {
            return host.UI?.RawUI?.BufferSize.Width is > 1 and int columns ? columns : UsualColumns;
        }
        catch (Exception error) when (error is RuntimeException or NotImplementedException or NotSupportedException)
        {
            return UsualColumns;
        }
    }

    [GeneratedRegex(@"\A(?:\w[\w ]{0,20} : | *(?:→ |[0-9]+\. )?)")]
    private static partial Regex Lead();

    private sealed record Table(string Name, RepeatedFindings Findings);
}
