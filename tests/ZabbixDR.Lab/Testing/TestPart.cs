namespace ZabbixDR.Lab;

/// <summary>One of several even shares of the extended suite. The first has the number 1.</summary>
internal sealed record TestPart(int Number, int Count)
{
    private const int MostParts = 100;

    public static TestPart Parse(string text) =>
        text.Split('/') is [var first, var second]
        && int.TryParse(first, out var number) && int.TryParse(second, out var count)
        && number >= 1 && number <= count && count <= MostParts
            ? new TestPart(number, count)
            : throw new LabException($"--part takes K/N with 1 <= K <= N <= {MostParts}, such as 2/4, not '{text}'");

    /// <summary>
    /// The parts may run on different machines, so the shares depend on the source alone. The longest class goes
    /// first, each to the part with the least work. Without the trait Minutes, a method counts as one minute.
    /// </summary>
    public HashSet<TestMethod> ShareOf(IEnumerable<TestMethod> methods)
    {
        var classes = methods.Where(method => method.IsExtended).GroupBy(method => method.FullClass)
            .OrderByDescending(Minutes).ThenBy(one => one.Key, StringComparer.Ordinal);
        var minutesOfPart = new int[Count];
        HashSet<TestMethod> share = [];
        foreach (var one in classes)
        {
            var lightest = Array.IndexOf(minutesOfPart, minutesOfPart.Min());
            minutesOfPart[lightest] += Minutes(one);
            if (lightest == Number - 1) share.UnionWith(one);
        }

        return share;
    }

    private static int Minutes(IGrouping<string, TestMethod> methods) =>
        methods.Max(method => method.Minutes) + methods.Count(method => method.Minutes == 0);
}
