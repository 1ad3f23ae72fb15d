using System.Reflection;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestFramework(typeof(ZabbixDR.Lab.Tests.SharedTestFramework))]

namespace ZabbixDR.Lab.Tests;

/// <summary>
/// Lets processes with a lab each share a project's tests: whoever comes to a class first takes it, and the others
/// pass it by. Without <c>ZABBIXDR_LAB_TAKEN</c>, the folder of marks, every test is run as ever.
/// </summary>
public sealed class SharedTestFramework : XunitTestFramework
{
    private static readonly string? s_taken =
        Environment.GetEnvironmentVariable("ZABBIXDR_LAB_TAKEN") is { Length: > 0 } folder ? folder : null;

    protected override ITestFrameworkExecutor CreateExecutor(Assembly assembly) =>
        new Executor(new XunitTestAssembly(assembly, configFilePath: null));

    private static bool TryTake(string testClass)
    {
        if (s_taken is null)
        {
            return true;
        }

        try
        {
            new FileStream(Path.Combine(s_taken, testClass), FileMode.CreateNew).Dispose();
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private sealed class Executor(IXunitTestAssembly assembly) : XunitTestFrameworkExecutor(assembly)
    {
        public override async ValueTask RunTestCases(
            IReadOnlyCollection<IXunitTestCase> testCases,
            IMessageSink executionMessageSink,
            ITestFrameworkExecutionOptions executionOptions,
            CancellationToken cancellationToken) =>
            await new AssemblyRunner()
                .Run(TestAssembly, testCases, executionMessageSink, executionOptions, cancellationToken);
    }

    private sealed class AssemblyRunner : XunitTestAssemblyRunner
    {
        protected override ValueTask<RunSummary> RunTestCollection(
            XunitTestAssemblyRunnerContext ctxt,
            IXunitTestCollection testCollection,
            IReadOnlyCollection<IXunitTestCase> testCases) =>
            new CollectionRunner().Run(
                testCollection,
                testCases,
                ctxt.ExplicitOption,
                ResettingMessageBus.Around(ctxt.MessageBus),
                ctxt.Aggregator.Clone(),
                ctxt.CancellationTokenSource,
                ctxt.ParallelMode,
                ctxt.Scheduler,
                ctxt.AssemblyFixtureMappings);
    }

    private sealed class CollectionRunner : XunitTestCollectionRunner
    {
        // The largest come first, so that no lab has a large one left when the other has nothing to do any more.
        // Before them come those that not every lab can take.
        protected override List<(IXunitTestClass? Class, List<IXunitTestCase> TestCases)> OrderTestClasses(
            XunitTestCollectionRunnerContext ctxt) =>
        [
            .. base.OrderTestClasses(ctxt)
                .OrderByDescending(one => one.TestCases[0].Traits.ContainsKey(TestRun.GenerationTrait))
                .ThenByDescending(one => one.TestCases.Count),
        ];

        protected override ValueTask<RunSummary> RunTestClass(
            XunitTestCollectionRunnerContext ctxt,
            IXunitTestClass? testClass,
            IReadOnlyCollection<IXunitTestCase> testCases) =>
            TryTake(testClass!.TestClassName) ? base.RunTestClass(ctxt, testClass, testCases) : new(new RunSummary());
    }
}
