namespace ZabbixDR.Engine.Evidence.Runbook;

/// <summary>What differs between the runbook of a cluster and that of a single server.</summary>
/// <param name="Steps">The files with shared steps. Of two sections with one heading, the first counts.</param>
/// <param name="Pages">The sections in their order. A new disaster gets its line in one of these lists.</param>
/// <param name="HasSites">Whether the cover names sites.</param>
internal sealed record RunbookLayout(
    IReadOnlyList<string> Steps, Func<RunbookValues, IEnumerable<RunbookPage>> Pages, bool HasSites)
{
    private const string NewHost = " (only the new host)";

    public static RunbookLayout Cluster { get; } = new(["shared-steps"], OfCluster, HasSites: true);

    public static RunbookLayout SingleServer { get; } =
        new(["single-steps", "shared-steps"], OfSingleServer, HasSites: false);

    public static RunbookLayout Of(DrTopology topology) => topology.Layout().Choose(Cluster, SingleServer);

    private static IEnumerable<RunbookPage> OfCluster(RunbookValues values)
    {
        return
        [
            Page("data-deleted"),
            Page("no-primary"),
            .. values.Facts.Topology.Sites.Select(site => Page("site-lost") with
            {
                Name = $"site-{site.Name}-lost",
                Values = values with { Site = site.Name },
            }),
            Page("etcd-data-lost"),
            Page("host-lost") with { Values = values with { LostNote = NewHost } },
            Page("backups-fail"),
            Page("everything-lost"),
        ];

        RunbookPage Page(string name) => new(name, new Procedure(name, Cluster), values);
    }

    private static IEnumerable<RunbookPage> OfSingleServer(RunbookValues values)
    {
        var hasOthers = values.Facts.Hosts.Count > 1;
        var withoutDatabase = values with { LostNote = NewHost, KeepsDatabase = true };
        return
        [
            Page("data-deleted"),
            Page("database-damaged"),
            Page("configuration-damaged", " (only the host of that file)"),
            Page("backups-fail"),
            .. hasOthers ? [Page("host-lost") with { Values = withoutDatabase }] : Array.Empty<RunbookPage>(),
            Page("everything-lost", NewHost),
        ];

        RunbookPage Page(string name, string note = "") =>
            new(name, new Procedure($"single-{name}", SingleServer), values with { LostNote = hasOthers ? note : "" });
    }
}
