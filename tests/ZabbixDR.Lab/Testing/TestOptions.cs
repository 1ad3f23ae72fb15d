namespace ZabbixDR.Lab;

/// <summary>How much is tested. The tests read its name from ZABBIXDR_TEST_SIZE.</summary>
internal enum TestSize
{
    /// <summary>What CI runs.</summary>
    Regular,

    /// <summary>The extended suite too.</summary>
    Extended,

    /// <summary>The extended suite with many more seeds, and an interruption after every line of a journal.</summary>
    Exhaustive,
}

/// <summary>The options of the command test.</summary>
/// <param name="LabName">The name of the first lab.</param>
/// <param name="Generation">The generation of all labs; null for a default one and a reference one.</param>
/// <param name="ByCertificate">Whether the lab tests log in to etcd with root's certificate.</param>
/// <param name="UnitOnly">Whether only the tests run that need no lab.</param>
/// <param name="Size">How much is tested.</param>
/// <param name="Filter">Which xunit tests run, as dotnet test takes it; null for all.</param>
internal sealed record TestOptions(
    string LabName, Generation? Generation, bool ByCertificate, bool UnitOnly, TestSize Size, string? Filter)
{
    /// <summary>Whether the suites and extended classes that have passed before are not run again.</summary>
    public bool Resume { get; init; }

    /// <summary>The share of the extended suite that runs, in place of all tests; else null.</summary>
    public TestPart? Part { get; init; }

    public bool Coverage { get; init; }

    public TestScope Scope { get; init; } = TestScope.Whole;

    /// <summary>The xunit suites that are built and run.</summary>
    public IReadOnlyList<string> Suites { get; private init; } =
        UnitOnly ? XunitSuite.WithoutLab : [.. XunitSuite.WithoutLab, .. XunitSuite.OnLab];

    /// <summary>Why these options do not go together; null if they do.</summary>
    public string? Conflict => this switch
    {
        { Suites: [] } => $"no test of this run has a name that fits the filter {Filter}",
        { Part: not null, Size: TestSize.Regular } => "--part divides the extended suite: add --all",
        { Part: not null, Filter: not null } =>
            "--part chooses the tests itself: leave out --filter and --generation colocated",
        { Coverage: true } and not { UnitOnly: true, Size: TestSize.Regular, Resume: false } =>
            "--coverage needs --unit, without --all, --exhaustive and --resume",
        _ => null,
    };

    /// <summary>The labs that share the regular suites. A few tests are not worth a second one.</summary>
    public (string Name, Generation Generation)[] Labs => this switch
    {
        { UnitOnly: true } => [],
        { Filter: not null } => [Lab("", Generation.Default)],
        { ColocatedLab: not null } => [Lab("", Generation.Default), Lab("2", Generation.Reference)],
        _ => [Lab("", Generation.Default), Lab("2", Generation.Reference), Lab("3", Generation.Default)],
    };

    /// <summary>The name of the third lab if it begins with the colocated tests instead; else null.</summary>
    public string? ColocatedLab =>
        Size != TestSize.Regular && this is { UnitOnly: false, Generation: null, Filter: null } ? LabName + "3" : null;

    /// <summary>The name of the lab for the extended classes that mostly wait; null if the others take them.</summary>
    public string? WaitingLab => ColocatedLab is null ? null : LabName + "4";

    /// <summary>The name of the lab for the tests of a single server, beside the others; else null.</summary>
    public string? SingleLab => this is { UnitOnly: false, Generation: null, Filter: null } ? LabName + "5" : null;

    /// <summary>
    /// The other lab tests name hosts that these labs lack. Those for colocated and the old server are all extended.
    /// </summary>
    public TestOptions ForItsGeneration() => Generation is not { HasOwnTests: true } || UnitOnly ? this : this with
    {
        Size = Size == TestSize.Regular && (Generation.IsColocated || Generation.IsOld) ? TestSize.Extended : Size,
        Filter = Filter ?? $"{TestMethod.GenerationTrait}={ExtendedPile.TraitOf(Generation)}",
    };

    /// <summary>Leaves out the suites in which no test is selected, and the lab if no suite needs it.</summary>
    public TestOptions ForItsTests()
    {
        var suites = Suites.Where(name => Filter is null
            || TestFilter.MaySelect(Filter, TestFilter.SourcesOf(Repository.In($"tests/{name}")))).ToList();
        return this with { Suites = suites, UnitOnly = !suites.Intersect(XunitSuite.OnLab).Any() };
    }

    /// <summary>Names the options that decide what a result shows. A run resumes only its own kind.</summary>
    public string Kind => Filter is not null
        ? "filtered"
        : $"{Size}-{Scope.Name}{(UnitOnly ? "-unit" : "")}{(ByCertificate ? "-certificate" : "")}"
            + $"-{Generation?.Name ?? "default"}{PartSuffix}";

    private string PartSuffix => Part is null ? "" : $"-part{Part.Number}of{Part.Count}";

    private (string Name, Generation Generation) Lab(string number, Generation usual) =>
        (LabName + number, Generation ?? usual);
}
