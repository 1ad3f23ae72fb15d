namespace ZabbixDR.Help;

/// <summary>The help of a parameter, in one parameter set or for all.</summary>
public sealed record ParameterHelp
{
    public required string Name { get; init; }

    /// <summary>The name of the type as in PowerShell, such as <c>String[]</c>.</summary>
    public required string Type { get; init; }

    /// <summary>True for a switch, which has no value.</summary>
    public required bool IsSwitch { get; init; }

    /// <summary>True if the user must give the parameter.</summary>
    public required bool Mandatory { get; init; }

    /// <summary>The position from 0, or null if the user must write the name.</summary>
    public required int? Position { get; init; }

    /// <summary><c>False</c>, or how the parameter takes its value from the pipeline.</summary>
    public required string PipelineInput { get; init; }

    /// <summary>True if the parameter accepts wildcards.</summary>
    public required bool Wildcards { get; init; }

    /// <summary>Other names.</summary>
    public required IReadOnlyList<string> Aliases { get; init; }

    /// <summary>The accepted values, if they are fixed.</summary>
    public required IReadOnlyList<string> AcceptedValues { get; init; }

    /// <summary>The default value, or an empty string.</summary>
    public required string Default { get; init; }

    /// <summary>The description.</summary>
    public required Prose Text { get; init; }

    /// <summary>The place of the description in the code, for an error if it is missing.</summary>
    public required string DeclaredAt { get; init; }
}
