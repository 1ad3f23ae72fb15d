namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>
/// The points at which a simulated run is to crash: an evenly spread sample, since all points of a long plan take
/// minutes. The extended suite has all points of a short plan. Runs crash at random points too.
/// </summary>
internal static class PointsOfDeath
{
    private const int LeastStep = 7;
    private const int MostSampled = 64;
    private const int MostExtended = 300;

    public static IEnumerable<int> Of(int all, int first = 0)
    {
        // Most commands have a point before and one after them. An odd step takes some of both.
        var step = 1 | Repeats.Of(
            regular: Math.Max(LeastStep, (all - first) / MostSampled),
            extended: Repeats.IsExhaustive ? 1 : (all - first) / MostExtended);
        return Enumerable.Range(first, all - first).Where(point => point % step == 0);
    }
}
