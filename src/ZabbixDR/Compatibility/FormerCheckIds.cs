namespace ZabbixDR.Compatibility;

/// <summary>The results of Test-DrTopology that had another id in an earlier release.</summary>
internal static class FormerCheckIds
{
    private static readonly Dictionary<string, string> s_former = new()
    {
        ["patroni.rest.port"] = "patroni.restPort",
        ["pgbackrest.cipherPass"] = "pgbackrest.cipher",
        ["pgbackrest.repository.bucket"] = "pgbackrest.bucket",
        ["pgbackrest.repository.host"] = "pgbackrest.host",
        ["pgbackrest.retention.diff"] = "pgbackrest.retentionDiff",
        ["pgbackrest.retention.full"] = "pgbackrest.retentionFull",
    };

    /// <summary>
    /// The result under each of its ids. A script that filters by a missing id would find no fault, and pass.
    /// </summary>
    public static IEnumerable<TopologyCheck> Of(DrCheck result)
    {
        var check = new TopologyCheck(result);
        yield return check;
        if (s_former.TryGetValue(check.Id, out var id))
        {
            yield return check with { Id = id, CausedBy = check.Status == CheckStatus.Pass ? null : check.Id };
        }
    }
}
