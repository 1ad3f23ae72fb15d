namespace ZabbixDR.Lab;

/// <summary>
/// Which tests of the suites without a lab run. <see cref="Quick"/> and <see cref="Rest"/> divide them between the
/// commands test and test --lab.
/// </summary>
/// <param name="Condition">What selects them, as a filter of dotnet test; null for all.</param>
/// <param name="WhyLeftOut">Why a method is not among them; null if it is.</param>
internal sealed record TestScope(string Name, string? Condition, Func<TestMethod, string?> WhyLeftOut)
{
    public static TestScope Quick { get; } = new(
        "quick",
        $"Category!={TestMethod.SlowCategory}&Category!={TestMethod.RootCategory}",
        method => method.IsSlow || method.NeedsRoot ? LeftOutTest.NotQuick : null);

    public static TestScope Rest { get; } = new(
        "rest",
        $"Category={TestMethod.SlowCategory}|Category={TestMethod.RootCategory}",
        method => Quick.WhyLeftOut(method) is null ? LeftOutTest.Quick : null);

    public static TestScope Whole { get; } = new("whole", null, _ => null);
}
