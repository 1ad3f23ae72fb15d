namespace ZabbixDR.Engine.Evidence.Runbook;

/// <summary>The section of the runbook for one disaster.</summary>
/// <param name="Name">The name of its file, without the extension.</param>
/// <param name="Source">Its template.</param>
/// <param name="Values">What is filled in.</param>
internal sealed record RunbookPage(string Name, Procedure Source, RunbookValues Values)
{
    /// <summary>Its number in the index.</summary>
    public int Number { get; init; }

    /// <summary>The disaster.</summary>
    public string Title => Values.Site is { } site ? $"Site {site} is lost" : Source.Title;

    /// <summary>The sections in their order.</summary>
    public static IReadOnlyList<RunbookPage> Of(RunbookFacts facts) =>
    [
        .. RunbookLayout.Of(facts.Topology).Pages(new(facts)).Select((page, index) => page with { Number = index + 1 }),
    ];
}
