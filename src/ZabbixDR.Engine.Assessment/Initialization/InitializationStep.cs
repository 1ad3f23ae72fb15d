namespace ZabbixDR.Engine.Initialization;

/// <summary>One cmdlet that Initialize-DrDeployment runs.</summary>
public sealed class InitializationStep
{
    private readonly CmdletCall _call;

    internal InitializationStep(string title, CmdletCall call, params IEnumerable<string> details) =>
        (Title, _call, Details) = (title, call, [.. details]);

    /// <summary>What it does, as an imperative sentence.</summary>
    public string Title { get; }

    /// <summary>The name of the cmdlet.</summary>
    public string Command => _call.Name;

    /// <summary>Its arguments, by parameter.</summary>
    public Dictionary<string, object> Parameters =>
        _call.Arguments.ToDictionary(one => one.Parameter!, one => one.Value);

    /// <summary>What the user must know before consenting.</summary>
    internal IReadOnlyList<string> Details { get; }

    /// <summary>The command line.</summary>
    public override string ToString() => $"{_call}";
}
