using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Tests.Runs;

/// <summary>The first step starts a service, and the second one needs it.</summary>
[Trait("Category", "Slow")]
public sealed class IncompleteStepTests
{
    private const string Earlier = "Earlier in this run, on node-1: haproxy.service does not run.";
    private readonly SimulatedWorld _world = new(1);
    private readonly Service _service = new();

    [Fact]
    public async Task A_later_failure_names_the_service_that_did_not_start_also_after_a_resume()
    {
        var first = await Assert.ThrowsAsync<DrException>(RunAsync);
        var second = await Assert.ThrowsAsync<DrException>(RunAsync);

        Assert.All([first, second], failure => Assert.Contains(Earlier, failure.Message, StringComparison.Ordinal));
        Assert.Equal(DrStepStatus.Incomplete, _world.Journal(fromElsewhere: true)!.Describe().Steps[0].Status);
    }

    [Fact]
    public async Task A_resumed_run_starts_the_service_again()
    {
        await Assert.ThrowsAsync<DrException>(RunAsync);
        _service.CanStart = true;

        var run = await RunAsync();

        Assert.Equal([DrStepStatus.Done, DrStepStatus.AlreadyDone], run.Steps.Select(step => step.Status));
    }

    private Task<DrRun> RunAsync()
    {
        var history = _world.Journal(fromElsewhere: false) ?? RunHistory.Begin(RunExecutorTests.Plan("one", 2));
        return new RunExecutor(Work, history, _world, _world, _ => { }).RunAsync(null, CancellationToken.None);

        IStepWork Work(DrPlanStep step) => step.Id == "step-1" ? _service : new Client(_service);
    }

    private sealed class Service : IStepWork
    {
        public bool CanStart { get; set; }

        public bool Runs { get; private set; }

        public Task<StepState> LookAsync(CancellationToken cancellation) =>
            Task.FromResult(Runs ? StepState.Done("it runs") : StepState.Incomplete("haproxy.service does not run"));

        public Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
            Task.FromResult(Runs = CanStart);
    }

    private sealed class Client(Service service) : IStepWork
    {
        public Task<StepState> LookAsync(CancellationToken cancellation) =>
            Task.FromResult(new StepState(service.Runs, "connection refused"));

        public Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
            Task.CompletedTask;
    }
}
