namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>
/// The points at which a simulated run is to crash: all of them with the extended suite, else an evenly spread sample.
/// Runs crash at random points too.
/// </summary>
internal static class PointsOfDeath
{
    private const int LeastStep = 7;
    private const int MostSampled = 64;

    public static IEnumerable<int> Of(int all, int first = 0)
    {
        // Most commands have a point before and one after them. An odd step takes some of both.
        var step = Repeats.Of(regular: Math.Max(LeastStep, (all - first) / MostSampled) | 1, extended: 1);
        return Enumerable.Range(first, all - first).Where(point => point % step == 0);
    }
}
