using System.Runtime.CompilerServices;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Runs.Prerequisites;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Runs;

/// <summary>
/// A step of a recovery: its data, its texts for the user, and its work. Plans and journals store it as JSON under the
/// name of its type. So a property that the work needs must be public and deserializable.
/// </summary>
internal abstract record RunStep : DrPlanStep, IStepWork
{
    /// <summary>The deployment of the run.</summary>
    protected DeploymentSession Deployment => Context!.Value.Deployment;

    /// <summary>The nodes of the run, with its lock and its journal on them.</summary>
    protected RunNodes RunNodes => Context!.Value.Nodes;

    /// <summary>What the operator has accepted when resuming the run; null for a new run.</summary>
    protected ResumeRequest? Resumption => Context!.Value.Resumption;

    private (DeploymentSession Deployment, RunNodes Nodes, ResumeRequest? Resumption)? Context { get; init; }

    /// <summary>The step, ready to work in a run.</summary>
    public RunStep In(DeploymentSession deployment, RunNodes nodes, ResumeRequest? resumption = null) =>
        this with { Context = (deployment, nodes, resumption) };

    /// <summary>What must work before the plan begins, because this step uses it.</summary>
    public virtual IEnumerable<Prerequisite> Needs() => [];

    /// <summary>
    /// The services that the step waits for. Their progress extends its time limit, and their permanent errors end it.
    /// Null if it waits for no particular one.
    /// </summary>
    public virtual IEnumerable<AwaitedService>? Awaits() => null;

    /// <summary>An effect on the service that the user must know before the run; null if there is none.</summary>
    public virtual string? Caution() => null;

    /// <summary>What its work leaves for the user to do, and on which node.</summary>
    public virtual IEnumerable<(string? Node, string Text)> ToDo() => [];

    /// <summary>The nodes that the operator has fenced. The run does not wait for them.</summary>
    public virtual IEnumerable<string> LeavesOut() => [];

    /// <summary>Whether its check must pass again before a resumed run starts its dead primary.</summary>
    public virtual bool GuardsPrimary() => false;

    /// <summary>
    /// The servers that may be the primary up to this step. Empty: any server. Null: a later step decides.
    /// </summary>
    public virtual IReadOnlyList<string>? AcceptedPrimaries() => null;

    /// <summary>Whether a resumed run with these steps left does it again, although it is done.</summary>
    public virtual bool IsRepeatedBefore(IEnumerable<DrPlanStep> left) => false;

    /// <summary>
    /// This step for a comparison with an earlier plan's. It leaves out optional hints that the earlier one lacks.
    /// </summary>
    public virtual RunStep KnowingOnly(DrPlanStep planned) => this;

    /// <summary>Whether a repeat would end with the error of this id again.</summary>
    public virtual bool FailsAgain(string error, RunLeftovers found) => false;

    /// <summary>Whether a skipped final backup explains the error of this id. The run then continues.</summary>
    public virtual bool FailsWithoutBackup(string error) => false;

    /// <summary>
    /// The nodes besides <see cref="DrPlanStep.Node"/> that the step asks or waits for. If one of them is lost, the
    /// operator must fence it before the run is resumed.
    /// </summary>
    public virtual IEnumerable<string?> OtherNodes() => [];

    /// <summary>Which silent nodes it would wait for in vain, apart from <see cref="OtherNodes"/>.</summary>
    public virtual IEnumerable<DrTopologyNode> Misses(DrTopology topology, Func<DrTopologyNode, bool> isSilent) => [];

    /// <summary>Whether it would stop this primary, replace its data, or promote another server beside it.</summary>
    public virtual bool Displaces(string primary, string patroniUnit) => false;

    /// <summary>Gets servers past a dead repository, until the result is disposed.</summary>
    protected ConfiguredAsyncDisposable Begin(ArchiveBypass bypass, IProgress<OperationMessage>? messages) =>
        new BypassWatch(bypass, Deployment, RunNodes, messages).ConfigureAwait(false);

    /// <inheritdoc/>
    public virtual Task AbandonAsync(CancellationToken cancellation) => Task.CompletedTask;

    /// <inheritdoc/>
    public abstract Task<StepState> LookAsync(CancellationToken cancellation);

    /// <inheritdoc/>
    public abstract Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation);
}
