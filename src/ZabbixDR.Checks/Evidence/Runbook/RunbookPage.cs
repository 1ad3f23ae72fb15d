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

    /// <summary>The sections in their order. A new disaster gets its line here.</summary>
    public static IReadOnlyList<RunbookPage> Of(RunbookFacts facts)
    {
        var values = new RunbookValues(facts);
        RunbookPage[] pages =
        [
            Page("data-deleted"),
            Page("no-primary"),
            .. facts.Topology.Sites.Select(site => Page("site-lost") with
            {
                Name = $"site-{site.Name}-lost",
                Values = values with { Site = site.Name },
            }),
            Page("etcd-data-lost"),
            Page("host-lost") with { Values = values with { LostNote = " (only the new host)" } },
            Page("backups-fail"),
            Page("everything-lost"),
        ];
        return [.. pages.Select((page, index) => page with { Number = index + 1 })];

        RunbookPage Page(string name) => new(name, new Procedure(name), values);
    }
}
