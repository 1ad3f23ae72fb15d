namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>What the old hosts had and a rebuild does not bring back. The plan has it among its observations.</summary>
public static class RebuildNotices
{
    private const string Ending = " not brought back";

    /// <summary>The notices of a plan, one sentence each.</summary>
    public static IEnumerable<string> Of(DrPlan plan) =>
        from fact in plan.Observed
        where fact.Name.EndsWith(Ending, StringComparison.Ordinal)
        select $"The old {fact.Name[..^Ending.Length]} had what the rebuild does not bring back: {fact.Value}.";

    /// <summary>The observation for a plan; none if there is nothing to tell.</summary>
    internal static IEnumerable<DrObservation> For(string owner, IReadOnlyList<string> things) =>
        things.Count == 0 ? [] : [new DrObservation(owner + Ending, SafeText.Of(string.Join(", ", things)))];
}
