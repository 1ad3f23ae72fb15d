using System.Text.RegularExpressions;

namespace ZabbixDR.Pipeline.Output;

/// <summary>
/// The findings that one table has shown. PowerShell prints at least one line for each object, so a repeated cause
/// becomes a short reference. Results from a job or a file are only text, so the text must tell the cause.
/// </summary>
public sealed partial class RepeatedFindings
{
    private readonly Dictionary<string, (string Id, string Node)> _first = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _firstIdOfUnreachable = new(StringComparer.Ordinal);

    /// <summary>Whether a finding says that no SSH connection to its node could be made.</summary>
    public static bool IsUnreachable(string node, string finding) =>
        NoConnection().Matches(finding) is [var only] && only.Groups["node"].Value == node;

    /// <summary>The node whose silence is the only cause of a finding; null if it has another cause.</summary>
    public static string? MissedNode(string node, string finding) =>
        IsUnreachable(node, finding) || finding == "the node cannot be reached"
            ? node
            : NotTried().Matches(finding).FirstOrDefault()?.Groups["node"].Value;

    /// <summary>A text with &lt;node&gt; in the place of the node's name.</summary>
    public static string WithoutNode(string node, string text) => string.IsNullOrEmpty(node)
        ? text
        : Regex.Replace(text, $@"(?<![\w-]){Regex.Escape(node)}(?![\w-])", "<node>");

    internal string Shorten(string status, string id, string node, string finding, string text)
    {
        if (IsUnreachable(node, finding))
        {
            _firstIdOfUnreachable.TryAdd(node, id);
        }

        // A script may print the same checks again, hours later. Their first row is then whole again.
        if (status == nameof(CheckStatus.Error) && MissedNode(node, finding) is { } missed
            && _firstIdOfUnreachable.TryGetValue(missed, out var firstId))
        {
            var reference = missed == node ? "unreachable: see above" : $"{missed} is unreachable";
            return firstId == id && missed == node ? text : reference;
        }

        var key = $"{status} {WithoutNode(node, text)}";
        _first.TryAdd(key, (id, node));

        // A reference must fit only one row.
        return _first[key] switch
        {
            var first when first == (id, node) || _first.Values.Count(one => one == first) > 1 => text,
            { Node.Length: > 0 } first when first.Id == id => $"as on {first.Node}",
            var first when _first.Values.Count(one => one.Id == first.Id) == 1 => $"as {first.Id}",
            var first => $"as {first.Id}{(first.Node.Length > 0 ? $" on {first.Node}" : "")}",
        };
    }

    [GeneratedRegex(@"Connecting to \S+ port \d+ (through .+? )?on (?<node>\S+) failed: ")]
    private static partial Regex NoConnection();

    [GeneratedRegex(@"could not be tried: (?<node>\S+) does not answer\z")]
    private static partial Regex NotTried();
}
