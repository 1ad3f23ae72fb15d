namespace ZabbixDR;

/// <summary>An error or a warning in a topology file.</summary>
/// <param name="Severity">Error if the file cannot be used, otherwise Warning.</param>
/// <param name="File">The file.</param>
/// <param name="Line">The line, from 1.</param>
/// <param name="Column">The column, from 1.</param>
/// <param name="Message">What is wrong and what to write instead.</param>
public sealed record TopologyDiagnostic(DiagnosticSeverity Severity, string File, int Line, int Column, string Message)
{
    /// <summary>Whether no change to the file can avoid it, as with etcd's majority at one of two sites.</summary>
    public bool IsUnavoidable { get; init; }

    /// <inheritdoc/>
    public override string ToString()
    {
        var severity = Severity == DiagnosticSeverity.Error ? "error" : "warning";
        return $"{File}:{Line}:{Column}: {severity}: {Message}";
    }
}
