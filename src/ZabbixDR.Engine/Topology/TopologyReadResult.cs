namespace ZabbixDR.Engine.Topology;

/// <summary>The result of reading a topology file.</summary>
/// <param name="Topology">The topology; null if the file has an error.</param>
/// <param name="Diagnostics">All errors and warnings, in the order of the file.</param>
public sealed record TopologyReadResult(DrTopology? Topology, IReadOnlyList<TopologyDiagnostic> Diagnostics)
{
    /// <summary>Returns the topology, or throws all errors as one exception.</summary>
    /// <exception cref="DrException"><c>TopologyInvalid</c>, with every error and its place.</exception>
    public DrTopology Require() => Topology
        ?? throw TopologyInvalid([.. Diagnostics.Where(finding => finding.Severity == DiagnosticSeverity.Error)]);

    /// <error>The topology file has errors. The message lists them with their positions.</error>
    private static DrException TopologyInvalid(IReadOnlyList<TopologyDiagnostic> errors)
    {
        var count = errors.Count == 1 ? "1 error" : $"{errors.Count} errors";
        var lines = string.Join(Environment.NewLine, errors);
        return DrException.Of(
            DrErrorKind.InvalidInput,
            null,
            "Reading the topology",
            $"{count}{Environment.NewLine}{lines}{Environment.NewLine}",
            "Correct the file.");
    }
}
