using System.Text.RegularExpressions;

namespace ZabbixDR.Pipeline.Output;

/// <summary>
/// The findings that one table has shown. PowerShell prints at least one line for each object, so a repeated cause
/// becomes a short reference. Results from a job or a file have only the name of their cause.
/// </summary>
public sealed class RepeatedFindings
{
    private readonly Dictionary<string, (string Id, string Node)> _first = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (string Id, bool IsSilent)> _withoutSsh = new(StringComparer.Ordinal);

    /// <summary>Notes a result. Returns whether it says why there is no SSH login on its node.</summary>
    public bool Note(string id, string node, string? cause, string? causeNode = null)
    {
        if (causeNode != node || cause is not (nameof(CheckCause.NodeUnreachable) or nameof(CheckCause.LoginFailed)))
        {
            return false;
        }

        _withoutSsh.TryAdd(node, (id, cause == nameof(CheckCause.NodeUnreachable)));
        return true;
    }

    /// <summary>The noted node that is the only cause of a result; null if it has another cause.</summary>
    public string? MissedNode(string? cause, string? causeNode) =>
        // A service that is silent on a host that answers is a finding of its own.
        _withoutSsh.TryGetValue(causeNode ?? "", out var noted)
        && (noted.IsSilent || cause != nameof(CheckCause.ServiceUnreachable))
            ? causeNode
            : null;

    /// <summary>A text with &lt;node&gt; in the place of the node's name.</summary>
    public static string WithoutNode(string node, string text) => string.IsNullOrEmpty(node)
        ? text
        : Regex.Replace(text, $@"(?<![\w-]){Regex.Escape(node)}(?![\w-])", "<node>");

    internal string Shorten(string status, string id, string node, (string? Name, string? Node) cause, string text)
    {
        // A script may poll a check. A reference must not point to a finding that a later row has replaced.
        if (status is nameof(CheckStatus.Pass) or nameof(CheckStatus.Skipped))
        {
            _first.Where(one => one.Value == (id, node)).ToList().ForEach(one => _first.Remove(one.Key));
            return text;
        }

        // A script may print the same checks again, hours later. Their first row is then whole again.
        var isFirst = Note(id, node, cause.Name, cause.Node) && _withoutSsh[node].Id == id;
        if (!isFirst && status == nameof(CheckStatus.Error) && MissedNode(cause.Name, cause.Node) is { } missed)
        {
            var state = _withoutSsh[missed].IsSilent ? "unreachable" : "no login";
            return missed == node ? $"{state}: see above" : $"{missed}: {state}";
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
}
