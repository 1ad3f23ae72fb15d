using YamlDotNet.Core;

namespace ZabbixDR.Engine.Topology;

/// <summary>Collects the errors and warnings of a file.</summary>
internal sealed class TopologyFindings
{
    // Users correct a file in several rounds. Without a limit, a megabyte of wrong keys would become a huge message.
    private const int Limit = 200;
    private readonly List<TopologyDiagnostic> _all = [];
    private int _omitted;

    public TopologyFindings(string file) => File = file;

    public string File { get; }

    public bool HasErrors { get; private set; }

    public IReadOnlyList<TopologyDiagnostic> InOrder =>
        [.. _all.OrderBy(finding => finding.Line).ThenBy(finding => finding.Column), .. Omitted()];

    public void Error(Mark at, string message) => Error(at, () => message);

    /// <summary>
    /// Adds an error whose message is expensive, such as a suggestion. It is created only if it is shown.
    /// </summary>
    public void Error(Mark at, Func<string> message)
    {
        HasErrors = true;
        Add(DiagnosticSeverity.Error, at, message);
    }

    public void Warning(Mark at, string message, bool isUnavoidable = false) =>
        Add(DiagnosticSeverity.Warning, at, () => message, isUnavoidable);

    private void Add(DiagnosticSeverity severity, Mark at, Func<string> message, bool isUnavoidable = false)
    {
        if (_all.Count >= Limit)
        {
            _omitted++;
            return;
        }

        var (line, column) = ((int)Math.Max(1, at.Line), (int)Math.Max(1, at.Column));
        _all.Add(new(severity, File, line, column, SafeText.Of(message())) { IsUnavoidable = isUnavoidable });
    }

    private IEnumerable<TopologyDiagnostic> Omitted()
    {
        if (_omitted > 0)
        {
            var last = _all[^1];
            yield return last with
            {
                Severity = HasErrors ? DiagnosticSeverity.Error : last.Severity,
                Message = $"{_omitted} more are not listed.",
                IsUnavoidable = false,
            };
        }
    }
}
