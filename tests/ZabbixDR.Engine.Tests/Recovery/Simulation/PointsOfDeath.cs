namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>
/// The points at which a simulated run is to die: every seventh one, and all of them with the extended suite. Runs
/// die at random points too.
/// </summary>
internal static class PointsOfDeath
{
    private static readonly int s_step = Repeats.Of(regular: 7, extended: 1);

    /// <summary>Them, of a run that has so many.</summary>
    public static IEnumerable<int> Of(int all) => Enumerable.Range(0, all).Where(point => point % s_step == 0);
}
