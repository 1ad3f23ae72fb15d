using System.CommandLine;
using System.CommandLine.Parsing;

namespace ZabbixDR.Lab;

/// <summary>The options of the command test, and which of them go together.</summary>
internal static class TestCommand
{
    private static readonly Option<bool> OnLab = new("--lab")
    {
        Description = "The rest of CI: the tests on the lab, Pester, and the unit tests that are slow or need root.",
    };

    private static readonly Option<bool> UnitOnly = new("--unit")
    {
        Description = "All tests that need no lab, including the slow ones and Pester.",
    };

    private static readonly Option<bool> All = new("--all")
    {
        Description = "Both test and test --lab, and the extended suite. With labs it takes hours.",
    };

    private static readonly Option<bool> Exhaustive = new("--exhaustive")
    {
        Description = "As --all, with 10,000 seeds for each simulation and a kill after every line of a journal.",
    };

    private static readonly Option<string?> Part = new("--part")
    {
        Description = "With --all: only part K of N even parts of the extended suite, without the tests of CI.",
        HelpName = "K/N",
    };

    private static readonly Option<bool> Coverage = new("--coverage")
    {
        Description = "With --unit: reports which lines of the engine its unit tests run.",
    };

    private static readonly Option<string?> Filter = new("--filter")
    {
        Description = "Only these xunit tests, as dotnet test takes it. Builds only the suites that have them.",
    };

    private static readonly Option<bool> Resume = new("--resume")
    {
        Description = "Keeps TestResults, and runs only the suites and extended classes that have not passed "
            + "there with the same options, commit and work tree.",
    };

    private static readonly Option<bool> ByCertificate = new("--etcd-certificate")
    {
        Description = "The lab's tests speak to etcd with root's client certificate; "
            + "by default they log in by password.",
    };

    public static Command Create(
        Option generationName, Func<ParseResult, Generation?> generation, Func<ParseResult, string> labName)
    {
        var command = new Command(
            "test",
            "Builds and runs the tests that need no root and no lab, and are not slow. --lab uses three fresh labs "
                + "named test, test2 and test3 (or --name). Without --generation, the second is the reference "
                + "deployment. With --all, test3 begins as a colocated lab. "
                + "test5 is a single server, and with --all then the old one. "
                + "With --generation colocated, single or single-old, only the tests of that generation run.")
        {
            OnLab, UnitOnly, All, Exhaustive, Part, Coverage, Resume, Filter, generationName, ByCertificate,
        };
        command.Validators.Add(RefuseConflicts);
        command.SetAction((parsed, cancellation) =>
        {
            var scope = ScopeOf(parsed, generationName);
            var size = parsed.GetValue(All) ? TestSize.Extended : TestSize.Regular;
            var options = new TestOptions(
                labName(parsed),
                generation(parsed),
                parsed.GetValue(ByCertificate),
                parsed.GetValue(UnitOnly) || scope == TestScope.Quick,
                parsed.GetValue(Exhaustive) ? TestSize.Exhaustive : size,
                parsed.GetValue(Filter))
            {
                Resume = parsed.GetValue(Resume),
                Part = parsed.GetValue(Part) is { } part ? TestPart.Parse(part) : null,
                Coverage = parsed.GetValue(Coverage),
                Scope = scope,
            }.ForItsGeneration().ForItsTests();
            if (options.Conflict is { } conflict) throw new LabException(conflict);
            if (!options.UnitOnly) MachineCheck.Here.RequireLabSupport();
            return TestRun.RunAsync(options, cancellation);
        });
        return command;
    }

    // An option that names tests or a lab chooses among all tests.
    private static TestScope ScopeOf(ParseResult parsed, Option generationName)
    {
        if (parsed.GetValue(OnLab)) return TestScope.Rest;
        Option[] choosing = [UnitOnly, All, Exhaustive, Coverage, Filter, generationName, ByCertificate];
        return choosing.Any(option => parsed.GetResult(option) is { Implicit: false })
            ? TestScope.Whole
            : TestScope.Quick;
    }

    private static void RefuseConflicts(CommandResult given)
    {
        Option[] choosing = [UnitOnly, All, Exhaustive, Filter];
        if (given.GetValue(OnLab) && choosing.Any(option => given.GetResult(option) is { Implicit: false }))
            given.AddError("--unit, --all, --exhaustive and --filter choose the tests themselves. Leave out --lab.");
        if (given.GetValue(Resume) && given.GetValue(Filter) is not null)
            given.AddError("--resume chooses the tests itself. Leave out --filter or --resume.");
    }
}
