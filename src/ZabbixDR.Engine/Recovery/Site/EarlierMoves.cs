using ZabbixDR.Engine.Configuration.Addresses;
using ZabbixDR.Engine.Recovery.Steps.Addresses;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Recovery.Site;

/// <summary>
/// What earlier rebuilds from the same archives have done on the surviving hosts. One may have been abandoned, and the
/// next host may have yet another address. The survivors then have neither that one nor the one in the archive.
/// </summary>
/// <param name="Steps">The steps of those runs, the oldest first.</param>
internal sealed record EarlierMoves(IReadOnlyList<(DrPlanStep Step, bool IsDone)> Steps)
{
    public static EarlierMoves Read(DeploymentSession deployment, ArchivesToRestore archives) => new([
        .. from run in KnownRuns.ReadHere(deployment.Journals, one => IsFrom(one.Plan, archives))
           orderby run.Plan.CreatedAt
           from step in run.Plan.Steps
           select (step, run.IsDone(step)),
    ]);

    /// <summary>The moves from the addresses that a place has now.</summary>
    /// <param name="node">A surviving node; null for the dynamic configuration.</param>
    /// <param name="change">The moves from the addresses in the archives.</param>
    /// <param name="isRebuilt">Whether this run moves the addresses of an owner.</param>
    public AddressChange For(string? node, AddressChange change, Func<string, bool> isRebuilt)
    {
        var done = ChangesAt(node);

        // A host that is back at its archived address has no move in this run, but the place may name another address.
        var returned = done.SelectMany(earlier => earlier.Moves)
            .Where(move => isRebuilt(move.Owner))
            .ExceptBy(change.Moves.Select(move => move.Owner), move => move.Owner)
            .Select(move => move with { New = move.Old });
        var fromPresent = change.Moves.Concat(returned)
            .Select(move => move with { Old = done.Aggregate(move.Old, AddressAfter) })
            .Where(move => move.Old != move.New);

        // The operator may have put old files back. Only where hosts swap addresses can that not be told.
        var fromArchived = change.ReusesAddresses() ? [] : change.Moves;
        return change with { Moves = [.. fromPresent.UnionBy(fromArchived, move => move.Old)] };
    }

    /// <summary>The units on a node that an earlier run had yet to reload or restart.</summary>
    public IEnumerable<string> Pending(string node) =>
        from one in Steps
        where one.Step.Node == node
        from unit in (one.Step as ReloadServices)?.Units ?? []
        group one by unit into attempts
        where !attempts.Last().IsDone
        select attempts.Key;

    // The changes that were made on a node, or for null in the dynamic configuration. The oldest is first.
    private List<AddressChange> ChangesAt(string? node) =>
    [
        .. Steps.Where(one => one.IsDone).Select(one => one.Step switch
        {
            ReplaceAddresses { Data: null } edit when edit.Node == node => edit.Change,
            ReplaceDynamicAddresses edit when node is null => edit.Change,
            _ => AddressChange.None,
        }),
    ];

    private static string AddressAfter(string address, AddressChange change) =>
        change.Moves.FirstOrDefault(move => move.IsOld(address))?.New ?? address;

    private static bool IsFrom(DrPlan plan, ArchivesToRestore archives) => plan.Request is SiteRestoreRequest
        && archives.Manifests.Keys.Any(archive => plan.Observed.Any(fact => fact.Value == archive.Sha256));
}
