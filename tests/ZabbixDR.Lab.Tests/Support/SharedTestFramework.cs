using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace ZabbixDR.Lab.Tests;

/// <summary>
/// Lets processes with a lab each share a project's tests: whoever comes to a class first takes it, and the others
/// pass it by. Without <c>ZABBIXDR_LAB_TAKEN</c>, the folder of marks, every test is run as ever.
/// </summary>
public sealed class SharedTestFramework(IMessageSink diagnostics) : XunitTestFramework(diagnostics)
{
    private static readonly string? s_taken =
        Environment.GetEnvironmentVariable("ZABBIXDR_LAB_TAKEN") is { Length: > 0 } folder ? folder : null;

    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName) =>
        new Executor(assemblyName, SourceInformationProvider, DiagnosticMessageSink);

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

    private sealed class Executor(AssemblyName assembly, ISourceInformationProvider source, IMessageSink diagnostics)
        : XunitTestFrameworkExecutor(assembly, source, diagnostics)
    {
        protected override async void RunTestCases(
            IEnumerable<IXunitTestCase> testCases,
            IMessageSink executionMessageSink,
            ITestFrameworkExecutionOptions executionOptions)
        {
            using var runner = new AssemblyRunner(
                TestAssembly, testCases, DiagnosticMessageSink, executionMessageSink, executionOptions);
            await runner.RunAsync();
        }
    }

    private sealed class AssemblyRunner(
        ITestAssembly assembly,
        IEnumerable<IXunitTestCase> cases,
        IMessageSink diagnostics,
        IMessageSink execution,
        ITestFrameworkExecutionOptions options)
        : XunitTestAssemblyRunner(assembly, cases, diagnostics, execution, options)
    {
        protected override Task<RunSummary> RunTestCollectionAsync(
            IMessageBus messageBus,
            ITestCollection testCollection,
            IEnumerable<IXunitTestCase> testCases,
            CancellationTokenSource cancellationTokenSource) =>
            new CollectionRunner(
                testCollection,
                LargestFirst(testCases),
                DiagnosticMessageSink,
                ResettingMessageBus.Around(messageBus),
                TestCaseOrderer,
                new ExceptionAggregator(Aggregator),
                cancellationTokenSource).RunAsync();

        // So that no lab has a large one left when the other has nothing to do any more. Before them,
        // those that not every lab can take.
        private static IEnumerable<IXunitTestCase> LargestFirst(IEnumerable<IXunitTestCase> cases) =>
            cases.GroupBy(one => one.TestMethod.TestClass.Class.Name)
                .OrderByDescending(group => group.First().Traits.ContainsKey(TestRun.GenerationTrait))
                .ThenByDescending(group => group.Count()).SelectMany(group => group);
    }

    private sealed class CollectionRunner(
        ITestCollection collection,
        IEnumerable<IXunitTestCase> cases,
        IMessageSink diagnostics,
        IMessageBus messages,
        ITestCaseOrderer orderer,
        ExceptionAggregator errors,
        CancellationTokenSource cancellation)
        : XunitTestCollectionRunner(collection, cases, diagnostics, messages, orderer, errors, cancellation)
    {
        protected override Task<RunSummary> RunTestClassAsync(
            ITestClass testClass, IReflectionTypeInfo @class, IEnumerable<IXunitTestCase> testCases) =>
            TryTake(@class.Name)
                ? base.RunTestClassAsync(testClass, @class, testCases)
                : Task.FromResult(new RunSummary());
    }
}
