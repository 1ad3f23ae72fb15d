namespace ZabbixDR;

/// <summary>The severity of a message about a topology file.</summary>
public enum DiagnosticSeverity
{
    /// <summary>The file can be used. Check the reported line.</summary>
    Warning,

    /// <summary>The file cannot be used.</summary>
    Error,
}
