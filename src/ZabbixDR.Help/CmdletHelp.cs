namespace ZabbixDR.Help;

/// <summary>The complete help of a cmdlet.</summary>
/// <param name="Name">The name of the cmdlet.</param>
/// <param name="Synopsis">One sentence: the summary of the class.</param>
/// <param name="Description">The remarks of the class.</param>
/// <param name="Syntax">The parameter sets, the default one first.</param>
/// <param name="Parameters">All parameters, by name.</param>
/// <param name="Outputs">The types that the cmdlet writes.</param>
/// <param name="Related">The cmdlets and about topics in the seealso elements.</param>
public sealed record CmdletHelp(
    string Name,
    Prose Synopsis,
    Prose Description,
    IReadOnlyList<IReadOnlyList<ParameterHelp>> Syntax,
    IReadOnlyList<ParameterHelp> Parameters,
    IReadOnlyList<OutputHelp> Outputs,
    IReadOnlyList<ExampleHelp> Examples,
    IReadOnlyList<string> Related);
