namespace ZabbixDR;

/// <summary>
/// The deployment to which the session is connected. Commands connect to nodes only when they need them.
/// </summary>
public sealed record DrDeployment
{
    /// <summary>The name of the deployment.</summary>
    public required string Name { get; init; }

    /// <summary>The absolute path of the topology file.</summary>
    public required string Path { get; init; }

    /// <summary>The names of the sites.</summary>
    public required IReadOnlyList<string> Sites { get => field.Listed(); init; }

    /// <summary>The number of nodes.</summary>
    public required int Nodes { get; init; }

    /// <summary>Warnings about the topology file.</summary>
    public required IReadOnlyList<TopologyDiagnostic> Warnings { get => field.Listed(); init; }

    /// <summary>A limitation of this layout that no change to the file can remove; null if there is none.</summary>
    public string? Note => Warnings.FirstOrDefault(warning => warning.IsUnavoidable)?.Message;
}
