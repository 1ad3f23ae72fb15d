namespace ZabbixDR.Engine.Initialization;

/// <summary>One cmdlet that Initialize-DrDeployment runs.</summary>
public sealed class InitializationStep
{
    private readonly CmdletCall _call;

    internal InitializationStep(string title, CmdletCall call, params IEnumerable<string> details) =>
        (Title, _call, Details) = (title, call, [.. details]);

    /// <summary>The last step, which changes nothing.</summary>
    public static InitializationStep Readiness { get; } =
        new("Check the readiness", new CmdletCall("Test-DrReadiness").With("Summary"));

    /// <summary>What it does, as an imperative sentence.</summary>
    public string Title { get; }

    /// <summary>The name of the cmdlet.</summary>
    public string Command => _call.Name;

    /// <summary>Its arguments, by parameter.</summary>
    public Dictionary<string, object> Parameters =>
        _call.Arguments.ToDictionary(one => one.Parameter!, one => one.Value);

    /// <summary>What the user must know before consenting.</summary>
    internal IReadOnlyList<string> Details { get; }

    /// <summary>Its arguments for a topology file, or for the connected deployment if that is null.</summary>
    public Dictionary<string, object> ParametersFor(string? topology) =>
        topology is null ? Parameters : new(Parameters) { ["Topology"] = topology };

    /// <summary>The command line.</summary>
    public override string ToString() => $"{_call}";

    /// <summary>The error for a failure of this step.</summary>
    /// <error>A step of Initialize-DrDeployment has failed. The inner exception is the error of that step.</error>
    public DrException InitializationStopped(Exception failure) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"The step {Command}",
        ((failure as DrException)?.Text ?? failure.Message).TrimEnd('.'),
        "When you have corrected the cause, run Initialize-DrDeployment again. It skips the steps that are done.",
        failure);
}
