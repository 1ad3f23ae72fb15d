using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Runs.Prerequisites;

namespace ZabbixDR.Engine.Recovery;

/// <summary>Tries what the steps of a plan will use, while nothing is stopped yet.</summary>
public static class PlanPrerequisites
{
    /// <summary>Tries them. Changes nothing.</summary>
    /// <param name="messages">Receives the failures that are not thrown, and the steps' cautions.</param>
    /// <exception cref="DrException">The failure of the first one that the recovery cannot do without.</exception>
    public static async Task TryAsync(
        DeploymentSession deployment,
        DrPlan plan,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        var tried = await Task.WhenAll(Of(plan).Select(TryOnceAsync)).ConfigureAwait(false);
        var failures = tried.SelectMany(found => found).OrderBy(one => one.IsOptional)
            .DistinctBy(one => one.Failure.Message).ToList();
        var refusal = failures.Find(one => !one.IsOptional).Failure;
        var others = failures.Select(one => one.Failure).Where(failure => failure != refusal);
        foreach (var text in NameList.Merge(others.Select(failure => (failure.Node, failure.Message))))
        {
            messages?.Report(new OperationMessage(IsWarning: true, $"A later step may fail. {text}"));
        }

        if (refusal is not null)
        {
            throw refusal;
        }

        var cautions = plan.Steps.OfType<RunStep>().Select(step => (step.Node, Text: step.Caution() ?? ""));
        foreach (var text in NameList.Merge(cautions.Where(caution => caution.Text.Length > 0)))
        {
            messages?.Report(new OperationMessage(IsWarning: true, text));
        }

        // Readiness makes several plans, which need much the same.
        Task<(DrException Failure, bool IsOptional)[]> TryOnceAsync(Prerequisite need) =>
            SharedReads.ReadAsync(need, stop => TryOneAsync(need, stop), cancellation);

        async Task<(DrException Failure, bool IsOptional)[]> TryOneAsync(Prerequisite need, CancellationToken stop)
        {
            try
            {
                await need.TryAsync(deployment, stop).ConfigureAwait(false);
                return [];
            }
            catch (DrException failure)
            {
                return [(failure, need.IsOptional)];
            }
        }
    }

    /// <summary>
    /// The prerequisites, each once. A node whose files the plan restores has other units and logins afterwards: the
    /// plan checks those in the archive. An undo is never refused, since the service is down until it runs.
    /// </summary>
    internal static IEnumerable<Prerequisite> Of(DrPlan plan)
    {
        var restored = plan.Steps.OfType<ExchangeFiles>().Select(step => step.Node).ToHashSet();
        return from step in plan.Steps.OfType<RunStep>()
               from need in step.Needs()
               where !restored.Contains(need.Node)
               group need.IsOptional || step.MayWait by need with { IsOptional = false } into same
               select same.Key with { IsOptional = plan.Undoes is not null || !same.Contains(false) };
    }
}
